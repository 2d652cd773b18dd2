// A bar chart of calls over time, stacked by their outcome.
import { el, table } from './dom.js';
import { counted, day, DAY_S, moment, now } from './words.js';

const HOUR_S = 3600;
const MAX_GRID_LINES = 5; // above the axis
const LABELS = 7; // at most, below the axis
const MAX_HOURLY_DAYS = 2; // as in the portal's reports

const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const shortDay = (seconds) =>
	new Date(seconds * 1000).toLocaleDateString('en-GB', {
		day: 'numeric',
		month: 'short',
		timeZone: 'UTC',
	});
const timeLabel = (seconds) =>
	seconds % DAY_S ? new Date(seconds * 1000).toISOString().slice(11, 16) : shortDay(seconds);

// Returns the smallest whole step of 1, 2, 2.5 or 5 times a power of ten with which the scale reaches `most`.
function scaleStep(most) {
	const least = Math.max(1, most / MAX_GRID_LINES);
	const power = 10 ** Math.floor(Math.log10(least));
	return [1, 2, 2.5, 5, 10]
		.map((factor) => factor * power)
		.find((step) => step >= least && Number.isInteger(step));
}

// Returns a point for each hour or day of the period. A report begins later if the statistics do not reach back so far.
function wholePeriod(series, days, stepS) {
	const end = (Math.floor((series.at(-1)?.from ?? now()) / DAY_S) + 1) * DAY_S;
	const known = new Map(series.map((point) => [point.from, point]));
	return Array.from(
		{ length: (days * DAY_S) / stepS },
		(_, i) => end - days * DAY_S + i * stepS,
	).map((from) => known.get(from) ?? { from });
}

// names maps each outcome to its name. days is the period that was requested.
export function chart(series, names, days) {
	const isHourly = days <= MAX_HOURLY_DAYS;
	const points = wholePeriod(series, days, isHourly ? HOUR_S : DAY_S);
	const outcomes = Object.keys(names);
	const callsOf = (point) => outcomes.reduce((n, outcome) => n + (point[outcome] ?? 0), 0);
	const most = Math.max(...points.map(callsOf));
	const step = scaleStep(most);
	const lines = Math.max(2, Math.ceil(most / step));
	const when = isHourly ? moment : day;
	// Hours are labelled from midnight, and days back from today.
	const every = isHourly ? 12 : Math.ceil(points.length / LABELS);
	const position = (i) => (isHourly ? i : points.length - 1 - i) / every;
	const label = (point, i) =>
		Number.isInteger(position(i)) &&
		el('span', { class: position(i) % 2 === 1 && 'minor' }, timeLabel(point.from));
	function part(point, outcome) {
		const element = el('div', { class: outcome });
		element.style.height = `${(100 * point[outcome]) / (step * lines)}%`;
		return element;
	}
	function column(point, i) {
		const present = outcomes.filter((outcome) => point[outcome] > 0);
		const title = [
			`${when(point.from)}: ${counted(callsOf(point), 'call')}`,
			...present.map(
				(outcome) => `${names[outcome]}: ${point[outcome].toLocaleString('en')}`,
			),
		].join('\n');
		return el(
			'div',
			{ title },
			present.map((outcome) => part(point, outcome)),
			label(point, i),
		);
	}
	const used = series.filter(callsOf).reverse();
	return [
		el('p', { class: 'caption' }, `Calls per ${isHourly ? 'hour' : 'day'}, in UTC`),
		el(
			'div',
			{
				class: 'chart',
				role: 'img',
				'aria-label': 'Calls over time; the table below has the numbers',
			},
			el(
				'div',
				{ class: 'scale' },
				Array.from({ length: lines + 1 }, (_, i) =>
					el('div', {}, el('span', {}, compact.format((lines - i) * step))),
				),
			),
			el('div', { class: 'bars' }, points.map(column)),
		),
		used.length > 0 &&
			el(
				'details',
				{},
				el('summary', {}, 'The chart as a table'),
				table(
					'Calls over time',
					['From', ...Object.values(names)],
					used.map((point) => [
						when(point.from),
						...outcomes.map((outcome) => point[outcome]),
					]),
				),
			),
	];
}
