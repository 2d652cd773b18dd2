// The response to a call of the console, with its source and a remedy for the gateway's errors.
import { codeBlock } from '../code.js';
import { remedy } from '../codes.js';
import { copyButton, el, show, tabs } from '../dom.js';
import { indentJson, parseJson } from '../json.js';
import { planTitle } from '../plans.js';
import { PLAN_LIMIT_REACHED, upgradeView } from '../upgrade.js';
import { share } from '../usage.js';
import { counted, statusMark } from '../words.js';
import { isJson } from './document.js';
import { headerOf } from './message.js';

const ADDRESS_REFUSED = 900805;
const FILE_TYPE = /^(image\/(?!svg)|audio\/|video\/)|octet-stream|pdf|zip/;

// The code of an error that the gateway generated, in each of its formats (docs/reference/errors.md). Otherwise 0.
function faultCode(status, json) {
	const code = Number(
		json?.fault?.code ?? json?.ERROR_CODE ?? (json?.type === 'about:blank' && json.code),
	);
	return status >= 400 && (code === status || code > 100000) ? code : 0;
}

// Without a body in JSON, or with the API's own errorBody, an error of the gateway looks like one of the backend.
const mayBeRefusal = ({ status, body }, request, { errors }) =>
	faultCode(status, parseJson(body)) > 0 ||
	(status >= 400 &&
		(errors === 'custom' ||
			request.method === 'HEAD' ||
			(Boolean(body) && !isJson(headerOf(request, 'accept')))));

function sourceOf(response, code, request, { mock }, api) {
	if (code) return 'The gateway answered';
	if (mayBeRefusal(response, request, api)) return 'The gateway or the backend answered';
	return mock ? 'The gateway answered with an example of the document' : 'The backend answered';
}

// What the caller can do about the limit of a plan.
function limitView({ access }, subscription) {
	const place = el('div', {}, upgradeView(subscription, again));
	async function again() {
		const [current] = await Promise.all([access.subscription(), access.refresh()]);
		show(
			place,
			current.policy === subscription.policy
				? upgradeView(current, again)
				: el(
						'p',
						{},
						`You now have ${planTitle(current.api.plans, current.policy)}. Send the request again in 5 seconds.`,
					),
		);
	}
	return place;
}

function remedyView(context, { scopes }, subscription, status, code) {
	const withheld = subscription?.withheldScopes.filter((scope) => scopes?.includes(scope));
	return el(
		'div',
		{ class: 'panel warn' },
		el('p', {}, remedy(status, code, withheld)),
		code === PLAN_LIMIT_REACHED && subscription && limitView(context, subscription),
		code === ADDRESS_REFUSED &&
			el(
				'p',
				{},
				'“Try it” calls through the portal. The gateway sees the portal’s address instead of yours, unless the portal is a trusted proxy. The sample may work from your own machine.',
			),
	);
}

// ---- the body ----

function fileName(response, request) {
	const named = headerOf(response, 'content-disposition')?.match(/filename="?([^";]+)/i)?.[1];
	const last = request.path.split('/').findLast(Boolean) ?? 'response';
	const extension = headerOf(response, 'content-type')?.match(/^\w+\/(\w{3,4})(?:;|$)/)?.[1];
	return named ?? (last.includes('.') || !extension ? last : `${last}.${extension}`);
}

// The file gets a neutral type, so that the browser never opens a response as a page of the portal.
function downloadView(response, request) {
	const content = response.bodyBase64
		? Uint8Array.from(atob(response.bodyBase64), (character) => character.charCodeAt(0))
		: response.body;
	const file = new Blob([content], { type: 'application/octet-stream' });
	const name = fileName(response, request);
	return el(
		'div',
		{ class: 'file' },
		el(
			'div',
			{},
			el('strong', {}, name),
			el(
				'div',
				{ class: 'soft' },
				headerOf(response, 'content-type'),
				' ',
				counted(file.size, 'byte'),
			),
		),
		el('a', { class: 'button', href: URL.createObjectURL(file), download: name }, 'Download'),
	);
}

function bodyView(response, request) {
	const type = headerOf(response, 'content-type') ?? '';
	const isBinary =
		FILE_TYPE.test(type) || (Boolean(response.bodyBase64) && !type.startsWith('text/'));
	const isAttachment = /^attachment/i.test(headerOf(response, 'content-disposition') ?? '');
	const text = indentJson(response.body);
	if (!response.body && !response.bodyBase64)
		return el('p', { class: 'soft' }, 'The response has no body.');
	return [
		(isBinary || isAttachment) && downloadView(response, request),
		!isBinary &&
			el(
				'div',
				{ class: 'body' },
				copyButton(() => text),
				codeBlock(text),
			),
	];
}

// subscription is that of the page's application, if there is one.
export function responseView(context, { enforced }, request, response, subscription) {
	const { status, ms, headers } = response;
	const code = faultCode(status, parseJson(response.body));
	const [remaining, limit] = ['remaining', 'limit'].map((name) =>
		parseInt(headerOf(response, `ratelimit-${name}`)),
	);
	return el(
		'div',
		{ class: 'response' },
		el(
			'p',
			{},
			statusMark(status),
			` ${sourceOf(response, code, request, enforced, context.api)} in ${ms} ms.`,
			remaining >= 0 && limit > 0 && ` ${share(remaining, limit)} calls are left.`,
		),
		code > 0 && remedyView(context, enforced, subscription, status, code),
		el(
			'div',
			{ 'aria-live': 'off' },
			tabs(null, [
				['Body', () => bodyView(response, request)],
				[
					`Headers (${headers.length})`,
					() => codeBlock(headers.map(([name, value]) => `${name}: ${value}`).join('\n')),
				],
			]),
		),
	);
}
