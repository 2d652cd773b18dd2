// An OpenAPI document as the pages need it. Swagger 2 gets the shapes of OpenAPI 3.
// The gateway reads only a part of a document, so any other value may have any type.
import { operationKey } from '../words.js';

const METHODS = ['get', 'post', 'put', 'patch', 'delete', 'head', 'options', 'trace', 'query'];
const MAX_REFERENCES = 8; // in a chain
const MAX_TITLE = 70;
const MAX_SMALL = 30; // operations; the first view lists all of a small API, and the sidebar shows them

export const isObject = (value) =>
	value !== null && typeof value === 'object' && !Array.isArray(value);
export const object = (value) => (isObject(value) ? value : {});
export const list = (value) => (Array.isArray(value) ? value : []);
export const text = (value) => (typeof value === 'string' ? value : '');
export const entries = (value) => Object.entries(object(value));

function segmentOf(part) {
	try {
		part = decodeURIComponent(part);
	} catch {
		// a literal percent sign
	}
	return part.replaceAll('~1', '/').replaceAll('~0', '~');
}

// Follows "#/components/…". Members beside a reference take precedence, and `$ref` of the result is the first reference.
export function resolve(root, value) {
	let result = object(value);
	for (let i = 0, next = result; i < MAX_REFERENCES && text(next.$ref).startsWith('#/'); i++) {
		next = object(
			next.$ref
				.slice(2)
				.split('/')
				.reduce((at, part) => at?.[segmentOf(part)], root),
		);
		result = { ...next, ...result };
	}
	return result;
}

export const schemaName = (reference) =>
	segmentOf(
		text(reference).match(/^#\/(?:components\/schemas|definitions)\/([^/]+)$/)?.[1] ?? '',
	);

// "anyOf: [X, {type: null}]", as FastAPI writes an optional value, is a nullable X.
function withoutNullVariant(schema) {
	const key = schema.oneOf ? 'oneOf' : 'anyOf';
	const { [key]: variants, ...rest } = schema;
	const others = list(variants).filter((variant) => variant?.type !== 'null');
	return others.length === 1 && variants.length > 1
		? { ...rest, nullable: true, allOf: [...list(rest.allOf), ...others] }
		: schema;
}

// A schema with its reference and allOf merged.
export function flatten(root, value, seen = new Set()) {
	const { allOf, ...own } = withoutNullVariant(resolve(root, value));
	if (own.$ref && seen.has(own.$ref)) return {};
	seen.add(own.$ref);
	if (!list(allOf).length) return own;
	const parts = [...allOf.map((part) => flatten(root, part, seen)), own];
	const isAlias = allOf.length === 1 && !own.properties;
	return {
		...Object.assign({}, ...parts),
		$ref: own.$ref ?? (isAlias ? parts[0].$ref : undefined),
		properties: Object.fromEntries(parts.flatMap((part) => entries(part.properties))),
		required: parts.flatMap((part) => list(part.required)),
	};
}

export function typeOf(schema) {
	const declared = [schema.type].flat().find((type) => text(type) && type !== 'null');
	return (
		declared ??
		(entries(schema.properties).length || isObject(schema.additionalProperties)
			? 'object'
			: schema.items
				? 'array'
				: '')
	);
}

export const isFile = (schema) =>
	schema.type === 'file' ||
	schema.format === 'binary' ||
	(Boolean(schema.contentMediaType) && !schema.contentEncoding);
export const isJson = (type) => /json/i.test(type);

// ---- operations ----

// [{type, schema, encoding, examples: [{name, description, value}]}], JSON first.
function contentOf(root, content) {
	return entries(content)
		.map(([type, written]) => {
			const media = resolve(root, written);
			const named = entries(media.examples).map(([name, example]) => {
				const { summary, description, value, dataValue, serializedValue } = resolve(
					root,
					example,
				);
				return {
					name: text(summary) || name,
					description,
					value: value ?? dataValue ?? serializedValue,
				};
			});
			return {
				type,
				schema: media.schema ?? media.itemSchema,
				encoding: object(media.encoding),
				examples: [...named, { name: 'Example', value: media.example }].filter(
					({ value }) => value !== undefined,
				),
			};
		})
		.sort((x, y) => isJson(y.type) - isJson(x.type));
}

function swaggerContent(types, schema, examples) {
	const all = list(types).filter(text);
	return Object.fromEntries(
		(all.length ? all : ['application/json']).map((type) => [
			type,
			{ schema, example: examples?.[type] },
		]),
	);
}

function swaggerBody(root, operation, parameters) {
	const consumes = list(operation.consumes ?? root.consumes);
	const body = parameters.find((parameter) => parameter.in === 'body');
	const fields = parameters.filter((parameter) => parameter.in === 'formData');
	if (body) return { ...body, content: swaggerContent(consumes, body.schema) };
	if (!fields.length) return {};
	const type =
		consumes.includes('multipart/form-data') || fields.some(isFile)
			? 'multipart/form-data'
			: 'application/x-www-form-urlencoded';
	const byName = (of) => Object.fromEntries(fields.map((field) => [field.name, of(field)]));
	const schema = {
		properties: byName((field) => field),
		required: fields.filter((field) => field.required).map((field) => field.name),
	};
	return { content: { [type]: { schema, encoding: byName((field) => styleOf(root, field)) } } };
}

// Returns {style, explode}, with their defaults.
function styleOf(root, field) {
	const usual = ['path', 'header'].includes(field.in) ? 'simple' : 'form';
	const style = root.swagger ? (field.collectionFormat ?? 'csv') : (field.style ?? usual);
	return { style, explode: field.explode ?? ['form', 'multi'].includes(style) };
}

// Swagger 2 has the type in the parameter itself. A parameter with `content` gets a mediaType, and has no style of its own.
function parameterOf(root, parameter) {
	const [media] = contentOf(root, parameter.content);
	const schema = parameter.schema ??
		media?.schema ?? { ...parameter, $ref: undefined, required: undefined };
	const example =
		parameter.example ??
		parameter['x-example'] ??
		resolve(root, entries(parameter.examples)[0]?.[1]).value ??
		media?.examples[0]?.value;
	return {
		...parameter,
		schema,
		example,
		mediaType: media?.type,
		...styleOf(root, media ? { in: parameter.in } : parameter),
	};
}

function responseOf(root, operation, status, written) {
	const response = resolve(root, written);
	const hasSwaggerBody = root.swagger && (response.schema || response.examples);
	return {
		status,
		description: text(response.description),
		headers: entries(response.headers).map(([name, header]) =>
			parameterOf(root, { ...resolve(root, header), name }),
		),
		content: contentOf(
			root,
			hasSwaggerBody
				? swaggerContent(
						operation.produces ?? root.produces,
						response.schema,
						response.examples,
					)
				: response.content,
		),
	};
}

// {parameters, body, responses, callbacks} of an item of `operations`.
export function detailsOf(root, { item, written }) {
	const declared = [...list(item.parameters), ...list(written.parameters)]
		.map((parameter) => resolve(root, parameter))
		.filter((parameter) => text(parameter.name));
	const all = [
		...new Map(
			declared.map((parameter) => [`${parameter.in} ${parameter.name}`, parameter]),
		).values(),
	];
	const body = root.swagger
		? swaggerBody(root, written, all)
		: resolve(root, written.requestBody);
	return {
		parameters: all
			.filter((parameter) => !['body', 'formData'].includes(parameter.in))
			.map((parameter) => parameterOf(root, parameter)),
		body: {
			required: body.required === true,
			description: body.description,
			content: contentOf(root, body.content),
		},
		responses: entries(written.responses)
			.filter(([status]) => !status.startsWith('x-'))
			.map(([status, response]) => responseOf(root, written, status, response)),
		callbacks: entries(written.callbacks).flatMap(([, callback]) =>
			operationsOf(root, resolve(root, callback)),
		),
	};
}

function titleOf(written, otherwise) {
	const sentence = text(written.description)
		.trim()
		.match(/^[^\n[`<#*]+?(?=\.\s|\.?$|\.?\n)/)?.[0];
	return text(written.summary).trim() || (sentence?.length <= MAX_TITLE ? sentence : otherwise);
}

function operationsOf(root, paths) {
	return entries(paths).flatMap(([path, value]) => {
		const item = resolve(root, value);
		return entries(item)
			.filter(([method]) => METHODS.includes(method))
			.map(([method, written]) => ({
				method: method.toUpperCase(),
				path,
				item,
				written: object(written),
				title: titleOf(object(written), path),
			}));
	});
}

// Only what the gateway serves, if that is known. `enforced` is the gateway's view of an operation.
function servedOperations(root, api) {
	const withRequestPath = (operation) => ({
		...operation,
		documentPath: operation.path,
		path: operation.path.replace(/[#?].*/, ''),
	});
	const written = new Map(
		operationsOf(root, root.paths).map((operation) => [
			operationKey(operation),
			withRequestPath(operation),
		]),
	);
	if (!api.operations.length)
		return [...written.values()].map((operation) => ({
			...operation,
			enforced: { security: api.security },
		}));
	const served = new Map(
		api.operations
			.filter((operation) => !operation.route)
			.map((operation) => [
				operationKey(operation),
				{ security: operation.open ? [] : api.security, ...operation },
			]),
	);
	return [...new Set([...written.keys(), ...served.keys()])]
		.filter((key) => served.has(key))
		.map((key) => {
			const enforced = served.get(key);
			return {
				method: enforced.method,
				path: enforced.path,
				documentPath: enforced.documentPath,
				item: {},
				written: {},
				title: enforced.summary ?? enforced.path,
				...written.get(key),
				enforced,
			};
		});
}

// ---- the outline ----

// Returns a function that names an operation's group: the first literal segment of its path, and the second if the first has many operations.
function pathGrouping(operations) {
	const segmentsOf = ({ path }) =>
		path.split('/').filter((segment) => segment && !segment.includes('{'));
	const siblings = Map.groupBy(operations, (operation) => segmentsOf(operation)[0]);
	return (operation) =>
		segmentsOf(operation)
			.slice(0, siblings.get(segmentsOf(operation)[0]).length > MAX_SMALL ? 2 : 1)
			.join(' / ');
}

// In the order of the document's tags. Without any tags, the paths group a long list.
function groupsOf(root, operations) {
	const groups = new Map();
	const groupOf = (name, tag = {}) =>
		groups.get(name) ??
		groups
			.set(name, {
				name,
				title: text(tag['x-displayName']) || text(tag.summary) || name,
				tag,
				operations: [],
			})
			.get(name);
	const tagsOf = (operation) => list(operation.written.tags).filter(text);
	const byPath =
		operations.length > 15 &&
		!operations.some((operation) => tagsOf(operation).length) &&
		pathGrouping(operations);
	const sections = list(root['x-tagGroups']).map(object);
	for (const tag of list(root.tags).filter((tag) => text(tag?.name))) groupOf(tag.name, tag);
	for (const operation of operations) {
		const untagged = operation.enforced
			? (byPath && byPath(operation)) || 'Operations'
			: 'Webhooks';
		for (const name of tagsOf(operation).length ? new Set(tagsOf(operation)) : [untagged])
			groupOf(name).operations.push(operation);
	}
	const all = [...groups.values()].filter(
		(group) => group.operations.length || group.tag.description,
	);
	const sectioned = sections.flatMap((section) =>
		list(section.tags).flatMap((name) =>
			all
				.filter((group) => group.name === name)
				.map((group) => Object.assign(group, { section: text(section.name) })),
		),
	);
	return [...new Set([...sectioned, ...all])];
}

// Gives each item a URL of its own below `base`.
function assignUrls(base, items, nameOf) {
	const taken = new Set();
	for (const item of items) {
		const name =
			nameOf(item)
				.replace(/[^\p{L}\p{N}_.]+/gu, '-')
				.replace(/^[-.]+|-$/g, '') || 'unnamed';
		let slug = name;
		for (let i = 2; taken.has(slug); i++) slug = `${name}-${i}`;
		taken.add(slug);
		item.url = `${base}/${encodeURIComponent(slug)}`;
	}
	return items;
}

// {operations, groups, schemas, isSmall}. Webhooks are operations without `enforced`.
export function outlineOf(root, api, base) {
	const nameOf = (operation) =>
		text(operation.written.operationId) ||
		`${operation.method.toLowerCase()} ${operation.path}`;
	const operations = [
		...assignUrls(`${base}/operations`, servedOperations(root, api), nameOf),
		...assignUrls(`${base}/webhooks`, operationsOf(root, root.webhooks), nameOf),
	];
	const container = root.swagger ? '#/definitions' : '#/components/schemas';
	const schemas = entries(root.definitions ?? root.components?.schemas).map(([name]) => ({
		title: name,
		schema: { $ref: `${container}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}` },
	}));
	return {
		operations,
		isSmall: operations.length <= MAX_SMALL,
		groups: assignUrls(`${base}/tags`, groupsOf(root, operations), (group) => group.name),
		schemas: assignUrls(`${base}/schemas`, schemas, (schema) => schema.title),
	};
}
