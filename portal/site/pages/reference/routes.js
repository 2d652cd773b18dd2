// The table of an API's routes, which no document describes, and the inputs of their console.
import { el, select, table } from '../dom.js';
import { limitText, pathName, waysText } from '../words.js';
import { consoleOf } from './console.js';
import { labelled } from './inputs.js';

const USUAL_METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']; // those of a route that lists none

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

// Escapes what a path cannot contain, and keeps the escapes that the user has typed.
const escapePath = (path) =>
	encodeURI(path)
		.replace(/%25([\da-f]{2})/gi, '%$1')
		.replace(/#/g, '%23');

function pathField(template) {
	const value = template.replace(/\*+$/, '');
	const input = el('input', { name: 'path', value, spellcheck: 'false', autocapitalize: 'off' });
	function apply(request) {
		const [, path, query] = input.value.trim().match(/^\/?([^?]*)(.*)$/s);
		request.path = `/${escapePath(path)}`;
		request.query.push(...new URLSearchParams(query));
	}
	return { required: true, view: labelled('Path', 'with an optional query', input), apply };
}

// Returns the same members as operationFields. The method decides whether there is a body.
function routeFields(template, methods) {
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
		if (!body.hidden && content.value) request.body = { type: type.value, text: content.value };
	}
	const fields = [
		{ required: true, view: labelled('Method', '', method), apply: applyMethod },
		pathField(template),
		{ required: true, view: body, apply: applyBody },
	];
	showBody();
	return { fields, parameters: fields };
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
	const base = api.context.replace(/\/$/, '');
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
		return [
			pathName(path),
			methodsText(group.map((operation) => operation.method)),
			access,
			...(hasLimits ? [limit] : []),
			api.hasGateway && tryButton(context, key, group),
		];
	});
	const columns = ['Path', 'Methods', 'Credentials', ...(hasLimits ? ['Limit'] : []), 'Action'];
	return rows.length > 0 && [el('h2', {}, 'Routes'), table('Routes', columns, rows)];
}
