// The reference of one API: a sidebar, and one view at a time.
import { failure } from '../action.js';
import { el, show } from '../dom.js';
import { Credentials } from '../key.js';
import { apiText, day, operationKey } from '../words.js';
import { accessCard } from './access.js';
import { authenticationView } from './authentication.js';
import { loadContext } from './context.js';
import { modelView, operationView } from './operation.js';
import { overviewView, tagView } from './overview.js';
import { sidebar } from './sidebar.js';

function notice(api) {
	const text = {
		DEPRECATED: `This API is deprecated${api.deprecated ? ` since ${day(api.deprecated)}` : ''}${api.sunset ? ` and ends on ${day(api.sunset)}` : ''}. It takes no new subscribers.`,
		RETIRED: 'This API is retired. Calls with a key are refused.',
		BLOCKED: 'The publisher has blocked this API for now. Calls with a key are refused.',
	}[api.state];
	const { successor } = api;
	return (
		text &&
		el(
			'p',
			{ class: 'panel warn' },
			text,
			' ',
			successor
				? [
						'Its successor is ',
						el('a', { href: `/devportal/apis/${successor.id}` }, apiText(successor)),
						'.',
					]
				: el(
						'a',
						{ href: `/devportal/?q=${encodeURIComponent(api.title)}` },
						'Find other versions',
					),
		)
	);
}

function pager(order, item) {
	const i = order.indexOf(item);
	const link = (other, name) =>
		other
			? el('a', { href: other.url }, el('span', { class: 'soft' }, name), other.title)
			: el('span');
	return (
		i >= 0 &&
		order.length > 1 &&
		el(
			'nav',
			{ class: 'pager', 'aria-label': 'Neighbours' },
			link(order[i - 1], 'Previous'),
			link(order[i + 1], 'Next'),
		)
	);
}

// Adds the state of this visit to an API's context.
async function load(id) {
	const context = await loadContext(id);
	context.credentials = new Credentials(context.api);
	context.drafts = new Map();
	context.access = accessCard(context);
	return context;
}

// [title, content]. Addresses of WSO2's portal, such as /overview, show the first view.
function viewAt(context, url) {
	const {
		api,
		outline: { operations, groups, schemas },
	} = context;
	const at = (items) => items.find((item) => item.url === url);
	const name = apiText(api);
	const order = [...new Set(groups.flatMap((group) => group.operations))];
	if (at(operations))
		return [
			`${at(operations).title} · ${name}`,
			[operationView(context, at(operations)), pager(order, at(operations))],
		];
	if (url === `${context.base}/authentication`)
		return [`Authentication · ${name}`, authenticationView(context)];
	if (at(groups)) return [`${at(groups).title} · ${name}`, tagView(at(groups))];
	if (at(schemas)) return [`${at(schemas).title} · ${name}`, modelView(context, at(schemas))];
	return [
		name,
		[
			/\/(operations|webhooks|tags|schemas)\//.test(url) &&
				el(
					'p',
					{ class: 'panel warn' },
					'This version of the API has nothing at this address.',
				),
			overviewView(context),
		],
	];
}

export async function apiPage(main, id) {
	const context = await load(id);
	const contents = sidebar(context.api, context.outline, context.base);
	const view = el('div', { class: 'view', tabindex: -1 });
	let lifetime; // of the current view
	main.className = 'reference';
	show(main, contents.element, view);
	return () => {
		const linked = context.outline.operations.find(
			(operation) => location.hash === `#${encodeURI(operationKey(operation))}`,
		);
		if (linked) history.replaceState(null, '', linked.url);
		lifetime?.abort();
		lifetime = new AbortController();
		contents.mark(location.pathname);
		try {
			const [title, content] = viewAt(
				{ ...context, signal: lifetime.signal },
				location.pathname,
			);
			show(view, notice(context.api), content);
			if (location.hash === '#try') {
				history.replaceState(null, '', location.pathname);
				view.querySelector('.try')?.click();
			}
			return title;
		} catch (error) {
			show(view, el('h1', {}, 'This part of the document cannot be shown'), failure(error));
			return context.api.title;
		}
	};
}
