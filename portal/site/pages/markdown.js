// Markdown as elements. markdown-it only parses: no text becomes HTML, and HTML in the source stays text.
import { codeBlock } from './code.js';
import { el } from './dom.js';
import markdownit from './vendor/markdown-it.js';

const parser = markdownit({ html: false, linkify: true });
parser.linkify.set({ fuzzyLink: false, fuzzyEmail: false });

const anchorOf = (text) =>
	`h-${text
		.toLowerCase()
		.replace(/[^\p{L}\p{N}]+/gu, '-')
		.replace(/^-|-$/g, '')}`;

// Relative links would lead into the portal, which their author did not mean.
export function link(href, ...children) {
	if (/^(https?:\/\/|mailto:)/i.test(href)) return el('a', { href, rel: 'noreferrer' }, children);
	if (/^\/devportal\/[\w/?=&-]*(#[\w-]+)?$/.test(href)) return el('a', { href }, children);
	return /^#[\w-]+$/.test(href)
		? el('a', { href: `#${anchorOf(href)}` }, children)
		: el('span', {}, children);
}

// Headings begin at options.level and skip none. Without a level they are bold paragraphs.
function heading(token, { level, open }) {
	const depth = Number(token.tag[1]);
	if (!level) return el('p', { class: 'strong' });
	while (open.at(-1) >= depth) open.pop();
	return el(`h${Math.min(6, level + open.push(depth) - 1)}`);
}

// Returns the portal's URL for a link to another file, or to one of its headings. Other links stay as they are.
function linkTarget(href, options) {
	const [file, fragment] = href.split('#');
	const page = options.link?.(file);
	if (!page) return href;
	return fragment ? `${page}#${anchorOf(fragment)}` : page;
}

function container(token, options) {
	if (token.type === 'link_open') return link(linkTarget(token.attrGet('href'), options));
	if (token.type === 'heading_open') return heading(token, options);
	if (token.hidden) return el('span'); // the paragraph of a tight list
	return el(token.tag, { start: token.attrGet('start'), tabindex: token.tag === 'table' && 0 });
}

// An image of another host would reveal the reader to that host, so it becomes a link.
function image(token, options) {
	const source = options.image?.(token.attrGet('src'));
	return source
		? el('img', { src: source, alt: token.content })
		: link(token.attrGet('src'), token.content || 'Image');
}

function leaf(token, options) {
	switch (token.type) {
		case 'code_inline':
			return [el('code', {}, token.content)];
		case 'fence':
		case 'code_block':
			return [codeBlock(token.content.trimEnd())];
		case 'image':
			return [image(token, options)];
		case 'hardbreak':
		case 'hr':
			return [el(token.tag)];
		case 'softbreak':
			return ['\n'];
		default:
			return token.content
				.split(/<br\s*\/?>/i)
				.flatMap((part, i) => (i ? [el('br'), part] : part));
	}
}

function append(root, tokens, options) {
	const parents = [root];
	for (const token of tokens) {
		if (token.type === 'inline') append(parents.at(-1), token.children, options);
		else if (token.nesting > 0)
			parents.push(parents.at(-1).appendChild(container(token, options)));
		else if (token.nesting === 0) parents.at(-1).append(...leaf(token, options));
		else if (/^H\d$/.test(parents.at(-1).tagName))
			parents.at(-1).id = anchorOf(parents.pop().textContent);
		else parents.pop();
	}
	return root;
}

// Documents written for MDX wrap paragraphs in components, as <Message warning>…</Message>. Their text stays.
const withoutComponents = (text) =>
	text
		.split(/(```[^]*?```|`[^`\n]*`)/)
		.map((part, i) =>
			i % 2
				? part
				: part.replace(/<\/?([A-Z][a-z]\w*)(?: [^<>\n]*)?>/g, (tag, name) =>
						text.includes(`</${name}>`) ? '' : tag,
					),
		)
		.join('');

// options: {level, link, image}; the last two map a relative URL to one of the portal. Null without a text.
export function markdown(text, options = {}) {
	return typeof text === 'string' && text.trim()
		? append(el('div', { class: 'prose' }), parser.parse(withoutComponents(text), {}), {
				...options,
				open: [],
			})
		: null;
}

// The first paragraph as plain text.
export const lead = (text) => markdown(text, { level: 2 })?.querySelector('p')?.textContent ?? '';
