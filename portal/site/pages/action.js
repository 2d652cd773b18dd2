// Buttons and forms that ask the portal, and show its refusal beside them.
import { dialog, el, show } from './dom.js';
import { offersRegistration, signInLink } from './server.js';

// The portal's messages begin in lower case, some of them with a name that has to stay so.
export function failure(error) {
	if (error.status === 401)
		return el(
			'p',
			{ class: 'bad', role: 'alert' },
			'You are not signed in. ',
			el('a', { href: signInLink() }, 'Sign in'),
		);
	return el(
		'p',
		{ class: 'bad', role: 'alert' },
		error.message.replace(
			/^(there|the|no|an?|usage|application|too) /,
			(word) => word[0].toUpperCase() + word.slice(1),
		),
	);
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
			show(outcome, failure(error));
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
