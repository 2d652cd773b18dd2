// Calls over time, and errors with their remedies.
import { failure } from './action.js';
import { chart } from './chart.js';
import { remedy } from './codes.js';
import { el, lazyDetails, select, show, soft, table } from './dom.js';
import { get, portal } from './server.js';
import { day, moment, now } from './words.js';

const OUTCOMES = {
	ok: 'Succeeded',
	request: 'Your request',
	gateway: 'Gateway',
	backend: 'Backend',
};
const PERIODS = [
	[2, 'Yesterday and today'],
	[7, '7 days'],
	[30, '30 days'],
	[90, '90 days'],
];
const HOURLY_DAYS = 2;
const MAX_ROWS = 100;

export const MAX_DAYS = 90;

export const sum = (numbers) => numbers.reduce((all, n) => all + n, 0);
export const callsOf = (counts) => sum(Object.keys(OUTCOMES).map((outcome) => counts[outcome]));
export const readUsage = (path, days) => get(portal(`${path}/usage?days=${days}`));

// Names the period of a report, which is shorter than requested if the statistics do not reach back so far.
export const periodOf = ({ days }) => (days === 1 ? 'today' : `in ${days} days`);

export const share = (remaining, limit) =>
	`${remaining.toLocaleString('en')} of ${limit.toLocaleString('en')}`;

export function quotaText(quota) {
	if (!quota) return 'no limit';
	return quota.resets > now()
		? `${share(quota.remaining, quota.limit)} until ${moment(quota.resets)}`
		: share(quota.limit, quota.limit);
}

function figures(series, names) {
	const figure = (outcome) =>
		el(
			'div',
			{ class: outcome },
			el('dt', {}, outcome === 'ok' ? names.ok : `Errors: ${names[outcome].toLowerCase()}`),
			el('dd', {}, sum(series.map((point) => point[outcome])).toLocaleString('en')),
		);
	return el('dl', { class: 'figures' }, Object.keys(names).map(figure));
}

// Returns {status, code, calls, recent} for each kind of error in a row. A day counts only so many kinds, so a recent error may have no count.
function errorKinds({ errors, recent = [] }) {
	const kinds = new Map();
	const kindOf = (status, code) =>
		kinds.get(`${status} ${code}`) ??
		kinds
			.set(`${status} ${code}`, { status, code, calls: 0, recent: [] })
			.get(`${status} ${code}`);
	for (const [error, n] of Object.entries(errors)) {
		const [where, status = 0, code = 0] = error.split(' ');
		Object.assign(kindOf(Number(status), Number(code)), { where }).calls += n;
	}
	for (const error of recent) kindOf(error.status, error.fault ?? 0).recent.push(error);
	return [...kinds.values()].map((kind) => ({
		...kind,
		calls: kind.calls || sum(kind.recent.map((error) => error.calls)),
	}));
}

// The gateway sends the id of one call for each operation, status and period.
const exampleView = ({ time, operation, requestId }) =>
	el(
		'li',
		{},
		operation && el('div', { class: 'path' }, operation),
		el('div', { class: 'soft' }, moment(time)),
		requestId && el('code', {}, requestId),
	);

function examplesView([latest, ...earlier]) {
	if (!latest) return '–';
	return [
		el('ul', { class: 'calls' }, exampleView(latest)),
		earlier.length > 0 &&
			lazyDetails(`${earlier.length} earlier`, () =>
				el('ul', { class: 'calls' }, earlier.map(exampleView)),
			),
	];
}

function errors(rows, { names, column, nameOf, advice }) {
	const kinds = rows
		.flatMap((row) => errorKinds(row).map((kind) => ({ ...kind, row })))
		.sort((x, y) => y.calls - x.calls)
		.slice(0, MAX_ROWS);
	const line = ({ row, where, status, code, calls, recent }) => [
		[
			el('strong', {}, !status ? 'Others' : code ? `${status}, code ${code}` : status),
			el('div', { class: 'soft' }, names[where]),
		],
		nameOf(row),
		calls,
		status ? advice(row, status, code) : '',
		examplesView(recent),
	];
	return (
		kinds.length > 0 && [
			el('h3', {}, 'Errors'),
			table(
				'Errors',
				[
					'Status',
					column,
					'Calls',
					'What the caller can do',
					'Latest call and its request ID',
				],
				kinds.map(line),
			),
		]
	);
}

function tools(rows, column, nameOf) {
	const lines = rows
		.flatMap((row) =>
			Object.entries(row.tools ?? {}).map(([tool, n]) => [
				el('code', {}, tool),
				nameOf(row),
				n,
			]),
		)
		.sort((x, y) => y[2] - x[2]);
	return (
		lines.length > 0 && [
			el('h3', {}, 'By tool'),
			table('Usage by tool', ['Tool', column, 'Calls'], lines.slice(0, MAX_ROWS)),
		]
	);
}

// Returns the report with which the view opens. If all calls are from yesterday and today, hours show more than days.
async function firstReport(path, promise, days) {
	const report = await promise;
	const isYoung = report.rows.length > 0 && !report.series.slice(0, -HOURLY_DAYS).some(callsOf);
	return isYoung
		? { report: await readUsage(path, HOURLY_DAYS), days: HOURLY_DAYS }
		: { report, days };
}

// first is the promise of the report for so many days. nameOf(row) names a row, in that column. details(report) adds tables,
// and advice(row, status, code) explains an error. The returned element has a method refresh().
export function usageView({
	path,
	days,
	first,
	column,
	nameOf,
	details,
	empty,
	advice = (_, status, code) => remedy(status, code),
	request = OUTCOMES.request,
}) {
	const names = { ...OUTCOMES, request };
	const place = el('div', {});
	const period = select({ 'aria-label': 'Period', onchange: () => fill(read()) }, PERIODS, days);
	function read() {
		const days = Number(period.value);
		return readUsage(path, days).then((report) => ({ report, days }));
	}
	// The old report stays until the new one is there, so that the page keeps its scroll position.
	async function refresh() {
		const chosen = period.value;
		const promise = read();
		await Promise.allSettled([promise]);
		if (period.value === chosen) fill(promise);
	}
	const reportView = ({ report, days }) => [
		el(
			'div',
			{ class: 'box' },
			figures(report.series, names),
			chart(report.series, names, days),
			report.days < days &&
				days > HOURLY_DAYS &&
				el(
					'p',
					{ class: 'caption' },
					`The statistics reach back only to ${day(report.series[0].from)}.`,
				),
		),
		report.rows.length
			? [
					details(report),
					tools(report.rows, column, nameOf),
					errors(report.rows, { names, column, nameOf, advice }),
				]
			: el('p', { class: 'blank' }, empty),
	];
	function fill(promise) {
		const own = el('div', {}, soft('Loading…'));
		show(place, own);
		promise.then(
			(result) => {
				if (own.parentNode) period.value = result.days;
				show(own, reportView(result));
			},
			(error) => show(own, failure(error)),
		);
	}
	fill(firstReport(path, first, days));
	const section = el(
		'section',
		{ 'aria-label': 'Usage', class: 'usage' },
		el('div', { class: 'heading' }, el('h2', {}, 'Usage'), period),
		place,
	);
	return Object.assign(section, { refresh });
}
