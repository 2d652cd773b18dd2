// The quota that remains.
import {el} from './dom.js'
import {planNamed} from './plans.js'
import {quotaText, share} from './usage.js'
import {now} from './words.js'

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

// Without a limit of the plan, it shows the nearest other limit. row: of a usage report, or nothing without calls.
export function quotaView({api: {plans}, policy}, row) {
	const plan = planNamed(plans, policy)
	if (plan?.limit) return meter(currentQuota(plan.limit, plans, row), plan.limit.count)
	const isOfOtherPlan = plan && seenQuotas(row).some(({limit}) => limit === row.quota?.limit)
	return row?.quota && !isOfOtherPlan ? quotaText(row.quota) : null
}
