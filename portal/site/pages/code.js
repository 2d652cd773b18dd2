// Coloured code. One pattern serves JSON, shell, Python, JavaScript and Go well enough.
import {el} from './dom.js'

const MAX_COLOURED = 100_000 // characters
const KINDS = ['key', 'string', 'comment', 'number', 'keyword']
const TOKEN = new RegExp([
	/("(?:[^"\\\n]|\\.)*"(?=:))/,
	/("(?:[^"\\\n]|\\.)*"|'[^'\n]*')/,
	/((?<=^|\s)(?:#|\/\/) .*)/,
	/((?<![\w./:-])(?:-?\d+(?:\.\d+)?|true|false|null|True|False|None|nil)(?![\w-]))/,
	/(\b(?:curl|import|from|const|await|new|package|func|defer|if)\b(?=\s)|(?<=\s)--?[A-Za-z][\w-]*)/,
].map(pattern => pattern.source).join('|'), 'g')

export function codeBlock(text) {
	const block = el('pre', {tabindex: 0})
	let end = 0
	for (const match of text.length > MAX_COLOURED ? [] : text.matchAll(TOKEN)) {
		block.append(text.slice(end, match.index), el('span', {class: KINDS[match.slice(1).findIndex(Boolean)]}, match[0]))
		end = match.index + match[0].length
	}
	block.append(text.slice(end))
	return block
}
