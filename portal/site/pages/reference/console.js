// “Try it”: a wide panel with the request beside its response. Calls go through the portal, because browsers may not call the gateway from here.
import { guarded } from '../action.js';
import { copyButton, dialog, el, show } from '../dom.js';
import { ask, portal } from '../server.js';
import { methodMark, operationName, pathName } from '../words.js';
import { chosenWay, credentialField } from './credentials.js';
import { requestOf, targetOf, urlOf } from './message.js';
import { responseView } from './response.js';
import { hasUsualHeader, headersOf, programOf } from './samples.js';

const MAX_BODY = 1_400_000; // bytes: the portal takes 2 MiB of JSON, which has the body in base64
const MAX_OPEN_OPTIONAL = 5; // more optional parameters begin folded

// ---- sending ----

const base64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

// FormData cannot give a type to a part that is no file, so the parts are written here.
function multipartOf(parts) {
	const boundary = `portal-${crypto.randomUUID()}`;
	const quoted = (name) => `"${name.replace(/["\r\n]/g, encodeURIComponent)}"`;
	const piecesOf = ({ name, type, text, file }) => [
		`--${boundary}\r\nContent-Disposition: form-data; name=${quoted(name)}`,
		file ? `; filename=${quoted(file.name)}` : '',
		type ? `\r\nContent-Type: ${type}` : '',
		'\r\n\r\n',
		file ?? text,
		'\r\n',
	];
	return new Blob([...parts.flatMap(piecesOf), `--${boundary}--\r\n`], {
		type: `multipart/form-data; boundary=${boundary}`,
	});
}

async function send(api, request) {
	const { method, basic, body } = request;
	const headers = Object.fromEntries(request.headers);
	const content =
		body && (body.parts ? multipartOf(body.parts) : new Blob([body.file ?? body.text]));
	if (content?.size > MAX_BODY)
		throw new Error('The console sends up to 1.4 MB. For a larger body, copy the sample.');
	if (body?.parts) headers['Content-Type'] = content.type;
	if (basic)
		headers[basic.header] =
			`Basic ${base64(new TextEncoder().encode(`${basic.user}:${basic.password}`))}`;
	return ask('POST', portal(`/apis/${api.id}/call`), {
		method,
		path: targetOf(request),
		headers,
		bodyBase64: content && base64(new Uint8Array(await content.arrayBuffer())),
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

// Returns the headers of a request whose credentials are variables, including those that each client writes itself.
const headersText = (request) =>
	[
		...headersOf(request).map(
			([name, value]) => `${name}: ${value.variable ? `${value.prefix}…` : value}`,
		),
		hasUsualHeader(request.basic) && 'Authorization: Basic …',
		request.body?.parts && 'Content-Type: multipart/form-data; boundary=…',
	]
		.filter(Boolean)
		.join('\n');

// Returns a function that opens the panel, and resolves when it closes. The inputs and the last response are kept in between.
// inputs is the result of operationFields. A route has no method, because its inputs choose one.
export function consoleOf(context, operation, { fields, parameters, body, headers }) {
	const credential = credentialField(context, operation.enforced);
	const outcome = el('div', { class: 'result', 'aria-live': 'polite' });
	const choice = el('span', {});
	const sendButton = el('button', { class: 'main' }, 'Send');
	const address = el('span', { class: 'url' });
	const sentHeaders = el('pre', { class: 'headers' });
	async function readRequest() {
		await context.credentials.forgetRevoked();
		return requestOf(context, operation, fields, (await credential?.read()) ?? []);
	}
	// Returns the request with variables in place of its credentials.
	const readDraft = () =>
		requestOf(
			context,
			operation,
			fields,
			chosenWay(context, operation.enforced).map((kind) => [kind]),
		);
	function showRequest() {
		const request = readDraft();
		const [url, secret] = urlOf(request);
		show(address, methodMark(request.method), ' ', pathName(secret ? `${url}…` : url));
		show(sentHeaders, headersText(request));
	}
	// A caller without a credential gets a command that reads it from the environment.
	const readCommand = async () => programOf('curl', await readRequest().catch(readDraft));
	async function submit() {
		const subscription = await context.access.subscription();
		const request = await readRequest();
		const response = await send(context.api, request);
		// The call is never repeated, because a backend that answers 401 may have acted on it.
		if (response.status === 401) context.credentials.forget('apiKey');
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
				el('h3', {}, 'Headers'),
				sentHeaders,
				headers.view,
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
	for (const type of ['input', 'change', 'click']) panel.addEventListener(type, showRequest);
	context.credentials.addEventListener('change', () => {
		credential?.refresh();
		showRequest();
	});

	return () => {
		credential?.refresh();
		showRequest();
		show(choice, body?.choice());
		const element = dialog('Try it', { class: 'console' }, panel);
		(panel.querySelector(':is(input, select, textarea):invalid') ?? sendButton).focus();
		return new Promise((done) => element.addEventListener('close', done));
	};
}
