// From nothing to a key: application, subscription, secret. Each step is taken only if it is missing.
import {button, form, registrationLink} from './action.js'
import {codeBlock} from './code.js'
import {copyButton, el, facts, select, show, soft} from './dom.js'
import {hasPlans, planNamed, planSelect, reasonField} from './plans.js'
import {ask, get, getAll, person, portal, signInLink, store} from './server.js'
import {createApplication, groupOf, ownerFields, ownerText} from './team.js'
import {DAY_S, now} from './words.js'

const DEFAULT_NAME = 'My application'
const DEFAULT_DAYS = 365
const CONSOLE_S = 600
const OBSTACLES = {
	ON_HOLD: 'A publisher has to approve the subscription first. Come back then to get the key.',
	REJECTED: 'A publisher has declined the subscription. To ask again, unsubscribe on the page of the application first.',
}

export const isLive = key => !key.expires || key.expires > now()
export const isOfConsole = key => key.kind === 'apiKey' && key.expires - key.issued === CONSOLE_S
export const isInUse = key => isLive(key) && !isOfConsole(key)
export const takesTokens = ways => ways.includes('jwt') || ways.includes('oauth')

export function keyName(key) {
	const name = key.name ?? (key.kind === 'secret' ? `Secret ${key.id.split('.')[1]}` : key.suffix ? 'API key' : `API key with id …${key.id.slice(-4)}`)
	return key.keyType === 'SANDBOX' ? `${name} (sandbox)` : name
}

export const keyTitle = key => key.suffix ? `${keyName(key)} …${key.suffix}` : keyName(key)

export const tokenCommand = ({url, selfSigned}, scopes) => [`curl${selfSigned ? ' -k' : ''} ${url}`, '-u "$CLIENT_ID:$CLIENT_SECRET"', '-d grant_type=client_credentials',
	scopes.length > 0 && `-d 'scope=${scopes.join(' ').replaceAll("'", '%27')}'`].filter(Boolean).join(' \\\n  ')

const scopesOf = api => [...new Set(api.operations.flatMap(operation => operation.scopes ?? []))]
const copyable = value => [el('code', {}, value.length > 60 ? `${value.slice(0, 36)}…${value.slice(-4)}` : value), ' ', copyButton(() => value)]
export const issueApiKey = async (application, seconds, apiIds, type = 'PRODUCTION', name) =>
	(await ask('POST', store(`/applications/${application}/api-keys/${type}/generate`), {validityPeriod: seconds, name, apiIds})).apikey

// {accessToken, validityTime} with all scopes of the API. Without seconds, it lasts as long as those of programs.
export const issueToken = (application, api, seconds) =>
	ask('POST', store(`/applications/${application}/keys/PRODUCTION/generate-token`), {validityPeriod: seconds, scopes: scopesOf(api), apiIds: [api.id]})

// Makes a key of kind 'secret' or 'apiKey', and returns the only view that there will be of it. days 0: no end.
export async function newKey(application, {kind, days, keyType, name, apiIds, scopes = []}) {
	const once = noun => el('p', {}, el('strong', {}, `Copy the ${noun} now: it is not shown again.`), days > 0 && ` It expires in ${days} days.`)
	if (kind === 'apiKey') return [once('API key'), facts(['API key', copyable(await issueApiKey(application, days * DAY_S || -1, apiIds, keyType, name))])]
	const service = await get(portal('/token-service'))
	const {consumerKey, consumerSecret} = await ask('POST', portal(`/applications/${application}/keys`), {keyType, validityDays: days, name})
	return [once('secret'), facts(['Client ID', copyable(consumerKey)], ['Client secret', copyable(consumerSecret)]),
		soft('Your program exchanges both for an access token, and sends that token with each call:'), codeBlock(tokenCommand(service, scopes))]
}

// Short-lived credentials for the consoles of one API. Event "change": they are another application's now.
export class Credentials extends EventTarget {
	#api
	#kept = {}
	application = null

	constructor(api) {
		super()
		this.#api = api
	}

	use(application) {
		this.application = application
		this.#kept = {}
		this.dispatchEvent(new Event('change'))
	}

	// kind: 'token' or 'apiKey'. Undefined without an application.
	async get(kind) {
		const kept = this.#kept
		if (this.application && !(kept[kind]?.until > now())) kept[kind] = {until: now() + CONSOLE_S / 2, text: await this.#issue(kind)}
		return kept[kind]?.text
	}

	async #issue(kind) {
		if (kind === 'apiKey') return issueApiKey(this.application, CONSOLE_S, [this.#api.id])
		return (await issueToken(this.application, this.#api, CONSOLE_S)).accessToken
	}
}

const kindFor = api => api.takesPortalTokens ? 'secret' : 'apiKey'
const keysOf = (application, kind) => application.keys.filter(key => key.kind === kind && key.keyType === 'PRODUCTION' && isInUse(key))
const covers = (key, api) => key.kind === 'secret' || key.apis.some(({id}) => id === api.id)
const hasKey = (application, api, kind = kindFor(api)) => keysOf(application, kind).some(key => covers(key, api))
const newKeyFor = (application, api, kind) => newKey(application.id, {kind, days: DEFAULT_DAYS, keyType: 'PRODUCTION', apiIds: [api.id], scopes: scopesOf(api)})
const obstacle = status => el('p', {}, OBSTACLES[status] ?? 'A publisher has blocked the subscription. Ask them why.')
const ready = application => el('p', {}, 'Requests from this page are sent as ', el('a', {href: `/devportal/applications/${application.id}`}, application.name), '.')

// Returns a sentence if the API accepts API keys, and the application has some, but none for this API.
function coverageGap(application, api) {
	const titles = keysOf(application, 'apiKey').map(keyTitle)
	if (!titles.length || !api.security.includes('apiKey') || hasKey(application, api, 'apiKey')) return null
	return el('p', {}, `${new Intl.ListFormat('en').format(titles)} ${titles.length > 1 ? 'do' : 'does'} not cover this API, because an API key covers only the APIs that it was created for.`)
}

// Explains a coverageGap. Where “Get a key” creates a secret, a second button creates the API key, and adds it to newKeys.
function coverageOffer(application, api, newKeys) {
	const gap = coverageGap(application, api)
	if (!gap || kindFor(api) === 'apiKey') return gap
	const offer = el('div', {}, gap, button('Create an API key for this API', async () => {
		newKeys.append(...await newKeyFor(application, api, 'apiKey'))
		offer.remove()
	}))
	return offer
}

// Returns the view of the application's state. If a key is created, newKeys shows it.
async function getKey(api, id, choice, credentials, newKeys) {
	const read = () => get(portal(`/applications/${id}`))
	const known = (await read()).subscriptions.find(subscription => subscription.api.id === api.id)
	const {status} = known ?? await ask('POST', store('/subscriptions'), {applicationId: id, apiId: api.id, ...choice})
	if (status !== 'UNBLOCKED') return obstacle(status)
	const application = await read() // a key from an earlier subscription covers the new one
	const hadKey = hasKey(application, api)
	const noun = kindFor(api) === 'secret' ? 'client secret' : 'key'
	if (!hadKey) show(newKeys, await newKeyFor(application, api, kindFor(api)))
	credentials.use(id)
	localStorage.setItem(choiceName(api), id)
	return [ready(application), hadKey && soft(`It has a ${noun} already. If you do not have that ${noun}, add another on the page of the application.`), coverageOffer(application, api, newKeys)]
}

const choiceName = api => `application-for-${api.id}`

// Prefers the application that was last chosen in this browser, so that a reload never moves requests to another one.
function chosenSubscription(api, subscriptions) {
	const chosen = localStorage.getItem(choiceName(api))
	return subscriptions.find(({applicationId}) => applicationId === chosen) ?? subscriptions.find(({status}) => status === 'UNBLOCKED') ?? subscriptions[0]
}

// Somebody who comes back can send at once.
async function resume(api, subscription, credentials, newKeys) {
	if (subscription.status !== 'UNBLOCKED') return [obstacle(subscription.status), subscription.status === 'REJECTED' && subscription.decision?.reason && el('p', {class: 'lines reason'}, subscription.decision.reason)]
	const application = await get(portal(`/applications/${subscription.applicationId}`))
	const offer = coverageOffer(application, api, newKeys)
	if (!hasKey(application, api)) return [el('p', {}, `${application.name} is subscribed${offer ? '' : ', and has no key yet'}.`), offer]
	credentials.use(application.id)
	return [ready(application), offer]
}

// Null if the API needs no credentials.
function otherCredentials({operations, security, plans}) {
	const issuers = [...new Set(operations.flatMap(operation => operation.issuers ?? []))]
	if (!issuers.length && !security.includes('basic')) return null
	return el('p', {}, `The gateway of this API does not accept the portal’s keys and tokens, so you cannot get a key${hasPlans(plans) ? ' or choose a plan' : ''} here. `,
		issuers.length ? `Tokens come from ${issuers.join(' or ')}.` : 'Ask the publisher for a user name and password.')
}

// Null if there is nothing to get or to explain.
export async function keyPanel(api, credentials) {
	const isOpen = ['PUBLISHED', 'PROTOTYPED'].includes(api.state)
	if (!api.hasGateway || !(isOpen || api.state === 'DEPRECATED')) return null
	if (!api.takesPortalTokens && !api.security.includes('apiKey')) return otherCredentials(api)
	if (!await person()) {
		const link = el('a', {class: 'main small', href: signInLink(), onclick: () => { link.href = signInLink() }}, isOpen ? 'Get a key' : 'Sign in')
		return el('div', {class: 'heading'}, el('p', {}, 'Sign in to send requests from this page. ', isOpen && await registrationLink()), link)
	}
	const [own, subscriptions] = await Promise.all([getAll(store('/applications?')), getAll(store(`/subscriptions?apiId=${api.id}`))])
	const known = chosenSubscription(api, subscriptions)
	const secret = el('div', {}) // stays when the button is pressed again
	const state = el('div', {}, known ? await resume(api, known, credentials, secret) : api.approval && soft('A publisher approves each subscription to this API.'))
	if (!isOpen && subscriptions.length < 2) return known && [state, secret]

	const name = el('input', {value: own.length ? '' : DEFAULT_NAME, maxlength: 70, required: true})
	const fields = ownerFields(await person())
	const naming = [el('label', {}, 'Name of the application', name), ...fields.labels]
	const plan = planSelect(api.plans)
	const planning = el('label', {class: 'wide'}, 'Plan', plan)
	const reason = reasonField('What do you need it for? The publisher reads this.')
	const subscribed = new Set(subscriptions.map(subscription => subscription.applicationId))
	const showFields = () => {
		for (const label of naming) label.hidden = label.lastChild.disabled = choice.value !== ''
		planning.hidden = api.plans.length < 2 || subscribed.has(choice.value)
		reason.view.hidden = !planNamed(api.plans, plan.value)?.approval || subscribed.has(choice.value)
	}
	const optionOf = ({applicationId, name, owner}) => [applicationId, groupOf(owner) ? `${name} (${ownerText(owner)})` : name]
	const options = isOpen ? [...own.map(optionOf), ['', 'A new one']] : own.filter(({applicationId}) => subscribed.has(applicationId)).map(optionOf)
	const choice = select({onchange: showFields}, options, known?.applicationId)
	const summary = el('summary', {})
	const fold = () => {
		details.open = !credentials.application
		show(summary, credentials.application ? 'Use another application' : 'Your key')
	}
	const details = el('details', {}, summary, form([el('label', {hidden: !own.length}, 'Application', choice), naming, planning, reason.view], 'Get a key', async () => {
		if (!choice.value) {
			choice.prepend(el('option', {value: await createApplication({name: name.value.trim(), ...fields.read()})}, name.value))
			choice.selectedIndex = 0
			choice.parentElement.hidden = false
			showFields()
		}
		const text = await getKey(api, choice.value, {throttlingPolicy: plan.value, reason: reason.read()}, credentials, secret)
		subscribed.add(choice.value)
		showFields()
		show(state, text)
		fold()
	}, 'row'))
	plan.addEventListener('change', showFields)
	showFields()
	fold()
	return [el('div', {'aria-live': 'polite'}, state, secret), details]
}
