// Example values: those of the document, or made from a schema.
import { isNumber, jsonText } from '../json.js';
import { entries, flatten, isJson, isObject, list, typeOf } from './document.js';

const MAX_DEPTH = 8;
const MAX_VALUES = 500;
const MAX_LENGTH = 10_000; // of a generated text
const FLOAT_DIGITS = 15; // rounding to these makes 3 * 0.1 equal to 0.3
const FORMATS = new Map(
	Object.entries({
		date: '2026-01-31',
		'date-time': '2026-01-31T12:00:00Z',
		uuid: '3fa85f64-5717-4562-b3fc-2c963f66afa6',
		email: 'ann@example.com',
		uri: 'https://example.com',
		url: 'https://example.com',
		ipv4: '192.0.2.1',
		ipv6: '2001:db8::1',
		time: '12:00:00Z',
		duration: 'PT1H',
		byte: 'c3RyaW5n',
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

// Returns the number with that index among those that the schema allows. They are multiples of a step near a bound.
function numberOf(schema, index) {
	const { minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf } = schema;
	const [min, max, above, below] = [
		minimum,
		maximum,
		exclusiveMinimum === true ? minimum : exclusiveMinimum,
		exclusiveMaximum === true ? maximum : exclusiveMaximum,
	].map((bound) => (isNumber(bound) ? bound : undefined));
	const fits = (number) => !(number < min || number > max || number <= above || number >= below);
	const step = multipleOf > 0 ? Number(multipleOf) : 1;
	const start = above ?? min ?? (fits(step) ? step : (below ?? max));
	function near(steps) {
		if (typeof start === 'bigint') return start + BigInt(steps);
		const number = (Math.round(start / step) + steps) * step;
		return Number.isInteger(step) ? number : Number(number.toPrecision(FLOAT_DIGITS));
	}
	const candidates = Array.from({ length: index + 2 }, (_, i) => [near(i), near(-i - 1)]);
	// No whole step may lie between the bounds, as between 0 and 1.
	const [low, high] = [above ?? min ?? start, below ?? max ?? start].map(Number);
	return candidates.flat().filter(fits)[index] ?? low + (high - low) / (index + 2);
}

const countOf = (bound, otherwise) => (Number.isSafeInteger(bound) ? bound : otherwise);

// Returns a value for the schema. guess(name) is called for each field that may still be invalid, such as a text with a pattern. The whole value has the name ''.
export function valueOf(root, start, direction, guess = () => {}) {
	let budget = MAX_VALUES;

	function textOf({ format, pattern, minLength, maxLength }, name, index) {
		const usual = FORMATS.get(format) ?? `${index || ''}string`;
		const text = usual
			.padStart(Math.min(countOf(minLength, 0), MAX_LENGTH), 'x')
			.slice(0, countOf(maxLength));
		if (pattern || text.length < minLength || (FORMATS.has(format) && text !== usual))
			guess(name);
		return text;
	}

	function arrayOf({ items, minItems, maxItems, uniqueItems }, name, inner) {
		const length = Math.min(countOf(minItems, 0) || 1, countOf(maxItems, Infinity), budget + 1);
		const made = Array.from({ length }, (_, i) =>
			inner(items, name, uniqueItems ? i : 0),
		).filter((item) => item !== undefined);
		const distinct = uniqueItems
			? new Set(made.map((item) => jsonText(item))).size
			: made.length;
		if (distinct < minItems) guess(name);
		return made;
	}

	function objectOf({ properties, required, minProperties, maxProperties }, name, inner) {
		const made = entries(properties)
			.map(([field, property]) => [field, inner(property, field)])
			.filter(([, member]) => member !== undefined);
		const optional = made.filter(([field]) => !list(required).includes(field));
		const excess =
			made.length > maxProperties ? optional.slice(maxProperties - made.length) : [];
		if (made.length < minProperties) guess(name);
		return Object.fromEntries(made.filter((member) => !excess.includes(member)));
	}

	// Undefined: the field is left out. The items of a list get different indexes if they must be unique.
	function make(value, parents, name, index) {
		const schema = budget-- > 0 && parents.length < MAX_DEPTH && flatten(root, value);
		if (
			!schema ||
			isHidden(schema, direction) ||
			(schema.$ref && parents.includes(schema.$ref))
		)
			return undefined;
		const inner = (part, field, item = 0) =>
			make(part, [...parents, schema.$ref], field, index + item);
		const choices = list(schema.enum).filter((choice) => choice !== givenValue(schema));
		const given =
			index > 0
				? (schema.const ?? choices[index - 1] ?? list(schema.enum)[0])
				: givenValue(schema);
		if (given !== undefined) return given;
		const [variant] = list(schema.oneOf ?? schema.anyOf)
			.slice(0, 1)
			.map((part) => inner(part, name));
		if (variant !== undefined && !isObject(variant)) return variant;
		switch (variant ? 'object' : typeOf(schema)) {
			case 'array':
				return arrayOf(schema, name, inner);
			case 'integer':
			case 'number':
				return numberOf(schema, index);
			case 'boolean':
				return index % 2 === 0;
			case 'object':
				return { ...objectOf(schema, name, inner), ...variant };
			case '':
				return null;
			default:
				return textOf(schema, name, index);
		}
	}
	return make(start, [], '', 0);
}

function generatedExample(root, schema, direction) {
	const guessed = new Set();
	const value = valueOf(root, schema, direction, (name) => guessed.add(name)) ?? {};
	return { name: 'Example', value, guessed: [...guessed] };
}

// [{name, description, value, text, guessed}] of a media type. guessed lists the generated fields that may be invalid.
// Only JSON and forms can be made from a schema.
export function examplesOf(root, { type, schema, examples }, direction) {
	const canMake = schema && (isJson(type) || /form/.test(type));
	const all =
		examples.length || !canMake ? examples : [generatedExample(root, schema, direction)];
	const isText = (value) =>
		typeof value === 'string' && (!isJson(type) || /^\s*[[{]/.test(value));
	return all.map((example) => ({
		...example,
		text: isText(example.value) ? example.value : jsonText(example.value, 2),
	}));
}
