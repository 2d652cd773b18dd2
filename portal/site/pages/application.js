// One application: its keys, the APIs that it may call, its usage, and its owner.
import { button, confirmation, decide } from './action.js';
import { keysView, openKeyDialog } from './application-keys.js';
import { refusalsTable, remedy } from './codes.js';
import { el, lazyDetails, show, soft, table } from './dom.js';
import { apisOf, keyEffects, revokedText } from './effects.js';
import { isOfConsole } from './key.js';
import { backLink, pageTabs, settingsBox } from './page-tabs.js';
import { planNamed, planTitle } from './plans.js';
import { quotaDays } from './quota.js';
import { get, person, portal, store } from './server.js';
import { apiLink, subscriptionsView } from './subscriptions.js';
import { detailsForm, transferForm } from './team.js';
import { PLAN_LIMIT_REACHED, planNews, suspensionNews, upgradeView } from './upgrade.js';
import { callsOf, MAX_DAYS, readUsage, share, usageView } from './usage.js';
import { day, DAY_S, now } from './words.js';

const DAYS = 7;

// ---- usage ----

const apiName = (row) =>
	row.api ? apiLink({ ...row, id: row.api }) : `${row.title} ${row.version} (deleted)`;

const byApi = (report) => [
	el('h3', {}, 'By API'),
	table(
		'Usage by API',
		['API', 'Calls', 'Errors', 'Lowest quota left'],
		report.rows.map((row) => [
			apiName(row),
			callsOf(row.calls),
			callsOf(row.calls) - row.calls.ok,
			row.lowest
				? `${share(row.lowest.remaining, row.lowest.limit)} on ${day(row.lowest.time ?? row.lowest.resets - 1)}`
				: '–',
		]),
	),
];

// Returns how many days the keys and quotas need. A long report is expensive for the bus, so only those without a recent call extend it.
function daysNeeded({ keys, subscriptions }, recent) {
	const ageOf = (key) => Math.floor(now() / DAY_S) - Math.floor((key.issued ?? 0) / DAY_S) + 1;
	const idleKeys = keys.filter((key) => !isOfConsole(key) && !recent.keys[key.id]);
	const idleSubscriptions = subscriptions.filter(
		({ api, status }) =>
			status === 'UNBLOCKED' && !recent.rows.some((row) => row.api === api.id),
	);
	return Math.min(
		Math.max(
			DAYS,
			...idleKeys.map(ageOf),
			...idleSubscriptions.map(({ api, policy }) => quotaDays(api.plans, policy)),
		),
		MAX_DAYS,
	);
}

// Resolves to a report that reaches back far enough, or to null if the usage cannot be read. promise is that of the recent report.
const lookBack = (path, application, promise) =>
	promise
		.then((recent) => {
			const days = daysNeeded(application, recent);
			return days > DAYS && recent.days === DAYS ? readUsage(path, days) : recent;
		})
		.catch(() => null);

// ---- settings ----

// A new key does not change the etag, so the dialog reads the present keys.
async function deleteDialog(application, again) {
	const { id, name, subscriptions, etag } = application;
	const { keys } = await get(portal(`/applications/${id}`));
	const warnings = subscriptions
		.filter(({ api, policy }) => planNamed(api.plans, policy)?.onePerOwner)
		.map(
			({ api, policy }) =>
				` A new application may have to wait a whole period of the quota for the plan ${planTitle(api.plans, policy)} of ${api.title}. If you only need a new key, add one under Keys.`,
		);
	const question = [
		el(
			'p',
			{},
			`Delete ${name}? All its keys and tokens are revoked.`,
			el('strong', {}, warnings),
		),
		keyEffects(keys, (key) => revokedText(apisOf(key, application))),
	];
	const remove = () =>
		decide('DELETE', store(`/applications/${id}`), undefined, etag, again).then(() =>
			location.assign('/devportal/applications'),
		);
	return confirmation('Delete this application', question, remove, 'danger');
}

function settingsView(application, who, again) {
	const transfer = transferForm(application, who, again);
	return [
		transfer &&
			settingsBox(
				'Transfer',
				[
					soft(
						'Give the application to another owner, with its subscriptions and usage.',
					),
					transfer,
				],
				'danger',
			),
		settingsBox(
			'Delete',
			[
				soft('All its keys and tokens stop working. This cannot be undone.'),
				button('Delete this application', () => deleteDialog(application, again), {
					style: 'danger',
				}),
			],
			'danger',
		),
	];
}

// ---- the page ----

// Returns {view, update(application)}. The advice beside an error depends on the subscription, which may change while the page is open.
function usageTab(path, first, application, again) {
	const advices = [];
	let shown = application;
	function showAdvice({ place, api, status, code }) {
		const subscription = shown.subscriptions.find(
			(subscription) => subscription.api.id === api,
		);
		show(
			place,
			remedy(status, code, subscription?.withheldScopes),
			code === PLAN_LIMIT_REACHED && subscription && upgradeView(subscription, again),
		);
	}
	function advice(row, status, code) {
		advices.push({ place: el('div', {}), api: row.api, status, code });
		showAdvice(advices.at(-1));
		return advices.at(-1).place;
	}
	const refusals = lazyDetails('Why does a call get 401 or 403?', () => [
		soft(
			'A call is listed above only if the gateway recognized a key or token of this application. A missing or mistyped credential is not listed, and neither is a client secret that was sent as a token.',
		),
		refusalsTable(shown.subscriptions.flatMap(({ api }) => api.security)),
	]);
	return {
		view: [
			usageView({
				path,
				days: DAYS,
				first,
				column: 'API',
				nameOf: apiName,
				details: byApi,
				advice,
				empty: 'No calls in this period. A call is counted within half a minute.',
			}),
			refusals,
		],
		update: (current) => {
			shown = current;
			advices.forEach(showAdvice);
		},
	};
}

export async function applicationPage(main, id) {
	const path = `/applications/${id}`;
	const [application, who] = await Promise.all([get(portal(path)), person()]);
	const recent = readUsage(path, DAYS);
	let report = await lookBack(path, application, recent);
	const again = () => get(portal(path)).then(fill);
	async function refresh() {
		const current = await get(portal(path));
		report = await lookBack(path, current, readUsage(path, DAYS));
		fill(current);
	}
	const [news, keys, subscriptions, settings] = Array.from({ length: 4 }, () => el('div', {}));
	const usage = usageTab(path, recent, application, again);
	const heading = el('h1', {});
	const details = detailsForm(id, again);
	let shown;
	function fill(current) {
		shown = current;
		show(heading, current.name);
		details.update(current);
		usage.update(current);
		show(
			news,
			suspensionNews(current, current.owner === who.user),
			current.subscriptions.map(planNews),
		);
		show(keys, keysView(current, report, again));
		show(subscriptions, subscriptionsView(current, report, who, again));
		show(settings, settingsView(current, who, again));
	}
	// WSO2's portal has the addresses /productionkeys and /sandboxkeys.
	const tabs = pageTabs(`/devportal${path}`, [
		{ name: 'Usage', path: 'usage', content: usage.view, refresh: usage.view[0].refresh },
		{
			name: 'Keys',
			path: 'keys',
			matches: /keys$/,
			refresh,
			content: [
				el(
					'div',
					{ class: 'heading' },
					el('h2', {}, 'Keys'),
					button('Add a key', () => openKeyDialog(shown, again), { style: 'main' }),
				),
				soft(
					'To replace a key without an outage, add a second one, give it to your program, and revoke the first when it makes no more calls.',
				),
				keys,
			],
		},
		{
			name: 'Subscriptions',
			path: 'subscriptions',
			refresh,
			content: [el('h2', {}, 'Subscriptions'), subscriptions],
		},
		{
			name: 'Settings',
			path: 'settings',
			content: [settingsBox('Owner, name and contact', details.view), settings],
		},
	]);
	fill(application);
	show(main, backLink('/devportal/applications', 'Applications'), heading, news, tabs.element);
	return () => {
		tabs.showCurrent();
		return shown.name;
	};
}
