// The quota that remains.
import { el } from './dom.js';
import { planNamed, planTitle } from './plans.js';
import { MAX_DAYS, quotaText, share } from './usage.js';
import { DAY_S, moment, now } from './words.js';

// Those that gateways have reported, the latest first. Older totals have only planQuota.
const seenQuotas = (row) =>
	[...Object.values(row?.planQuotas ?? {}), row?.planQuota]
		.filter(Boolean)
		.sort((x, y) => (y.time ?? 0) - (x.time ?? 0));

function meter(seen, limit, label, prefix = '') {
	const isCurrent = seen?.resets > now();
	return [
		el('div', {}, prefix + (isCurrent ? quotaText(seen) : share(limit, limit))),
		el('meter', {
			'aria-label': label,
			value: isCurrent ? seen.remaining : limit,
			max: limit,
			low: limit / 10,
			optimum: limit,
		}),
	];
}

// Plans with the same period share a counter, unless only one of them limits cost, or one counts across APIs.
const sharesCounter = (limit, other) =>
	other?.seconds === limit.seconds &&
	Boolean(other.cost) === Boolean(limit.cost) &&
	!limit.shared &&
	!other.shared;

// Returns the reported quotas of the plan's counter in this window. The use under each plan with the same counter counts.
function quotasOfCounter(plan, measure, plans, row) {
	if (plan.limit.shared) return [row?.shared?.[plan.name]?.[measure]].filter(Boolean);
	const sizes = plans
		.filter(({ limit }) => sharesCounter(plan.limit, limit))
		.map(({ limit }) => limit[measure]);
	return (measure === 'cost' ? [row?.costQuota] : seenQuotas(row)).filter(
		(quota) => quota && !quota.shared && sizes.includes(quota.limit) && quota.resets > now(),
	);
}

// measure is 'count' or 'cost'. Undefined without calls in this window.
function currentQuota(plan, measure, plans, row) {
	const own = plan.limit[measure];
	const seen = quotasOfCounter(plan, measure, plans, row);
	const used = Math.max(...seen.map(({ limit, remaining }) => limit - remaining));
	return seen[0] && { ...seen[0], limit: own, remaining: Math.max(own - used, 0) };
}

function callsView(plan, plans, row) {
	if (plan?.limit)
		return meter(currentQuota(plan, 'count', plans, row), plan.limit.count, 'Quota left');
	const isOfOtherPlan = plan && seenQuotas(row).some(({ limit }) => limit === row.quota?.limit);
	return row?.quota && !isOfOtherPlan ? quotaText(row.quota) : null;
}

function costView(plan, plans, row) {
	const costMeter = (quota, limit) => meter(quota, limit, 'Cost units left', 'Cost units: ');
	const seen = row?.costQuota;
	if (plan?.limit?.cost)
		return costMeter(currentQuota(plan, 'cost', plans, row), plan.limit.cost);
	return seen && !plans.some(({ limit }) => limit?.cost === seen.limit)
		? costMeter(seen, seen.limit)
		: null;
}

// Returns an API's row of an application's usage report, with the quotas that it shares with other APIs.
export const quotaRowOf = (report, api) => ({
	...report?.rows.find((row) => row.api === api.id),
	shared: report?.sharedQuotas?.[api.id],
});

// Returns a sentence if the calls already made exceed the quota of the plan `name`, or may do so. row: of quotaRowOf, if there is a report.
export function quotaWarning(plans, current, name, row) {
	const plan = planNamed(plans, name);
	const limit = plan?.limit;
	if (!limit || limit.soft) return null;
	const quotas = [
		currentQuota(plan, 'count', plans, row),
		limit.cost && currentQuota(plan, 'cost', plans, row),
	];
	const usedUp = quotas.find((quota) => quota?.remaining === 0);
	if (usedUp)
		return `The calls already made use up the quota of ${planTitle(plans, name)}, so all calls will get status 429 until ${moment(usedUp.resets)}.`;
	const present = planNamed(plans, current)?.limit;
	const isSmaller =
		sharesCounter(limit, present) &&
		(present.soft ||
			['count', 'cost', 'bytes'].some(
				(measure) => limit[measure] < (present[measure] ?? Infinity),
			));
	return isSmaller
		? `The calls already made in this period count towards ${planTitle(plans, name)}. If they exceed its quota, all calls will get status 429 until the period ends.`
		: null;
}

// Returns how many days of usage cover the window of a plan's quota.
export const quotaDays = (plans, policy) =>
	Math.min(Math.ceil((planNamed(plans, policy)?.limit?.seconds ?? 0) / DAY_S) + 1, MAX_DAYS);

// Without a limit of the plan, it shows the nearest other limit. row: of quotaRowOf.
export function quotaView({ api: { plans }, policy }, row) {
	const plan = planNamed(plans, policy);
	const calls = callsView(plan, plans, row);
	const cost = costView(plan, plans, row);
	return cost ? [calls, cost].flat() : calls;
}
