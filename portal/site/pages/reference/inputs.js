// The inputs of the console. Each field is {view, apply(request)}, and adds its part to the request of message.js.
import { el, select, show } from '../dom.js';
import { jsonText, parseJson } from '../json.js';
import {
	entries,
	flatten,
	isFile,
	isJson,
	isObject,
	list,
	object,
	text,
	typeOf,
} from './document.js';
import { examplesOf, givenValue, isHidden, valueOf } from './example.js';
import { bodySet, cookieAdd, headerSet } from './message.js';
import { encodedPairs, pairsOf, scalarText, textOf } from './styles.js';

const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;
const NO_FILE = new File([], 'FILE'); // stands for a required file in the samples

const unescaped = (value) => value;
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

// Reads what was typed for a schema. Text that is not the expected JSON is sent as it is, so that the gateway names the fault.
function typedValue(typed, isArray, type) {
	if (!isArray) return (type === 'object' && parseJson(typed)) || typed;
	if (type === 'object') return parseJson(`[${typed}]`)?.flat() ?? [typed];
	return typed
		.split(',')
		.map((item) => item.trim())
		.filter(Boolean);
}

// Returns {input, read()} for the schema's type. read returns a text, a file, an object or a list of these, or undefined if the input is empty.
function control(root, schema, { required, value, example }) {
	const isArray = typeOf(schema) === 'array';
	const item = isArray ? flatten(root, schema.items) : schema;
	const type = typeOf(item);
	const choices = list(item.enum).length
		? item.enum.map(asText)
		: type === 'boolean' && ['true', 'false'];
	const chosen = (values) => (isArray && values.length ? values : values[0]);
	if (isFile(item)) {
		const input = el('input', { type: 'file', required, multiple: isArray });
		return {
			input,
			read: () => chosen(input.files.length || !required ? [...input.files] : [NO_FILE]),
		};
	}
	if (choices) {
		const input = select({ required, multiple: isArray }, [
			...(required || isArray ? [] : [['', '(not set)']]),
			...choices.map((choice) => [choice, choice]),
		]);
		const preset = [value].flat().map(asText);
		for (const option of input.options)
			if (preset.includes(option.value)) option.selected = true;
		return {
			input,
			read: () =>
				chosen(
					[...input.selectedOptions]
						.filter(({ value }) => value)
						.map(({ value }) => typedValue(value, false, type)),
				),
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
		read: () => (input.value ? typedValue(input.value, isArray, type) : undefined),
	};
}

// ---- parameters ----

const isRequired = (parameter) => parameter.required === true || parameter.in === 'path';

function exampleOf(root, parameter) {
	const schema = flatten(root, parameter.schema);
	const item = givenValue(flatten(root, schema.items));
	return parameter.example ?? (item === undefined ? givenValue(schema) : valueOf(root, schema));
}

// Credentials and the body have fields of their own.
function hasField({ api }, { enforced: { apiKey } }, { name, in: where }) {
	if (['query', 'cookie'].includes(where)) return apiKey?.in !== where || apiKey.name !== name;
	if (where !== 'header') return ['path', 'querystring'].includes(where);
	const reserved = [
		'Content-Type',
		api.authHeader,
		!['query', 'cookie'].includes(apiKey?.in) && apiKey?.name,
	];
	return (
		HEADER_NAME.test(name) &&
		!reserved.some((other) => text(other).toLowerCase() === name.toLowerCase())
	);
}

function parameterApply(request, parameter, value) {
	const { name, in: where } = parameter;
	if (where === 'header') headerSet(request, name, textOf(parameter, value, unescaped));
	else if (where === 'cookie')
		for (const pair of pairsOf(
			parameter,
			value,
			parameter.style === 'cookie' ? unescaped : encodeURIComponent,
		))
			cookieAdd(request, pair.join('='));
	else if (where === 'path')
		request.path = request.path.replaceAll(`{${name}}`, () =>
			textOf(parameter, value, encodeURIComponent),
		);
	else if (where === 'querystring' && !isObject(value))
		request.query.push(encodeURIComponent(value));
	else request.query.push(...encodedPairs(parameter, value));
}

// An invented id would only give a 404, so a path parameter without an example stays empty.
function parameterField(root, parameter) {
	const required = isRequired(parameter);
	const isJsonText = isJson(parameter.mediaType ?? '');
	const shown = (value) => (isJsonText && value !== undefined ? jsonText(value) : value);
	const example = exampleOf(root, parameter);
	const invented = parameter.in === 'path' ? undefined : valueOf(root, parameter.schema);
	const { input, read } = control(root, isJsonText ? {} : flatten(root, parameter.schema), {
		required,
		value: required ? shown(example ?? invented) : '',
		example: shown(example),
	});
	const initial = input.value;
	function apply(request) {
		if (read() !== undefined) parameterApply(request, parameter, read());
		if (required && example === undefined && parameter.in !== 'path' && input.value === initial)
			request.placeholders.push(`the value of ${parameter.name}`);
	}
	return {
		required,
		view: labelled(parameter.name, isJsonText ? `${parameter.in}, JSON` : parameter.in, input),
		apply,
	};
}

// Returns the field for headers that the document does not declare.
export function headersField() {
	const read = () =>
		input.value
			.split('\n')
			.filter((line) => line.trim())
			.map((line) => line.match(/^\s*([^:]*?)\s*:\s*(\S.*?)\s*$/)?.slice(1));
	const isValid = (header) => header && HEADER_NAME.test(header[0]);
	const input = el('textarea', {
		name: 'headers',
		rows: 2,
		spellcheck: 'false',
		oninput: () =>
			input.setCustomValidity(
				read().every(isValid) ? '' : 'Write each header as Name: value.',
			),
	});
	return {
		view: labelled('Add headers', 'Name: value, one on each line', input),
		apply: (request) => {
			for (const [name, value] of read().filter(isValid)) headerSet(request, name, value);
		},
	};
}

// ---- the body ----

// Returns the field for styles.js, or null if the encoding names no style. A list is then repeated, and an object is sent as JSON.
function styledField(name, { style, explode, allowReserved }) {
	if ((style ?? explode ?? allowReserved) === undefined) return null;
	return { name, style, explode: explode ?? (style ?? 'form') === 'form', allowReserved };
}

const formPairs = (name, encoding, value) =>
	styledField(name, encoding)
		? encodedPairs(styledField(name, encoding), value)
		: encodedPairs({ name, explode: true }, [value].flat());

// A file keeps its own type if the encoding may allow it.
function partType({ contentType }, own) {
	const allowed = text(contentType).match(/[\w.+*-]+\/[\w.+*-]+/g) ?? ['*/*'];
	const exact = allowed.filter((type) => !type.includes('*'));
	return own && (exact.includes(own) || exact.length < allowed.length) ? own : exact[0];
}

function formParts(name, encoding, value) {
	const items = [value].flat();
	if (items[0] instanceof File)
		return items.map((file) => ({
			name,
			type: partType(encoding, file.type) ?? 'application/octet-stream',
			file,
		}));
	if (styledField(name, encoding))
		return pairsOf(styledField(name, encoding), value, unescaped).map(([name, text]) => ({
			name,
			text,
		}));
	return items.map((item) => ({
		name,
		type: partType(encoding, isObject(item) && 'application/json'),
		text: scalarText(item),
	}));
}

function formBody(root, type, { properties, required: needed }, encodings, example) {
	const fields = entries(properties)
		.map(([name, property]) => [name, flatten(root, property)])
		.filter(([, property]) => !isHidden(property, 'request'))
		.map(([name, property]) => {
			const required = list(needed).includes(name);
			const value = required ? example?.value?.[name] : '';
			return {
				name,
				...control(root, property, { required, value, example: givenValue(property) }),
			};
		});
	const encode = (encoder) =>
		fields
			.filter(({ read }) => read() !== undefined)
			.flatMap(({ name, read }) => encoder(name, object(encodings[name]), read()));
	return {
		view: fields.map(({ name, input }) => labelled(name, 'form', input)),
		type,
		read: () =>
			type.startsWith('multipart/')
				? { parts: encode(formParts) }
				: { text: encode(formPairs).join('&') },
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
		type,
		read: () => ({ text: input.value }),
	};
}

// Returns {view, type, read()}, where read returns the body of a request.
function mediaBody(root, media, example) {
	const schema = flatten(root, media.schema);
	const type = media.type.includes('*')
		? 'application/octet-stream'
		: media.type.replace(/[^ -~]/g, '');
	if (
		/^(multipart\/form-data|application\/x-www-form-urlencoded)/.test(type) &&
		entries(schema.properties).length
	)
		return formBody(root, type, schema, media.encoding, example);
	if (!isFile(schema) && !/^(image|audio|video)\/|octet-stream|pdf|zip/.test(type))
		return textBody(type, example);
	const { input, read } = control(root, { type: 'file' }, { required: true });
	return { view: labelled('File', type, input), type, read: () => ({ file: read() }) };
}

// Returns what a caller must replace in a body: a file that has not been chosen, and guessed values until the body is edited.
function placeholdersOf(body, initial, example) {
	const lacksFile = [body, ...list(body.parts)].some(({ file }) => file === NO_FILE);
	const guessed = jsonText(body) === initial ? list(example?.guessed) : [];
	return [
		...(lacksFile ? [NO_FILE.name] : []),
		...guessed
			.filter((name) => initial.includes(name)) // a form leaves out its optional fields
			.map((name) => (name ? `the value of ${name}` : 'the body')),
	];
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
	let initial; // the body before any edit, as JSON
	function use(i) {
		chosen = i;
		current = mediaBody(root, options[i].media, options[i].example);
		initial = jsonText(current.read());
		show(view, current.view);
	}
	use(0);
	return {
		view,
		required: true,
		apply: (request) => {
			const body = current.read();
			bodySet(request, current.type, body);
			request.placeholders.push(...placeholdersOf(body, initial, options[chosen].example));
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

// Returns {parameters, body, headers, fields}. fields has all of the others, and body may be null.
export function operationFields(context, operation, details) {
	const parameters = details.parameters
		.filter((parameter) => hasField(context, operation, parameter))
		.map((parameter) => parameterField(context.root, parameter));
	const body = ['GET', 'HEAD'].includes(operation.method)
		? null
		: bodyField(context.root, details.body);
	const headers = headersField();
	return { parameters, body, headers, fields: [...parameters, body, headers].filter(Boolean) };
}
