// “Get a key” leads from nothing to a key: application, subscription, credential. Each step is taken only if it is missing.
import { button, registrationLink } from '../action.js';
import { el, select, show, soft } from '../dom.js';
import { commandView, keyDialog, kindField, newKeyView, showKeyResult } from '../key-dialog.js';
import { createKey, hasKey, keysOf, keyTitle } from '../key.js';
import { hasPlans, planNamed, planSelect, reasonField } from '../plans.js';
import { withheldView } from '../scopes.js';
import { ask, get, getAll, person, portal, signInLink, store } from '../server.js';
import { createApplication, groupOf, ownerFields, ownerText } from '../team.js';
import { apiText, newestFirst, reasonView, waysText } from '../words.js';
import { firstCall } from './commands.js';
import { chosenWay } from './credentials.js';

const DEFAULT_NAME = 'My application';
const DEFAULT_DAYS = 365;
const MAX_PREDECESSORS = 5;
const MAX_SECRETS = 2; // that an application can have at a time
const WANTED = 'key-wanted-for'; // in sessionStorage: the API whose dialog opens after the sign-in
const OBSTACLES = {
	ON_HOLD: 'A publisher has to approve the subscription first. Come back then to get the key.',
	REJECTED:
		'A publisher has declined the subscription. To ask again, unsubscribe on the page of the application first.',
};

const isOpen = (api) => ['PUBLISHED', 'PROTOTYPED'].includes(api.state);
const kindsFor = (api) =>
	[api.takesPortalKeys && 'apiKey', api.takesPortalTokens && 'secret'].filter(Boolean);
const choiceName = (id) => `application-for-${id}`;
const subscriptionsTo = (id) => getAll(store(`/subscriptions?apiId=${id}`));
const readApplication = (id) => get(portal(`/applications/${id}`));
const subscriptionOf = ({ subscriptions }, api) =>
	subscriptions.find((each) => each.api.id === api.id);
const applicationLink = ({ id, name }, tab = '') =>
	el('a', { href: `/devportal/applications/${id}${tab}` }, name);
const obstacle = (status) =>
	el('p', {}, OBSTACLES[status] ?? 'A publisher has blocked the subscription. Ask them why.');

// Prefers the application that was last chosen in this browser, so that a reload never moves requests to another one.
function chosenSubscription(id, subscriptions) {
	const chosen = localStorage.getItem(choiceName(id));
	return (
		subscriptions.find(({ applicationId }) => applicationId === chosen) ??
		subscriptions.find(({ status }) => status === 'UNBLOCKED') ??
		subscriptions[0]
	);
}

// Returns {suggested, all}: the caller's subscriptions to the APIs that this one succeeds, and then to its earlier versions.
async function formerSubscriptions(api) {
	const earlier = api.versions
		.filter((version) => newestFirst(version, api) > 0)
		.sort(newestFirst)
		.map(({ id }) => id);
	const ids = [...new Set([...api.predecessors, ...earlier])].slice(0, MAX_PREDECESSORS);
	const lists = await Promise.all(ids.map((id) => subscriptionsTo(id).catch(() => [])));
	return {
		suggested: ids.map((id, i) => chosenSubscription(id, lists[i])).find(Boolean),
		all: lists.flat(),
	};
}

// ---- the dialog ----

// Returns {view, switchButton, application(), request()}. application() creates the application if a new one is chosen, and returns its id.
// switchButton calls use(id) for another application that is already subscribed.
function subscriptionFields(api, who, own, subscriptions, former, use) {
	const suggested = chosenSubscription(api.id, subscriptions) ?? former.suggested;
	const subscribed = new Set(subscriptions.map((subscription) => subscription.applicationId));
	const name = el('input', {
		value: own.length ? '' : DEFAULT_NAME,
		maxlength: 70,
		required: true,
	});
	const owner = ownerFields(who);
	const naming = [el('label', {}, 'Name of the application', name), ...owner.labels];
	const plan = planSelect(api.plans, suggested?.throttlingPolicy);
	const planning = el('label', {}, 'Plan', plan);
	const reason = reasonField('What do you need it for? The publisher reads this.');
	const optionOf = ({ applicationId, name, owner }) => [
		applicationId,
		groupOf(owner) ? `${name} (${ownerText(owner)})` : name,
	];
	const options = isOpen(api)
		? [...own.map(optionOf), ['', 'A new one']]
		: own.filter(({ applicationId }) => subscribed.has(applicationId)).map(optionOf);
	const choice = select({ onchange: suggestPlan }, options, suggested?.applicationId);
	const choosing = el('label', { hidden: !own.length }, 'Application', choice);
	const switchButton = button('Use this application', () => use(choice.value));
	function suggestPlan() {
		const name = former.all.find(
			({ applicationId }) => applicationId === choice.value,
		)?.throttlingPolicy;
		if (planNamed(api.plans, name)) plan.value = name;
	}
	function showFields() {
		for (const label of naming) label.hidden = label.lastChild.disabled = choice.value !== '';
		switchButton[0].hidden =
			!subscribed.has(choice.value) || choice.value === suggested.applicationId;
		planning.hidden = api.plans.length < 2 || subscribed.has(choice.value);
		reason.view.hidden =
			!planNamed(api.plans, plan.value)?.approval || subscribed.has(choice.value);
	}
	// The new application becomes an option, so that a second attempt does not create it again.
	async function application() {
		if (choice.value) return choice.value;
		choice.prepend(
			el(
				'option',
				{ value: await createApplication({ name: name.value.trim(), ...owner.read() }) },
				name.value,
			),
		);
		choice.selectedIndex = 0;
		choosing.hidden = false;
		showFields();
		return choice.value;
	}
	showFields();
	return {
		application,
		switchButton,
		request: () => ({ throttlingPolicy: plan.value, reason: reason.read() }),
		view: el(
			'div',
			{ onchange: showFields },
			choosing,
			el('div', { class: 'pair' }, naming),
			planning,
			reason.view,
		),
	};
}

// Subscribes the application unless it is subscribed, and returns the subscription's state.
async function subscribe(api, id, request) {
	const known = subscriptionOf(await readApplication(id), api);
	const { status } =
		known ??
		(await ask('POST', store('/subscriptions'), {
			applicationId: id,
			apiId: api.id,
			...request,
		}));
	localStorage.setItem(choiceName(api.id), id);
	return status;
}

// The portal cannot show a key again, so the command reads it from a variable.
function existingKeyView(context, operation, application, kind, createAnother) {
	const isSecret = kind === 'secret';
	const noun = isSecret ? 'client secret' : 'API key';
	const keys = keysOf(application, kind);
	const key = { clientId: keys[0].consumerKey };
	const call = firstCall(context, key, operation);
	const isFull = isSecret && keys.length >= MAX_SECRETS;
	const another = button(`Create another ${noun}`, () =>
		showKeyResult('Get a key', createAnother, another[0].closest('dialog')),
	);
	const remedy = isFull
		? ['replace a secret of ', applicationLink(application, '/keys')]
		: 'create another';
	return {
		buttons: !isFull && another,
		content: [
			el('h2', {}, `${application.name} is ready`),
			el(
				'p',
				{},
				isSecret
					? 'It has a client secret already. Each new token from that secret works with this API.'
					: 'It has a key already, which covers this API.',
			),
			el(
				'p',
				{},
				'Set ',
				el('code', {}, isSecret ? 'CLIENT_SECRET' : 'API_KEY'),
				` to your ${noun}.`,
			),
			isSecret && withheldView(subscriptionOf(application, context.api), context),
			call && commandView(call, key),
			soft(
				`The portal cannot show the ${noun} again. If you no longer have it, `,
				remedy,
				'.',
			),
		],
	};
}

// operation is the one that is being read, if any. wanted is 'apiKey' or 'token', if the console needs that kind.
async function openDialog(context, { operation, wanted }, again) {
	const { api, credentials } = context;
	const [who, own, subscriptions, former] = await Promise.all([
		person(),
		getAll(store('/applications?')),
		subscriptionsTo(api.id),
		formerSubscriptions(api),
	]);
	const fields = subscriptionFields(api, who, own, subscriptions, former, async (id) => {
		localStorage.setItem(choiceName(api.id), id);
		credentials.areInSamples = false; // the samples would otherwise get a key at once
		await again();
		element.close();
	});
	const needed =
		wanted ??
		(operation &&
			chosenWay(
				{ api, credentials: { chosenKind: credentials.chosenKind } },
				operation.enforced,
			)[0]);
	const kind = kindField(
		kindsFor(api),
		needed === 'token' && api.takesPortalTokens ? 'secret' : undefined,
	);
	async function create(application) {
		const key = await createKey(application.id, {
			kind: kind.read(),
			days: DEFAULT_DAYS,
			apiIds: [api.id],
		});
		const { call, ...view } = newKeyView(
			key,
			[subscriptionOf(application, api)],
			context.tokenService,
			context,
			operation,
		);
		credentials.areInSamples = true;
		await again().catch(() => null); // the key must be shown in any case
		return {
			...view,
			buttons:
				call?.operation?.url &&
				!wanted &&
				el(
					'a',
					{ class: 'button', href: `${call.operation.url}#try` },
					'Try it in the browser',
				),
		};
	}
	const element = keyDialog(
		'Get a key',
		`Get a key for ${apiText(api)}`,
		[fields.view, kind.view],
		async (signal) => {
			const id = await fields.application();
			signal.throwIfAborted();
			const status = await subscribe(api, id, fields.request());
			const application = await readApplication(id); // a key from an earlier subscription covers the new one
			signal.throwIfAborted();
			if (status === 'UNBLOCKED' && !hasKey(application, api, kind.read()))
				return create(application);
			await again();
			if (status !== 'UNBLOCKED')
				return {
					content: [
						el(
							'h2',
							{},
							status === 'ON_HOLD' ? 'Your request was sent' : 'You cannot get a key',
						),
						obstacle(status),
					],
				};
			return existingKeyView(context, operation, application, kind.read(), () =>
				create(application),
			);
		},
		fields.switchButton,
	);
}

// ---- the panel ----

// Returns a sentence if the API accepts API keys, and the application has some, but none for this API.
function coverageGap(application, api) {
	const titles = keysOf(application, 'apiKey').map(keyTitle);
	if (!titles.length || !api.takesPortalKeys || hasKey(application, api, 'apiKey')) return null;
	return el(
		'p',
		{},
		`${new Intl.ListFormat('en').format(titles)} ${titles.length > 1 ? 'do' : 'does'} not cover this API, because an API key covers only the APIs that it was created for.`,
	);
}

// Returns {text, application}. application is set if it can send requests, so that somebody who comes back can do so at once.
async function readState(api, subscription) {
	if (!subscription)
		return {
			text: el(
				'p',
				{},
				'You need a key to call this API.',
				api.approval && ' A publisher approves each subscription.',
			),
		};
	const { status, reason, decision, applicationId } = subscription;
	if (status !== 'UNBLOCKED')
		return {
			text: [
				obstacle(status),
				reasonView({ ON_HOLD: reason, REJECTED: decision?.reason }[status]),
			],
		};
	const application = await readApplication(applicationId);
	const gap = coverageGap(application, api);
	if (!kindsFor(api).some((kind) => hasKey(application, api, kind)))
		return {
			text: [
				el(
					'p',
					{},
					applicationLink(application, '/keys'),
					` is subscribed${gap ? '' : ', and has no key yet'}.`,
				),
				gap,
			],
		};
	return {
		application,
		isComplete: !gap,
		text: [
			el('p', {}, 'Requests from this page are sent as ', applicationLink(application), '.'),
			gap,
		],
	};
}

// Null if the API needs no credentials.
function otherCredentials({ operations, security, plans }) {
	const issuers = [...new Set(operations.flatMap((operation) => operation.issuers ?? []))];
	const given = waysText(
		security.filter((way) => ['apiKey', 'basic'].includes(way)),
		' or ',
	);
	if (!issuers.length && !given) return null;
	return el(
		'p',
		{},
		`The gateway of this API does not accept the portal’s keys and tokens, so you cannot get a key${hasPlans(plans) ? ' or choose a plan' : ''} here. `,
		issuers.length
			? `Tokens come from ${issuers.join(' or ')}.`
			: `Ask the publisher for ${given}.`,
	);
}

// The link returns to the view that is open when it is pressed, and the dialog then opens by itself.
function signInButton(api) {
	const link = el(
		'a',
		{
			class: 'main small',
			href: signInLink(),
			onclick: () => {
				link.href = signInLink();
				if (isOpen(api)) sessionStorage.setItem(WANTED, api.id);
			},
		},
		isOpen(api) ? 'Get a key' : 'Sign in',
	);
	return link;
}

// Returns {view, keyButton(wanted)}, or null if there is nothing to get or to explain. currentOperation() returns the operation that is being read.
export async function keyPanel(context, currentOperation) {
	const { api, credentials } = context;
	if (!api.hasGateway || !(isOpen(api) || api.state === 'DEPRECATED')) return null;
	if (!kindsFor(api).length) return otherCredentials(api) && { view: otherCredentials(api) };
	if (!(await person())) {
		return {
			keyButton: () => signInButton(api),
			view: el(
				'div',
				{ class: 'heading' },
				el(
					'p',
					{},
					'Sign in to send requests from this page. ',
					isOpen(api) && (await registrationLink()),
				),
				signInButton(api),
			),
		};
	}
	const text = el('div', { 'aria-live': 'polite' });
	const open = (wanted) =>
		openDialog(context, { operation: currentOperation(), wanted }, refresh);
	const [opener, outcome] = button('Get a key', () => open());
	async function refresh() {
		const subscription = chosenSubscription(api.id, await subscriptionsTo(api.id));
		const state = await readState(api, subscription);
		show(text, state.text);
		show(
			opener,
			state.isComplete ? 'Change' : 'Get a key',
			state.isComplete && el('span', { class: 'unseen' }, ' the application or key'),
		);
		opener.className = state.isComplete ? 'small' : 'main small';
		credentials.use(state.application ?? null);
		return subscription;
	}
	if (!(await refresh()) && !isOpen(api)) return null;
	if (sessionStorage.getItem(WANTED) === api.id) opener.click();
	sessionStorage.removeItem(WANTED);
	return {
		view: [el('div', { class: 'heading' }, text, opener), outcome],
		keyButton: (wanted) => button('Get a key', () => open(wanted), { style: 'small' }),
	};
}
