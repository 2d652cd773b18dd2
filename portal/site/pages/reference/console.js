// The request of an operation: its samples, and a console. Calls go through the portal, because browsers may not call the gateway from here.
import {failure, form} from '../action.js'
import {codeBlock} from '../code.js'
import {remedy} from '../codes.js'
import {copyButton, el, lazyDetails, show, tabs} from '../dom.js'
import {planTitle} from '../plans.js'
import {ask, portal} from '../server.js'
import {PLAN_LIMIT_REACHED, upgradeView} from '../upgrade.js'
import {statusMark} from '../words.js'
import {isJson} from './document.js'
import {parseExactly} from './example.js'
import {bodyField, credentialFields, parameterFields} from './inputs.js'
import {LANGUAGES} from './samples.js'

const MAX_BODY = 1_400_000 // bytes: the portal takes 2 MiB of JSON, which has the body in base64
const MAX_SECRET = 40 // characters that a sample shows
const ADDRESS_REFUSED = 900805

let language = 'curl' // stays from one operation to the next

// ---- sending ----

const base64 = bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''))

const acceptOf = ({headers}) => headers.find(([name]) => name.toLowerCase() === 'accept')?.[1]

// {type, bytes}, encoded by the browser.
async function encode({type, text, file, form: fields}) {
	const data = fields && (type.startsWith('multipart/') ? new FormData() : new URLSearchParams())
	for (const [name, value] of fields ?? []) data.append(name, value)
	const message = new Response(data ?? file ?? text)
	return {type: data ? message.headers.get('Content-Type') : type, bytes: new Uint8Array(await message.arrayBuffer())}
}

// With JSON accepted, the gateway's own errors have a code, by which the page recognizes them.
async function send(api, {method, path, query, headers: given, basic, body}) {
	const headers = Object.fromEntries(given)
	const content = body && await encode(body)
	if (content?.bytes.length > MAX_BODY) throw new Error('The console sends up to 1.4 MB. For a larger body, copy the sample.')
	if (content) headers['Content-Type'] = content.type
	if (basic) headers[basic.header] = `Basic ${base64(new TextEncoder().encode(`${basic.user}:${basic.password}`))}`
	if (!acceptOf({headers: given})) headers.Accept = 'application/json, */*'
	return ask('POST', portal(`/apis/${api.id}/call`), {method, path: query.length ? `${path}?${new URLSearchParams(query)}` : path, headers, bodyBase64: content ? base64(content.bytes) : undefined})
}

// The code of an error that the gateway generated, in each of its formats (docs/reference/faults.md). Otherwise 0.
function faultCode(status, json) {
	const code = Number(json?.fault?.code ?? json?.ERROR_CODE ?? (json?.type === 'about:blank' && json.code))
	return status >= 400 && (code === status || code > 100000) ? code : 0
}

// Without a body in JSON, or with the API's own errorBody, an error of the gateway looks like one of the backend.
function sourceOf({status, body}, code, request, {mock}, {errors}) {
	if (code) return 'The gateway answered'
	if (status >= 400 && (errors === 'custom' || request.method === 'HEAD' || body && acceptOf(request) && !isJson(acceptOf(request)))) return 'The gateway or the backend answered'
	return mock ? 'The gateway answered with an example of the document' : 'The backend answered'
}

// What the caller can do about the limit of a plan.
function limitView({api, access}, subscription) {
	const place = el('div', {}, upgradeView(subscription, again))
	async function again() {
		const [current] = await Promise.all([access.subscription(), access.refresh()])
		show(place, current.policy === subscription.policy ? upgradeView(current, again) : el('p', {}, `You now have ${planTitle(api.plans, current.policy)}. Send the request again in 5 seconds.`))
	}
	return place
}

// limit: of limitView, if the caller has a subscription.
function responseView(api, response, request, enforced, limit) {
	const {status, ms, headers, body} = response
	const json = parseExactly(body)
	const code = faultCode(status, json)
	const header = wanted => headers.find(([name]) => name.toLowerCase() === wanted)?.[1]
	const isBinary = /^(image\/(?!svg)|audio\/|video\/)|octet-stream|pdf|zip/.test(header('content-type') ?? '')
	return el('div', {class: 'response'},
		el('p', {}, statusMark(status), ` ${sourceOf(response, code, request, enforced, api)} in ${ms} ms.`,
			header('ratelimit-remaining') && ` ${header('ratelimit-remaining')} of ${header('ratelimit-limit')} calls are left.`),
		code > 0 && el('p', {}, remedy(status, code)), code === PLAN_LIMIT_REACHED && limit,
		code === ADDRESS_REFUSED && el('p', {}, '“Try it” calls through the portal. The gateway sees the portal’s address instead of yours, unless the portal is a trusted proxy. The sample may work from your own machine.'),
		el('div', {'aria-live': 'off'}, codeBlock(isBinary ? `(${header('content-type')})` : json === undefined ? body || '(no body)' : JSON.stringify(json, null, 2))),
		lazyDetails('Headers', () => codeBlock(headers.map(([name, value]) => `${name}: ${value}`).join('\n'))))
}

// ---- the views ----

function consoleView(context, operation, fields, {current, renew}) {
	const optional = fields.filter(field => !field.required)
	const panel = el('section', {class: 'card console', 'aria-label': 'Console', hidden: true},
		form([fields.filter(field => field.required).map(field => field.view),
			optional.length > 0 && el('details', {open: optional.length <= 3}, el('summary', {}, `Optional parameters (${optional.length})`), optional.map(field => field.view)),
			!operation.enforced.mock && el('p', {}, el('span', {class: 'mark caution'}, 'Production'), ' ', el('span', {class: 'soft'}, 'With a production key, this is a real call.'))], 'Send', async () => {
			const subscription = await context.access.subscription()
			await renew()
			if (fields.some(field => field.secret?.value === '')) throw new Error('This call needs a key and an active subscription. Press “Get a key”, or paste your own.')
			const request = current()
			const response = await send(context.api, request)
			context.access.refresh()
			return responseView(context.api, response, request, operation.enforced, subscription && limitView(context, subscription))
		}))
	// Otherwise the result may appear below the window, and the user sends again.
	new MutationObserver(() => panel.lastChild.firstChild?.scrollIntoView({block: 'nearest'})).observe(panel.lastChild, {childList: true})
	return panel
}

// Samples read secrets from the environment until the console is open. Then they have the caller's own.
export function requestView(context, operation, details) {
	const {api, root, credentials, signal} = context
	const body = ['GET', 'HEAD'].includes(operation.method) ? null : bodyField(root, details.body)
	const fields = [...credentialFields(context, operation.enforced), ...parameterFields(context, operation, details.parameters), body].filter(Boolean)
	const code = el('div', {class: 'example'})
	const trouble = el('div', {})

	function current() {
		const request = {method: operation.method, address: context.address, path: operation.path, query: [], headers: [], insecure: api.selfSigned}
		for (const field of fields) field.apply(request)
		return request
	}
	const sample = () => LANGUAGES[language](current())
	const update = () => show(code, codeBlock(fields.map(field => field.secret?.value).filter(secret => secret?.length > MAX_SECRET)
		.reduce((text, secret) => text.replace(secret, `${secret.slice(0, 12)}…`), sample())))
	const renew = () => Promise.all(fields.map(field => field.renew?.())).finally(update)
	const fill = async () => panel.hidden || renew().then(() => show(trouble), error => show(trouble, failure(error)))
	const panel = consoleView(context, operation, fields, {current, renew})
	const toggle = el('button', {type: 'button', class: 'main small', 'aria-expanded': 'false', onclick: () => {
		panel.hidden = !panel.hidden
		toggle.setAttribute('aria-expanded', String(!panel.hidden))
		if (!panel.hidden) panel.querySelector('input, select, textarea, button').focus()
		fill()
	}}, 'Try it')
	const languages = tabs(null, Object.keys(LANGUAGES).map(name => [name, () => {
		language = name
		update()
	}]), language)

	credentials.addEventListener('change', fill, {signal})
	return el('div', {class: 'request-parts', oninput: update, onchange: update},
		el('section', {class: 'card dark', 'aria-label': 'Request sample'},
			el('header', {}, languages, copyButton(() => fill().then(sample))), code,
			(api.hasGateway || body?.choice) && el('footer', {}, body?.choice, api.hasGateway && toggle)),
		trouble, panel)
}
