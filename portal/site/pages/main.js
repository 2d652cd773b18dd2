// Which page an address shows. The addresses of WSO2's portal lead to the same pages.
import { failure, registrationLink } from './action.js';
import { brand } from './brand.js';
import { cataloguePage } from './catalogue.js';
import { el, show } from './dom.js';
import { openSearch } from './search.js';
import { get, isPublisher, person, portal, signInLink } from './server.js';

const later =
	(file, name) =>
	async (...given) =>
		(await import(file))[name](...given);

function unknownPage(main) {
	show(
		main,
		el('h1', {}, 'There is no page at this address'),
		el(
			'p',
			{},
			'Check the address, or ',
			el('a', { href: '/devportal/' }, 'find an API'),
			' in the catalogue.',
		),
	);
	return 'Page not found';
}

// [address, its link in the navigation, page]. A page fills an element and returns its title.
// A page with several views returns a function instead, which shows the view of the current address and returns the title.
const pages = [
	[/^\/devportal\/apis\/([^/]+)/, 'APIs', later('./reference/page.js', 'apiPage')],
	[/^\/devportal\/guides\/?([^/]*)/, 'Guides', later('./guide.js', 'guidePage')],
	[
		/^\/devportal\/applications\/([^/]+)/,
		'Applications',
		later('./application.js', 'applicationPage'),
	],
	[/^\/devportal\/applications/, 'Applications', later('./applications.js', 'applicationsPage')],
	[/^\/devportal\/publisher\/([^/]+)/, 'Manage', later('./manage.js', 'managePage')],
	[/^\/devportal\/publisher/, 'Manage', later('./publisher.js', 'publisherPage')],
	[/^\/devportal\/customers/, 'Customers', later('./customers.js', 'customersPage')],
	[/^\/devportal(\/(apis|api-groups|home|search|index\.html))?\/?$/, 'APIs', cataloguePage],
	[/^/, null, unknownPage],
];
const main = document.getElementById('main');
let current = {}; // {prefix, view} of a page with views
let shownAddress;

async function showRequests() {
	const { requests } = await get(portal('/requests')).catch(() => ({ requests: [] }));
	show(
		document.getElementById('manage'),
		'Manage',
		requests.length > 0 &&
			el(
				'span',
				{ class: 'badge' },
				requests.length,
				el('span', { class: 'unseen' }, ' waiting'),
			),
	);
}

async function showPerson() {
	const who = await person().catch(() => null);
	show(
		document.getElementById('person'),
		who
			? el(
					'details',
					{ class: 'menu' },
					el('summary', {}, who.user),
					el(
						'div',
						{},
						el('a', { href: '/auth/token' }, 'Personal tokens'),
						el('a', { href: '/auth/logout' }, 'Sign out'),
					),
				)
			: [el('a', { href: signInLink() }, 'Sign in'), await registrationLink()],
	);
	document.getElementById('manage').hidden = document.getElementById('customers').hidden =
		!who || !(await isPublisher());
	if (!document.getElementById('manage').hidden) await showRequests();
}

async function setTitle(title) {
	document.title = title;
	const { name } = await brand;
	if (name && document.title === title) document.title = `${title} · ${name}`;
}

// Each page has an element of its own, so that a slow one cannot replace the next.
async function load(page, [prefix, ...parameters]) {
	const place = el('div', { class: 'page' });
	let result = 'This page cannot be shown';
	current = {};
	show(main, place);
	try {
		result = await page(place, ...parameters);
	} catch (error) {
		if (error.status === 401) result = 'Sign in to see this page';
		place.className = 'page';
		show(
			place,
			el('h1', {}, result),
			failure(error),
			el('p', {}, el('a', { href: '/devportal/' }, 'Find an API')),
		);
	}
	if (!place.isConnected) return;
	if (typeof result === 'function') current = { prefix, view: result };
	setTitle(current.view?.() ?? result);
}

async function open() {
	const [pattern, section, page] = pages.find(([pattern]) => pattern.test(location.pathname));
	const match = location.pathname.match(pattern);
	for (const link of document.querySelectorAll('body > header nav a'))
		link.setAttribute('aria-current', link.firstChild.textContent === section && 'page');
	// A dialog with a new key outlasts Back and Forward, because the key cannot be shown again.
	for (const dialog of document.querySelectorAll('dialog:not([closedby=none])')) dialog.close();
	showPerson();
	if (current.prefix === match[0]) setTitle(current.view());
	else await load(page, match);
	shownAddress = location.pathname + location.search;
	for (const heading of main.querySelectorAll('[id]'))
		if (location.hash === `#${encodeURI(heading.id)}`) heading.scrollIntoView();
}

document.addEventListener('click', (event) => {
	const link = event.target.closest?.('a[href^="/devportal"], a.skip');
	if (!link || link.target || event.button || event.metaKey || event.ctrlKey || event.shiftKey)
		return;
	event.preventDefault();
	if (!link.matches('.skip')) {
		link.closest('dialog')?.close();
		history.pushState(null, '', link.href);
		scrollTo(0, 0);
		open();
	}
	if (!link.closest('.page-tabs'))
		(main.querySelector('.view') ?? main).focus({ preventScroll: true });
});
document.addEventListener('keydown', (event) => {
	const isShortcut =
		event.ctrlKey || event.metaKey
			? event.key === 'k'
			: event.key === '/' && !event.target.matches('input, textarea, select');
	if (!isShortcut || document.querySelector('dialog[open]')) return;
	event.preventDefault();
	openSearch();
});
document.getElementById('search').addEventListener('click', openSearch);
addEventListener('decision', showRequests);
addEventListener('popstate', () => shownAddress === location.pathname + location.search || open()); // not for a link to a heading

open();
