// The subscriptions of an application, with plan and remaining quota.
import {button} from './action.js'
import {el, soft, table} from './dom.js'
import {planSummary} from './plans.js'
import {quotaView} from './quota.js'
import {ask, store} from './server.js'
import {changeButton} from './upgrade.js'
import {stateMark, SUBSCRIPTION_STATES} from './words.js'

export const apiLink = api => el('a', {href: `/devportal/apis/${api.id}`}, `${api.title} ${api.version}`)

const apiCell = api => [['BLOCKED', 'CREATED'].includes(api.state) ? `${api.title} ${api.version}` : apiLink(api), ' ', stateMark(api),
	api.successor && el('div', {class: 'soft'}, 'Successor: ', apiLink(api.successor))]

const rowOf = (rows, {api}) => rows?.find(row => row.api === api.id)

// rows: of the usage report; null if it cannot be read.
export function subscriptionsView({subscriptions, suspensionReason}, rows, again) {
	if (!subscriptions.length) return soft('It may call no API yet. ', el('a', {href: '/devportal/'}, 'Find one'), ' and press “Get a key”.')
	return table('Subscriptions', ['API', 'Plan', 'Quota left', 'State', 'Action'], subscriptions.map(subscription => {
		const {id, api, policy, requestedPolicy, status} = subscription
		const isEnded = api.state === 'RETIRED'
		const quota = rows && status === 'UNBLOCKED' && !isEnded && quotaView(subscription, rowOf(rows, subscription))
		return [apiCell(api), planSummary(api.plans, policy, requestedPolicy), quota || '–', isEnded ? 'Ended' : suspensionReason ? 'Suspended' : SUBSCRIPTION_STATES[status],
			el('div', {class: 'actions'}, changeButton(subscription, again), button('Unsubscribe', () => ask('DELETE', store(`/subscriptions/${id}`)).then(again),
				`Unsubscribe from ${api.title}? All tokens of the application are revoked, and its API keys for this API. Its secrets stay.`))]
	}))
}
