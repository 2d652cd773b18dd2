// Complete shell commands, which take a new key to a first response.
import { el } from '../dom.js';
import { scopesOf } from '../key.js';
import { isFromPortal, waysOf } from './credentials.js';
import { detailsOf } from './document.js';
import { operationFields } from './inputs.js';
import { replacementText, requestOf } from './message.js';
import { LANGUAGES, shellQuote } from './samples.js';

export const keyPlace = ({ name, in: where }) => [
	{ query: 'the query parameter ', cookie: 'the cookie ' }[where] ?? 'the header ',
	el('code', {}, name),
];

// Returns the command that sets TOKEN. With a client, it first sets the variables whose values are known. It uses sed, because jq may not be installed.
// If the token service refuses, its response is printed.
export function tokenCommand({ url, selfSigned }, scopes, client) {
	const request = [
		`curl -sS${selfSigned ? 'k' : ''} ${shellQuote(url)}`,
		'-u "$CLIENT_ID:$CLIENT_SECRET"',
		'-d grant_type=client_credentials',
		scopes.length > 0 && `--data-urlencode ${shellQuote(`scope=${scopes.join(' ')}`)}`,
	]
		.filter(Boolean)
		.join(' \\\n  ');
	return [
		client && `export CLIENT_ID=${shellQuote(client.clientId)}`,
		client?.secret && `export CLIENT_SECRET=${shellQuote(client.secret)}`,
		`export TOKEN=$(${request} |\n  sed -n -e '/"error"/w /dev/stderr' -e 's/.*"access_token": *"\\([^"]*\\)".*/\\1/p')`,
	]
		.filter(Boolean)
		.join('\n');
}

const fieldsOf = (context, operation) =>
	operationFields(context, operation, detailsOf(context.root, operation)).fields;

const isDeprecated = ({ written }) => written.deprecated === true;

// Sorts by the first test, then by the second, and so on. Items that pass come first.
const sortedBy = (items, ...tests) =>
	items.toSorted((x, y) => tests.reduce((order, test) => order || test(y) - test(x), 0));

// A route has no page and no description, but can be called like an operation.
const routesOf = ({ operations }) =>
	operations
		.filter(({ route }) => route)
		.map((enforced) => ({
			method: enforced.method,
			path: enforced.path,
			item: {},
			written: {},
			enforced: { security: [], ...enforced },
		}));

const accepts = (enforced, kind) =>
	enforced && isFromPortal(enforced, kind) && waysOf(enforced).some((way) => way.includes(kind));

// Chooses the GET or HEAD that is most likely to succeed without an edit. Other methods may change
// data, so they are never suggested.
function bestOperation(context, operations, preferred) {
	const reads = operations.filter(({ method }) => ['GET', 'HEAD'].includes(method));
	const current = reads.filter((operation) => !isDeprecated(operation));
	const hasBody = ({ method }) => method === 'GET';
	const needsNothingElse = ({ enforced }) =>
		!enforced.scopes && !enforced.signIn && !enforced.apiKey?.required;
	const candidates = sortedBy(
		current.length ? current : reads,
		hasBody,
		needsNothingElse,
		(operation) => operation === preferred,
		({ path }) => !/[{*]/.test(path),
	);
	const isComplete = (operation) =>
		!requestOf(context, operation, fieldsOf(context, operation), []).placeholders.length;
	return candidates.find(isComplete) ?? candidates[0];
}

// Says where the credential belongs, and links to the reference. The link opens another tab,
// because a dialog shows a new key only once.
function adviceView({ api, base }, { enforced }, kind) {
	const place =
		kind === 'apiKey'
			? ['key in ', keyPlace(enforced.apiKey)]
			: ['token in the header ', el('code', {}, `${api.authHeader}: Bearer $TOKEN`)];
	return el(
		'p',
		{},
		'Send the ',
		place,
		'. ',
		'Every operation that accepts it may change data, so choose one in ',
		el('a', { href: base, target: '_blank' }, 'the reference'),
		'.',
	);
}

// Returns {operation, command, remarks}, or null if no operation accepts the key. Without a GET or
// HEAD, it returns {command, advice}, and the command only sets the credential's variable.
// key is a result of createKey. If it lacks its apiKey or secret, the command reads that variable.
// A token gets all scopes that it may have, so that the other samples work in the same shell.
export function firstCall(context, key, preferred) {
	const kind = key.clientId ? 'token' : 'apiKey';
	const accepting = [...context.outline.operations, ...routesOf(context.api)].filter(
		({ enforced }) => accepts(enforced, kind),
	);
	if (!accepting.length) return null;
	const setup =
		kind === 'token'
			? tokenCommand(context.tokenService, scopesOf(context.api), key)
			: key.apiKey && `export API_KEY=${shellQuote(key.apiKey)}`;
	const operation = bestOperation(context, accepting, preferred);
	if (!operation) return { command: setup, advice: adviceView(context, accepting[0], kind) };
	const way = waysOf(operation.enforced).find((way) => way.includes(kind));
	const request = requestOf(
		context,
		operation,
		fieldsOf(context, operation),
		way.map((each) => [each]),
	);
	const command = [setup, LANGUAGES.curl(request)].filter(Boolean).join('\n');
	return {
		operation,
		command,
		remarks: [
			replacementText(request.placeholders),
			isDeprecated(operation) && 'This operation is deprecated.',
			way.length > 1 &&
				`This operation needs ${kind === 'apiKey' ? 'a second credential' : 'an API key'} as well.`,
			kind === 'apiKey' &&
				operation.enforced.scopes &&
				'This operation needs a scope, which only an access token can have.',
			!context.api.address &&
				'Replace GATEWAY, because this API has no address outside of the cluster.',
		].filter(Boolean),
	};
}
