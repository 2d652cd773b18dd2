// The dialog in which a key is created, and is then shown once with a command that uses it.
import { form } from './action.js';
import { abbreviate, codeCard } from './code.js';
import { choiceCard, copyButton, dialog, el, facts, soft } from './dom.js';
import { firstCall, keyPlace, tokenCommand } from './reference/commands.js';
import { withheldView } from './scopes.js';
import { operationName } from './words.js';

const KINDS = {
	apiKey: ['API key', 'Your program sends it with each call. This is the quickest way to start.'],
	secret: [
		'Client secret',
		'Your program exchanges it for short-lived access tokens, which can have scopes.',
	],
};

const copyable = (value) =>
	el(
		'span',
		{ class: 'copyable' },
		abbreviate(el('code', {}, value), [value]),
		copyButton(() => value),
	);

// Returns {view, read()} for the choice among kinds of keys. A single kind needs no view.
export function kindField(kinds, chosen = kinds[0]) {
	const view = el(
		'fieldset',
		{ class: 'choices pair', hidden: kinds.length < 2 },
		el('legend', {}, 'Kind of key'),
		kinds.map((kind) =>
			choiceCard(
				{ name: 'kind', value: kind, checked: kind === chosen },
				el('strong', {}, KINDS[kind][0]),
				el('span', { class: 'soft' }, KINDS[kind][1]),
			),
		),
	);
	return { view, read: () => view.querySelector(':checked').value };
}

// Shows a result of firstCall for that key.
export function commandView({ operation, command, remarks, advice }, { apiKey, clientId }) {
	const introduction =
		operation &&
		el(
			'p',
			{},
			'Paste this into a terminal. It ',
			clientId && 'gets an access token and ',
			'calls ',
			operationName(operation),
			'. ',
			remarks.join(' '),
		);
	return [
		el('h3', {}, 'Make your first call'),
		introduction,
		advice,
		command && codeCard('Command', command, [apiKey]),
	];
}

// Returns the only view that there will be of a result of createKey.
// subscriptions are those that the key serves. context is that of an API which accepts the key, if there is one. The command calls the preferred operation if that is harmless.
export function newKeyView(key, subscriptions, tokenService, context, preferred) {
	const call = context && firstCall(context, key, preferred);
	const place =
		call?.operation?.enforced.apiKey ??
		context?.api.operations.find((operation) => operation.apiKey)?.apiKey;
	return {
		call,
		hasNewKey: true,
		content: [
			el('h2', {}, key.apiKey ? 'Your API key' : 'Your client secret'),
			el(
				'p',
				{},
				el(
					'strong',
					{},
					`Copy the ${key.apiKey ? 'API key' : 'secret'} now: it is not shown again.`,
				),
				key.days > 0 && ` It expires in ${key.days} days.`,
			),
			key.apiKey
				? facts(['API key', copyable(key.apiKey)], ['Send it in', place && keyPlace(place)])
				: facts(
						['Client ID', copyable(key.clientId)],
						['Client secret', copyable(key.secret)],
						[
							'Send the token in',
							context && [
								'the header ',
								el('code', {}, `${context.api.authHeader}: Bearer …`),
							],
						],
					),
			!key.apiKey && subscriptions.map((subscription) => withheldView(subscription, context)),
			call
				? commandView(call, key)
				: !key.apiKey && [
						soft('Your program exchanges both for an access token:'),
						codeCard('Command', tokenCommand(tokenService, [], key)),
					],
		],
	};
}

let creations = 0; // of keys, in progress

// A new key exists only in this page's memory, so the browser asks before it leaves the page.
addEventListener('beforeunload', (event) => {
	if (creations > 0 || document.querySelector('dialog[closedby=none]')) event.preventDefault();
});

// Only a button closes a dialog with a new key, because the key would be lost.
function resultDialog(name, { content, buttons, hasNewKey }) {
	const done = el(
		'button',
		{ type: 'button', class: 'main', onclick: () => element.close() },
		'Done',
	);
	const body = el(
		'div',
		{ class: 'confirmation', tabindex: -1 },
		content,
		el('div', { class: 'buttons' }, buttons, done),
	);
	const element = dialog(
		name,
		{
			class: 'key',
			closedby: hasNewKey && 'none',
			oncancel: (event) => hasNewKey && event.preventDefault(), // for browsers without closedby
			onmousedown: null,
		},
		body,
	);
	body.focus();
}

// Runs act(), which returns {content, buttons, hasNewKey}, and shows that in a new dialog.
// The result replaces the dialog `previous`, if there is one. A new key is shown even if that has been closed in the meantime.
export async function showKeyResult(name, act, previous) {
	creations++;
	const result = await act().finally(() => creations--);
	if (previous && !previous.open) {
		if (!result.hasNewKey) return;
		result.content.push(
			el(
				'p',
				{ class: 'panel warn' },
				'This key was already being created when you closed the dialog. If you do not need it, revoke it under Keys.',
			),
		);
	}
	previous?.close();
	previous?.remove();
	resultDialog(name, result);
}

// Shows a form, with further buttons if there are any. act(signal) is as for showKeyResult, and must create no key once the signal reports that the form was closed.
export function keyDialog(verb, heading, fields, act, buttons) {
	const closing = new AbortController();
	const cancel = el('button', { type: 'button', onclick: () => element.close() }, 'Cancel');
	const element = dialog(
		verb,
		{ class: 'key', onmousedown: null },
		form(
			[el('h2', {}, heading), fields],
			verb,
			() => showKeyResult(verb, () => act(closing.signal), element),
			'confirmation',
			[cancel, buttons],
		),
	);
	element.addEventListener('close', () => closing.abort());
	return element;
}
