// The running API that an import has joined, or why it has joined none.
import { button, confirmation, form } from './action.js';
import { el, select, soft } from './dom.js';
import { keyEffects, revokedText } from './effects.js';
import { ask, get, portal } from './server.js';
import { ownerText } from './team.js';
import { counted } from './words.js';

// A join changes the state, settings and subscribers, so the whole page is loaded again.
const open = (id) => location.assign(`/devportal/publisher/${id}/settings`);

// The import's namesakes come first, followed by the other running APIs.
async function choiceForm(id, candidates) {
	const { apis } = await get(portal('/apis'));
	const others = apis.filter(
		(api) => api.hasGateway && !candidates.some((candidate) => candidate.id === api.id),
	);
	if (!candidates.length && !others.length) return null;
	const choice = select(
		{ required: true },
		[
			['', 'Choose an API'],
			...candidates.map((api) => [
				api.id,
				`${api.gateway} at ${api.context} (same title and version)`,
			]),
			...others.map((api) => [
				api.id,
				`${api.title} ${api.version} in ${api.namespace} at ${api.context}`,
			]),
		],
		'',
	);
	const join = async () => {
		await ask('PUT', portal(`/apis/${id}/join`), { api: choice.value });
		open(id);
	};
	return [
		form(el('label', {}, 'Running API', choice), 'Join', join, 'row'),
		soft(
			'The import’s subscribers get access to that API. Subscriptions that it would have refused wait for your approval, and their tokens and API keys are revoked.',
		),
	];
}

const applicationEffects = ({ name, owner, keys }) => [
	el('p', {}, el('strong', {}, name), ` of ${ownerText(owner)}`),
	keyEffects(keys, (key) => revokedText(key.apis)),
];

async function undo(path, gateway) {
	const { applications, total } = await get(`${path}/keys`);
	const effect = total
		? `The import takes ${counted(total, 'subscription')} with it. All access tokens of these applications are revoked, and so are their API keys for this API.`
		: 'All subscriptions remain with the API, and no key or token is revoked.';
	return confirmation(
		'Undo the join',
		[
			el('p', {}, `Separate the import from ${gateway}? ${effect}`),
			applications.map(applicationEffects),
			total > applications.length &&
				el(
					'p',
					{},
					`This list omits ${counted(total - applications.length, 'application')}.`,
				),
		],
		async () => open((await ask('DELETE', path)).import),
		'danger',
	);
}

export async function joinView(id) {
	const path = portal(`/apis/${id}/join`);
	const { state, gateway, reason, candidates } = await get(path);
	if (state === 'none') return null;
	return [
		el(
			'p',
			{ class: state === 'undecided' && 'panel warn' },
			reason ?? `The import has joined the API ${gateway}.`,
		),
		gateway
			? button('Undo the join', () => undo(path, gateway), { style: 'danger' })
			: await choiceForm(id, candidates),
	];
}
