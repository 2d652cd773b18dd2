// Example values: those of the document, or made from a schema.
import { isNumber, jsonText } from '../json.js';
import { entries, flatten, isJson, isObject, list, typeOf } from './document.js';

const MAX_DEPTH = 8;
const MAX_VALUES = 500;
const FORMATS = new Map(
	Object.entries({
		date: '2026-01-31',
		'date-time': '2026-01-31T12:00:00Z',
		uuid: '3fa85f64-5717-4562-b3fc-2c963f66afa6',
		email: 'ann@example.com',
		uri: 'https://example.com',
		url: 'https://example.com',
		ipv4: '192.0.2.1',
	}),
);

export const givenValue = (schema) =>
	schema.example ??
	list(schema.examples)[0] ??
	schema.const ??
	schema.default ??
	list(schema.enum)[0];

// Requests have no read-only fields, and responses no write-only ones.
export const isHidden = (schema, direction) =>
	direction === 'request'
		? schema.readOnly === true
		: direction === 'response' && schema.writeOnly === true;

const successor = (number) => (typeof number === 'bigint' ? number + 1n : number + 1);

function numberOf({ minimum, maximum, exclusiveMinimum }) {
	if (isNumber(exclusiveMinimum)) return successor(exclusiveMinimum);
	if (isNumber(minimum)) return exclusiveMinimum ? successor(minimum) : minimum;
	return isNumber(maximum) && maximum < 1 ? maximum : 1;
}

export function valueOf(root, start, direction) {
	let budget = MAX_VALUES;
	// Undefined: the field is left out.
	function make(value, parents) {
		const schema = budget-- > 0 && parents.length < MAX_DEPTH && flatten(root, value);
		if (
			!schema ||
			isHidden(schema, direction) ||
			(schema.$ref && parents.includes(schema.$ref))
		)
			return undefined;
		const inner = (part) => make(part, [...parents, schema.$ref]);
		const given = givenValue(schema);
		const variant = list(schema.oneOf ?? schema.anyOf)
			.slice(0, 1)
			.map(inner)[0];
		if (given !== undefined) return given;
		if (variant !== undefined && !isObject(variant)) return variant;
		switch (variant ? 'object' : typeOf(schema)) {
			case 'array':
				return [inner(schema.items)].filter((item) => item !== undefined);
			case 'integer':
			case 'number':
				return numberOf(schema);
			case 'boolean':
				return true;
			case 'object':
				return {
					...Object.fromEntries(
						entries(schema.properties)
							.map(([name, property]) => [name, inner(property)])
							.filter(([, made]) => made !== undefined),
					),
					...variant,
				};
			case '':
				return null;
			default:
				return FORMATS.get(schema.format) ?? 'string';
		}
	}
	return make(start, []);
}

// [{name, description, value, text}] of a media type. Only JSON and forms can be made from a schema.
export function examplesOf(root, { type, schema, examples }, direction) {
	const canMake = schema && (isJson(type) || /form/.test(type));
	const all =
		examples.length || !canMake
			? examples
			: [{ name: 'Example', value: valueOf(root, schema, direction) ?? {} }];
	const isText = (value) =>
		typeof value === 'string' && (!isJson(type) || /^\s*[[{]/.test(value));
	return all.map((example) => ({
		...example,
		text: isText(example.value) ? example.value : jsonText(example.value, 2),
	}));
}
