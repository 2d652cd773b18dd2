// Where publishers begin: subscriptions that wait for them, and all APIs.
import {form} from './action.js'
import {brand} from './brand.js'
import {finder} from './catalogue.js'
import {el, show, soft, table} from './dom.js'
import {planTitle} from './plans.js'
import {ask, get, isPublisher, person, portal, Refusal} from './server.js'
import {decisions, ownerCell, reasonView} from './subscribers.js'
import {ownerText} from './team.js'
import {moment} from './words.js'

export async function requirePublisher() {
	if (!await isPublisher()) throw new Refusal(await person() ? 403 : 401, 'This page is for publishers. Ask the administrator of the portal for that role.')
}

const requestCell = ({api: {plans}, policy, requestedPolicy, requested, reason}) => [
	el('div', {}, requestedPolicy ? `Plan ${planTitle(plans, requestedPolicy)} instead of ${planTitle(plans, policy)}` : `Plan ${planTitle(plans, policy)}`),
	el('div', {class: 'soft'}, moment(requested)), reasonView(reason)]

const undecidedView = ({id, title, version}) => el('p', {class: 'panel warn'},
	`The import ${title} ${version} has not joined a running API. `, el('a', {href: `/devportal/publisher/${id}`}, 'Choose its API'))

function leakedKeyForm() {
	const key = el('input', {required: true, autocomplete: 'off', spellcheck: 'false'})
	return form(el('label', {}, 'The whole API key', key), 'Revoke the key', async () => {
		const {id, application, owner} = await ask('POST', portal('/keys/revoke'), {apikey: key.value.trim()})
		key.value = ''
		return el('p', {}, `Revoked a key of ${application} (${ownerText(owner)}). Gateways refuse it within 5 seconds. Its ID in their logs is `, el('code', {}, id), '.')
	}, 'row')
}

export async function publisherPage(main) {
	await requirePublisher()
	const waiting = el('div', {})
	async function fill() {
		const {requests, undecidedImports} = await get(portal('/requests'))
		show(waiting, undecidedImports.map(undecidedView), requests.length ? table('Subscriptions that wait for approval', ['Application', 'Owner', 'API', 'Asks for', 'Action'], requests.map(request =>
			[request.name, ownerCell(request), el('a', {href: `/devportal/publisher/${request.api.id}`}, `${request.api.title} ${request.api.version}`), requestCell(request),
				el('div', {class: 'actions'}, decisions(request.api.plans, {...request, status: 'ON_HOLD'}, fill))]))
			: soft('No subscription waits for approval.'))
	}
	const [apis] = await Promise.all([finder('/devportal/publisher'), fill()])
	show(main, el('h1', {}, 'Manage APIs'), (await brand).warnings.map(text => el('p', {class: 'panel warn'}, text)), el('h2', {}, 'Requests'), waiting, el('h2', {}, 'APIs'), apis,
		el('h2', {}, 'A leaked key'), leakedKeyForm())
	return 'Manage APIs'
}
