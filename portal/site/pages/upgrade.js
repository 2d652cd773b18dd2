// From a used-up quota to a larger plan: the request, and the publisher's decision.
import { button, decide } from './action.js';
import { el } from './dom.js';
import { choosePlan, planNamed, planTitle } from './plans.js';
import { quotaWarning } from './quota.js';
import { store } from './server.js';
import { apiText, day, DAY_S, now } from './words.js';

const DECISION_S = 14 * DAY_S; // how long a decision is shown

export const PLAN_LIMIT_REACHED = 900804;

const canChange = ({ status, api }) =>
	status === 'UNBLOCKED' && ['PUBLISHED', 'PROTOTYPED', 'DEPRECATED'].includes(api.state);
const allowsMore = (limit, than, measure) =>
	!limit[measure] ||
	limit[measure] > than[measure] ||
	limit[measure] / limit.seconds > than[measure] / than.seconds;
const isLarger = ({ limit }, than) =>
	!limit ||
	['count', 'cost'].some((measure) => than[measure] && allowsMore(limit, than, measure));

function planDialog({ id, api, policy, etag }, verb, chosen, again, row) {
	return choosePlan(
		{
			heading: `Plan for ${apiText(api)}`,
			verb,
			plans: api.plans,
			current: policy,
			chosen,
			marksApproval: true,
			warningOf: (name) => quotaWarning(api.plans, policy, name, row),
			text: 'Your keys and tokens get the new plan within 5 seconds. Until an approval, the present plan stays.',
		},
		(name, reason) =>
			decide(
				'PUT',
				store(`/subscriptions/${id}`),
				{ throttlingPolicy: name, reason },
				etag,
				again,
			).then(again),
	);
}

// row: of quotaRowOf.
export const changeButton = (subscription, row, again) =>
	canChange(subscription) &&
	subscription.api.plans.some((plan) => plan.name !== subscription.policy) &&
	button('Change plan', () =>
		planDialog(
			subscription,
			'Change plan',
			subscription.requestedPolicy ?? subscription.policy,
			again,
			row,
		),
	);

// Null if there is no larger plan.
export function upgradeView(subscription, again) {
	const {
		api: { plans },
		policy,
		requestedPolicy,
	} = subscription;
	const limit = planNamed(plans, policy)?.limit;
	const larger = limit && plans.find((plan) => plan.name !== policy && isLarger(plan, limit));
	if (requestedPolicy)
		return el(
			'p',
			{},
			`Your request for ${planTitle(plans, requestedPolicy)} waits for approval.`,
		);
	return canChange(subscription) && larger
		? el(
				'div',
				{ class: 'actions' },
				button('Get a larger plan', () =>
					planDialog(subscription, 'Choose this plan', larger.name, again),
				),
			)
		: null;
}

// The last decision, if it is recent.
export function planNews({ api, decision, policyChanged }) {
	return (
		decision?.time > now() - DECISION_S &&
		decision.time >= policyChanged &&
		el(
			'div',
			{ class: decision.approved ? 'panel news' : 'panel news warn' },
			el(
				'p',
				{},
				el(
					'strong',
					{},
					`${planTitle(api.plans, decision.policy)} was ${decision.approved ? 'approved' : 'declined'}`,
				),
				` for ${apiText(api)} on ${day(decision.time)}.`,
			),
			decision.reason && el('p', { class: 'lines reason' }, decision.reason),
		)
	);
}

// An administrator may also read the page of somebody else's application.
export const suspensionNews = ({ suspensionReason }, isOwn = true) =>
	suspensionReason &&
	el(
		'div',
		{ class: 'panel news warn' },
		el(
			'p',
			{},
			el('strong', {}, `${isOwn ? 'Your' : 'The owner’s'} account is suspended.`),
			' Its keys and tokens work again when a publisher resumes it.',
		),
		el('p', { class: 'lines reason' }, suspensionReason),
	);
