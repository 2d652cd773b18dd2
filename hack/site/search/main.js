// Replaces the script of MkDocs' search, which needs a web server and reads a question's punctuation as query syntax.
/* global lunr, searchIndex -- other scripts of the page define them */
const MAX_RESULTS = 20;
const EXCERPT_CHARACTERS = 280;

function element(tag, properties, ...children) {
	const made = Object.assign(document.createElement(tag), properties);
	made.append(...children);
	return made;
}

function scriptLoad(src) {
	return new Promise((onload, onerror) =>
		document.head.append(element('script', { src, onload, onerror })),
	);
}

// MkDocs lists each page, and then each of its sections.
function sectionsRead() {
	const titles = new Map(searchIndex.docs.map((entry) => [entry.location, entry.title]));
	return searchIndex.docs
		.filter((entry) => entry.location.includes('#') && !entry.location.startsWith('index.html'))
		.map((entry, id) => ({ ...entry, id, page: titles.get(entry.location.split('#')[0]) }));
}

function indexBuild(sections) {
	lunr.tokenizer.separator = /\W+/;
	return lunr((builder) => {
		builder.b(0.4); // by default, a long table ranks far below a short mention
		builder.field('title', { boost: 2 });
		builder.field('page', { boost: 0.5 });
		builder.field('text');
		sections.forEach((section) => builder.add(section));
	});
}

function resultShow({ location, page, title, text }, terms) {
	const places = terms
		.map((term) => text.toLowerCase().indexOf(term))
		.filter((place) => place >= 0);
	const start = places.length
		? text.lastIndexOf(' ', Math.min(...places) - EXCERPT_CHARACTERS / 4) + 1
		: 0;
	return element(
		'article',
		{},
		element(
			'h3',
			{},
			element('a', { href: location }, page === title ? page : `${page} › ${title}`),
		),
		element('p', {}, `${start ? '… ' : ''}${text.slice(start, start + EXCERPT_CHARACTERS)} …`),
	);
}

async function searchStart(input, output) {
	await Promise.all(['search/lunr.js', 'search/search_index.js'].map(scriptLoad));
	const sections = sectionsRead();
	const index = indexBuild(sections);
	input.oninput = () => {
		const words = lunr.tokenizer(input.value).filter(lunr.stopWordFilter);
		const found = words.length
			? index.query((query) => query.term(words)).slice(0, MAX_RESULTS)
			: [];
		output.replaceChildren(
			...found.map(({ ref, matchData }) =>
				resultShow(sections[ref], Object.keys(matchData.metadata)),
			),
		);
		if (!found.length) output.append('No section has these words.');
	};
	input.value = new URLSearchParams(location.search).get('q') ?? '';
	input.oninput();
}

const results = document.getElementById('mkdocs-search-results');
if (results) searchStart(document.getElementById('mkdocs-search-query'), results);
