// The credentials of a request: which kinds an operation accepts, where they go, and the switch between them.
import { el, show, soft } from '../dom.js';
import { hasKey, takesTokens } from '../key.js';

export const KIND_NAMES = { apiKey: 'API key', token: 'Access token', basic: 'Password' };

// Returns the operation's alternatives, with the API key first. Each is a list of the kinds that must be sent together.
export function waysOf({ security, apiKey }) {
	const others = [takesTokens(security) && 'token', security.includes('basic') && 'basic'].filter(
		Boolean,
	);
	if (apiKey?.required && others.length) return others.map((kind) => [kind, 'apiKey']);
	return [...(apiKey ? ['apiKey'] : []), ...others].map((kind) => [kind]);
}

// Returns whether the operation accepts credentials of that kind from this portal.
export const isFromPortal = ({ issuers, security, apiKey }, kind) =>
	kind === 'apiKey'
		? !apiKey?.consumersOnly
		: kind === 'token' && (!issuers || security.includes('oauth'));

// Returns the alternative that the user has chosen. Until then, the API key is preferred, unless the caller could only succeed with a token.
export function chosenWay({ api, credentials: { application, chosenKind } }, enforced) {
	const ways = waysOf(enforced);
	const wayOf = (kind) => ways.find(([first]) => first === kind);
	const prefersToken =
		enforced.scopes ||
		enforced.apiKey?.consumersOnly ||
		(application && !hasKey(application, api, 'apiKey'));
	return wayOf(chosenKind) ?? (prefersToken ? wayOf('token') : null) ?? ways[0] ?? [];
}

// Returns the buttons that choose among the operation's alternatives, or null if there is no choice. The choice applies to the whole API.
export function credentialSwitch(context, enforced, onChange) {
	const kinds = waysOf(enforced).map(([kind]) => kind);
	const mark = () =>
		buttons.forEach((button, i) =>
			button.setAttribute(
				'aria-pressed',
				String(kinds[i] === chosenWay(context, enforced)[0]),
			),
		);
	const buttons = kinds.map((kind) =>
		el(
			'button',
			{
				type: 'button',
				onclick: () => {
					context.credentials.chosenKind = kind;
					mark();
					onChange();
				},
			},
			KIND_NAMES[kind],
		),
	);
	mark();
	return kinds.length > 1
		? el('div', { class: 'tabs switch', role: 'group', 'aria-label': 'Credential' }, buttons)
		: null;
}

// ---- in the console ----

function passwordInput() {
	const user = el('input', { autocomplete: 'off', required: true });
	const password = el('input', {
		autocomplete: 'new-password',
		type: 'password',
		required: true,
	});
	return {
		view: () => [
			el('label', {}, 'User name at this API', user),
			el('label', {}, 'Password', password),
		],
		read: () => ({ user: user.value, password: password.value }),
	};
}

// The page issues a short-lived credential, unless the user pastes one.
function secretInput({ credentials, access }, enforced, kind) {
	const input = el('input', { autocomplete: 'off', spellcheck: 'false', name: kind });
	const canIssue = () => isFromPortal(enforced, kind) && credentials.canIssue(kind);
	const noun = kind === 'token' ? 'access token' : 'API key';
	function view() {
		input.placeholder = canIssue()
			? `A short-lived ${noun} of ${credentials.application.name}`
			: `Paste an ${noun}`;
		const offer = el('div', { class: 'heading' });
		const reason = soft(
			kind === 'token'
				? 'With a client secret, the page gets tokens for you.'
				: 'With a key, the page fills this in for you.',
		);
		if (!canIssue() && isFromPortal(enforced, kind))
			access.keyButton(kind).then((button) => show(offer, button && [reason, button]));
		return [
			el(
				'label',
				{},
				el(
					'span',
					{},
					KIND_NAMES[kind],
					' ',
					canIssue() &&
						el('span', { class: 'soft' }, 'automatic, unless you paste your own'),
				),
				input,
			),
			offer,
		];
	}
	async function read() {
		if (input.value.trim()) return input.value.trim();
		if (!canIssue())
			throw new Error(
				`This call needs a key and an active subscription. Press “Get a key”, or paste your own ${noun}.`,
			);
		return (await credentials.get(kind)).text;
	}
	return { view, read };
}

// Returns {view, refresh(), read()}, or null for an operation that needs no credentials.
// read resolves to the credentials for requestOf.
export function credentialField(context, enforced) {
	if (!waysOf(enforced).length) return null;
	const inputs = {
		apiKey: secretInput(context, enforced, 'apiKey'),
		token: secretInput(context, enforced, 'token'),
		basic: passwordInput(),
	};
	const place = el('div', {});
	const view = el('div', {});
	const showInputs = () =>
		show(
			place,
			chosenWay(context, enforced).map((kind) => inputs[kind].view()),
		);
	function refresh() {
		show(
			view,
			el(
				'div',
				{ class: 'heading' },
				el('h3', {}, 'Credentials'),
				credentialSwitch(context, enforced, showInputs),
			),
			place,
		);
		showInputs();
	}
	return {
		view,
		refresh,
		read: () =>
			Promise.all(
				chosenWay(context, enforced).map(async (kind) => [kind, await inputs[kind].read()]),
			),
	};
}
