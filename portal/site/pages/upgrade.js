// From a used-up quota to a larger plan: the request, the publisher's decision, and credentials with the new plan.
import {button} from './action.js'
import {el} from './dom.js'
import {newKey, newToken, takesTokens} from './key.js'
import {choosePlan, planNamed, planTitle} from './plans.js'
import {ask, store} from './server.js'
import {day, DAY_S, now} from './words.js'

const DECISION_S = 14 * DAY_S // how long a decision is shown
const KEY_DAYS = 365

export const PLAN_LIMIT_REACHED = 900804

const canChange = ({status, api}) => status === 'UNBLOCKED' && ['PUBLISHED', 'PROTOTYPED', 'DEPRECATED'].includes(api.state)
const isLarger = ({limit}, than) => !limit || limit.count > than.count || limit.count / limit.seconds > than.count / than.seconds

function planDialog({id, api, policy}, verb, chosen, again) {
	return choosePlan({heading: `Plan for ${api.title} ${api.version}`, verb, plans: api.plans, current: policy, chosen, marksApproval: true,
		text: 'Tokens and API keys that you get after the change have the new plan. Until an approval, the present plan stays.'},
	(name, reason) => ask('PUT', store(`/subscriptions/${id}`), {throttlingPolicy: name, reason}).then(again))
}

export const changeButton = (subscription, again) => canChange(subscription) && subscription.api.plans.some(plan => plan.name !== subscription.policy)
	&& button('Change plan', () => planDialog(subscription, 'Change plan', subscription.requestedPolicy ?? subscription.policy, again))

// Null if there is no larger plan.
export function upgradeView(subscription, again) {
	const {api: {plans}, policy, requestedPolicy} = subscription
	const limit = planNamed(plans, policy)?.limit
	const larger = limit && plans.find(plan => plan.name !== policy && isLarger(plan, limit))
	if (requestedPolicy) return el('p', {}, `Your request for ${planTitle(plans, requestedPolicy)} waits for approval.`)
	return canChange(subscription) && larger ? el('div', {class: 'actions'}, button('Get a larger plan', () => planDialog(subscription, 'Choose this plan', larger.name, again))) : null
}

function decisionText({api, decision}) {
	return [el('p', {}, el('strong', {}, `${planTitle(api.plans, decision.policy)} was ${decision.approved ? 'approved' : 'declined'}`), ` for ${api.title} ${api.version} on ${day(decision.time)}.`),
		decision.reason && el('p', {class: 'lines reason'}, decision.reason)]
}

function renewalView({id, keys}, {api, policy}) {
	const hasSecret = takesTokens(api.security) && keys.some(key => key.kind === 'secret' && key.keyType === 'PRODUCTION')
	return [el('p', {}, `${planTitle(api.plans, policy)} needs a new ${hasSecret ? 'token. Your secret stays valid: a program gets the plan with its next token.' : 'API key.'}`),
		el('div', {class: 'actions'}, hasSecret && button('Get a new token', () => newToken(id, api.id)),
			api.security.includes('apiKey') && button('Get a new API key', () => newKey(id, 'apiKey', KEY_DAYS, 'PRODUCTION')))]
}

// The last decision, and the credentials that a new plan needs. Null if there is neither.
export function planNews(application, subscription, needsRenewal) {
	const {decision, policyChanged, status} = subscription
	const isDecided = decision?.time > now() - DECISION_S && decision.time >= policyChanged
	const renewal = needsRenewal && status === 'UNBLOCKED' && renewalView(application, subscription)
	if (!isDecided && !renewal) return null
	return el('div', {class: isDecided && !decision.approved ? 'panel news warn' : 'panel news'}, isDecided && decisionText(subscription), renewal)
}
