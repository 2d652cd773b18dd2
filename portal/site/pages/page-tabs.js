// The tabs of a page. Each has an address of its own, so that links and the browser's history work.
import { failure } from './action.js';
import { el, show } from './dom.js';

// tabs: {name, path, content, matches, refresh} each. The first is also shown at the base address, and at any unknown one below it.
// matches is a pattern for further addresses. refresh() reads the tab's data again whenever the user returns to it. Returns {element, showCurrent()}.
export function pageTabs(base, tabs) {
	const links = tabs.map(({ name, path }, i) =>
		el('a', { href: i ? `${base}/${path}` : base }, name),
	);
	const place = el('div', { class: 'tab' });
	let shown; // the tab
	// After a failure, the message replaces the content, which is out of date.
	async function refresh() {
		const tab = shown;
		place.setAttribute('aria-busy', 'true');
		try {
			await tab.refresh?.();
		} catch (error) {
			if (tab === shown) show(place, failure(error));
		}
		place.removeAttribute('aria-busy');
	}
	document.addEventListener(
		'visibilitychange',
		() => !document.hidden && place.isConnected && shown.refresh && showCurrent(),
	);
	function showCurrent() {
		const isReturn = Boolean(shown);
		const path = location.pathname.slice(base.length).split('/')[1];
		const current = Math.max(
			0,
			tabs.findIndex((tab) => tab.path === path || tab.matches?.test(path)),
		);
		links.forEach((link, i) => link.setAttribute('aria-current', i === current && 'page'));
		shown = tabs[current];
		show(place, shown.content);
		if (isReturn) refresh();
	}
	return {
		element: [el('nav', { class: 'page-tabs', 'aria-label': 'Sections' }, links), place],
		showCurrent,
	};
}

// A framed group of settings. style 'danger' marks actions that stop calls or cannot be undone.
export const settingsBox = (heading, content, style = '') =>
	el('section', { class: `box ${style}` }, el('h2', {}, heading), content);

// The link to the list that a page belongs to.
export const backLink = (href, text) => el('a', { class: 'back', href }, text);
