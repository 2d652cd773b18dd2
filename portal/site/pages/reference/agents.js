// An API's tools for AI agents, and the configuration of the usual MCP clients.
import { button } from '../action.js';
import { codeBlock } from '../code.js';
import { copyButton, el, facts, lazyDetails, soft, table, tabs } from '../dom.js';
import { showKeyResult } from '../key-dialog.js';
import { issueApiKey, issueToken, takesTokens } from '../key.js';
import { counted, day, DAY_S, now, operationKey, operationName } from '../words.js';

const MAX_OPEN_TOOLS = 10;
// Clients cannot renew a header, so these are as long as the portal allows for a token, and usual for a key.
const LASTING = { token: { noun: 'token', days: 30 }, apiKey: { noun: 'API key', days: 365 } };

const shellWord = (text) =>
	/^[\w./:@=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
const json = (value) => JSON.stringify(value, null, 2);

// Clients sign in at another issuer by themselves. The portal's own credentials are a header.
function serverOf(api, tools, secret) {
	const url = `${api.address.replace(/\/$/, '')}${api.mcpPath}`;
	const secured = tools.filter((tool) => !tool.open);
	const key = secured.find((tool) => tool.apiKey)?.apiKey;
	if (!secured.length) return { url };
	if (secured.some((tool) => tool.issuers) && api.authHeader.toLowerCase() === 'authorization')
		return { url, hint: 'The client asks you to sign in.' };
	if (key) {
		const value = secret ?? 'YOUR_API_KEY';
		const rest = {
			kind: !key.consumersOnly && 'apiKey',
			hint: `Replace YOUR_API_KEY with a key ${key.consumersOnly ? 'from the publisher' : 'of your application'}.`,
		};
		if (key.in === 'query')
			return { url: `${url}?${encodeURIComponent(key.name)}=${value}`, ...rest };
		return {
			url,
			headers:
				key.in === 'cookie' ? { Cookie: `${key.name}=${value}` } : { [key.name]: value },
			...rest,
		};
	}
	if (takesTokens(api.security)) {
		return {
			url,
			headers: { [api.authHeader]: `Bearer ${secret ?? 'YOUR_TOKEN'}` },
			kind: api.takesPortalTokens && 'token',
			hint: 'Replace YOUR_TOKEN with an access token. An ordinary one expires after an hour, and the client cannot renew it.',
		};
	}
	return {
		url,
		headers: { [api.authHeader]: 'Basic YOUR_CREDENTIALS' },
		hint: 'Replace YOUR_CREDENTIALS with user:password in base64.',
	};
}

function clients(api, { url, headers }) {
	const name =
		api.title
			.toLowerCase()
			.replace(/[^a-z0-9]+/g, '-')
			.replace(/^-|-$/g, '') || 'api';
	const view = (place, text) => () => [
		el(
			'p',
			{ class: 'soft' },
			place,
			' ',
			copyButton(() => text),
		),
		codeBlock(text),
	];
	const command = [
		'claude',
		'mcp',
		'add',
		'--transport',
		'http',
		name,
		url,
		...Object.entries(headers ?? {}).flatMap((pair) => ['--header', pair.join(': ')]),
	];
	return tabs('Client', [
		['Claude Code', view('In a terminal', command.map(shellWord).join(' '))],
		[
			'VS Code',
			view('.vscode/mcp.json', json({ servers: { [name]: { type: 'http', url, headers } } })),
		],
		['Cursor', view('.cursor/mcp.json', json({ mcpServers: { [name]: { url, headers } } }))],
	]);
}

function configurationView(api, tools, credentials) {
	const server = serverOf(api, tools);
	const { noun, days } = LASTING[server.kind] ?? {};
	async function fill() {
		const { application } = credentials;
		if (!credentials.canIssue(server.kind))
			throw new Error(
				application
					? 'A token needs a client secret. Add one on the page of the application.'
					: 'Press “Get a key” first.',
			);
		const seconds = days * DAY_S;
		const token =
			server.kind === 'token' ? await issueToken(application.id, api, seconds) : null;
		const secret = token?.accessToken ?? (await issueApiKey(application.id, seconds, [api.id]));
		return {
			hasNewKey: true,
			content: [
				el('h2', {}, `Your configuration with the new ${noun}`),
				el(
					'p',
					{},
					el('strong', {}, `Copy it now: the ${noun} is not shown again.`),
					` It expires on ${day(now() + (token?.validityTime ?? seconds))}. To end it earlier, revoke ${token ? 'the production secret that is now the newest' : 'it'} on the page of the application.`,
				),
				clients(api, serverOf(api, tools, secret)),
			],
		};
	}
	return [
		facts(['MCP endpoint', el('code', {}, server.url)]),
		clients(api, server),
		server.hint && soft(server.hint),
		server.kind &&
			el(
				'div',
				{ class: 'actions' },
				button(`Fill in a new ${noun} for ${days} days`, () =>
					showKeyResult('Configuration', fill),
				),
			),
		api.selfSigned &&
			soft(
				'The certificate is self-signed. Most clients connect only after you have trusted it.',
			),
	];
}

export function agentsView({ api, outline, credentials }) {
	const tools = api.operations.filter((operation) => operation.tool);
	if (!tools.length) return null;
	const linked = (tool) => {
		const found = outline.operations.find(
			(operation) => operationKey(operation) === operationKey(tool),
		);
		return found ? el('a', { href: found.url }, operationName(tool)) : operationName(tool);
	};
	const list = () =>
		table(
			'Tools',
			['Tool', 'Operation', 'Summary'],
			tools.map((tool) => [el('code', {}, tool.tool), linked(tool), tool.summary ?? '']),
		);
	return el(
		'section',
		{ 'aria-label': 'Tools for AI agents' },
		el('h2', {}, 'Tools for AI agents'),
		api.address && configurationView(api, tools, credentials),
		tools.length > MAX_OPEN_TOOLS ? lazyDetails(counted(tools.length, 'tool'), list) : list(),
	);
}
