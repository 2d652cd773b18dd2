// Where publishers begin: subscriptions that wait for them, and all APIs.
import {brand} from './brand.js'
import {finder} from './catalogue.js'
import {el, show, soft, table} from './dom.js'
import {get, isPublisher, person, portal, Refusal} from './server.js'
import {decisions, ownerCell} from './subscribers.js'
import {day} from './words.js'

export async function requirePublisher() {
	if (!await isPublisher()) throw new Refusal(await person() ? 403 : 401, 'This page is for publishers. Ask the administrator of the portal for that role.')
}

const requestText = ({policy, requestedPolicy, since}) => requestedPolicy ? `Plan ${requestedPolicy} instead of ${policy}` : `Plan ${policy}, since ${day(since)}`

export async function publisherPage(main) {
	await requirePublisher()
	const waiting = el('div', {})
	async function fill() {
		const {requests} = await get(portal('/requests'))
		show(waiting, requests.length ? table('Subscriptions that wait for approval', ['Application', 'Owner', 'API', 'Asks for', 'Action'], requests.map(request =>
			[request.name, ownerCell(request), el('a', {href: `/devportal/publisher/${request.api.id}`}, `${request.api.title} ${request.api.version}`), requestText(request),
				el('div', {class: 'actions'}, decisions({...request, status: 'ON_HOLD'}, fill))]))
			: soft('No subscription waits for approval.'))
	}
	const [apis] = await Promise.all([finder('/devportal/publisher'), fill()])
	show(main, el('h1', {}, 'Manage APIs'), (await brand).warnings.map(text => el('p', {class: 'panel warn'}, text)), waiting, apis)
	return 'Manage APIs'
}
