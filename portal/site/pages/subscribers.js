// The subscribers of an API, as its publisher sees and changes them.
import { button, confirmation, decide } from './action.js';
import { el, soft, table } from './dom.js';
import { subscriptionEffects } from './effects.js';
import { choosePlan, hasPlans, planLimit, planSummary, planTitle, reasonField } from './plans.js';
import { quotaWarning } from './quota.js';
import { get, isGlobalPublisher, portal, publisher } from './server.js';
import { mailLink, ownerText } from './team.js';
import { reasonView, subscriptionMark } from './words.js';

export const callerName = (row) =>
	row.name
		? `${row.name} (${ownerText(row.owner)})`
		: row.application === 'others'
			? 'Callers without a key of this portal'
			: 'A deleted application';
// Only administrators may open the applications of others, so anybody else gets no id and no link.
export const applicationLink = (name, id) =>
	id ? el('a', { href: `/devportal/applications/${id}` }, name) : name;
export const ownerCell = ({ owner, contact, lacksRecipient }) => [
	el('div', {}, ownerText(owner)),
	mailLink(contact),
	lacksRecipient && el('div', {}, el('span', { class: 'mark caution' }, 'No member gets mail')),
];

// Marks an owner who is suspended, or whom a publisher has blocked with another application.
export const ownerMarks = ({ ownerIsBlocked, ownerIsSuspended }) =>
	[ownerIsBlocked && 'Owner is blocked', ownerIsSuspended && 'Owner is suspended']
		.filter(Boolean)
		.map((text) => el('div', {}, el('span', { class: 'mark warn' }, text)));

async function post(action, query, { id, etag }, again) {
	const path = `/subscriptions/${action}?${new URLSearchParams({ subscriptionId: id, ...query })}`;
	try {
		await decide('POST', publisher(path), {}, etag, again);
	} finally {
		dispatchEvent(new Event('decision'));
	}
	await again();
}

const move = (subscriber, plan, again, reason = '') =>
	post('change-business-plan', { throttlingPolicy: plan, reason }, subscriber, again);

function declineButton(question, act) {
	return button('Decline', () => {
		const reason = reasonField('Reason, which the subscriber reads');
		return confirmation('Decline', [el('h2', {}, question), reason.view], () =>
			act(reason.read()),
		);
	});
}

const blockEffect = (who) =>
	isGlobalPublisher(who)
		? 'All its access tokens, and its API keys that cover this API, are revoked within 5 seconds. To stop all calls of its owner and keep the keys, suspend the customer instead.'
		: 'This API refuses its tokens and API keys within 5 seconds, until you unblock it. They keep working at other APIs.';

// A block must work whatever has changed, so it sends no etag.
const blockButton = (verb, question, id, again) =>
	button(
		verb,
		async () => {
			const { keys } = await get(
				portal(`/subscriber-keys?${new URLSearchParams({ subscriptionId: id })}`),
			);
			return confirmation(
				verb,
				[el('p', {}, question), subscriptionEffects(keys, id)],
				() => post('block-subscription', {}, { id }, again),
				'danger',
			);
		},
		{ style: 'danger' },
	);

// The buttons for a subscription in this state. Moving it to its present plan declines a request.
export function decisions(plans, subscriber, again, who) {
	const { id, name, owner, status, policy, requestedPolicy, keepsCredentials } = subscriber;
	const unblock = () => post('unblock-subscription', {}, subscriber, again);
	if (status === 'UNBLOCKED')
		return [
			requestedPolicy && [
				button('Approve', () => move(subscriber, requestedPolicy, again)),
				declineButton(`Keep ${name} on ${planTitle(plans, policy)}?`, (reason) =>
					move(subscriber, policy, again, reason),
				),
			],
			blockButton(
				'Block',
				`Block ${name} of ${ownerText(owner)}? ${blockEffect(who)}`,
				id,
				again,
			),
		];
	if (status === 'ON_HOLD')
		return [
			button('Approve', unblock),
			declineButton(`Decline the subscription of ${name}?`, (reason) =>
				post('block-subscription', { reason }, subscriber, again),
			),
		];
	return [
		button(status === 'REJECTED' ? 'Approve' : 'Unblock', unblock),
		keepsCredentials &&
			isGlobalPublisher(who) &&
			blockButton('Revoke its keys', blockEffect(who), id, again),
	];
}

function moveEffect(plans, { status, requestedPolicy }) {
	if (status === 'ON_HOLD')
		return 'This changes only the plan of the request, which still waits for approval.';
	if (status !== 'UNBLOCKED')
		return `The plan applies when you ${status === 'REJECTED' ? 'approve' : 'unblock'} the subscription.`;
	return [
		'Its keys and tokens get the plan within 5 seconds.',
		requestedPolicy &&
			` This approves the request for ${planTitle(plans, requestedPolicy)} if you choose that plan, and otherwise declines it.`,
	];
}

function moveButton(plans, subscriber, again) {
	const { name, policy } = subscriber;
	const choice = {
		heading: `Plan of ${name}`,
		verb: 'Change plan',
		plans,
		current: policy,
		warningOf: (plan) => quotaWarning(plans, policy, plan),
		text: moveEffect(plans, subscriber),
	};
	return (
		plans.some((plan) => plan.name !== policy) &&
		button('Change plan', () => choosePlan(choice, (plan) => move(subscriber, plan, again)))
	);
}

// From an item of the publisher's list of subscriptions.
export const subscriberOf = (item) => ({
	...item,
	...item.applicationInfo,
	id: item.subscriptionId,
	status: item.subscriptionStatus,
	policy: item.throttlingPolicy,
	requestedPolicy: item.requestedThrottlingPolicy,
});

export function subscribersView({ plans }, subscribers, again, who) {
	if (!subscribers.length)
		return el(
			'p',
			{ class: 'blank' },
			'Nobody has subscribed yet. People do that with “Get a key” on the page of the API.',
		);
	return table(
		'Subscribers',
		['Application', 'Owner', 'Plan', 'State', 'Action'],
		subscribers.map((subscriber) => [
			applicationLink(subscriber.name, who.role === 'admin' && subscriber.applicationId),
			ownerCell(subscriber),
			[
				planSummary(plans, subscriber.policy, subscriber.requestedPolicy),
				reasonView(subscriber.reason),
			],
			[subscriptionMark(subscriber.status), ownerMarks(subscriber)],
			el(
				'div',
				{ class: 'actions' },
				moveButton(plans, subscriber, again),
				decisions(plans, subscriber, again, who),
			),
		]),
	);
}

export function plansView({ plans }, subscribers) {
	const where = [
		'RateLimitings of type subscription that ',
		el('code', {}, 'spec.portal.plans'),
		' of the API names',
	];
	if (!plans.length)
		return el(
			'p',
			{ class: 'bad' },
			'Nobody can subscribe: the gateway has none of the ',
			where,
			'. The status of the API has the cause.',
		);
	if (!hasPlans(plans))
		return soft('Subscriptions have no limit of their own. Plans are the ', where, '.');
	return [
		table(
			'Plans',
			['Plan', 'Limit', 'Offered to', 'New subscribers', 'Subscribers'],
			plans.map((plan) => [
				plan.title ?? plan.name,
				planLimit(plan),
				plan.customers ? 'Customers and staff' : 'Staff',
				plan.approval ? 'Wait for approval' : 'Start at once',
				subscribers.filter(
					({ policy, status }) =>
						policy === plan.name && !['ON_HOLD', 'REJECTED'].includes(status),
				).length,
			]),
		),
		soft('Plans are the ', where, '.'),
	];
}
