// “Try it”: a wide panel with the request beside its response. Calls go through the portal, because browsers may not call the gateway from here.
import { guarded } from '../action.js';
import { copyButton, dialog, el, show, soft } from '../dom.js';
import { ask, portal } from '../server.js';
import { methodMark, operationName, pathName } from '../words.js';
import { chosenWay, credentialApply, credentialField } from './credentials.js';
import { emptyRequest } from './inputs.js';
import { headerOf, responseView } from './response.js';
import { LANGUAGES, urlOf } from './samples.js';

const MAX_BODY = 1_400_000; // bytes: the portal takes 2 MiB of JSON, which has the body in base64
const MAX_OPEN_OPTIONAL = 5; // more optional parameters begin folded

// ---- sending ----

const base64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

// {type, bytes}, encoded by the browser.
async function encode({ type, text, file, form: fields }) {
	const data = fields && (type.startsWith('multipart/') ? new FormData() : new URLSearchParams());
	for (const [name, value] of fields ?? []) data.append(name, value);
	const message = new Response(data ?? file ?? text);
	return {
		type: data ? message.headers.get('Content-Type') : type,
		bytes: new Uint8Array(await message.arrayBuffer()),
	};
}

// With JSON accepted, the gateway's own errors have a code, by which the page recognizes them.
async function send(api, { method, path, query, headers: given, basic, body }) {
	const headers = Object.fromEntries(given);
	const content = body && (await encode(body));
	if (content?.bytes.length > MAX_BODY)
		throw new Error('The console sends up to 1.4 MB. For a larger body, copy the sample.');
	if (content) headers['Content-Type'] = content.type;
	if (basic)
		headers[basic.header] =
			`Basic ${base64(new TextEncoder().encode(`${basic.user}:${basic.password}`))}`;
	if (!headerOf({ headers: given }, 'accept')) headers.Accept = 'application/json, */*';
	return ask('POST', portal(`/apis/${api.id}/call`), {
		method,
		path: query.length ? `${path}?${new URLSearchParams(query)}` : path,
		headers,
		bodyBase64: content ? base64(content.bytes) : undefined,
	});
}

// ---- the panel ----

function parametersView(parameters) {
	const optional = parameters.filter((field) => !field.required);
	return (
		parameters.length > 0 && [
			el('h3', {}, 'Parameters'),
			parameters.filter((field) => field.required).map((field) => field.view),
			optional.length > 0 &&
				el(
					'details',
					{ open: optional.length <= MAX_OPEN_OPTIONAL },
					el('summary', {}, `Optional parameters (${optional.length})`),
					optional.map((field) => field.view),
				),
		]
	);
}

// Returns a function that opens the panel, and resolves when it closes. The inputs and the last response are kept in between.
// inputs is the result of operationFields. A route has no method, because its inputs choose one.
export function consoleOf(context, operation, { fields, parameters, body }) {
	const credential = credentialField(context, operation.enforced);
	const outcome = el('div', { class: 'result', 'aria-live': 'polite' });
	const choice = el('span', {});
	const sendButton = el('button', { class: 'main' }, 'Send');
	const address = el('span', { class: 'url' });
	async function readRequest() {
		const request = emptyRequest(context, operation);
		await credential?.apply(request);
		for (const field of fields) field.apply(request);
		return request;
	}
	// Returns the request with variables in place of its credentials.
	function readDraft() {
		const { enforced } = operation;
		const request = emptyRequest(context, operation);
		for (const kind of chosenWay(context, enforced))
			credentialApply(request, context.api, enforced, kind);
		for (const field of fields) field.apply(request);
		return request;
	}
	function showAddress() {
		const request = readDraft();
		const [url, secret] = urlOf(request);
		show(address, methodMark(request.method), ' ', pathName(secret ? `${url}…` : url));
	}
	// A caller without a credential gets a command that reads it from the environment.
	const readCommand = async () => LANGUAGES.curl(await readRequest().catch(readDraft));
	async function submit() {
		const subscription = await context.access.subscription();
		const request = await readRequest();
		const response = await send(context.api, request);
		context.access.refresh();
		return responseView(context, operation, request, response, subscription);
	}
	const panel = el(
		'form',
		{ onsubmit: guarded(submit, outcome) },
		el(
			'header',
			{},
			el(
				'div',
				{},
				el('h2', {}, operation.title),
				operation.method && el('p', {}, operationName(operation)),
			),
			sendButton,
			el(
				'button',
				{ type: 'button', onclick: () => panel.closest('dialog').close() },
				'Close',
			),
		),
		el(
			'div',
			{ class: 'panes' },
			el(
				'section',
				{ 'aria-label': 'Request', tabindex: 0 },
				el('p', { class: 'address' }, address, copyButton(readCommand, 'Copy as curl')),
				credential?.view,
				parametersView(parameters),
				body && [el('div', { class: 'heading' }, el('h3', {}, 'Body'), choice), body.view],
				!credential && !fields.length && soft('This operation has no inputs.'),
				!operation.enforced.mock &&
					el(
						'p',
						{ class: 'notice' },
						el('span', { class: 'mark caution' }, 'Production'),
						' ',
						el(
							'span',
							{ class: 'soft' },
							'With a production key, this is a real call.',
						),
					),
			),
			el(
				'section',
				{ 'aria-label': 'Response', tabindex: 0 },
				el('h3', {}, 'Response'),
				outcome,
				el('p', { class: 'placeholder' }, 'Press Send to see the response here.'),
			),
		),
	);
	// On a phone, the response is below the request, where the user might miss it and send again.
	new MutationObserver(() =>
		outcome.firstChild?.firstChild?.scrollIntoView?.({ block: 'nearest' }),
	).observe(outcome, { childList: true });
	// The buttons that choose the credential send no other event than a click.
	for (const type of ['input', 'change', 'click']) panel.addEventListener(type, showAddress);
	context.credentials.addEventListener('change', () => {
		credential?.refresh();
		showAddress();
	});

	return () => {
		credential?.refresh();
		showAddress();
		show(choice, body?.choice());
		const element = dialog('Try it', { class: 'console' }, panel);
		(panel.querySelector(':is(input, select, textarea):invalid') ?? sendButton).focus();
		return new Promise((done) => element.addEventListener('close', done));
	};
}
