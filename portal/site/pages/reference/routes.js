// The table of an API's routes, which no document describes, and the inputs of their console.
import { el, select, table } from '../dom.js';
import { limitText, pathName, waysText } from '../words.js';
import { consoleOf } from './console.js';
import { headersField, labelled } from './inputs.js';
import { bodySet } from './message.js';

const USUAL_METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']; // those of a route that lists none
const CONSOLE_METHODS = [...USUAL_METHODS, 'QUERY']; // the portal sends no others

const basePathOf = (api) => api.context.replace(/\/$/, '');

const methodsText = (methods) =>
	USUAL_METHODS.every((method) => methods.includes(method)) ? 'all' : methods.join(', ');

const accessText = ({ open, signIn, security = [], scopes = [] }) =>
	[
		signIn ? 'sign-in' : open ? 'none' : waysText(security),
		scopes.length > 0 && `scopes: ${scopes.join(', ')}`,
	]
		.filter(Boolean)
		.join('; ');

// ---- the console ----

// Escapes only what a URL cannot contain.
const escapeTarget = (text) => text.replace(/[^!-~]+|["#<>`{}]/g, encodeURIComponent);

// The path may begin with the base path, as it does in the table.
function pathField(base, template) {
	const value = base + template.replace(/\*+$/, '');
	const input = el('input', { name: 'path', value, spellcheck: 'false', autocapitalize: 'off' });
	function apply(request) {
		const [, rest, query] = escapeTarget(input.value.trim()).match(/^\/?([^?]*)(?:\?(.*))?$/);
		const path = `/${rest}`;
		request.path = `${path}/`.startsWith(`${base}/`) ? path.slice(base.length) : path;
		for (const name of template.match(/\{[^}]*\}/g) ?? [])
			if (input.value.includes(name)) request.placeholders.push(`${name} in the path`);
		if (query !== undefined) request.query.push(query);
	}
	return { required: true, view: labelled('Path', 'with an optional query', input), apply };
}

// Returns the same members as operationFields. The method decides whether there is a body.
function routeFields(base, template, methods) {
	const options = methods.map((name) => [name, name]);
	const method = select({ name: 'method', onchange: showBody }, options, 'GET');
	const type = el('input', { value: 'application/json', spellcheck: 'false' });
	const content = el('textarea', { rows: 6, spellcheck: 'false' });
	const body = el('div', {}, labelled('Body', '', content), labelled('Content type', '', type));
	function showBody() {
		body.hidden = ['GET', 'HEAD'].includes(method.value);
	}
	function applyMethod(request) {
		request.method = method.value;
	}
	function applyBody(request) {
		if (!body.hidden) bodySet(request, type.value.trim(), { text: content.value });
	}
	const headers = headersField();
	const parameters = [
		{ required: true, view: labelled('Method', '', method), apply: applyMethod },
		pathField(base, template),
		{ required: true, view: body, apply: applyBody },
	];
	showBody();
	return { parameters, headers, fields: [...parameters, headers] };
}

// operations are the methods of one row. The console is created once, so that its inputs are kept.
function tryButton(context, key, operations) {
	const { path } = operations[0];
	function create() {
		const route = {
			title: `Route ${path}`,
			path,
			enforced: { security: [], ...operations[0] },
		};
		return consoleOf(
			context,
			route,
			routeFields(
				basePathOf(context.api),
				path,
				operations.map(({ method }) => method),
			),
		);
	}
	function open() {
		if (!context.drafts.has(key)) context.drafts.set(key, create());
		context.drafts.get(key)();
	}
	return el(
		'button',
		{ type: 'button', class: 'small try', onclick: open },
		'Try it',
		el('span', { class: 'unseen' }, ` at ${path}`),
	);
}

// ---- the table ----

// A route has one row, unless a rule sets some of its methods apart.
export function routesView(context) {
	const { api } = context;
	const base = basePathOf(api);
	const cellsOf = (operation) => [
		base + operation.path,
		accessText(operation),
		limitText(operation.limit) || '',
	];
	const groups = Map.groupBy(
		api.operations.filter((operation) => operation.route),
		(operation) => JSON.stringify(cellsOf(operation)),
	);
	const hasLimits = api.operations.some((operation) => operation.route && operation.limit);
	const rows = [...groups].map(([key, group]) => {
		const [path, access, limit] = cellsOf(group[0]);
		const sendable = group.filter(({ method }) => CONSOLE_METHODS.includes(method));
		return [
			pathName(path),
			methodsText(group.map((operation) => operation.method)),
			access,
			...(hasLimits ? [limit] : []),
			api.hasGateway && sendable.length > 0 && tryButton(context, key, sendable),
		];
	});
	const columns = ['Path', 'Methods', 'Credentials', ...(hasLimits ? ['Limit'] : []), 'Action'];
	return rows.length > 0 && [el('h2', {}, 'Routes'), table('Routes', columns, rows)];
}
