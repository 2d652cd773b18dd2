// Complete shell commands, which take a new key to a first response.
import {el} from '../dom.js'
import {scopesOf} from '../key.js'
import {credentialApply, isFromPortal, waysOf} from './credentials.js'
import {detailsOf} from './document.js'
import {emptyRequest, operationFields} from './inputs.js'
import {LANGUAGES, shellQuote} from './samples.js'

const MAX_CANDIDATES = 20 // operations whose inputs are built, to find one that needs no editing

export const keyPlace = ({name, in: where}) => [where === 'query' ? 'the query parameter ' : 'the header ', el('code', {}, name)]

// Returns the command that sets TOKEN. With a client, it sets the client's variables first. It uses sed, because jq may not be installed.
// If the token service refuses, its response is printed.
export function tokenCommand({url, selfSigned}, scopes, client) {
	const request = [`curl -sS${selfSigned ? 'k' : ''} ${shellQuote(url)}`, '-u "$CLIENT_ID:$CLIENT_SECRET"', '-d grant_type=client_credentials',
		scopes.length > 0 && `--data-urlencode ${shellQuote(`scope=${scopes.join(' ')}`)}`].filter(Boolean).join(' \\\n  ')
	return [client && `export CLIENT_ID=${shellQuote(client.clientId)}\nexport CLIENT_SECRET=${shellQuote(client.secret)}`,
		`export TOKEN=$(${request} |\n  sed -n -e '/"error"/w /dev/stderr' -e 's/.*"access_token": *"\\([^"]*\\)".*/\\1/p')`].filter(Boolean).join('\n')
}

// Returns {operation, request, way, missing}. missing lists the wildcard of a route, and the path parameters that have no example.
function callOf(context, operation, kind) {
	const request = emptyRequest(context, operation)
	const way = waysOf(operation.enforced).find(way => way.includes(kind))
	for (const each of way) credentialApply(request, context.api, operation.enforced, each)
	for (const field of operationFields(context, operation, detailsOf(context.root, operation)).fields) field.apply(request)
	return {operation, request, way, missing: request.path.match(/\{[^}]*\}|\*+$/g) ?? []}
}

// Sorts by the first test, then by the second, and so on. Items that pass come first.
const sortedBy = (items, ...tests) => items.toSorted((x, y) => tests.reduce((order, test) => order || test(y) - test(x), 0))

// A route has no page and no description, but can be called like an operation.
const routesOf = ({operations}) => operations.filter(({route}) => route).map(enforced => ({method: enforced.method, path: enforced.path, item: {}, written: {}, enforced: {security: [], ...enforced}}))

// Chooses the operation that is most likely to succeed without an edit, and that changes nothing.
function bestCall(context, kind, preferred) {
	const accepting = [...context.outline.operations, ...routesOf(context.api)].filter(({enforced}) => enforced && isFromPortal(enforced, kind) && waysOf(enforced).some(way => way.includes(kind)))
	const reads = ({method}) => method === 'GET'
	const needsNothingElse = ({enforced}) => !enforced.scopes && !enforced.signIn && !enforced.apiKey?.required
	const candidates = sortedBy(accepting, reads, needsNothingElse, operation => operation === preferred, ({path}) => !/[{*]/.test(path), ({method}) => method !== 'DELETE')
	return sortedBy(candidates.slice(0, MAX_CANDIDATES).map(operation => callOf(context, operation, kind)), call => reads(call.operation), call => !call.missing.length)[0]
}

// Returns {operation, command, remarks} for a result of createKey, or null if no operation accepts it.
// A token gets all scopes that it may have, so that the other samples work in the same shell.
export function firstCall(context, key, preferred) {
	const call = bestCall(context, key.apiKey ? 'apiKey' : 'token', preferred)
	if (!call) return null
	const {operation, request, way, missing} = call
	const setup = key.apiKey ? `export API_KEY=${shellQuote(key.apiKey)}` : tokenCommand(context.tokenService, scopesOf(context.api), key)
	return {operation, command: `${setup}\n${LANGUAGES.curl(request)}`, remarks: [
		missing.length > 0 && `Replace ${new Intl.ListFormat('en').format(missing)} in the path first.`,
		way.length > 1 && `This operation needs ${key.apiKey ? 'a second credential' : 'an API key'} as well.`,
		key.apiKey && operation.enforced.scopes && 'This operation needs a scope, which only an access token can have.',
		operation.method !== 'GET' && !operation.enforced.mock && 'This is a real call, which may change data.',
		!context.api.address && 'Replace GATEWAY, because this API has no address outside of the cluster.'].filter(Boolean)}
}
