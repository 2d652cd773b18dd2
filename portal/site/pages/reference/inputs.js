// The inputs of the console. Each field is {view, apply(request)}, and adds its part to the request that samples.js describes.
import { el, select, show } from '../dom.js';
import { jsonText, parseJson } from '../json.js';
import { entries, flatten, isFile, isJson, isObject, list, typeOf } from './document.js';
import { examplesOf, givenValue, isHidden, valueOf } from './example.js';

const SEPARATORS = new Map(
	Object.entries({ ssv: ' ', spaceDelimited: ' ', pipes: '|', pipeDelimited: '|', tsv: '\t' }),
);
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;

const asText = (value) =>
	value == null
		? ''
		: Array.isArray(value)
			? value.map(asText).join(', ')
			: isObject(value)
				? jsonText(value)
				: String(value);
export const labelled = (name, hint, input) =>
	el('label', {}, el('span', {}, name, ' ', el('span', { class: 'soft' }, hint)), input);

// {input, values()}: a control for the schema's type, and the texts or files that it holds.
function control(root, schema, { required, value, example }) {
	const isArray = typeOf(schema) === 'array';
	const item = isArray ? flatten(root, schema.items) : schema;
	const type = typeOf(item);
	const choices = list(item.enum).length
		? item.enum.map(asText)
		: type === 'boolean' && ['true', 'false'];
	if (isFile(item)) {
		const input = el('input', { type: 'file', required, multiple: isArray });
		return {
			input,
			values: () =>
				input.files.length || !required ? [...input.files] : [new File([], 'FILE')],
		};
	}
	if (choices) {
		const input = select(
			{ required, multiple: isArray },
			[
				...(required || isArray ? [] : [['', '(not set)']]),
				...choices.map((choice) => [choice, choice]),
			],
			asText([value].flat()[0]),
		);
		return {
			input,
			values: () => [...input.selectedOptions].map((option) => option.value).filter(Boolean),
		};
	}
	const kind = isArray
		? {}
		: ['integer', 'number'].includes(type)
			? {
					type: 'number',
					min: item.minimum,
					max: item.maximum,
					step: type === 'number' && 'any',
				}
			: item.format === 'date'
				? { type: 'date' }
				: {};
	const input = el('input', {
		...kind,
		required,
		value: asText(value),
		placeholder: asText(example) || (isArray && 'a, b'),
		spellcheck: 'false',
	});
	return {
		input,
		values: () =>
			(isArray && type !== 'object'
				? input.value.split(',').map((part) => part.trim())
				: [input.value]
			).filter(Boolean),
	};
}

// ---- parameters ----

function queryPairs({ name, style, explode }, schema, values) {
	const members = typeOf(schema) === 'object' && parseJson(values[0]);
	if (isObject(members) && (explode || style === 'deepObject'))
		return entries(members).map(([key, value]) => [
			style === 'deepObject' ? `${name}[${key}]` : key,
			asText(value),
		]);
	return explode
		? values.map((value) => [name, value])
		: [[name, values.join(SEPARATORS.get(style) ?? ',')]];
}

// An invented id would only give a 404, so a path parameter without an example stays empty.
function parameterField(root, parameter) {
	const schema = flatten(root, parameter.schema);
	const required = parameter.required === true || parameter.in === 'path';
	const example = parameter.example ?? givenValue(schema);
	const value = required
		? (example ?? (parameter.in === 'path' ? '' : valueOf(root, parameter.schema)))
		: '';
	const { input, values } = control(root, schema, { required, value, example });
	return {
		required,
		view: labelled(parameter.name, parameter.in, input),
		apply: (request) => {
			if (!values().length) return;
			if (parameter.in === 'path')
				request.path = request.path.replaceAll(`{${parameter.name}}`, () =>
					values().map(encodeURIComponent).join(','),
				);
			else if (parameter.in.startsWith('query'))
				request.query.push(...queryPairs(parameter, schema, values()));
			else request.headers.push([parameter.name, values().join(',')]);
		},
	};
}

// The portal does not forward cookies. Credentials and the body have fields of their own.
function parameterFields({ root, api }, { enforced }, parameters) {
	const reserved = ['content-type', api.authHeader, enforced.apiKey?.name].map((name) =>
		name?.toLowerCase(),
	);
	return parameters
		.filter(
			({ name, in: where }) =>
				(['path', 'query', 'querystring'].includes(where) ||
					(where === 'header' && HEADER_NAME.test(name))) &&
				!reserved.includes(name.toLowerCase()),
		)
		.map((parameter) => parameterField(root, parameter));
}

// ---- the body ----

function formBody(root, type, schema, example) {
	const fields = entries(schema.properties)
		.map(([name, property]) => [name, flatten(root, property)])
		.filter(([, property]) => !isHidden(property, 'request'))
		.map(([name, property]) => {
			const required = list(schema.required).includes(name);
			const given = example?.value?.[name];
			return {
				name,
				...control(root, property, {
					required,
					value: required ? given : '',
					example: givenValue(property),
				}),
			};
		});
	return {
		view: fields.map(({ name, input }) => labelled(name, 'form', input)),
		body: () => ({
			type,
			form: fields.flatMap(({ name, values }) => values().map((value) => [name, value])),
		}),
	};
}

function textBody(type, example) {
	const problem = el('p', { class: 'bad', 'aria-live': 'polite' });
	const input = el(
		'textarea',
		{
			spellcheck: 'false',
			rows: Math.min(18, Math.max(6, (example?.text ?? '').split('\n').length + 1)),
			oninput: () => {
				try {
					if (isJson(type) && input.value.trim()) JSON.parse(input.value);
					show(problem);
				} catch (error) {
					show(problem, `This is not valid JSON: ${error.message}`);
				}
			},
		},
		example?.text,
	);
	return {
		view: [labelled('Content', type, input), problem],
		body: () => input.value && { type, text: input.value },
	};
}

function mediaBody(root, media, example) {
	const schema = flatten(root, media.schema);
	const type = media.type.includes('*')
		? 'application/octet-stream'
		: media.type.replace(/[^ -~]/g, '');
	if (
		/^(multipart\/form-data|application\/x-www-form-urlencoded)/.test(type) &&
		entries(schema.properties).length
	)
		return formBody(root, type, schema, example);
	if (!isFile(schema) && !/^(image|audio|video)\/|octet-stream|pdf|zip/.test(type))
		return textBody(type, example);
	const { input, values } = control(root, { type: 'file' }, { required: true });
	return { view: labelled('File', type, input), body: () => ({ type, file: values()[0] }) };
}

// choice() returns a control that selects among the media types and their named examples, or null if there is only one.
function bodyField(root, { content }) {
	const options = content.flatMap((media) => {
		const examples = examplesOf(root, media, 'request');
		return (examples.length ? examples : [undefined]).map((example) => ({
			media,
			example,
			name: [media.examples.length && example.name, content.length > 1 && media.type]
				.filter(Boolean)
				.join(' · '),
		}));
	});
	if (!options.length) return null;
	const view = el('div', {});
	let current;
	let chosen;
	function use(i) {
		chosen = i;
		current = mediaBody(root, options[i].media, options[i].example);
		show(view, current.view);
	}
	use(0);
	return {
		view,
		required: true,
		apply: (request) => {
			request.body = current.body();
		},
		choice: () =>
			options.length > 1
				? select(
						{
							'aria-label': 'Example of the body',
							onchange: (event) => use(Number(event.target.value)),
						},
						options.map(({ name }, i) => [i, name]),
						chosen,
					)
				: null,
	};
}

// ---- all of them ----

export const emptyRequest = ({ api, address }, { method, path }) => ({
	method,
	address,
	path,
	query: [],
	headers: [],
	insecure: api.selfSigned,
});

// Returns {parameters, body, fields}. fields has both the parameters and the body, which may be null.
export function operationFields(context, operation, details) {
	const parameters = parameterFields(context, operation, details.parameters);
	const body = ['GET', 'HEAD'].includes(operation.method)
		? null
		: bodyField(context.root, details.body);
	return { parameters, body, fields: body ? [...parameters, body] : parameters };
}
