// The parts of dialogs that name the keys and APIs which an action stops.
import { el } from './dom.js';
import { isInUse, keyTitle, takesTokens } from './key.js';
import { apiText } from './words.js';

export const apiNames = (apis) => new Intl.ListFormat('en').format(apis.map(apiText));

// Returns the APIs at which a key of the application works. A secret gets tokens for all active subscriptions, but some APIs accept no tokens.
export const apisOf = (key, { subscriptions }) =>
	key.apis ??
	subscriptions
		.filter(
			({ status }) =>
				status === 'UNBLOCKED' ||
				(status === 'PROD_ONLY_BLOCKED' && key.keyType === 'SANDBOX'),
		)
		.map(({ api }) => api)
		.filter(({ security }) => !security.length || takesTokens(security));

export const revokedText = (apis) =>
	apis.length ? `is revoked, and stops working at ${apiNames(apis)}.` : 'is revoked.';

// Lists the keys that programs may be using. effectOf(key) completes the sentence that begins with the key's name.
export const keyEffects = (keys, effectOf) =>
	keys.some(isInUse) &&
	el(
		'ul',
		{},
		keys
			.filter(isInUse)
			.map((key) => el('li', {}, el('strong', {}, keyTitle(key)), ' ', effectOf(key))),
	);

const isStopped = ({ apis, revoked }, subscription) =>
	revoked || apis.some((api) => api.subscription === subscription);

// Lists what the end or block of a subscription does to the keys that the portal has named.
export const subscriptionEffects = (keys, id) =>
	keyEffects(
		keys.filter((key) => isStopped(key, id)),
		({ apis, revoked }) => {
			if (revoked) return revokedText(apis);
			const here = apiNames(apis.filter((api) => api.subscription === id));
			const elsewhere = apiNames(
				apis.filter((api) => api.subscription !== id && api.state !== 'RETIRED'),
			);
			return elsewhere
				? `stops working at ${here}, and keeps working at ${elsewhere}.`
				: `stops working at ${here} only.`;
		},
	);
