// Buttons and forms that ask the portal, and show its refusal beside them.
import { dialog, el, show } from './dom.js';
import { exchange, offersRegistration, signInLink } from './server.js';

// The page showed a state that has changed, or an object that is gone.
class Outdated extends Error {}

// Sends a change that was decided on the state with this etag, and resolves to the new etag, if the response has one.
// If the page is outdated, again() first shows the present state.
export async function decide(method, path, body, etag, again) {
	try {
		return (await exchange(method, path, body, { etag })).etag;
	} catch (error) {
		if (![404, 412].includes(error.status)) throw error;
		await again();
		throw new Outdated(error.message);
	}
}

// The portal's messages begin in lower case, some of them with a name that has to stay so.
const sentenceOf = ({ message }) =>
	message.replace(
		/^(there|the|no|an?|usage|application|too|your?|team) /,
		(word) => word[0].toUpperCase() + word.slice(1),
	);

// This needs a dialog of its own, because the present state has replaced the control that was pressed.
function outdatedDialog(error) {
	const close = el(
		'button',
		{ type: 'button', class: 'main', onclick: () => element.close() },
		'Close',
	);
	const element = dialog(
		'Nothing was changed',
		{},
		el(
			'div',
			{ class: 'confirmation' },
			el('h2', {}, 'Nothing was changed'),
			el('p', {}, `${sentenceOf(error)}.`),
			el('p', {}, 'The page now shows the present state.'),
			el('div', { class: 'buttons' }, close),
		),
	);
}

export function failure(error) {
	if (error.status === 401)
		return el(
			'p',
			{ class: 'bad', role: 'alert' },
			'You are not signed in. ',
			el('a', { href: signInLink() }, 'Sign in'),
		);
	return el('p', { class: 'bad', role: 'alert' }, sentenceOf(error));
}

// Null unless people can register. It returns to the view that is open when it is pressed.
export async function registrationLink(style) {
	const link = el(
		'a',
		{
			class: style,
			href: signInLink('register'),
			onclick: () => {
				link.href = signInLink('register');
			},
		},
		'Create an account',
	);
	return (await offersRegistration()) ? link : null;
}

// A disabled button would lose the keyboard's focus, so a second press is ignored instead.
export function guarded(act, outcome) {
	return async (event) => {
		const control = event.currentTarget;
		event.preventDefault();
		if (control.hasAttribute('aria-busy')) return;
		control.setAttribute('aria-busy', 'true');
		show(outcome);
		try {
			show(outcome, await act());
		} catch (error) {
			if (error instanceof Outdated) {
				control.closest('dialog[open]:has(form.confirmation)')?.close();
				outdatedDialog(error);
			} else show(outcome, failure(error));
		}
		control.removeAttribute('aria-busy');
		if (!control.isConnected && document.activeElement === document.body)
			document.getElementById('main').focus({ preventScroll: true });
	};
}

// Asks in a dialog, and runs act there, so that a refusal appears beside the input. Resolves when the dialog closes.
// style 'danger' marks an action that stops calls or cannot be undone.
export function confirmation(verb, content, act, style = '') {
	const cancel = el(
		'button',
		{ type: 'button', autofocus: true, onclick: () => element.close() },
		'Cancel',
	);
	const element = dialog(
		verb,
		{ class: style },
		form(
			content,
			verb,
			async () => {
				await act();
				element.close();
			},
			'confirmation',
			cancel,
		),
	);
	return new Promise((done) => element.addEventListener('close', () => done()));
}

// act may return what to show. A question is asked first, and style is the button's class.
export function button(text, act, { question, style } = {}) {
	const outcome = el('div', { class: 'outcome' });
	return [
		el(
			'button',
			{
				type: 'button',
				class: style,
				onclick: guarded(
					() =>
						question ? confirmation(text, el('p', {}, question), act, style) : act(),
					outcome,
				),
			},
			text,
		),
		outcome,
	];
}

// A link to a file of the portal. The page fetches it, because browsers do not show why a download has failed.
export function downloadLink(text, properties) {
	const outcome = el('span', { class: 'outcome' });
	async function save() {
		const { href, download } = link;
		const file = URL.createObjectURL(new Blob([(await exchange('GET', href)).text]));
		el('a', { href: file, download }).click();
		URL.revokeObjectURL(file);
	}
	const link = el('a', { ...properties, onclick: guarded(save, outcome) }, text);
	return [link, outcome];
}

// A form with a cancel button is in a dialog, where the refusal belongs above the buttons.
export function form(fields, text, act, style, cancel) {
	const outcome = el('div', { 'aria-live': 'polite' });
	const submit = el('button', { class: 'main' }, text);
	const element = el(
		'form',
		{ class: style, onsubmit: guarded(act, outcome) },
		fields,
		cancel ? [outcome, el('div', { class: 'buttons' }, cancel, submit)] : submit,
	);
	return cancel ? element : [element, outcome];
}
