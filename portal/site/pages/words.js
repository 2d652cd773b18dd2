// Times, limits and states as people read them. Days are those of UTC, as in the totals of usage.
import { el } from './dom.js';

export const DAY_S = 86400;
export const now = () => Date.now() / 1000;
export const day = (seconds) =>
	new Date(seconds * 1000).toLocaleDateString('en-GB', { dateStyle: 'medium', timeZone: 'UTC' });
export const moment = (seconds) =>
	`${new Date(seconds * 1000).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short', timeZone: 'UTC' })} UTC`;
export const counted = (n, noun) => `${n.toLocaleString('en')} ${noun}${n === 1 ? '' : 's'}`;

const UNITS = [
	[7 * DAY_S, 'week'],
	[DAY_S, 'day'],
	[3600, 'hour'],
	[60, 'minute'],
	[1, 'second'],
];
const CALENDAR_UNITS = [
	[12, 'year'],
	[1, 'month'],
];
const SIZES = [
	[2 ** 30, 'GB'],
	[2 ** 20, 'MB'],
	[2 ** 10, 'KB'],
	[1, 'bytes'],
];

function periodText({ seconds, months }) {
	const length = months ?? seconds;
	const [size, unit] = (months ? CALENDAR_UNITS : UNITS).find(([size]) => length % size === 0);
	return length === size ? unit : counted(length / size, unit);
}

export function limitText(limit) {
	if (!limit) return null;
	const [bytes, size] = SIZES.find(([bytes]) => limit.bytes % bytes === 0) ?? [];
	const data = limit.bytes ? ` or ${(limit.bytes / bytes).toLocaleString('en')} ${size}` : '';
	const cost = limit.cost ? ` or ${counted(limit.cost, 'cost unit')}` : '';
	return `${counted(limit.count, 'call')}${data}${cost} per ${periodText(limit)}`;
}

// Who shares one counter of a limit.
export function limitScope({ per, perName }) {
	if (per === 'claim')
		return perName === 'sub' ? 'each caller' : `each value of the token’s claim ${perName}`;
	return per === 'header'
		? `each value of header ${perName}`
		: per === 'address'
			? 'each client address'
			: 'all callers';
}

const WAYS = {
	jwt: 'an access token',
	oauth: 'an access token',
	basic: 'user name and password',
	apiKey: 'an API key',
};
export const waysText = (ways, between = ', or ') =>
	[
		...new Set(
			ways
				.toSorted((x, y) => (y === 'apiKey') - (x === 'apiKey'))
				.map((way) => WAYS[way] ?? way),
		),
	].join(between);

export const SUBSCRIPTION_STATES = {
	UNBLOCKED: 'Active',
	ON_HOLD: 'Waits for approval',
	BLOCKED: 'Blocked',
	PROD_ONLY_BLOCKED: 'Production is blocked',
	REJECTED: 'Declined',
};

export const subscriptionMark = (status) =>
	el(
		'span',
		{ class: `mark ${{ UNBLOCKED: 'good', ON_HOLD: 'caution' }[status] ?? 'warn'}` },
		SUBSCRIPTION_STATES[status],
	);

export const reasonView = (reason) => reason && el('div', { class: 'lines reason' }, reason);

export function stateMark({ state, sunset }) {
	const words = {
		CREATED: 'Not published',
		PROTOTYPED: 'Prototype',
		BLOCKED: 'Blocked',
		DEPRECATED: sunset ? `Deprecated, ends ${day(sunset)}` : 'Deprecated',
		RETIRED: 'Retired',
	};
	return (
		words[state] &&
		el('span', { class: state === 'PROTOTYPED' ? 'mark' : 'mark warn' }, words[state])
	);
}

// An API has a qualifier, usually its namespace, if another one has the same title and version.
export const versionText = ({ version, qualifier }) =>
	qualifier ? `${version} (${qualifier})` : version;
export const apiText = (api) => `${api.title} ${versionText(api)}`;
export const apiHeading = (api) =>
	el(
		'h1',
		{},
		api.title,
		' ',
		el('span', { class: 'soft' }, versionText(api)),
		' ',
		stateMark(api),
	);
export const newestFirst = (x, y) => y.version.localeCompare(x.version, 'en', { numeric: true });
export const methodMark = (method) =>
	el('span', { class: 'method', 'data-method': method }, method);
export const statusMark = (status) =>
	el('span', { class: 'status', 'data-class': String(status)[0] }, String(status));
// Names an operation among those of its API. Several can have one path: the document then has "/a" and "/a#copy".
export const operationKey = ({ method, path, documentPath }) => `${method} ${documentPath ?? path}`;
// A long path wraps before a slash, but a wildcard stays with its segment.
export const pathName = (path) =>
	el(
		'span',
		{ class: 'path' },
		path.split(/(?<![:/])(?=\/[^*])/).map((segment, i) => [i > 0 && el('wbr'), segment]),
	);
export const operationName = ({ method, path }) => [methodMark(method), ' ', pathName(path)];
