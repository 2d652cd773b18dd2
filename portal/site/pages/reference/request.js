// The request of an operation: its code sample, and the button that opens the console.
import { failure } from '../action.js';
import { abbreviate, codeBlock } from '../code.js';
import { copyButton, el, lazyDetails, show, tabs } from '../dom.js';
import { moment } from '../words.js';
import { tokenCommand } from './commands.js';
import { consoleOf } from './console.js';
import { chosenWay, credentialSwitch, isFromPortal } from './credentials.js';
import { operationFields } from './inputs.js';
import { requestOf } from './message.js';
import { LANGUAGES, programOf, withComment } from './samples.js';

const NOUNS = { apiKey: 'API key', token: 'access token' };

let language = 'curl'; // stays from one operation to the next

// Returns {inputs, openConsole}. It is created once for each operation, so that edits survive a visit to another one.
function draftOf(context, operation, details) {
	if (!context.drafts.has(operation)) {
		const inputs = operationFields(context, operation, details);
		context.drafts.set(operation, {
			inputs,
			openConsole: consoleOf(context, operation, inputs),
		});
	}
	return context.drafts.get(operation);
}

// Returns the kinds of the chosen alternative for which the page can issue a short-lived credential.
const issuableKinds = (context, enforced) =>
	chosenWay(context, enforced).filter(
		(kind) => isFromPortal(enforced, kind) && context.credentials.canIssue(kind),
	);

// Returns the sample's text. secrets maps kinds to short-lived credentials. Other credentials come from the environment.
function sampleOf(context, operation, fields, secrets) {
	const credentials = chosenWay(context, operation.enforced).map((kind) => [
		kind,
		secrets.get(kind)?.text,
	]);
	const request = requestOf(context, operation, fields, credentials);
	return [...secrets].reduce(
		(code, [kind, { expires }]) =>
			withComment(language, `This ${NOUNS[kind]} expires on ${moment(expires)}.`, code),
		programOf(language, request),
	);
}

// Explains where the value of a credential's variable comes from.
function variableView({ tokenService }, enforced, kind) {
	const variable = (name) => el('code', {}, name);
	if (kind === 'apiKey') return el('p', {}, 'Set ', variable('API_KEY'), ' to your API key.');
	if (kind === 'basic')
		return el(
			'p',
			{},
			'Set the variables to the user name and password that the publisher gave you.',
		);
	if (!isFromPortal(enforced, kind))
		return el(
			'p',
			{},
			'Set ',
			variable('TOKEN'),
			` to an access token from ${enforced.issuers.join(' or ')}.`,
		);
	const command = tokenCommand(tokenService, enforced.scopes ?? []);
	return lazyDetails(['How to get ', variable('TOKEN')], () => [
		el(
			'div',
			{ class: 'heading' },
			el(
				'p',
				{},
				'Set ',
				variable('CLIENT_ID'),
				' and ',
				variable('CLIENT_SECRET'),
				', and run:',
			),
			copyButton(() => command),
		),
		codeBlock(command),
	]);
}

// Returns {sample, tryButton}.
export function requestView(context, operation, details) {
	const { api, credentials, signal } = context;
	const { enforced } = operation;
	const {
		inputs: { fields, body },
		openConsole,
	} = draftOf(context, operation, details);
	const [code, controls, notes] = ['example', 'controls', 'sample-notes'].map((style) =>
		el('div', { class: style }),
	);
	let latest; // the promise of the secrets that are to be shown

	const readSecrets = async () =>
		new Map(
			await Promise.all(
				(credentials.areInSamples ? issuableKinds(context, enforced) : []).map(
					async (kind) => [kind, await credentials.get(kind)],
				),
			),
		);
	const insertion = el('input', {
		type: 'checkbox',
		onchange: () => {
			credentials.areInSamples = insertion.checked;
		},
	});
	const inserting = el('label', { class: 'check' });
	const sources = el('div', {});

	function showSample(secrets, error) {
		const issuable = issuableKinds(context, enforced);
		insertion.checked = credentials.areInSamples;
		inserting.hidden = !issuable.length;
		inserting.lastChild.textContent = `Insert a short-lived ${issuable.map((kind) => NOUNS[kind]).join(' and ')}, which lasts up to ten minutes`;
		show(
			code,
			abbreviate(
				codeBlock(sampleOf(context, operation, fields, secrets)),
				[...secrets.values()].map(({ text }) => text),
			),
		);
		show(
			sources,
			error && failure(error),
			chosenWay(context, enforced)
				.filter((kind) => !secrets.has(kind))
				.map((kind) => variableView(context, enforced, kind)),
		);
	}
	function update() {
		const own = (latest = readSecrets());
		own.then(
			(secrets) => own === latest && showSample(secrets),
			(error) => own === latest && showSample(new Map(), error),
		);
	}
	function refresh() {
		show(controls, credentialSwitch(context, enforced, update), body?.choice());
		update();
	}
	async function copy() {
		const secrets = await credentials
			.forgetRevoked()
			.then(readSecrets)
			.catch(() => new Map());
		if (secrets.size > 0) showSample(secrets);
		return sampleOf(context, operation, fields, secrets);
	}
	const languages = tabs(
		null,
		Object.keys(LANGUAGES).map((name) => [
			name,
			() => {
				language = name;
				update();
			},
		]),
		language,
	);

	inserting.append(insertion, el('span'));
	notes.hidden = !chosenWay(context, enforced).length;
	notes.append(sources, inserting);
	showSample(new Map());
	refresh();
	credentials.addEventListener('change', refresh, { signal });
	return {
		tryButton:
			api.hasGateway &&
			el(
				'button',
				{
					type: 'button',
					class: 'main small try',
					onclick: () => openConsole().then(refresh),
				},
				'Try it',
			),
		sample: el(
			'section',
			{ class: 'card dark', 'aria-label': 'Request sample', onchange: update },
			el('header', {}, languages, copyButton(copy)),
			controls,
			code,
			notes,
		),
	};
}
