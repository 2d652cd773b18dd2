// Where publishers begin: subscriptions that wait for them, and all APIs.
import {button} from './action.js'
import {brand} from './brand.js'
import {finder} from './catalogue.js'
import {el, show, soft, table} from './dom.js'
import {ask, get, isPublisher, person, portal, publisher, Refusal} from './server.js'
import {day} from './words.js'

export async function requirePublisher() {
	if (!await isPublisher()) throw new Refusal(await person() ? 403 : 401, 'This page is for publishers. Ask the administrator of the portal for that role.')
}

// The buttons for a subscription in this state.
export function decisions(id, status, name, again) {
	const decide = what => () => ask('POST', publisher(`/subscriptions/${what}-subscription?subscriptionId=${id}`), {}).then(again)
	if (status === 'UNBLOCKED') return button('Block', decide('block'), `Block ${name}? Its tokens and API keys for this API are revoked within 5 seconds. Its owner can subscribe with another application, unless new subscriptions wait for approval.`)
	if (status === 'ON_HOLD') return [button('Approve', decide('unblock')), ' ', button('Reject', decide('block'), `Reject the subscription of ${name}?`)]
	return button(status === 'REJECTED' ? 'Approve' : 'Unblock', decide('unblock'))
}

export async function publisherPage(main) {
	await requirePublisher()
	const waiting = el('div', {})
	async function fill() {
		const {requests} = await get(portal('/requests'))
		show(waiting, requests.length ? table('Subscriptions that wait for approval', ['Application', 'Owner', 'Asks for', 'Since', 'Action'], requests.map(({id, name, owner, api, since}) =>
			[name, owner, el('a', {href: `/devportal/publisher/${api.id}`}, `${api.title} ${api.version}`), day(since), decisions(id, 'ON_HOLD', name, fill)]))
			: soft('No subscription waits for approval.'))
	}
	const [apis] = await Promise.all([finder('/devportal/publisher'), fill()])
	show(main, el('h1', {}, 'Manage APIs'), (await brand).warnings.map(text => el('p', {class: 'panel warn'}, text)), waiting, apis)
	return 'Manage APIs'
}
