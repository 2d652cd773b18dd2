// The section on authentication, which is generated from what the gateway enforces.
import { codeCard } from '../code.js';
import { refusalsTable } from '../codes.js';
import { el, facts, soft, table } from '../dom.js';
import { scopesOf, takesTokens } from '../key.js';
import { counted } from '../words.js';
import { firstCall, keyPlace } from './commands.js';
import { columns } from './operation.js';

const MAX_LINKS = 3; // to the operations of one scope

function keySection({ api }) {
	const places = [
		...new Map(
			api.operations
				.filter(({ apiKey }) => apiKey)
				.map(({ apiKey }) => [`${apiKey.in} ${apiKey.name}`, apiKey]),
		).values(),
	];
	return (
		places.length > 0 && [
			el('h2', {}, 'API key'),
			el(
				'p',
				{},
				'Send the key in ',
				places.map((place, i) => [i > 0 && ' or ', keyPlace(place)]),
				places.length > 1 && ', as the operation’s sample shows',
				'. Do not put ',
				el('code', {}, 'Bearer'),
				' before it.',
			),
			el(
				'p',
				{},
				api.takesPortalKeys
					? 'Press “Get a key” to create one. It covers only the APIs that it was created for, and works until it expires or you revoke it.'
					: 'Ask the publisher for a key.',
			),
		]
	);
}

function scopesTable({ api, outline }) {
	const row = (scope) => {
		const operations = outline.operations.filter(({ enforced }) =>
			enforced?.scopes?.includes(scope),
		);
		if (!operations.length) return [el('code', {}, scope), 'See the routes in the overview.'];
		return [
			el('code', {}, scope),
			[
				operations
					.slice(0, MAX_LINKS)
					.map(({ url, title }, i) => [i > 0 && ', ', el('a', { href: url }, title)]),
				operations.length > MAX_LINKS &&
					` and ${counted(operations.length - MAX_LINKS, 'other')}`,
			],
		];
	};
	return (
		scopesOf(api).length > 0 && [
			el('h2', {}, 'Scopes'),
			el(
				'p',
				{},
				'Some operations need a token with a scope, which you name when you request the token. The publisher decides whose applications get each scope.',
			),
			table('Scopes', ['Scope', 'Operations'], scopesOf(api).map(row)),
		]
	);
}

function tokenSection({ api, tokenService }) {
	const issuers = [...new Set(api.operations.flatMap((operation) => operation.issuers ?? []))];
	return (
		takesTokens(api.security) && [
			el('h2', {}, 'Access token'),
			el(
				'p',
				{},
				'Send the token in the header ',
				el('code', {}, `${api.authHeader}: Bearer …`),
				'.',
				issuers.length > 0 &&
					` ${api.takesPortalTokens ? 'Some operations need a token' : 'Tokens come'} from ${issuers.join(' or ')}.`,
			),
			api.takesPortalTokens && [
				el(
					'p',
					{},
					'Press “Get a key” to create a client ID and secret. Your program exchanges both for a token, and does so again when the token expires. The secret itself is not a token.',
				),
				facts(
					['Token URL', el('code', {}, tokenService.url)],
					['Grant type', el('code', {}, 'client_credentials')],
				),
			],
		]
	);
}

const passwordSection = ({ api }) =>
	api.security.includes('basic') && [
		el('h2', {}, 'User name and password'),
		el(
			'p',
			{},
			'Send both with HTTP Basic authentication, in the header ',
			el('code', {}, api.authHeader),
			'. Ask the publisher for them.',
		),
	];

function exampleCard(context, name, key) {
	const call = firstCall(context, key);
	return call && [codeCard(name, call.command), call.advice];
}

export function authenticationView(context) {
	const { api } = context;
	const heading = el('h1', {}, 'Authentication');
	const hasOpen = api.operations.some((operation) => operation.open && !operation.signIn);
	const signIn =
		api.operations.some((operation) => operation.signIn) &&
		el(
			'p',
			{},
			'Some operations need a sign-in at the API’s own authentication service. Ask the publisher for an account.',
		);
	if (!api.security.length)
		return el(
			'div',
			{ class: 'single' },
			heading,
			el(
				'p',
				{},
				api.hasGateway
					? 'This API needs no key and no token.'
					: 'This section appears as soon as a gateway serves the API.',
			),
			signIn,
		);
	return columns(
		[
			heading,
			soft(
				'This API accepts the credentials below, but a single operation may accept fewer.',
				hasOpen && ' Some need none.',
			),
			signIn,
		],
		[
			keySection(context),
			tokenSection(context),
			scopesTable(context),
			passwordSection(context),
			el('h2', {}, 'When a call is refused'),
			refusalsTable(api.security),
		],
		[
			context.access.view(),
			exampleCard(context, 'With an API key', { apiKey: 'YOUR_API_KEY' }),
			exampleCard(context, 'With an access token', {
				clientId: 'YOUR_CLIENT_ID',
				secret: 'YOUR_CLIENT_SECRET',
			}),
		],
	);
}
