// The first view of an API, and the view of a tag.
import { downloadLink } from '../action.js';
import { copyButton, el, facts, soft } from '../dom.js';
import { scopesOf, takesTokens } from '../key.js';
import { link, markdown } from '../markdown.js';
import { hasPlans, planList } from '../plans.js';
import { portal, store } from '../server.js';
import { apiHeading, counted, limitScope, limitText, operationName, waysText } from '../words.js';
import { agentsView } from './agents.js';
import { object, text } from './document.js';
import { columns, externalDocs } from './operation.js';
import { routesView } from './routes.js';

const operationList = (operations) =>
	el(
		'ul',
		{ class: 'found' },
		operations.map((operation) =>
			el(
				'li',
				{},
				el(
					'a',
					{ href: operation.url },
					operationName(operation),
					operation.title !== operation.path &&
						el('span', { class: 'soft' }, operation.title),
				),
			),
		),
	);

function contents({ operations, groups, isSmall }, api) {
	if (!operations.length)
		return (
			!api.operations.length && [
				el('h2', {}, 'Operations'),
				soft('They are listed as soon as a gateway serves the API.'),
			]
		);
	if (isSmall)
		return groups.map((group) => [
			el('h2', {}, group.title),
			markdown(group.tag.description, { level: 3 }),
			operationList(group.operations),
		]);
	return [
		el('h2', {}, 'Operations'),
		el(
			'ul',
			{ class: 'tags' },
			groups.map((group) =>
				el(
					'li',
					{},
					el('a', { href: group.url }, group.title),
					el('span', { class: 'soft' }, counted(group.operations.length, 'operation')),
				),
			),
		),
	];
}

// As the gateway enforces it, which the document's own text may contradict.
function securityFacts({ api, base }) {
	const key = api.operations.find((operation) => operation.apiKey)?.apiKey;
	const issuers = [...new Set(api.operations.flatMap((operation) => operation.issuers ?? []))];
	const scopes = scopesOf(api);
	return [
		facts(
			[
				'Address',
				api.address
					? [el('code', {}, api.address), ' ', copyButton(() => api.address)]
					: api.hasGateway
						? 'none outside of the cluster'
						: 'no gateway serves it yet',
			],
			['Credentials', api.hasGateway && (waysText(api.security) || 'none')],
			['Token', takesTokens(api.security) && el('code', {}, `${api.authHeader}: Bearer …`)],
			['Issuer', issuers.join(', ')],
			['API key', key && [el('code', {}, key.name), ` in the ${key.in}`]],
			['Scopes', scopes.length > 0 && scopes.map((scope) => [el('code', {}, scope), ' '])],
			['Limit', limitText(api.limit), api.limit && ` for ${limitScope(api.limit)}`],
		),
		api.security.length > 0 &&
			el('p', {}, el('a', { href: `${base}/authentication` }, 'How to authenticate')),
	];
}

function aboutFacts({ api, root }) {
	const {
		contact: { name, url, email } = {},
		license,
		termsOfService,
	} = { ...root.info, contact: object(root.info?.contact) };
	const contacts = [
		text(url) ? link(url, text(name) || url) : text(name),
		text(email) && link(`mailto:${email}`, email),
	].filter(Boolean);
	return facts(
		['Contact', contacts.length > 0 && contacts.map((contact) => el('div', {}, contact))],
		['Licence', text(license?.name) && link(text(license.url), license.name)],
		[
			'Terms',
			text(termsOfService) &&
				link(
					termsOfService,
					/^http/.test(termsOfService) ? 'Terms of service' : termsOfService,
				),
		],
		[
			'Download',
			[
				Object.keys(object(root.paths)).length > 0 && [
					downloadLink('OpenAPI document', {
						href: store(`/apis/${api.id}/swagger`),
						download: `${api.title}-${api.version}.json`,
					}),
					' · ',
				],
				el('a', { href: portal(`/apis/${api.id}/markdown`) }, 'Markdown'),
			],
		],
		['Namespace', api.namespace],
		['Image', api.digest && el('code', {}, api.digest)],
		[
			'Publisher',
			api.mayManage && el('a', { href: `/devportal/publisher/${api.id}` }, 'Manage this API'),
		],
	);
}

export function overviewView(context) {
	const card = (name, content) =>
		el(
			'section',
			{ class: 'card', 'aria-label': name },
			el('header', {}, name),
			el('div', { class: 'inside' }, content),
		);
	return columns(
		[
			apiHeading(context.api),
			markdown(context.api.description, { level: 2 }),
			externalDocs(context.root),
		],
		[contents(context.outline, context.api), routesView(context), agentsView(context)],
		[
			context.access.view(),
			hasPlans(context.api.plans) && card('Plans', planList(context.api.plans)),
			card('Calling this API', securityFacts(context)),
			card('About', aboutFacts(context)),
		],
	);
}

export const tagView = (group) =>
	el(
		'div',
		{ class: 'single' },
		el('h1', {}, group.title),
		markdown(group.tag.description, { level: 2 }),
		externalDocs(group.tag),
		operationList(group.operations),
	);
