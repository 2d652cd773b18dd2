// The state of an API, and the dialogs that show whom a change affects.
import { button, confirmation, decide } from './action.js';
import { copyButton, el, facts, select, soft, table } from './dom.js';
import { get, getAll, portal, publisher, store } from './server.js';
import { callerName } from './subscribers.js';
import { apiLink } from './subscriptions.js';
import { mailLink } from './team.js';
import { callsOf, periodOf, readUsage } from './usage.js';
import { apiText, counted, day, DAY_S, newestFirst, now } from './words.js';

const DAYS = 7;
const MAX_ROWS = 10;

// state: [the button that leads to it, what it means]
const STATES = {
	PUBLISHED: ['Publish', 'People can find it and subscribe.'],
	PROTOTYPED: [
		'Mark as prototype',
		'People can find it and subscribe; it is marked as a prototype.',
	],
	CREATED: ['Unpublish', 'Only publishers see it. Existing keys work.'],
	DEPRECATED: [
		'Deprecate',
		'It takes no new subscribers, and responses have a Deprecation header. Existing keys work.',
	],
	BLOCKED: ['Block', 'Calls with a key are refused until it is published again.'],
	RETIRED: [
		'Retire',
		'Calls with a key are refused until it is published again, and new keys do not include it.',
	],
};

// ---- whom a change affects ----

function contactsView(api, subscribers) {
	const addresses = [...new Set(subscribers.map(({ contact }) => contact).filter(Boolean))];
	const missing = subscribers.filter(({ contact }) => !contact).length;
	const href = `mailto:?bcc=${addresses.map(encodeURIComponent).join(',')}&subject=${encodeURIComponent(apiText(api))}`;
	return el(
		'p',
		{},
		addresses.length > 0 && [
			el('a', { href }, `Write to ${counted(addresses.length, 'contact')}`),
			' ',
			copyButton(() => addresses.join(', ')),
			' ',
		],
		missing > 0 &&
			el(
				'span',
				{ class: 'soft' },
				`There is no address for ${counted(missing, 'subscriber')}.`,
			),
	);
}

// The subscribers, and other callers of the last days.
async function affectedView(api, all) {
	const subscribers = all.filter(({ status }) => status !== 'REJECTED');
	const report = await readUsage(`/apis/${api.id}`, DAYS).catch(() => ({ days: DAYS }));
	const { rows } = report;
	const calls = new Map(rows?.map((row) => [row.application, callsOf(row.calls)]));
	const others =
		rows?.filter(
			(row) => !subscribers.some(({ applicationId }) => applicationId === row.application),
		) ?? [];
	const lines = [...subscribers, ...others].map((caller) => [
		callerName(caller),
		mailLink(caller.contact) ?? '–',
		rows ? (calls.get(caller.applicationId ?? caller.application) ?? 0) : 'not known',
	]);
	if (!lines.length)
		return soft(
			rows
				? `It has no subscribers, and had no calls ${periodOf(report)}.`
				: 'It has no subscribers. Its usage cannot be read now.',
		);
	return [
		table(
			'Affected callers',
			['Caller', 'Contact', `Calls ${periodOf(report)}`],
			lines.sort((x, y) => y[2] - x[2] || 0).slice(0, MAX_ROWS),
		),
		lines.length > MAX_ROWS && soft(`And ${lines.length - MAX_ROWS} more.`),
		contactsView(api, subscribers),
	];
}

// ---- deprecation ----

// APIs of the same title and version differ by their objects in the cluster.
async function optionOf({ id, name, version }, all) {
	if (!all.some((other) => other.id !== id && other.name === name && other.version === version))
		return [id, `${name} ${version}`];
	return [id, apiText(await get(portal(`/apis/${id}`)))];
}

// Returns {fields, save(method, resource)}. save sends the date and the successor to that resource of the API.
// Other versions of the API come first, and a new deprecation suggests the newest.
async function deprecationFields(api, again) {
	const { settings, etag } = api;
	const offered = await getAll(store('/apis?'));
	const others = offered.filter(({ id }) => id !== api.id);
	const versions = others.filter(({ name }) => name === api.title).sort(newestFirst);
	const options = await Promise.all(
		[...new Set([...versions, ...others])].map((other) => optionOf(other, offered)),
	);
	const newer =
		api.state !== 'DEPRECATED' && versions.find((other) => newestFirst(other, api) < 0);
	const successor = select(
		{},
		[['', 'None'], ...options],
		api.successor?.id ?? (settings.successor || newer?.id),
	);
	const tomorrow = new Date((now() + DAY_S) * 1000).toISOString().slice(0, 10);
	const sunset = el('input', {
		type: 'date',
		min: tomorrow,
		value: settings.sunset >= tomorrow && settings.sunset,
	});
	return {
		fields: [
			el(
				'div',
				{ class: 'pair' },
				el('label', {}, 'End date', sunset),
				el('label', {}, 'Successor', successor),
			),
			soft(
				'The end date is an announcement, in the portal and in header Sunset. The API is served until you retire it.',
			),
		],
		save: (method, resource) =>
			decide(
				method,
				portal(`/apis/${api.id}/${resource}`),
				{ sunset: sunset.value, successor: successor.value },
				etag,
				again,
			).then(again),
	};
}

function deprecationView(api, again) {
	const change = async () => {
		const { fields, save } = await deprecationFields(api, again);
		return confirmation('Save', [el('h2', {}, `Deprecation of ${apiText(api)}`), fields], () =>
			save('PATCH', 'settings'),
		);
	};
	return [
		facts(
			['End date', api.sunset ? day(api.sunset) : 'none'],
			['Successor', api.successor ? apiLink(api.successor) : 'none'],
		),
		button('Change date or successor', change),
	];
}

// ---- the section ----

const stopsCalls = ({ targetState }) => ['BLOCKED', 'RETIRED'].includes(targetState);

// Returns {state, stop}. stop has the changes after which calls are refused, and is null if none is possible.
export function stateViews(api, { availableTransitions }, subscribers, again) {
	const isDeprecated = api.state === 'DEPRECATED';
	const change =
		({ event, targetState }) =>
		async () => {
			const [verb, meaning] = STATES[targetState];
			const path = publisher(
				`/apis/change-lifecycle?apiId=${api.id}&action=${encodeURIComponent(event)}`,
			);
			// A block must work whatever has changed, so it sends no etag.
			const act = () =>
				decide('POST', path, {}, targetState === 'BLOCKED' ? null : api.etag, again).then(
					again,
				);
			if (!['DEPRECATED', 'BLOCKED', 'RETIRED'].includes(targetState)) return act();
			const [affected, deprecation] = await Promise.all([
				affectedView(api, subscribers),
				targetState === 'DEPRECATED' ? deprecationFields(api, again) : null,
			]);
			return confirmation(
				verb,
				[
					el('h2', {}, `${verb} ${apiText(api)}?`),
					el('p', {}, meaning),
					deprecation?.fields,
					affected,
				],
				deprecation ? () => deprecation.save('POST', 'deprecate') : act,
				stopsCalls({ targetState }) ? 'danger' : '',
			);
		};
	const verbOf = ({ targetState }) =>
		isDeprecated && targetState === 'PUBLISHED'
			? 'Undo the deprecation'
			: STATES[targetState][0];
	const steps = Object.keys(STATES)
		.map(
			(state) =>
				state !== api.state &&
				availableTransitions.find((step) => step.targetState === state),
		)
		.filter(Boolean);
	const [details, edit] = isDeprecated ? deprecationView(api, again) : [];
	const stopView = (step) => [
		soft(STATES[step.targetState][1]),
		button(verbOf(step), change(step), { style: 'danger' }),
	];
	return {
		stop: steps.some(stopsCalls) ? steps.filter(stopsCalls).map(stopView) : null,
		state: [
			el('p', {}, `It is ${api.state.toLowerCase()}. ${STATES[api.state][1]}`),
			details,
			el(
				'div',
				{ class: 'row' },
				edit,
				steps
					.filter((step) => !stopsCalls(step))
					.map((step) => button(verbOf(step), change(step))),
			),
		],
	};
}
