// The subscriptions of an application, with plan and remaining quota.
import { button, confirmation, decide } from './action.js';
import { el, table } from './dom.js';
import { apiNames, subscriptionEffects } from './effects.js';
import { planSummary } from './plans.js';
import { quotaRowOf, quotaView } from './quota.js';
import { get, portal, store } from './server.js';
import { changeButton } from './upgrade.js';
import { apiText, reasonView, stateMark, subscriptionMark } from './words.js';

export const apiLink = (api) => el('a', { href: `/devportal/apis/${api.id}` }, apiText(api));

const apiCell = (api) => [
	['BLOCKED', 'CREATED'].includes(api.state) ? apiText(api) : apiLink(api),
	' ',
	stateMark(api),
	api.successor && el('div', { class: 'soft' }, 'Successor: ', apiLink(api.successor)),
];

async function unsubscribe({ id, api, etag }, again) {
	const { keys, hasCredentials, obstacle } = await get(portal(`/subscriptions/${id}/keys`));
	const tokens = hasCredentials
		? 'All access tokens of the application are revoked. Its secrets stay valid, so programs can fetch new tokens.'
		: 'No key or token is revoked.';
	const stopsOtherApis = keys.some((key) => key.apis.some((other) => other.subscription !== id));
	return confirmation(
		'Unsubscribe',
		[
			el('p', {}, `Unsubscribe from ${apiNames([api])}? ${tokens}`),
			subscriptionEffects(keys, id),
			obstacle &&
				stopsOtherApis &&
				el(
					'p',
					{ class: 'bad' },
					`API keys cannot be kept for other APIs, because ${obstacle}. Give your programs a key for those APIs alone first.`,
				),
		],
		() => decide('DELETE', store(`/subscriptions/${id}`), undefined, etag, again).then(again),
		'danger',
	);
}

// report is null if the usage cannot be read.
export function subscriptionsView({ subscriptions, suspensionReason }, report, who, again) {
	if (!subscriptions.length)
		return el(
			'p',
			{ class: 'blank' },
			'This application may call no API yet. ',
			el('a', { href: '/devportal/' }, 'Find one'),
			' and press “Get a key”.',
		);
	return table(
		'Subscriptions',
		['API', 'Plan', 'Quota left', 'State', 'Action'],
		subscriptions.map((subscription) => {
			const { api, policy, requestedPolicy, status, reason } = subscription;
			const isEnded = api.state === 'RETIRED';
			const quota =
				report &&
				status === 'UNBLOCKED' &&
				!isEnded &&
				quotaView(subscription, quotaRowOf(report, api));
			return [
				apiCell(api),
				planSummary(api.plans, policy, requestedPolicy),
				quota || '–',
				isEnded || suspensionReason
					? el('span', { class: 'mark warn' }, isEnded ? 'Ended' : 'Suspended')
					: [subscriptionMark(status), status === 'ON_HOLD' && reasonView(reason)],
				!who.suspensionReason &&
					el(
						'div',
						{ class: 'actions' },
						changeButton(subscription, quotaRowOf(report, api), again),
						subscription.mayRemove &&
							button('Unsubscribe', () => unsubscribe(subscription, again), {
								style: 'danger',
							}),
					),
			];
		}),
	);
}
