// Plans: their numbers, the choice among them, and the quota that remains.
import {confirmation} from './action.js'
import {el, select, soft} from './dom.js'
import {quotaText, share} from './usage.js'
import {limitText, now} from './words.js'

export const hasPlans = plans => plans.length > 1 || Boolean(plans[0]?.limit)
export const planNamed = (plans, name) => plans.find(plan => plan.name === name)
export const planLimit = ({limit}) => limit ? `${limitText(limit)}${limit.soft ? ', not enforced' : ''}` : 'No limit'

const planView = (plan, marksApproval = true) => [
	el('span', {class: 'heading'}, el('span', {}, el('strong', {}, plan.name), ' ', marksApproval && plan.approval && el('span', {class: 'mark'}, 'Needs approval')), el('span', {}, planLimit(plan))),
	plan.description && el('span', {class: 'soft'}, plan.description)]

export const planList = plans => el('ul', {class: 'plans'}, plans.map(plan => el('li', {}, planView(plan))))

export const planSelect = plans => select({}, plans.map(plan => [plan.name, `${plan.name}: ${plan.limit ? planLimit(plan) : 'no limit'}${plan.approval ? ', needs approval' : ''}`]))

// The plan of a subscription, which the API may have stopped offering.
export function planSummary(plans, name, requested) {
	const plan = planNamed(plans, name)
	return [el('div', {}, name, ' ', el('span', {class: 'soft'}, plan ? plan.limit && `(${planLimit(plan)})` : '(not offered any more)')),
		requested && el('div', {class: 'soft'}, `${requested} waits for approval`)]
}

// row: of a usage report, or nothing without calls. Without a limit of the plan, it shows the nearest other limit.
export function quotaView(plan, row) {
	if (!plan?.limit) return row?.quota && quotaText(row.quota)
	const {count} = plan.limit
	const seen = row?.planQuota ?? row?.quota
	const isCurrent = seen?.resets > now()
	const {remaining, limit} = isCurrent ? seen : {remaining: count, limit: count}
	return [el('div', {}, isCurrent ? quotaText(seen) : share(count, count)),
		el('meter', {'aria-label': 'Quota left', value: remaining, max: limit, low: limit / 10, optimum: limit}),
		limit !== count && el('div', {class: 'soft'}, 'The last call had another limit.')]
}

// A dialog with one radio button for each plan. act gets the chosen name.
export function choosePlan({heading, text, verb, plans, current, marksApproval}, act) {
	const option = (name, content) => el('label', {}, el('input', {type: 'radio', name: 'plan', value: name, checked: name === current}), el('span', {}, content))
	const options = el('fieldset', {class: 'plans'}, el('legend', {}, 'Plan'),
		!planNamed(plans, current) && option(current, [el('strong', {}, current), el('span', {class: 'soft'}, 'The present plan. It is not offered any more, so there is no way back.')]),
		plans.map(plan => option(plan.name, planView(plan, marksApproval && plan.name !== current))))
	return confirmation(verb, [el('h2', {}, heading), options, soft(text)], () => act(options.querySelector(':checked').value))
}
