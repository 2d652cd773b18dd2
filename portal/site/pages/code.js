// Coloured code. One pattern serves JSON, shell, Python, JavaScript and Go well enough.
import { copyButton, el } from './dom.js';

const MAX_COLOURED = 100_000; // characters
const MAX_SECRET = 60; // characters; of a longer one, only the start and the end are shown
const SECRET_START = 16;
const SECRET_END = 4;
const KINDS = ['key', 'string', 'comment', 'number', 'keyword'];
const TOKEN = new RegExp(
	[
		/("(?:[^"\\\n]|\\.)*"(?=:))/,
		/("(?:[^"\\\n]|\\.)*"|'[^'\n]*')/,
		/((?<=^|\s)(?:#|\/\/) .*)/,
		/((?<![\w./:-])(?:-?\d+(?:\.\d+)?|true|false|null|True|False|None|nil)(?![\w-]))/,
		/(\b(?:curl|import|from|const|await|new|package|func|defer|if)\b(?=\s)|(?<=\s)--?[A-Za-z][\w-]*)/,
	]
		.map((pattern) => pattern.source)
		.join('|'),
	'g',
);

export function codeBlock(text) {
	const block = el('pre', { tabindex: 0 });
	let end = 0;
	for (const match of text.length > MAX_COLOURED ? [] : text.matchAll(TOKEN)) {
		block.append(
			text.slice(end, match.index),
			el('span', { class: KINDS[match.slice(1).findIndex(Boolean)] }, match[0]),
		);
		end = match.index + match[0].length;
	}
	block.append(text.slice(end));
	return block;
}

// Hides the middle of long secrets in an element. The hidden part stays in the text, so that a selection with the mouse copies all of it.
export function abbreviate(element, secrets) {
	for (const secret of secrets.filter((secret) => secret?.length > MAX_SECRET)) {
		const node = [element, ...element.children]
			.flatMap((parent) => [...parent.childNodes])
			.find((node) => node.data?.includes(secret));
		const middle = node?.splitText(node.data.indexOf(secret) + SECRET_START);
		middle?.splitText(secret.length - SECRET_START - SECRET_END);
		middle?.replaceWith(el('span', { class: 'elided', 'aria-hidden': 'true' }, middle.data));
	}
	return element;
}

// A block of code with a title and a button that copies it.
export const codeCard = (name, text, secrets = []) =>
	el(
		'section',
		{ class: 'card dark', 'aria-label': name },
		el(
			'header',
			{},
			name,
			copyButton(() => text),
		),
		abbreviate(codeBlock(text), secrets),
	);
