// Serializes a value as OpenAPI's `style` and `explode`, or Swagger's `collectionFormat`, prescribe.
// A field is {name, style, explode}. escape(text) encodes each name and each single value.
import { jsonText } from '../json.js';
import { entries, isObject } from './document.js';

const SEPARATORS = new Map(
	Object.entries({ ssv: ' ', spaceDelimited: ' ', pipes: '|', pipeDelimited: '|', tsv: '\t' }),
);

// No style but deepObject can nest, so a nested value is written as JSON.
export const scalarText = (value) => (typeof value === 'object' ? jsonText(value) : String(value));

function listText({ style }, value, escape) {
	const items = isObject(value) ? entries(value).flat() : [value].flat();
	const separator = SEPARATORS.has(style) ? escape(SEPARATORS.get(style)) : ',';
	return items.map((item) => escape(scalarText(item))).join(separator);
}

const bracketed = (name, value) =>
	value !== null && typeof value === 'object'
		? Object.entries(value).flatMap(([key, member]) => bracketed(`${name}[${key}]`, member))
		: [[name, value]];

function exploded({ name, style }, value) {
	if (style === 'deepObject') return bracketed(name, value);
	return isObject(value) ? entries(value) : [value].flat().map((item) => [name, item]);
}

// Returns a list of [name, text] for a query or a form.
export function pairsOf(field, value, escape) {
	if (!field.explode && field.style !== 'deepObject')
		return [[escape(field.name), listText(field, value, escape)]];
	return exploded(field, value).map(([name, item]) => [escape(name), escape(scalarText(item))]);
}

// Returns the text for a path or a header.
export function textOf(field, value, escape) {
	const { style, explode } = field;
	const pairs = pairsOf(field, value, escape);
	if (style === 'matrix') return pairs.map(([name, text]) => `;${name}=${text}`).join('');
	const items = pairs.map(([name, text]) =>
		explode && isObject(value) ? `${name}=${text}` : text,
	);
	return style === 'label' ? `.${items.join('.')}` : items.join(',');
}

// With allowReserved, only the characters that would end the value or change its meaning are escaped.
const escapeUnreserved = (text) => encodeURI(text).replace(/[#&+;=]/g, encodeURIComponent);

// Returns a list of "name=value" for a query or a URL-encoded form.
export const encodedPairs = (field, value) =>
	pairsOf(field, value, field.allowReserved ? escapeUnreserved : encodeURIComponent).map((pair) =>
		pair.join('='),
	);
