// The first page: the company's welcome, and a card for each API.
import { button, registrationLink } from './action.js';
import { brand, brandLinks } from './brand.js';
import { el, initialsIcon, show } from './dom.js';
import { lead, markdown } from './markdown.js';
import { planLimit } from './plans.js';
import { countText, find, operationItem, resultsView, routeItem, searchBox } from './search.js';
import { person, signInLink } from './server.js';
import { counted, newestFirst, stateMark, versionText } from './words.js';

const WELCOME =
	'# Find an API\nRead its reference, get a key, and send your first request from the page.';

function versionLink(version) {
	const name = versionText(version).replace(/^\d+(?=$| \()/, 'Version $&') || 'no version';
	const state = stateMark(version);
	return el(
		'li',
		{},
		el(
			'a',
			{ class: state?.className ?? 'mark', href: `/devportal/apis/${version.id}` },
			name,
			state && ` · ${state.textContent}`,
		),
	);
}

// The title leads to the newest version that takes subscribers.
function card(versions) {
	const api =
		versions.sort(newestFirst).find(({ state }) => state === 'PUBLISHED') ?? versions[0];
	const { plan, operationCount, preview, routeCount, routes } = api;
	const category = versions.find((api) => api.category)?.category;
	const counts = [
		operationCount > 0 && counted(operationCount, 'operation'),
		routeCount > 0 && counted(routeCount, 'route'),
	];
	const items =
		operationCount > 0
			? preview.map((operation) => operationItem(api, operation))
			: routes.map((path) => routeItem(api, path));
	return el(
		'li',
		{},
		el(
			'div',
			{ class: 'name' },
			initialsIcon(api.title),
			el(
				'div',
				{},
				el('h2', {}, el('a', { href: `/devportal/apis/${api.id}` }, api.title)),
				el('div', { class: 'soft' }, [category, ...counts].filter(Boolean).join(' · ')),
			),
		),
		el('p', { class: 'soft' }, lead(api.description)),
		items.length > 0 && el('ul', { class: 'found' }, items),
		el(
			'div',
			{ class: 'offer' },
			el('ul', { class: 'versions', 'aria-label': 'Versions' }, versions.map(versionLink)),
			plan?.limit &&
				el(
					'div',
					{ class: 'soft' },
					el('strong', {}, plan.title ?? plan.name),
					` ${planLimit(plan)}`,
				),
		),
	);
}

// One grid. A response has only the first APIs, so a button loads further ones.
function cards({ apis, total }, category) {
	const grid = el('ul', { class: 'apis' });
	const more = el(
		'div',
		{ class: 'more' },
		button('Show more APIs', async () => {
			const n = grid.children.length;
			const next = await find({ category, offset: apis.length });
			apis.push(...next.apis);
			total = next.total;
			fill();
			grid.children[n]?.querySelector('a').focus();
		}),
	);
	function fill() {
		show(grid, [...Map.groupBy(apis, (api) => api.title).values()].map(card));
		more.hidden = apis.length >= total;
	}
	fill();
	return [grid, more];
}

function categoryLinks({ categories }, chosen) {
	const item = (name, text) =>
		el(
			'a',
			{
				class: 'mark',
				href: `${location.pathname}${name ? `?category=${encodeURIComponent(name)}` : ''}`,
				'aria-current': name === chosen && 'page',
			},
			text,
		);
	return (
		Object.keys(categories).length > 1 &&
		el(
			'nav',
			{ class: 'row', 'aria-label': 'Categories' },
			item('', 'All'),
			Object.keys(categories)
				.sort()
				.map((name) => item(name, `${name} (${categories[name]})`)),
		)
	);
}

async function empty(who) {
	if (who?.suspensionReason)
		return el(
			'p',
			{ class: 'panel warn' },
			`Your account is suspended: ${who.suspensionReason}`,
		);
	if (who?.role === 'customer')
		return el('p', { class: 'panel' }, 'No API is offered to customers yet.');
	return el(
		'div',
		{ class: 'panel' },
		el(
			'p',
			{},
			who
				? 'There is no API yet.'
				: 'No API is public. Sign in to see those that are meant for you.',
		),
		who
			? el(
					'p',
					{},
					'A publisher adds one with ',
					el('code', {}, 'kubectl apply'),
					' or ',
					el('code', {}, 'apictl add api'),
					'.',
				)
			: el(
					'div',
					{ class: 'row' },
					el('a', { class: 'main', href: signInLink() }, 'Sign in'),
					await registrationLink(),
				),
	);
}

// The search field and the APIs.
async function finder() {
	const query = new URLSearchParams(location.search);
	let category = query.get('category') ?? '';
	const box = searchBox(query.get('q') ?? '', async (found, q) => {
		if (box.element.isConnected) {
			category = '';
			history.replaceState(null, '', q ? `?q=${encodeURIComponent(q)}` : location.pathname);
		}
		if (q) return [await countText(found, q), resultsView(found, q)];
		return found.total || category
			? [await countText(found, q), [categoryLinks(found, category), cards(found, category)]]
			: ['', await empty(await person())];
	});
	await box.update({ category });
	return box.element;
}

export async function cataloguePage(main) {
	const [settings, apis] = await Promise.all([brand, finder()]);
	const welcome = settings.welcome?.trim() || WELCOME;
	show(
		main,
		el(
			'div',
			{ class: 'welcome' },
			markdown(welcome.startsWith('# ') ? welcome : `# Find an API\n${welcome}`, {
				level: 1,
				...brandLinks(settings),
			}),
		),
		apis,
	);
	return 'APIs';
}
