// One API for its publisher: state, access, subscribers, usage, and what a change would break.
import {button, confirmation, form} from './action.js'
import {el, select, show, soft, table} from './dom.js'
import {decisions, requirePublisher} from './publisher.js'
import {ask, get, getAll, portal, publisher} from './server.js'
import {callsOf, readUsage, sum, usageView} from './usage.js'
import {apiHeading, counted, DAY_S, operationName, SUBSCRIPTION_STATES} from './words.js'

const DAYS = 7

// state: [the button that leads to it, what it means]
const STATES = {
	PUBLISHED: ['Publish', 'People can find it and subscribe.'],
	PROTOTYPED: ['Mark as prototype', 'People can find it and subscribe; it is marked as a prototype.'],
	CREATED: ['Unpublish', 'Only publishers see it. Existing keys work.'],
	DEPRECATED: ['Deprecate', 'It takes no new subscribers, and responses have a Deprecation header. The only next state is retired.'],
	BLOCKED: ['Block', 'Calls with a key are refused until it is published again.'],
	RETIRED: ['Retire', 'Calls with a key are refused. This cannot be undone here.'],
}

const callerName = row => row.name ? `${row.name} (${row.owner})` : row.application === 'others' ? 'Callers without a key of this portal' : 'A deleted application'
const yesterdayOf = row => sum(Object.values(row.yesterday))

// ---- state and access ----

function callersText({rows}) {
	const lines = [...rows].sort((x, y) => callsOf(y.calls) - callsOf(x.calls))
		.map(row => `${callerName(row)}: ${counted(yesterdayOf(row), 'call')} yesterday, ${callsOf(row.calls)} in ${DAYS} days`)
	if (!lines.length) return `It had no calls in ${DAYS} days.`
	return ['It is in use:', ...lines.slice(0, 10), lines.length > 10 ? `and ${lines.length - 10} more` : ''].join('\n')
}

function stateView(api, {availableTransitions}, again) {
	const change = ({event, targetState}) => async () => {
		const [verb, meaning] = STATES[targetState]
		const act = () => ask('POST', publisher(`/apis/change-lifecycle?apiId=${api.id}&action=${encodeURIComponent(event)}`), {}).then(again)
		if (!['DEPRECATED', 'BLOCKED', 'RETIRED'].includes(targetState)) return act()
		const callers = await readUsage(`/apis/${api.id}`, DAYS).then(callersText, () => 'Its usage cannot be read now.')
		return confirmation(verb, [el('h2', {}, `${verb} ${api.title} ${api.version}?`), el('p', {}, meaning), el('p', {class: 'lines'}, callers)], act)
	}
	const steps = Object.keys(STATES).map(state => state !== api.state && availableTransitions.find(step => step.targetState === state)).filter(Boolean)
	return [el('p', {}, `It is ${api.state.toLowerCase()}. ${STATES[api.state][1]}`), el('div', {class: 'row'}, steps.map(step => button(STATES[step.targetState][0], change(step))))]
}

function settingsForm(id, settings, again) {
	const roles = el('input', {value: settings.audience.roles.join(', '), required: true})
	const groups = el('label', {}, 'Groups, separated by commas', roles)
	const showGroups = () => { groups.hidden = roles.disabled = visibility.value !== 'roles' }
	const visibility = select({onchange: showGroups}, [['public', 'Everybody'], ['signedIn', 'People who have signed in'], ['roles', 'Members of some groups']], settings.audience.visibility)
	const approval = select({}, [['', 'Work at once'], ['yes', 'Wait for approval']], settings.approval ? 'yes' : '')
	const sunset = el('input', {type: 'date', value: settings.sunset, min: !settings.sunset && new Date(Date.now() + DAY_S * 1000).toISOString().slice(0, 10)})
	showGroups()
	return form([el('label', {}, 'Visible to', visibility), groups, el('label', {}, 'New subscriptions', approval), el('label', {}, 'End date, once deprecated', sunset)], 'Save', async () => {
		const audience = {visibility: visibility.value, roles: roles.disabled ? [] : roles.value.split(',').map(role => role.trim()).filter(Boolean)}
		await ask('PATCH', portal(`/apis/${id}/settings`), {audience, approval: approval.value === 'yes', sunset: sunset.value})
		await again()
		return el('p', {}, 'Saved. Existing subscriptions stay as they are.')
	}, 'row')
}

// ---- callers ----

function subscribersView(all, again) {
	if (!all.length) return soft('Nobody has subscribed yet. People do that with “Get a key” on the page of the API.')
	return table('Subscribers', ['Application', 'Owner', 'Tier', 'State', 'Action'], all.map(({subscriptionId, applicationInfo: {name, owner}, throttlingPolicy, subscriptionStatus}) =>
		[name, owner, throttlingPolicy, SUBSCRIPTION_STATES[subscriptionStatus], decisions(subscriptionId, subscriptionStatus, name, again)]))
}

const byApplication = ({rows}) => [el('h3', {}, 'By application'), table('Usage by application', ['Application', 'Yesterday', 'Calls', 'Errors', 'Operations'], rows.map(row =>
	[callerName(row), yesterdayOf(row), callsOf(row.calls), callsOf(row.calls) - row.calls.ok,
		el('ul', {}, Object.entries(row.operations).map(([operation, n]) => el('li', {}, el('code', {}, operation), `: ${n.toLocaleString('en')}`)))]).sort((x, y) => y[2] - x[2]))]

function impactForm(id) {
	const file = el('input', {type: 'file', required: true})
	return form(el('label', {}, 'New OpenAPI document', file), 'Compare', async () => {
		const body = new FormData()
		body.append('file', file.files[0])
		const {removed} = await ask('POST', portal(`/apis/${id}/impact?days=${DAYS}`), body)
		if (!removed.length) return el('p', {}, 'It removes no operation.')
		return [el('p', {}, `It removes ${counted(removed.length, 'operation')}.`), table('Removed operations', ['Operation', 'Called by', 'Yesterday', `In ${DAYS} days`], removed.flatMap(operation =>
			operation.callers.length ? operation.callers.map(caller => [operationName(operation), callerName(caller), caller.yesterday, caller.calls]) : [[operationName(operation), 'nobody', 0, 0]]))]
	}, 'row')
}

// ---- the page ----

export async function managePage(main, id) {
	await requirePublisher()
	const path = `/apis/${id}`
	const settings = await get(portal(`${path}/settings`))
	const state = el('div', {})
	const subscribers = el('div', {})
	let api
	async function fill() {
		const [current, lifecycle, all] = await Promise.all([get(portal(path)), get(publisher(`${path}/lifecycle-state`)), getAll(publisher(`/subscriptions?apiId=${id}`))])
		api = current
		show(state, apiHeading(api), el('p', {}, el('a', {href: `/devportal${path}`}, 'The page that developers see')), el('h2', {}, 'State'), stateView(api, lifecycle, fill))
		show(subscribers, subscribersView(all, fill))
	}
	await fill()
	show(main, state,
		el('h2', {}, 'Settings'), settingsForm(id, settings, fill),
		el('h2', {}, 'Subscribers'), subscribers,
		usageView({path, days: DAYS, first: readUsage(path, DAYS), column: 'Application', nameOf: callerName, details: byApplication, request: 'Request', empty: 'No calls in this period.'}),
		api.operations.length > 0 && [el('h2', {}, 'Before you change it'),
			soft('See which operations a new document removes, and which applications call them. Base path, parameters and schemas are not compared. Nothing is changed.'), impactForm(id)])
	return `Manage ${api.title} ${api.version}`
}
