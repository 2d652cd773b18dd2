// The tabs of a page. Each has an address of its own, so that links and the browser's history work.
import { el, show } from './dom.js';

// tabs: {name, path, content, matches} each. The first is also shown at the base address, and at any unknown one below it.
// matches is a pattern for further addresses. Returns {element, showCurrent()}.
export function pageTabs(base, tabs) {
	const links = tabs.map(({ name, path }, i) =>
		el('a', { href: i ? `${base}/${path}` : base }, name),
	);
	const place = el('div', { class: 'tab' });
	function showCurrent() {
		const path = location.pathname.slice(base.length).split('/')[1];
		const current = Math.max(
			0,
			tabs.findIndex((tab) => tab.path === path || tab.matches?.test(path)),
		);
		links.forEach((link, i) => link.setAttribute('aria-current', i === current && 'page'));
		show(place, tabs[current].content);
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
