// An operation, and a console for it. Requests go through the portal: a browser may not call the gateway from here.
import {failure, form} from './action.js'
import {curl, javascript, python} from './code.js'
import {faultsOf, remedy} from './codes.js'
import {copyButton, el, show, soft, table} from './dom.js'
import {takesTokens} from './key.js'
import {bodyOf, operationOf, resolve, valueOf} from './sample.js'
import {ask, portal} from './server.js'
import {limitText, operationName, waysText} from './words.js'

const TOOLS = {curl, Python: python, JavaScript: javascript}

// ---- the request: each field adds its part with apply ----

function place(request, {name, in: where}, value) {
	if (where === 'path') request.path = request.path.replace(`{${name}}`, encodeURIComponent(value))
	else if (value && where === 'query') request.query.append(name, value)
	else if (value) request.headers[name] = value
}

function parameterField(root, parameter) {
	const value = parameter.example ?? valueOf(root, parameter.schema ?? parameter)
	const example = value?.constructor === Object ? '' : String(value ?? '')
	const input = el('input', parameter.required ? {value: example, required: true} : {placeholder: example})
	return {apply: request => place(request, parameter, input.value),
		label: el('label', {}, parameter.name, !parameter.required && ' (optional)', parameter.description && el('span', {class: 'soft'}, ` ${parameter.description}`), input)}
}

function bodyField(sample) {
	const input = el('textarea', {spellcheck: 'false'}, sample.text)
	return {label: el('label', {}, 'Body', input), apply: request => {
		request.headers['Content-Type'] = sample.type
		request.body = input.value
	}}
}

// Filled in and renewed by the page, until the person writes one of another issuer into it.
function secretField(credentials, kind, name, where, prefix = '') {
	const input = el('input', {autocomplete: 'off', spellcheck: 'false', placeholder: 'Press “Get a key” above, or paste one'})
	let filled = ''
	return {secret: input, label: el('label', {}, name, input),
		apply: request => place(request, where, prefix + (input.value.trim() || 'YOURS')),
		renew: async () => {
			if (!input.value || input.value === filled) input.value = filled = await credentials.get(kind) ?? ''
		}}
}

function passwordField(where) {
	const user = el('input', {autocomplete: 'off', required: true})
	const password = el('input', {autocomplete: 'new-password', type: 'password', required: true})
	const encoded = () => btoa(String.fromCharCode(...new TextEncoder().encode(`${user.value}:${password.value}`)))
	return {label: [el('label', {}, 'User name at this API', user), el('label', {}, 'Password', password)], apply: request => place(request, where, `Basic ${encoded()}`)}
}

function credentialFields({api, credentials}, {security, apiKey}) {
	const header = {name: api.authHeader, in: 'header'}
	const key = apiKey && secretField(credentials, 'apiKey', 'API key', apiKey)
	const other = takesTokens(security) ? secretField(credentials, 'token', 'Access token', header, 'Bearer ') : security.includes('basic') && passwordField(header)
	return apiKey?.required ? [other, key] : [other || key]
}

function requestOf(address, {method, path}, fields) {
	const request = {method, path, query: new URLSearchParams(), headers: {}}
	for (const field of fields) field.apply(request)
	if (String(request.query)) request.path += `?${request.query}`
	return {...request, url: address + request.path}
}

// ---- the response ----

// Numbers stay as they were sent: JavaScript would round long ids.
function parsed(body) {
	try {
		return /\d{16}/.test(body) ? null : JSON.parse(body)
	} catch {
		return null
	}
}

function responseView({status, ms, headers, body}) {
	const json = parsed(body)
	return [
		el('p', {}, el('strong', {class: status >= 400 && 'bad'}, String(status)), ` in ${ms} ms`),
		status >= 400 && el('p', {}, remedy(status, Number(json?.fault?.code ?? json?.ERROR_CODE))),
		el('pre', {tabindex: 0, 'aria-live': 'off'}, json ? JSON.stringify(json, null, 2) : body || '(no body)'),
		el('details', {}, el('summary', {}, 'Headers'), el('pre', {tabindex: 0}, headers.map(([name, value]) => `${name}: ${value}`).join('\n'))),
	]
}

// ---- both ----

function consoleView(context, operation, written) {
	const {api, root, address, credentials} = context
	const sample = bodyOf(root, written)
	const fields = [...credentialFields(context, operation), ...written.parameters.map(parameter => parameterField(root, parameter)), sample && bodyField(sample)].filter(Boolean)
	const code = el('pre', {tabindex: 0})
	const trouble = el('div', {})
	let tool = 'curl'

	const fullText = () => TOOLS[tool](requestOf(address, operation, fields))
	// Tokens are long; what is copied has all of them.
	const update = () => show(code, fields.map(field => field.secret?.value).filter(secret => secret?.length > 40)
		.reduce((text, secret) => text.replace(secret, `${secret.slice(0, 12)}…`), fullText()))
	const renew = () => Promise.all(fields.map(field => field.renew?.())).finally(update)
	const fill = () => renew().then(() => show(trouble), error => show(trouble, failure(error)))
	const tabs = Object.keys(TOOLS).map(name => el('button', {type: 'button', 'aria-pressed': String(name === tool), onclick: () => {
		tool = name
		tabs.forEach(tab => tab.setAttribute('aria-pressed', String(tab.textContent === name)))
		update()
	}}, name))

	async function send() {
		await renew()
		if (fields.some(field => field.secret?.value === '')) throw new Error('This call needs a key and an active subscription. See the top of this page.')
		const {method, path, headers, body} = requestOf(address, operation, fields)
		return responseView(await ask('POST', portal(`/apis/${api.id}/call`), {method, path, headers, body}))
	}

	credentials.addEventListener('change', fill)
	fill()
	return el('div', {oninput: update}, trouble, form(fields.map(field => field.label), 'Send', send),
		el('div', {class: 'row tabs'}, tabs, copyButton(() => fill().then(fullText))), code)
}

function content(context, operation) {
	const written = operationOf(context.root, operation.path, operation.method)
	const documented = Object.entries(written.responses ?? {}).map(([status, response]) => [status, '–', resolve(context.root, response).description ?? ''])
	return el('div', {},
		written.description && el('p', {class: 'lines'}, written.description),
		soft(operation.open ? 'Needs no credentials' : `Needs ${waysText(operation.security, operation.apiKey?.required ? ' and ' : ', or ')}`,
			operation.scopes && ` with scope ${operation.scopes.join(' or ')}`, '.', operation.limit && ` Limit: ${limitText(operation.limit)}.`),
		consoleView(context, operation, written),
		el('details', {}, el('summary', {}, 'Responses and error codes'), table('Responses', ['Status', 'Code', 'Meaning'], [...documented, ...faultsOf(context.api, operation)])))
}

// context: {api, root: its document, address, credentials}. The content is made when it is opened: an API may have a thousand operations.
export function operationView(context, operation) {
	const isDeprecated = context.root.paths?.[operation.path]?.[operation.method.toLowerCase()]?.deprecated === true
	const view = el('details', {}, el('summary', {}, operationName(operation), el('span', {class: 'soft'}, operation.summary), ' ', isDeprecated && el('span', {class: 'mark warn'}, 'Deprecated')))
	view.addEventListener('toggle', () => view.append(content(context, operation)), {once: true})
	return view
}
