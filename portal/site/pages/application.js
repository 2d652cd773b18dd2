// One application: its keys, the APIs that it may call, its usage, and its owner.
import {button, confirmation, form} from './action.js'
import {copyButton, el, facts, select, show, soft, table} from './dom.js'
import {apiNames, apisOf, keyEffects, revokedText} from './effects.js'
import {isLive, isOfConsole, keyName, keyTitle, newKey} from './key.js'
import {planNamed, planTitle} from './plans.js'
import {quotaDays} from './quota.js'
import {ask, get, person, portal, store} from './server.js'
import {apiLink, subscriptionsView} from './subscriptions.js'
import {contactForm, ownerView} from './team.js'
import {PLAN_LIMIT_REACHED, planNews, suspensionNews, upgradeView} from './upgrade.js'
import {callsOf, MAX_DAYS, periodOf, readUsage, share, usageView} from './usage.js'
import {apiText, day, DAY_S, moment, now} from './words.js'

const DAYS = 7
const WARN_S = 30 * DAY_S

// ---- usage ----

const apiName = row => row.api ? apiLink({...row, id: row.api}) : `${row.title} ${row.version} (deleted)`

const byApi = report => [el('h3', {}, 'By API'), table('Usage by API', ['API', 'Calls', 'Errors', 'Lowest quota left'], report.rows.map(row =>
	[apiName(row), callsOf(row.calls), callsOf(row.calls) - row.calls.ok, row.lowest ? `${share(row.lowest.remaining, row.lowest.limit)} on ${day(row.lowest.time ?? row.lowest.resets - 1)}` : '–']))]

// Returns how many days the keys and quotas need. A long report is expensive for the bus, so only those without a recent call extend it.
function daysNeeded({keys, subscriptions}, recent) {
	const ageOf = key => Math.floor(now() / DAY_S) - Math.floor((key.issued ?? 0) / DAY_S) + 1
	const idleKeys = keys.filter(key => !isOfConsole(key) && !recent.keys[key.id])
	const idleSubscriptions = subscriptions.filter(({api, status}) => status === 'UNBLOCKED' && !recent.rows.some(row => row.api === api.id))
	return Math.min(Math.max(DAYS, ...idleKeys.map(ageOf), ...idleSubscriptions.map(({api, policy}) => quotaDays(api.plans, policy))), MAX_DAYS)
}

function lookBack(path, application, recent) {
	const days = daysNeeded(application, recent)
	return days > DAYS && recent.days === DAYS ? readUsage(path, days) : recent
}

// ---- keys ----

function expiry(key) {
	if (!key.expires) return 'never'
	return key.expires > now() + WARN_S ? day(key.expires) : el('span', {class: 'bad'}, isLive(key) ? moment(key.expires) : `expired on ${day(key.expires)}`)
}

function lastUsed(key, report) {
	if (!report) return 'not known'
	if (report.keys[key.id]) return moment(report.keys[key.id])
	return key.issued >= report.series[0].from ? 'no program yet' : `not ${periodOf(report)}`
}

function revokeQuestion(key, application) {
	const apis = apiNames(apisOf(key, application))
	return `Revoke ${keyTitle(key)}? Programs that use it are refused${apis && ` at ${apis}`} within 5 seconds.`
}

function keysView(application, report, again) {
	const {id, keys: all} = application
	const nameCell = key => [keyName(key), ' ', key.suffix && el('code', {}, `…${key.suffix}`), key.name && el('div', {class: 'soft'}, key.kind === 'secret' ? 'Secret' : 'API key')]
	const keys = all.filter(key => !isOfConsole(key))
	const consumerKey = (name, type) => {
		const text = keys.find(key => key.consumerKey && key.keyType === type)?.consumerKey
		return text && [name, el('code', {}, text), ' ', copyButton(() => text)]
	}
	if (!keys.length) return soft('It has no key. Add one below.')
	return [facts(consumerKey('Client ID', 'PRODUCTION'), consumerKey('For the sandbox', 'SANDBOX')),
		table('Keys', ['Key', 'Created', 'Expires', 'Last used', 'Action'], keys.map(key => [nameCell(key), key.issued ? day(key.issued) : 'not known', expiry(key), lastUsed(key, report),
			button('Revoke', () => ask('DELETE', portal(`/applications/${id}/keys/${key.id}`)).then(again), revokeQuestion(key, application))])),
		soft('“Try it” in the reference has short-lived credentials of its own. Its calls count as usage, but not as calls of these keys.')]
}

// {type, note}: the choice between production and sandbox, and a note about the APIs that have no sandbox.
function keyTypeField(subscriptions) {
	const without = subscriptions.map(({api}) => api).filter(api => api.lacksSandbox)
	const isUseless = without.length > 0 && without.length === subscriptions.length
	const note = el('div', {'aria-live': 'polite'})
	const showNote = () => show(note, type.value === 'SANDBOX' && without.length > 0 && soft(`A sandbox key gets status 403 from APIs that have no sandbox: ${apiNames(without)}.`))
	const type = el('select', {onchange: showNote}, el('option', {value: 'PRODUCTION'}, 'Production'),
		el('option', {value: 'SANDBOX', disabled: isUseless}, isUseless ? 'Sandbox (its APIs have none)' : 'Sandbox'))
	return {type, note}
}

function keyForm({id, subscriptions}, again) {
	const takesApiKeys = subscriptions.some(({api}) => api.security.includes('apiKey'))
	const name = el('input', {maxlength: 50, placeholder: 'Where it is used'})
	const apis = select({multiple: true}, subscriptions.filter(({api, status}) => status === 'UNBLOCKED' && api.security.includes('apiKey')).map(({api}) => [api.id, apiText(api)]))
	const apisField = el('label', {hidden: true}, 'Only for these APIs (optional)', apis)
	const kind = select({onchange: () => { apisField.hidden = kind.value !== 'apiKey' || apis.length < 2 }}, [['secret', 'Secret, to fetch tokens'], ['apiKey', 'API key']])
	const {type, note} = keyTypeField(subscriptions)
	const days = select({}, [[30, 'In 30 days'], [90, 'In 90 days'], [365, 'In a year'], [0, 'Never']], 365)
	const shown = el('div', {'aria-live': 'polite'}) // stays when the button is pressed again
	return [form([el('label', {}, 'Name of the key', name), takesApiKeys && el('label', {}, 'Kind', kind), el('label', {}, 'Backend', type), el('label', {}, 'Expires', days), apisField], 'Add a key', async () => {
		const apiIds = apis.value ? [...apis.selectedOptions].map(option => option.value) : undefined
		shown.prepend(el('div', {class: 'panel'}, await newKey(id, {kind: kind.value, days: Number(days.value), keyType: type.value, apiIds, name: name.value.trim() || undefined})))
		name.value = ''
		await again()
	}, 'row'), note, shown]
}

// ---- the page ----

function deleteButton(application) {
	const {id, name, keys, subscriptions} = application
	const warnings = subscriptions.filter(({api, policy}) => planNamed(api.plans, policy)?.onePerOwner).map(({api, policy}) =>
		` A new application may have to wait a whole period of the quota for the plan ${planTitle(api.plans, policy)} of ${api.title}. If you only need a new key, add one here.`)
	const question = [el('p', {}, `Delete ${name}? All its keys and tokens are revoked.`, el('strong', {}, warnings)), keyEffects(keys, key => revokedText(apisOf(key, application)))]
	const remove = () => ask('DELETE', store(`/applications/${id}`)).then(() => location.assign('/devportal/applications'))
	return button('Delete this application', () => confirmation('Delete this application', question, remove))
}

export async function applicationPage(main, id) {
	const path = `/applications/${id}`
	const [application, who] = await Promise.all([get(portal(path)), person()])
	const usage = readUsage(path, DAYS)
	const report = await usage.then(recent => lookBack(path, application, recent)).catch(() => null)
	const owner = el('div', {})
	const keys = el('div', {})
	const subscriptions = el('div', {})
	const again = () => get(portal(path)).then(fill)
	const news = el('div', {})
	const foot = el('div', {class: 'foot'})
	const upgrades = [] // [element, id of the API], beside each 429 of a plan
	let shown
	const showUpgrade = ([place, api]) => show(place, shown.subscriptions.filter(subscription => subscription.api.id === api).map(subscription => upgradeView(subscription, again)))
	function action(row, code) {
		if (code !== PLAN_LIMIT_REACHED) return null
		upgrades.push([el('div', {}), row.api])
		showUpgrade(upgrades.at(-1))
		return upgrades.at(-1)[0]
	}
	function fill(current) {
		shown = current
		upgrades.forEach(showUpgrade)
		show(news, suspensionNews(current), current.subscriptions.map(planNews))
		show(keys, keysView(current, report, again))
		show(subscriptions, subscriptionsView(current, report?.rows, again))
		show(foot, deleteButton(current))
		show(owner, ownerView(current, who, again), contactForm(current))
	}
	fill(application)
	show(main, el('h1', {}, application.name), news,
		el('h2', {}, 'Keys'), soft('To replace a key without an outage: add a second one, give it to your program, and revoke the first when it makes no more calls.'),
		keys, keyForm(application, again),
		el('h2', {}, 'Subscriptions'), subscriptions,
		usageView({path, days: DAYS, first: usage, column: 'API', nameOf: apiName, details: byApi, action, empty: 'No calls in this period. A call is counted within half a minute.'}),
		el('h2', {}, 'Owner and contact'), owner,
		foot)
	return application.name
}
