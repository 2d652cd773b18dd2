// An API's tools for AI agents, and the configuration of the usual MCP clients.
import {codeBlock} from '../code.js'
import {copyButton, el, facts, soft, table, tabs} from '../dom.js'
import {takesTokens} from '../key.js'
import {operationName} from '../words.js'

const shellWord = text => /^[\w./:@=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
const json = value => JSON.stringify(value, null, 2)

// Clients sign in at another issuer by themselves. The portal's own credentials are a header.
function serverOf(api, tools) {
	const url = `${api.address.replace(/\/$/, '')}/mcp`
	const secured = tools.filter(tool => !tool.open)
	const key = secured.find(tool => tool.apiKey)?.apiKey
	if (!secured.length) return {url}
	if (secured.some(tool => tool.issuers) && api.authHeader.toLowerCase() === 'authorization') return {url, hint: 'The client asks you to sign in.'}
	if (key) {
		const hint = 'Replace YOUR_API_KEY with a key of your application.'
		if (key.in === 'query') return {url: `${url}?${encodeURIComponent(key.name)}=YOUR_API_KEY`, hint}
		return {url, headers: key.in === 'cookie' ? {Cookie: `${key.name}=YOUR_API_KEY`} : {[key.name]: 'YOUR_API_KEY'}, hint}
	}
	if (takesTokens(api.security)) return {url, headers: {[api.authHeader]: 'Bearer YOUR_TOKEN'}, hint: 'Replace YOUR_TOKEN with an access token of your application.'}
	return {url, headers: {[api.authHeader]: 'Basic YOUR_CREDENTIALS'}, hint: 'Replace YOUR_CREDENTIALS with user:password in base64.'}
}

function clients(api, {url, headers}) {
	const name = api.title.toLowerCase().replace(/[^a-z0-9]+/g, '-').replace(/^-|-$/g, '') || 'api'
	const view = (place, text) => () => [el('p', {class: 'soft'}, place, ' ', copyButton(() => text)), codeBlock(text)]
	const command = ['claude', 'mcp', 'add', '--transport', 'http', name, url, ...Object.entries(headers ?? {}).flatMap(pair => ['--header', pair.join(': ')])]
	return tabs('Client', [
		['Claude Code', view('In a terminal', command.map(shellWord).join(' '))],
		['VS Code', view('.vscode/mcp.json', json({servers: {[name]: {type: 'http', url, headers}}}))],
		['Cursor', view('.cursor/mcp.json', json({mcpServers: {[name]: {url, headers}}}))]])
}

export function agentsView({api, outline}) {
	const tools = api.operations.filter(operation => operation.tool)
	if (!tools.length) return null
	const server = api.address && serverOf(api, tools)
	const linked = tool => {
		const found = outline.operations.find(operation => operation.method === tool.method && operation.path === tool.path)
		return found ? el('a', {href: found.url}, operationName(tool)) : operationName(tool)
	}
	return el('section', {'aria-label': 'Tools for AI agents'}, el('h2', {}, 'Tools for AI agents'),
		server && [facts(['MCP endpoint', el('code', {}, server.url)]), clients(api, server), server.hint && soft(server.hint),
			api.selfSigned && soft('The certificate is self-signed. Most clients connect only after you have trusted it.')],
		table('Tools', ['Tool', 'Operation', 'Summary'], tools.map(tool => [el('code', {}, tool.tool), linked(tool), tool.summary ?? ''])))
}
