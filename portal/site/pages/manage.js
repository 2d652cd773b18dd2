// One API for its publisher: state, access, plans, subscribers, usage, and what a change would break.
import { decide, form } from './action.js';
import { el, lazyDetails, select, show, soft, table } from './dom.js';
import { joinView } from './join.js';
import { stateViews } from './lifecycle.js';
import { backLink, pageTabs, settingsBox } from './page-tabs.js';
import { requirePublisher } from './publisher.js';
import { ask, get, getAll, isGlobalPublisher, portal, publisher } from './server.js';
import { callerName, plansView, subscriberOf, subscribersView } from './subscribers.js';
import { callsOf, periodOf, readUsage, sum, usageView } from './usage.js';
import { apiHeading, apiText, counted, operationName } from './words.js';

const DAYS = 7;
const MAX_OPERATIONS = 3; // of one application, before the rest is folded

const yesterdayOf = (row) => sum(Object.values(row.yesterday));

// ---- access ----

// Returns {view, update(api)}. update shows the API's present settings.
function settingsForm(id, again) {
	const roles = el('input', { required: true });
	const groups = el('label', {}, 'Groups, separated by commas', roles);
	const showGroups = () => {
		groups.hidden = roles.disabled = visibility.value !== 'roles';
	};
	const visibility = select({ onchange: showGroups }, [
		['public', 'Everybody'],
		['signedIn', 'People who have signed in'],
		['roles', 'Members of some groups'],
	]);
	const approval = select({}, [
		['', 'Wait only if their plan says so'],
		['yes', 'Wait for approval'],
	]);
	let shownTag;
	function update({ settings, etag }) {
		if (shownTag === etag) return; // keeps what the user has chosen
		shownTag = etag;
		visibility.value = settings.audience.visibility;
		roles.value = settings.audience.roles.join(', ');
		approval.value = settings.approval ? 'yes' : '';
		showGroups();
	}
	const view = form(
		[
			el('label', {}, 'Visible to', visibility),
			groups,
			el('label', {}, 'New subscriptions', approval),
		],
		'Save',
		async () => {
			const audience = {
				visibility: visibility.value,
				roles: roles.disabled
					? []
					: roles.value
							.split(',')
							.map((role) => role.trim())
							.filter(Boolean),
			};
			const settings = { audience, approval: approval.value === 'yes' };
			await decide('PATCH', portal(`/apis/${id}/settings`), settings, shownTag, again);
			await again();
			return el('p', {}, 'Saved. Existing subscriptions stay as they are.');
		},
		'row',
	);
	return { view, update };
}

// ---- callers ----

function operationsCell({ operations }) {
	const items = Object.entries(operations)
		.sort((x, y) => y[1] - x[1])
		.map(([operation, n]) =>
			el(
				'li',
				{},
				el('span', { class: 'path' }, operation),
				el('span', { class: 'soft' }, ` ${n.toLocaleString('en')}`),
			),
		);
	return [
		el('ul', {}, items.slice(0, MAX_OPERATIONS)),
		items.length > MAX_OPERATIONS &&
			lazyDetails(`${items.length - MAX_OPERATIONS} more`, () =>
				el('ul', {}, items.slice(MAX_OPERATIONS)),
			),
	];
}

const byApplication = ({ rows }) => [
	el('h3', {}, 'By application'),
	table(
		'Usage by application',
		['Application', 'Yesterday', 'Calls', 'Errors', 'Operations'],
		rows
			.map((row) => [
				callerName(row),
				yesterdayOf(row),
				callsOf(row.calls),
				callsOf(row.calls) - row.calls.ok,
				operationsCell(row),
			])
			.sort((x, y) => y[2] - x[2]),
	),
];

function byClient({ rows }) {
	const lines = rows
		.flatMap((row) => Object.entries(row.clients ?? {}))
		.flatMap(([operation, clients]) =>
			Object.entries(clients).map(([name, n]) => [name, el('code', {}, operation), n]),
		);
	return (
		lines.length > 0 && [
			el('h3', {}, 'By OpenID client and consumer'),
			table(
				'Usage by client',
				['Client', 'Operation', 'Calls'],
				lines.sort((x, y) => y[2] - x[2]).slice(0, 100),
			),
		]
	);
}

function impactForm(id) {
	const file = el('input', { type: 'file', required: true });
	return form(
		el('label', {}, 'New OpenAPI document', file),
		'Compare',
		async () => {
			const body = new FormData();
			body.append('file', file.files[0]);
			const { days, removed } = await ask(
				'POST',
				portal(`/apis/${id}/impact?days=${DAYS}`),
				body,
			);
			if (!removed.length) return el('p', {}, 'It removes no operation.');
			return [
				el('p', {}, `It removes ${counted(removed.length, 'operation')}.`),
				table(
					'Removed operations',
					['Operation', 'Called by', 'Yesterday', `Calls ${periodOf({ days })}`],
					removed.flatMap((operation) =>
						operation.callers.length
							? operation.callers.map((caller) => [
									operationName(operation),
									callerName(caller),
									caller.yesterday,
									caller.calls,
								])
							: [[operationName(operation), 'nobody', 0, 0]],
					),
				),
			];
		},
		'row',
	);
}

// ---- the page ----

const compareView = (id) => [
	el('h2', {}, 'Before you change it'),
	soft(
		'See which operations a new document removes, and which applications call them. Base path, parameters and schemas are not compared. Nothing is changed.',
	),
	impactForm(id),
];

export async function managePage(main, id) {
	const who = await requirePublisher();
	const path = `/apis/${id}`;
	const access = settingsForm(id, fill);
	const [heading, subscribers, state, stop] = Array.from({ length: 4 }, () => el('div', {}));
	let api;
	async function fill() {
		const [current, lifecycle, items] = await Promise.all([
			get(portal(path)),
			get(publisher(`${path}/lifecycle-state`)),
			getAll(publisher(`/subscriptions?apiId=${id}`)),
		]);
		const all = items.map(subscriberOf);
		const views = stateViews(current, lifecycle, all, fill);
		api = current;
		access.update(api);
		show(
			heading,
			el(
				'div',
				{ class: 'heading' },
				apiHeading(api),
				el('a', { href: `/devportal${path}` }, 'The page that developers see'),
			),
		);
		show(
			subscribers,
			el('h2', {}, 'Subscribers'),
			subscribersView(api, all, fill, who),
			el('h2', {}, 'Plans'),
			plansView(api, all),
		);
		show(state, settingsBox('State', views.state));
		show(stop, views.stop && settingsBox('Stop calls', views.stop, 'danger'));
	}
	const [join] = await Promise.all([isGlobalPublisher(who) && joinView(id), fill()]);
	const usage = usageView({
		path,
		days: DAYS,
		first: readUsage(path, DAYS),
		column: 'Application',
		nameOf: callerName,
		details: (report) => [byApplication(report), byClient(report)],
		request: 'Request',
		empty: 'No calls in this period.',
	});
	const tabs = pageTabs(
		`/devportal/publisher/${id}`,
		[
			{ name: 'Usage', path: 'usage', content: usage, refresh: usage.refresh },
			{ name: 'Subscribers', path: 'subscribers', content: subscribers, refresh: fill },
			api.operations.length > 0 && {
				name: 'Compare',
				path: 'compare',
				content: compareView(id),
			},
			{
				name: 'Settings',
				path: 'settings',
				content: [
					join && settingsBox('Import', join),
					state,
					settingsBox('Access', access.view),
					stop,
				],
			},
		].filter(Boolean),
	);
	show(main, backLink('/devportal/publisher', 'Manage APIs'), heading, tabs.element);
	return () => {
		tabs.showCurrent();
		return `Manage ${apiText(api)}`;
	};
}
