// The contents of an API: its tags in the document's order, then its schemas, with a filter.
import { el, select, show } from '../dom.js';
import { markdown } from '../markdown.js';
import { counted, methodMark, newestFirst, versionText } from '../words.js';

function itemOf(entry, group) {
	const link = el(
		'a',
		{ href: entry.url, class: entry.written?.deprecated === true && 'deprecated' },
		el('span', {}, entry.title),
		entry.method && methodMark(entry.enforced ? entry.method : 'HOOK'),
	);
	return { link, words: [entry.title, entry.method, entry.path, group].join(' ').toLowerCase() };
}

// The first view of a small API has the descriptions of its tags.
function groupOf({ title, section, url, tag, operations }, isSmall) {
	const items = operations.map((entry) => itemOf(entry, url ? title : ''));
	const about =
		tag?.description && !(isSmall && operations.length)
			? el('a', { href: url }, 'About')
			: null;
	return {
		section,
		url,
		items,
		about,
		element: el(
			'details',
			{},
			el('summary', {}, title),
			about,
			items.map((item) => item.link),
		),
	};
}

function versionChoice({ id, version, versions }) {
	if (versions.length < 2) return el('span', { class: 'soft' }, version);
	return select(
		{
			'aria-label': 'Version',
			onchange: (event) => location.assign(`/devportal/apis/${event.target.value}`),
		},
		versions
			.sort(newestFirst)
			.map((other) => [
				other.id,
				other.state === 'DEPRECATED'
					? `${versionText(other)} (deprecated)`
					: versionText(other),
			]),
		id,
	);
}

// {element, mark(url)}: mark shows which view is open.
export function sidebar(api, { groups: tags, schemas, isSmall }, base) {
	const groups = [
		...tags,
		...(schemas.length ? [{ title: 'Schemas', operations: schemas }] : []),
	].map((group) => groupOf(group, isSmall));
	const count = el('p', { class: 'soft', role: 'status' });
	const chapters = [
		...(markdown(api.description, { level: 2 })?.querySelectorAll('h2') ?? []),
	].map(({ id, textContent }) =>
		el('a', { href: `${base}#${id}`, class: 'chapter' }, textContent),
	);
	const headings = [...chapters];

	function filter(text) {
		const words = text.toLowerCase().split(/\s+/).filter(Boolean);
		for (const { items, about, element, url } of groups) {
			for (const item of items)
				item.link.hidden = !words.every((word) => item.words.includes(word));
			if (about) about.hidden = words.length > 0;
			element.hidden = words.length > 0 && items.every((item) => item.link.hidden);
			element.open =
				words.length > 0 ||
				(isSmall && Boolean(url)) ||
				element.querySelector('[aria-current]') !== null;
		}
		for (const heading of headings) heading.hidden = words.length > 0;
		show(
			count,
			words.length > 0 &&
				counted(
					groups.flatMap((group) => group.items).filter((item) => !item.link.hidden)
						.length,
					'result',
				),
		);
	}

	const sectionHeading = ({ section }, i) =>
		section &&
		section !== groups[i - 1]?.section &&
		headings[headings.push(el('p', { class: 'section' }, section)) - 1];
	const list = el(
		'div',
		{ class: 'menu-list' },
		el('a', { href: base }, 'Overview'),
		chapters,
		el('a', { href: `${base}/authentication` }, 'Authentication'),
		groups.map((group, i) => [sectionHeading(group, i) || null, group.element]),
	);
	const input = el('input', {
		type: 'search',
		placeholder: 'Filter',
		'aria-label': 'Filter the contents',
		oninput: () => filter(input.value),
	});
	const toggle = el(
		'button',
		{
			type: 'button',
			class: 'small',
			'aria-expanded': 'false',
			onclick: () =>
				toggle.setAttribute('aria-expanded', String(toggle.ariaExpanded !== 'true')),
		},
		'Contents',
	);
	const element = el(
		'nav',
		{ class: 'sidebar', 'aria-label': 'Contents' },
		el('div', { class: 'title' }, el('strong', {}, api.title), versionChoice(api), toggle),
		input,
		count,
		list,
	);
	filter('');

	function mark(url) {
		const link = [...list.querySelectorAll('a')].find(
			(link) => link.getAttribute('href') === url,
		);
		const group =
			link?.closest('details') ?? groups.find((group) => group.url === url)?.element;
		list.querySelector('[aria-current]')?.removeAttribute('aria-current');
		link?.setAttribute('aria-current', 'page');
		toggle.setAttribute('aria-expanded', 'false');
		if (group) group.open = true;
		const top = (link ?? group)?.offsetTop ?? 0;
		if (top < list.scrollTop || top > list.scrollTop + list.clientHeight - 60)
			list.scrollTop = top - list.clientHeight / 2;
	}
	return { element, mark };
}
