// The company's guides: Markdown files of the brand's ConfigMap.
import { brand, brandFile, brandLinks, guideLink } from './brand.js';
import { el, show } from './dom.js';
import { markdown } from './markdown.js';
import { Refusal } from './server.js';

const MAX_PLACES = 3; // of one guide, in search results

const contentOf = (text, settings) =>
	markdown(text.replace(/^# .*/, ''), { level: 2, ...brandLinks(settings) });

// [{heading, url, text}]. The first has the guide's title, and what stands before its first heading.
async function sectionsOf(guide, settings) {
	const text = await fetch(brandFile(guide.file)).then(
		(response) => (response.ok ? response.text() : ''),
		() => '',
	);
	const sections = [{ heading: guide.title, url: guideLink(guide), text: '' }];
	for (const block of contentOf(text, settings)?.children ?? []) {
		if (block.id)
			sections.push({
				heading: block.textContent,
				url: `${guideLink(guide)}#${block.id}`,
				text: '',
			});
		else sections.at(-1).text += ` ${block.textContent}`;
	}
	return sections;
}

let allSections; // read at the first search

// [{title, url, isInHeading, places}]: the guides with a section that has all words.
export async function findGuides(q) {
	const words = q
		.toLowerCase()
		.split(/\s+/)
		.filter(Boolean)
		.map((word) => word.replace(/(?<=...)s$/, ''));
	const hasWords = (text) => words.every((word) => text.toLowerCase().includes(word));
	if (!words.length) return [];
	allSections ??= brand.then((settings) =>
		Promise.all(settings.guides.map((guide) => sectionsOf(guide, settings))),
	);
	return (await allSections)
		.map((sections) => {
			const named = sections.filter(({ heading }) => hasWords(heading));
			const places = named.length
				? named
				: sections.filter(({ heading, text }) => hasWords(`${heading} ${text}`));
			return {
				title: sections[0].heading,
				url: sections[0].url,
				isInHeading: named.length > 0,
				places: places.slice(0, MAX_PLACES),
			};
		})
		.filter(({ places }) => places.length);
}

export async function guidePage(main, name) {
	const settings = await brand;
	const guide = settings.guides.find((guide) => !name || guide.name === decodeURIComponent(name));
	const response = guide && (await fetch(brandFile(guide.file)));
	if (!response?.ok) throw new Refusal(404, 'There is no such guide.');
	main.classList.add('guide');
	show(
		main,
		el(
			'nav',
			{ class: 'menu-list', 'aria-label': 'Guides' },
			settings.guides.map((other) =>
				el(
					'a',
					{ href: guideLink(other), 'aria-current': other === guide && 'page' },
					other.title,
				),
			),
		),
		el('article', {}, el('h1', {}, guide.title), contentOf(await response.text(), settings)),
	);
	return guide.title;
}
