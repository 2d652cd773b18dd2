// The keys of an application: their table, and the dialog that adds one.
import { button } from './action.js';
import { copyButton, el, facts, select, show, soft, table } from './dom.js';
import { apiNames, apisOf } from './effects.js';
import { keyDialog, kindField, newKeyView } from './key-dialog.js';
import { createKey, isLive, isOfConsole, keyName, keyTitle } from './key.js';
import { loadContext } from './reference/context.js';
import { ask, get, portal } from './server.js';
import { apiLink } from './subscriptions.js';
import { periodOf } from './usage.js';
import { apiText, day, DAY_S, moment, now, stateMark } from './words.js';

const WARN_S = 30 * DAY_S;

// ---- the table ----

function expiry(key) {
	if (!key.expires) return 'Never';
	return key.expires > now() + WARN_S
		? day(key.expires)
		: el(
				'span',
				{ class: 'bad' },
				isLive(key) ? moment(key.expires) : `Expired on ${day(key.expires)}`,
			);
}

function lastUsed(key, report) {
	if (!report) return 'Not known';
	if (report.keys[key.id]) return moment(report.keys[key.id]);
	return key.issued >= report.series[0].from ? 'Not yet' : `Not ${periodOf(report)}`;
}

function revokeQuestion(key, application) {
	const apis = apiNames(apisOf(key, application));
	return `Revoke ${keyTitle(key)}? Programs that use it are refused${apis && ` at ${apis}`} within 5 seconds.`;
}

const nameCell = (key) => [
	el('strong', {}, keyName(key)),
	' ',
	key.suffix && el('code', {}, `…${key.suffix}`),
	key.name && el('div', { class: 'soft' }, key.kind === 'secret' ? 'Client secret' : 'API key'),
];

const apisCell = (apis) =>
	apis.length
		? el(
				'ul',
				{},
				apis.map((api) => el('li', {}, apiLink(api), ' ', stateMark(api))),
			)
		: el('span', { class: 'soft' }, 'None');

export function keysView(application, report, again) {
	const keys = application.keys.filter((key) => !isOfConsole(key));
	const clientId = (name, type) => {
		const text = keys.find((key) => key.consumerKey && key.keyType === type)?.consumerKey;
		return text && [name, el('code', {}, text), ' ', copyButton(() => text)];
	};
	const revokeButton = (key) =>
		button(
			'Revoke',
			() =>
				ask('DELETE', portal(`/applications/${application.id}/keys/${key.id}`)).then(again),
			{ question: revokeQuestion(key, application), style: 'danger' },
		);
	if (!keys.length) return el('p', { class: 'blank' }, 'This application has no key yet.');
	return [
		table(
			'Keys',
			['Key', 'APIs', 'Created', 'Expires', 'Last used', 'Action'],
			keys.map((key) => [
				nameCell(key),
				apisCell(apisOf(key, application)),
				key.issued ? day(key.issued) : 'Not known',
				expiry(key),
				lastUsed(key, report),
				revokeButton(key),
			]),
		),
		facts(clientId('Client ID', 'PRODUCTION'), clientId('Sandbox client ID', 'SANDBOX')),
		soft(
			'“Try it” and the samples have short-lived credentials of their own. Their calls count as usage, but not as calls of these keys.',
		),
	];
}

// ---- a new key ----

// {type, note}: the choice between production and sandbox, and a note about the APIs that have no sandbox.
function keyTypeField(subscriptions) {
	const without = subscriptions.map(({ api }) => api).filter((api) => api.lacksSandbox);
	const isUseless = without.length > 0 && without.length === subscriptions.length;
	const note = el('div', { 'aria-live': 'polite' });
	const showNote = () =>
		show(
			note,
			type.value === 'SANDBOX' &&
				without.length > 0 &&
				soft(
					`A sandbox key gets status 403 from APIs that have no sandbox: ${apiNames(without)}.`,
				),
		);
	const type = el(
		'select',
		{ onchange: showNote },
		el('option', { value: 'PRODUCTION' }, 'Production'),
		el(
			'option',
			{ value: 'SANDBOX', disabled: isUseless },
			isUseless ? 'Sandbox (its APIs have none)' : 'Sandbox',
		),
	);
	return { type, note };
}

// Returns {view, read()}. read returns the chosen APIs, which at first are all.
function apisField(apis) {
	const boxes = apis.map(() => el('input', { type: 'checkbox', checked: true }));
	return {
		read: () => apis.filter((_, i) => boxes[i].checked),
		view: el(
			'fieldset',
			{ class: 'checks' },
			el('legend', {}, 'APIs that the key covers'),
			apis.map((api, i) => el('label', { class: 'check' }, boxes[i], apiText(api))),
		),
	};
}

export function openKeyDialog(application, again) {
	const keyed = application.subscriptions
		.filter(({ api, status }) => status === 'UNBLOCKED' && api.takesPortalKeys)
		.map(({ api }) => api);
	const name = el('input', { maxlength: 50, placeholder: 'Where it is used' });
	const kind = kindField(keyed.length ? ['apiKey', 'secret'] : ['secret']);
	const apis = apisField(keyed);
	const { type, note } = keyTypeField(application.subscriptions);
	const days = select(
		{},
		[
			[30, 'In 30 days'],
			[90, 'In 90 days'],
			[365, 'In a year'],
			[0, 'Never'],
		],
		365,
	);
	const showApis = () => {
		apis.view.hidden = kind.read() !== 'apiKey' || keyed.length < 2;
	};
	kind.view.addEventListener('change', showApis);
	showApis();
	keyDialog(
		'Create the key',
		`Add a key to ${application.name}`,
		[
			el('label', {}, 'Name of the key (optional)', name),
			kind.view,
			apis.view,
			el(
				'div',
				{ class: 'pair' },
				el('label', {}, 'Backend', type),
				el('label', {}, 'Expires', days),
			),
			note,
		],
		async (signal) => {
			const request = {
				kind: kind.read(),
				days: Number(days.value),
				keyType: type.value,
				name: name.value.trim() || undefined,
			};
			const covered = request.kind === 'apiKey' ? apis.read() : apisOf(request, application);
			if (request.kind === 'apiKey' && !covered.length)
				throw new Error('Choose at least one API.');
			// The key is shown only once, so everything that can fail comes before it. An API that cannot be read only costs the command.
			const example = covered.find(({ state }) => state === 'PUBLISHED') ?? covered[0];
			const [tokenService, context] = await Promise.all([
				get(portal('/token-service')),
				example && loadContext(example.id).catch(() => null),
			]);
			signal.throwIfAborted();
			const key = await createKey(application.id, {
				...request,
				apiIds: covered.length < keyed.length ? covered.map(({ id }) => id) : undefined,
			});
			await again().catch(() => null);
			return newKeyView(key, application.subscriptions, tokenService, context);
		},
	);
}
