// JSON whose numbers keep their digits. A JavaScript number holds only integers up to 2^53.

export const isNumber = (value) => typeof value === 'number' || typeof value === 'bigint';

function keepDigits(key, value, context) {
	const isRounded = typeof value === 'number' && !Number.isSafeInteger(value);
	return isRounded && /^-?\d+$/.test(context?.source) ? BigInt(context.source) : value;
}

// Returns the text's value, with a BigInt for each large integer, or undefined if it is not JSON.
export function parseJson(text) {
	try {
		// A reviver is slow for a large document, and few documents need it.
		return JSON.parse(text, /\d{16}/.test(text) ? keepDigits : undefined);
	} catch {
		return undefined;
	}
}

const writeDigits = (key, value) => (typeof value === 'bigint' ? JSON.rawJSON(value) : value);

export const jsonText = (value, indent) => JSON.stringify(value, writeDigits, indent);

// Indents JSON, and leaves each number as it is written. Returns any other text unchanged.
export function indentJson(text) {
	const keep = (key, value, context) => (isNumber(value) ? JSON.rawJSON(context.source) : value);
	try {
		return JSON.stringify(JSON.parse(text, keep), null, 2);
	} catch {
		return text;
	}
}
