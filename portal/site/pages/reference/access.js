// The caller's own access, beside each view: the key, the plan, the remaining quota, and the calls of this operation.
import { el, facts, show } from '../dom.js';
import { hasPlans, planSummary } from '../plans.js';
import { quotaDays, quotaRowOf, quotaView } from '../quota.js';
import { withheldView } from '../scopes.js';
import { get, portal } from '../server.js';
import { planNews, suspensionNews } from '../upgrade.js';
import { callsOf, periodOf, readUsage } from '../usage.js';
import { counted } from '../words.js';
import { keyPanel } from './subscribe.js';

const DAYS = 7;
const COUNTED_MS = 35000; // until a call is in the usage

async function readSubscription(api, id) {
	const application = await get(portal(`/applications/${id}`));
	return {
		application,
		subscription: application.subscriptions.find(
			(subscription) => subscription.api.id === api.id,
		),
	};
}

// {application, subscription, report, row, quotaRow}. The last call of a long quota window may be older than DAYS.
async function readAccess(api, id) {
	const read = (days) => readUsage(`/applications/${id}`, days);
	const rowOf = ({ rows }) => rows.find((row) => row.api === api.id) ?? null;
	const [{ application, subscription }, report] = await Promise.all([
		readSubscription(api, id),
		read(DAYS).catch(() => undefined),
	]);
	const row = report && rowOf(report);
	const days = quotaDays((subscription?.api ?? api).plans, subscription?.policy);
	return {
		application,
		subscription,
		report,
		row,
		quotaRow: quotaRowOf(row === null && days > DAYS ? await read(days) : report, api),
	};
}

// {view(operation), refresh(), subscription(), keyButton(kind)}. keyButton is asynchronous. All views share one card, so that it is loaded only once.
export function accessCard(context) {
	const { api, credentials } = context;
	const key = el('div', {});
	const usage = el('div', {});
	const news = el('div', {});
	const card = el(
		'section',
		{ class: 'card', 'aria-label': 'Your access', hidden: true },
		el('div', { class: 'inside' }, key, news, usage),
	);
	let access = {}; // its rows are null without calls, and undefined if the usage is not known
	let timer;
	let operation;

	function showUsage() {
		const { application, subscription, report, row, quotaRow } = access;
		const calls = operation
			? (row?.operations[`${operation.method} ${operation.enforced.path}`] ?? 0)
			: row
				? callsOf(row.calls)
				: 0;
		show(
			usage,
			subscription &&
				facts(
					[
						'Plan',
						hasPlans(subscription.api.plans) &&
							planSummary(
								subscription.api.plans,
								subscription.policy,
								subscription.requestedPolicy,
							),
					],
					['Quota left', row !== undefined && quotaView(subscription, quotaRow)],
					[
						'Your usage',
						row !== undefined &&
							`${counted(calls, 'call')} of this ${operation ? 'operation' : 'API'} ${periodOf(report)}`,
					],
				),
		);
		const lacksScope = operation?.enforced.scopes?.some((scope) =>
			subscription?.withheldScopes.includes(scope),
		);
		show(
			news,
			subscription && [
				suspensionNews(application),
				planNews(subscription),
				lacksScope && withheldView(subscription, context),
			],
		);
	}

	async function load() {
		const { application } = credentials;
		const found = application && (await readAccess(api, application.id).catch(() => null));
		if (application !== credentials.application) return;
		access = found ?? {};
		showUsage();
	}

	function refresh() {
		clearTimeout(timer);
		timer = setTimeout(() => card.isConnected && load(), COUNTED_MS);
		return load();
	}

	// As it is now: a publisher may have changed the plan while the page was open.
	const subscription = async () =>
		credentials.application &&
		(await readSubscription(api, credentials.application.id)).subscription;

	credentials.addEventListener('change', load);
	const loading = keyPanel(context, () => operation).catch((error) => ({ view: error.message }));
	loading.then((panel) => {
		show(key, panel?.view);
		card.hidden = !panel;
	});
	return {
		refresh,
		subscription,
		keyButton: async (kind) => (await loading)?.keyButton?.(kind),
		view: (shown) => {
			operation = shown;
			showUsage();
			return card;
		},
	};
}
