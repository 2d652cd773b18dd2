// Where publishers begin: subscriptions that wait for them, and their APIs.
import { form } from './action.js';
import { brand } from './brand.js';
import { el, show, soft, table } from './dom.js';
import { settingsBox } from './page-tabs.js';
import { planTitle } from './plans.js';
import { ask, get, isPublisher, person, portal, Refusal } from './server.js';
import { decisions, ownerCell, ownerMarks } from './subscribers.js';
import { ownerText } from './team.js';
import { apiText, counted, moment, reasonView, stateMark } from './words.js';

export async function requirePublisher() {
	if (!(await isPublisher()))
		throw new Refusal(
			(await person()) ? 403 : 401,
			'This page is for publishers. Ask the administrator of the portal for that role.',
		);
	return person();
}

const requestCell = ({ api: { plans }, policy, requestedPolicy, requested, reason }) => [
	el(
		'div',
		{},
		requestedPolicy
			? `Plan ${planTitle(plans, requestedPolicy)} instead of ${planTitle(plans, policy)}`
			: `Plan ${planTitle(plans, policy)}`,
	),
	el('div', { class: 'soft' }, moment(requested)),
	reasonView(reason),
];

const undecidedView = ({ id, title, version }) =>
	el(
		'p',
		{ class: 'panel warn' },
		`The import ${title} ${version} has not joined a running API. `,
		el('a', { href: `/devportal/publisher/${id}/settings` }, 'Choose its API'),
	);

function apisView(apis, requests, text) {
	const words = text.toLowerCase().split(/\s+/);
	const shown = apis.filter((api) =>
		words.every((word) =>
			`${api.title} ${api.version} ${api.gateway ?? ''}`.toLowerCase().includes(word),
		),
	);
	const waiting = Map.groupBy(requests, (request) => request.api.id);
	const row = (api) => {
		const [namespace, name] = api.gateway?.split('/') ?? ['–', 'Imported'];
		return [
			el('a', { href: `/devportal/publisher/${api.id}` }, apiText(api)),
			namespace,
			name,
			stateMark(api) ?? el('span', { class: 'mark good' }, 'Published'),
			api.subscribers,
			waiting.get(api.id)?.length ?? 0,
		];
	};
	return [
		soft(shown.length < apis.length && `${shown.length} of `, counted(apis.length, 'API')),
		shown.length > 0 &&
			table(
				'APIs',
				['API', 'Namespace', 'Name', 'State', 'Subscribers', 'Waiting requests'],
				shown.map(row),
			),
	];
}

function leakedKeyForm() {
	const key = el('input', { required: true, autocomplete: 'off', spellcheck: 'false' });
	return form(
		el('label', {}, 'The whole API key', key),
		'Revoke the key',
		async () => {
			const { id, application, owner } = await ask('POST', portal('/keys/revoke'), {
				apikey: key.value.trim(),
			});
			key.value = '';
			return el(
				'p',
				{},
				`Revoked a key of ${application} (${ownerText(owner)}). Gateways refuse it within 5 seconds. Its ID in their logs is `,
				el('code', {}, id),
				'.',
			);
		},
		'row',
	);
}

export async function publisherPage(main) {
	const who = await requirePublisher();
	const waiting = el('div', {});
	const list = el('div', {});
	const filter = el('input', { type: 'search' });
	async function fill() {
		const [{ requests, undecidedImports }, { apis }] = await Promise.all([
			get(portal('/requests')),
			get(portal('/managed-apis')),
		]);
		filter.oninput = () => show(list, apisView(apis, requests, filter.value));
		filter.oninput();
		show(
			waiting,
			undecidedImports.map(undecidedView),
			requests.length
				? table(
						'Subscriptions that wait for approval',
						['Application', 'Owner', 'API', 'Asks for', 'Action'],
						requests.map((request) => [
							request.name,
							[ownerCell(request), ownerMarks(request)],
							el(
								'a',
								{ href: `/devportal/publisher/${request.api.id}/subscribers` },
								apiText(request.api),
							),
							requestCell(request),
							el(
								'div',
								{ class: 'actions' },
								decisions(request.api.plans, request, fill, who),
							),
						]),
					)
				: el('p', { class: 'blank' }, 'No subscription waits for approval.'),
		);
	}
	await fill();
	show(
		main,
		el('h1', {}, 'Manage APIs'),
		(await brand).warnings.map((text) => el('p', { class: 'panel warn' }, text)),
		el('h2', {}, 'Requests'),
		waiting,
		el('h2', {}, 'APIs'),
		el('div', { class: 'row' }, el('label', {}, 'Title, namespace or name', filter)),
		list,
		settingsBox(
			'A leaked key',
			[
				soft('Revoke an API key of any application, if you have found the key itself.'),
				leakedKeyForm(),
			],
			'danger',
		),
	);
	return 'Manage APIs';
}
