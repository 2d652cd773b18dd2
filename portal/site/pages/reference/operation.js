// The views of an operation, a webhook and a schema: text on the left, examples on the right.
import { codeBlock } from '../code.js';
import { faultsOf } from '../codes.js';
import { copyButton, el, facts, lazyDetails, select, show, soft, table, tabs } from '../dom.js';
import { link, markdown } from '../markdown.js';
import { limitScope, limitText, operationName, statusMark, waysText } from '../words.js';
import { detailsOf, flatten, text } from './document.js';
import { examplesOf } from './example.js';
import { withLimitResponse } from './limits.js';
import { requestView } from './request.js';
import { expandButton, parametersView, schemaView, typeView } from './schema.js';

const PLACES = {
	path: 'Path parameters',
	query: 'Query parameters',
	querystring: 'Query string',
	header: 'Headers',
	cookie: 'Cookies',
};

export const columns = (head, left, right) =>
	el(
		'div',
		{ class: 'columns' },
		el('div', { class: 'head' }, head),
		el('div', { class: 'examples' }, right),
		el('div', { class: 'text' }, left),
	);
export const externalDocs = ({ externalDocs: docs }) =>
	text(docs?.url)
		? el('p', {}, link(docs.url, text(docs.description) || 'More documentation'))
		: null;

// ---- the left ----

function bodyView(context, { type, schema }, direction) {
	if (!schema) return el('div', { class: 'media' }, el('span', { class: 'type' }, type));
	const tree = el('div', {}, schemaView(context, schema, { direction }));
	const named = flatten(context.root, schema);
	return [
		el(
			'div',
			{ class: 'media' },
			type && el('span', { class: 'type' }, type),
			type && named.$ref && typeView(context, named),
			expandButton(tree),
		),
		tree,
	];
}

function contentView(context, content, direction) {
	const views = content.map((media) => [media.type, () => bodyView(context, media, direction)]);
	return views.length > 1 ? tabs(null, views) : views.map(([, view]) => view());
}

function requestParts(context, { parameters, body }, heading) {
	return [
		Object.entries(PLACES).map(([where, name]) => {
			const here = parameters.filter((parameter) => parameter.in === where);
			return here.length > 0 && [el(heading, {}, name), parametersView(context, here)];
		}),
		body.content.length > 0 && [
			el(
				heading,
				{},
				'Request body ',
				body.required && el('span', { class: 'flag required' }, 'required'),
			),
			markdown(body.description),
			contentView(context, body.content, 'request'),
		],
	];
}

function responseRow(context, { status, description, headers, content }, isOpen) {
	const [first, ...rest] = description.trim().split('\n\n');
	const summary = [statusMark(status), ' ', markdown(first)?.textContent];
	if (!headers.length && !content.length && !rest.length && !first.includes(']('))
		return el('p', { class: 'plain' }, summary);
	return lazyDetails(
		summary,
		() => [
			markdown(first.includes('](') ? description : rest.join('\n\n')),
			contentView(context, content, 'response'),
			headers.length > 0 &&
				lazyDetails(`Headers (${headers.length})`, () => parametersView(context, headers)),
		],
		isOpen,
	);
}

function responsesView(context, { responses }, enforced) {
	return el(
		'div',
		{ class: 'responses' },
		responses.map((response, i) => responseRow(context, response, i === 0)),
		enforced &&
			context.api.hasGateway &&
			lazyDetails('Errors of the gateway', () => [
				soft(
					'The gateway sends these itself.',
					context.api.errors !== 'custom' && [
						' Their JSON has a member ',
						el('code', {}, 'code'),
						'.',
					],
				),
				table(
					'Errors of the gateway',
					['Status', 'Code', 'Meaning'],
					faultsOf(context.api, enforced),
				),
			]),
	);
}

const callbacksView = (context, { callbacks }) =>
	callbacks.length > 0 && [
		el('h2', {}, 'Callbacks'),
		callbacks.map((callback) =>
			lazyDetails(operationName(callback), () => [
				markdown(callback.written.description ?? callback.written.summary),
				requestParts(context, detailsOf(context.root, callback), 'h3'),
			]),
		),
	];

function requirements({ api, base }, { open, signIn, security, apiKey, issuers, scopes, limit }) {
	return (
		api.hasGateway &&
		facts(
			[
				'Credentials',
				open
					? signIn
						? 'a sign-in'
						: 'none'
					: security.length > 0 &&
						el(
							'a',
							{ href: `${base}/authentication` },
							waysText(security, apiKey?.required ? ' and ' : ', or '),
						),
				issuers && ` of ${issuers.join(' or ')}`,
				signIn && !open && ', and a sign-in',
			],
			['Scope', scopes?.map((scope, i) => [i > 0 && ' ', el('code', {}, scope)])],
			[
				'Limit',
				limitText(limit ?? api.limit),
				` for ${limitScope(limit ?? api.limit ?? {})}, counted for ${limit ? 'this operation' : 'the whole API'}`,
			],
		)
	);
}

// ---- the right ----

function examplesView(root, content, direction) {
	const all = content.flatMap((media) =>
		examplesOf(root, media, direction).map((example) => ({ ...example, type: media.type })),
	);
	const code = el('div', { class: 'example' });
	const use = (i) => show(code, markdown(all[i].description), codeBlock(all[i].text));
	if (!all.length)
		return el(
			'p',
			{ class: 'empty' },
			content.length ? `No example of ${content[0].type}` : 'No body',
		);
	use(0);
	return [
		code,
		el(
			'footer',
			{},
			all.length > 1
				? select(
						{ 'aria-label': 'Example', onchange: (event) => use(event.target.value) },
						all.map(({ name, type }, i) => [
							i,
							content.length > 1 ? `${name} · ${type}` : name,
						]),
					)
				: el('span', {}, all[0].type),
			copyButton(() => code.lastChild.textContent),
		),
	];
}

const exampleCard = (name, root, content, direction) =>
	el(
		'section',
		{ class: 'card', 'aria-label': name },
		el('header', {}, name),
		examplesView(root, content, direction),
	);

const responseCard = (root, { responses }) =>
	responses.length > 0 &&
	el(
		'section',
		{ class: 'card', 'aria-label': 'Response examples' },
		tabs(
			el('span', {}, 'Response'),
			responses.map(({ status, content }) => [
				status,
				() => examplesView(root, content, 'response'),
			]),
		),
	);

// ---- the views ----

export function operationView(context, operation) {
	const { written, enforced } = operation;
	const details = detailsOf(context.root, operation);
	const toExamples = (event) =>
		event.target.closest('.columns').querySelector('.examples').scrollIntoView();
	if (enforced) details.responses = withLimitResponse(context.api, enforced, details.responses);
	const { sample, tryButton } = enforced ? requestView(context, operation, details) : {};
	return columns(
		[
			el(
				'h1',
				{},
				operation.title,
				' ',
				written.deprecated === true && el('span', { class: 'mark warn' }, 'Deprecated'),
			),
			el(
				'p',
				{ class: 'endpoint' },
				operationName(operation),
				!enforced && el('span', { class: 'mark' }, 'Webhook'),
				copyButton(() => location.href, 'Copy link'),
				tryButton,
			),
			!enforced && soft('The API sends this request to your server.'),
			text(written.description).trim().replace(/\.$/, '') !== operation.title &&
				markdown(written.description, { level: 2 }),
			externalDocs(written),
			enforced && requirements(context, enforced),
			el(
				'button',
				{ type: 'button', class: 'small jump', onclick: toExamples },
				'Go to samples',
			),
		],
		[
			requestParts(context, details, 'h2'),
			el('h2', {}, enforced ? 'Responses' : 'Responses of your server'),
			responsesView(context, details, enforced),
			callbacksView(context, details),
		],
		enforced
			? [
					!enforced.open && context.access.view(operation),
					sample,
					responseCard(context.root, details),
				]
			: exampleCard('Request example', context.root, details.body.content, 'request'),
	);
}

export const modelView = (context, { title, schema }) =>
	columns(
		el('h1', {}, title),
		bodyView(context, { type: '', schema: schema }),
		exampleCard('Example', context.root, [{ type: 'application/json', schema, examples: [] }]),
	);
