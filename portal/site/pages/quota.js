// The quota that remains. A token or API key keeps the plan that it was issued with, so after a change there are two.
import {el} from './dom.js'
import {hasFormerPlan, isLive, isOfConsole} from './key.js'
import {planNamed, planTitle} from './plans.js'
import {quotaText, share} from './usage.js'
import {DAY_S, moment, now} from './words.js'

// Those that gateways have reported, the latest first. Older totals have only planQuota.
const seenQuotas = row => [...Object.values(row?.planQuotas ?? {}), row?.planQuota].filter(Boolean).sort((x, y) => (y.time ?? 0) - (x.time ?? 0))

function meter(seen, limit) {
	const isCurrent = seen?.resets > now()
	return [el('div', {}, isCurrent ? quotaText(seen) : share(limit, limit)),
		el('meter', {'aria-label': 'Quota left', value: isCurrent ? seen.remaining : limit, max: limit, low: limit / 10, optimum: limit})]
}

// Plans with the same period share a counter, so the calls under each of them count. Undefined without calls in this window.
function currentQuota({count, seconds}, plans, row) {
	const counts = plans.filter(({limit}) => limit?.seconds === seconds).map(({limit}) => limit.count)
	const seen = seenQuotas(row).filter(({limit, resets}) => counts.includes(limit) && resets > now())
	const used = Math.max(...seen.map(({limit, remaining}) => limit - remaining))
	return seen[0] && {...seen[0], limit: count, remaining: Math.max(count - used, 0)}
}

// Without a limit of the plan, it shows the nearest other limit.
function planQuota(plan, plans, row) {
	if (plan?.limit) return meter(currentQuota(plan.limit, plans, row), plan.limit.count)
	const isOfOtherPlan = plan && seenQuotas(row).some(({limit}) => limit === row.quota?.limit)
	return row?.quota && !isOfOtherPlan ? quotaText(row.quota) : null
}

// Whether tokens or keys of the former plan may be in use. keys: of the application.
export function usesFormerPlan({api, policy, policyChanged, since}, keys, row) {
	const count = planNamed(api.plans, policy)?.limit?.count
	return policyChanged > 0 && (policyChanged > now() - DAY_S || keys.some(key => isLive(key) && !isOfConsole(key) && hasFormerPlan(key, {since, policyChanged}))
		|| seenQuotas(row).some(({limit, time}) => limit !== count && time > now() - DAY_S))
}

// row: of a usage report, or nothing without calls.
export function quotaView(subscription, keys, row) {
	const {api: {plans}, policy, formerPolicy, policyChanged} = subscription
	const plan = planNamed(plans, policy)
	if (!usesFormerPlan(subscription, keys, row)) return planQuota(plan, plans, row)
	const former = planNamed(plans, formerPolicy)
	const seen = seenQuotas(row).find(({limit}) => limit !== plan?.limit?.count)
	return [el('div', {class: 'soft'}, `Tokens and keys since ${moment(policyChanged)}:`), el('div', {}, planQuota(plan, plans, row) ?? 'no limit'),
		el('div', {class: 'soft'}, `Older ones keep ${formerPolicy ? planTitle(plans, formerPolicy) : 'their plan'}:`),
		el('div', {}, former ? planQuota(former, plans, row) ?? 'no limit' : seen ? meter(seen, seen.limit) : 'not known')]
}
