// Searching APIs and operations: the field, its results, and the dialog that every page opens.
import { button } from './action.js';
import { dialog, el, show } from './dom.js';
import { findGuides } from './guide.js';
import { get, person, portal } from './server.js';
import { counted, operationKey, operationName, pathName, stateMark, versionText } from './words.js';

const WAIT_MS = 120; // while somebody types

export const find = (parameters, signal) =>
	get(portal(`/apis?${new URLSearchParams(parameters)}`), signal);

// A route has no page of its own, so it leads to the table in the overview.
export const routeItem = (api, path) =>
	el(
		'li',
		{},
		el(
			'a',
			{ href: `/devportal/apis/${api.id}` },
			el('span', { class: 'method' }, 'ROUTE'),
			' ',
			pathName(path),
		),
	);

// The page of the API replaces this fragment by the operation's own URL.
export function operationItem(api, operation) {
	if (operation.route) return routeItem(api, operation.path);
	return el(
		'li',
		{},
		el(
			'a',
			{ href: `/devportal/apis/${api.id}#${encodeURI(operationKey(operation))}` },
			operationName(operation),
			el(
				'span',
				{ class: 'soft' },
				operation.summary,
				operation.field && [' · field ', el('code', {}, operation.field)],
			),
		),
	);
}

const authenticationItem = (api) =>
	el(
		'li',
		{},
		el(
			'a',
			{ href: `/devportal/apis/${api.id}/authentication` },
			el('span', { class: 'method' }, 'GUIDE'),
			el('span', {}, 'Authentication'),
			el('span', { class: 'soft' }, 'How to get and send keys and tokens'),
		),
	);

function apiItem(api, q) {
	const list = el(
		'ul',
		{ class: 'found' },
		api.operations.map((operation) => operationItem(api, operation)),
	);
	const more = el(
		'div',
		{},
		api.matches > api.operations.length &&
			button(`${api.matches - api.operations.length} more`, async () => {
				const {
					apis: [all],
				} = await find({ q, api: api.id });
				show(
					list,
					all.operations.map((operation) => operationItem(api, operation)),
				);
				list.children[api.operations.length]?.firstChild.focus();
				show(
					more,
					all.matches > all.operations.length &&
						`${all.matches - all.operations.length} more. Add a word to narrow the list.`,
				);
			}),
	);
	return el(
		'li',
		{},
		el(
			'h2',
			{},
			el('a', { href: `/devportal/apis/${api.id}` }, api.title),
			' ',
			el('span', { class: 'soft' }, versionText(api)),
			' ',
			stateMark(api),
		),
		list,
		more,
		api.authentication && el('ul', { class: 'found' }, authenticationItem(api)),
	);
}

const guideItem = ({ title, url, places }) =>
	el(
		'li',
		{},
		el('h2', {}, el('a', { href: url }, title), ' ', el('span', { class: 'soft' }, 'Guide')),
		el(
			'ul',
			{ class: 'found' },
			places.map((place) =>
				el(
					'li',
					{},
					el(
						'a',
						{ href: place.url },
						el('span', { class: 'method' }, 'GUIDE'),
						place.heading,
					),
				),
			),
		),
	);

// A guide with the words in a heading comes before the APIs.
export const resultsView = ({ apis, guides }, q) =>
	el(
		'ul',
		{ class: 'results' },
		guides.filter((guide) => guide.isInHeading).map(guideItem),
		apis.map((api) => apiItem(api, q)),
		guides.filter((guide) => !guide.isInHeading).map(guideItem),
	);

export async function countText({ total, apis, guides }, q) {
	if (!total && guides.length) return counted(guides.length, 'guide');
	const matches = apis.reduce((n, api) => n + api.matches, 0);
	if (!total && q)
		return `No API and no operation has “${q}”. Try a part of a word, or a path such as /orders.${(await person()) ? '' : ' More APIs may be shown when you have signed in.'}`;
	if (q && total > apis.length)
		return `${apis.length} of ${total} APIs. Type a word to narrow the list.`;
	return matches
		? `${counted(matches, 'operation')} in ${counted(total, 'API')}`
		: counted(total, 'API');
}

// Arrow keys move between the field and the links of the results. Enter in the field opens the best one.
// isCurrent() resolves to whether the results belong to the text in the field.
async function navigate(event, isCurrent) {
	const box = event.currentTarget;
	const stops = [...box.querySelectorAll('input, .results a')];
	const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
	if (step && stops.includes(event.target)) {
		event.preventDefault();
		stops[stops.indexOf(event.target) + step]?.focus();
	} else if (event.key === 'Enter' && event.target === stops[0]) {
		event.preventDefault();
		if (!(await isCurrent()) || !box.isConnected) return;
		const best = box.querySelector('.results > li');
		(best?.querySelector('.found a') ?? best?.querySelector('a'))?.click();
	}
}

// render(found, q) returns [the count, the results]. update(more parameters) searches again.
export function searchBox(value, render) {
	const count = el('div', { class: 'soft', role: 'status' });
	const results = el('div', {});
	let request;
	let timer;
	let shownQuery;

	async function update(parameters = {}) {
		const q = input.value.trim();
		request?.abort();
		const { signal } = (request = new AbortController());
		const [found, guides] = await Promise.all([
			find({ q, ...parameters }, signal),
			findGuides(q),
		]);
		const [text, view] = await render({ ...found, guides }, q);
		if (signal.aborted) return;
		show(count, text);
		show(results, view);
		shownQuery = q;
	}

	function search() {
		clearTimeout(timer);
		return update().catch((error) => {
			if (error.name === 'AbortError') return;
			show(count, error.message);
			show(results);
			shownQuery = undefined;
		});
	}

	async function isCurrent() {
		if (shownQuery !== input.value.trim()) await search();
		return shownQuery === input.value.trim();
	}

	const input = el('input', {
		class: 'search',
		type: 'search',
		value,
		placeholder: 'Search APIs, operations and guides',
		'aria-label': 'Find an API or an operation',
		oninput: () => {
			clearTimeout(timer);
			timer = setTimeout(search, WAIT_MS);
		},
	});
	return {
		element: el(
			'div',
			{ onkeydown: (event) => navigate(event, isCurrent) },
			input,
			count,
			results,
		),
		update,
	};
}

// The API that is being read comes first.
export function openSearch() {
	const isOpen = (api) => Number(location.pathname.includes(api.id));
	// A search field would use the first Escape to clear itself.
	const element = dialog(
		'Search',
		{ class: 'searching', onkeydown: (event) => event.key === 'Escape' && element.close() },
		searchBox('', async (found, q) =>
			q
				? [
						await countText(found, q),
						resultsView(
							{ ...found, apis: found.apis.sort((x, y) => isOpen(y) - isOpen(x)) },
							q,
						),
					]
				: [],
		).element,
	);
}
