// One API for its publisher: state, access, plans, subscribers, usage, and what a change would break.
import {form} from './action.js'
import {el, select, show, soft, table} from './dom.js'
import {joinView} from './join.js'
import {stateView} from './lifecycle.js'
import {requirePublisher} from './publisher.js'
import {ask, get, getAll, isGlobalPublisher, portal, publisher} from './server.js'
import {callerName, plansView, subscriberOf, subscribersView} from './subscribers.js'
import {callsOf, periodOf, readUsage, sum, usageView} from './usage.js'
import {apiHeading, apiText, counted, operationName} from './words.js'

const DAYS = 7

const yesterdayOf = row => sum(Object.values(row.yesterday))

// ---- access ----

function settingsForm(id, settings, again) {
	const roles = el('input', {value: settings.audience.roles.join(', '), required: true})
	const groups = el('label', {}, 'Groups, separated by commas', roles)
	const showGroups = () => { groups.hidden = roles.disabled = visibility.value !== 'roles' }
	const visibility = select({onchange: showGroups}, [['public', 'Everybody'], ['signedIn', 'People who have signed in'], ['roles', 'Members of some groups']], settings.audience.visibility)
	const approval = select({}, [['', 'Work at once'], ['yes', 'Wait for approval']], settings.approval ? 'yes' : '')
	showGroups()
	return form([el('label', {}, 'Visible to', visibility), groups, el('label', {}, 'New subscriptions', approval)], 'Save', async () => {
		const audience = {visibility: visibility.value, roles: roles.disabled ? [] : roles.value.split(',').map(role => role.trim()).filter(Boolean)}
		await ask('PATCH', portal(`/apis/${id}/settings`), {audience, approval: approval.value === 'yes'})
		await again()
		return el('p', {}, 'Saved. Existing subscriptions stay as they are.')
	}, 'row')
}

// ---- callers ----

const byApplication = ({rows}) => [el('h3', {}, 'By application'), table('Usage by application', ['Application', 'Yesterday', 'Calls', 'Errors', 'Operations'], rows.map(row =>
	[callerName(row), yesterdayOf(row), callsOf(row.calls), callsOf(row.calls) - row.calls.ok,
		el('ul', {}, Object.entries(row.operations).map(([operation, n]) => el('li', {}, el('code', {}, operation), `: ${n.toLocaleString('en')}`)))]).sort((x, y) => y[2] - x[2]))]

function byClient({rows}) {
	const lines = rows.flatMap(row => Object.entries(row.clients ?? {})).flatMap(([operation, clients]) => Object.entries(clients).map(([name, n]) => [name, el('code', {}, operation), n]))
	return lines.length > 0 && [el('h3', {}, 'By OpenID client and consumer'), table('Usage by client', ['Client', 'Operation', 'Calls'], lines.sort((x, y) => y[2] - x[2]).slice(0, 100))]
}

function impactForm(id) {
	const file = el('input', {type: 'file', required: true})
	return form(el('label', {}, 'New OpenAPI document', file), 'Compare', async () => {
		const body = new FormData()
		body.append('file', file.files[0])
		const {days, removed} = await ask('POST', portal(`/apis/${id}/impact?days=${DAYS}`), body)
		if (!removed.length) return el('p', {}, 'It removes no operation.')
		return [el('p', {}, `It removes ${counted(removed.length, 'operation')}.`), table('Removed operations', ['Operation', 'Called by', 'Yesterday', `Calls ${periodOf({days})}`], removed.flatMap(operation =>
			operation.callers.length ? operation.callers.map(caller => [operationName(operation), callerName(caller), caller.yesterday, caller.calls]) : [[operationName(operation), 'nobody', 0, 0]]))]
	}, 'row')
}

// ---- the page ----

export async function managePage(main, id) {
	const who = await requirePublisher()
	const path = `/apis/${id}`
	const settings = await get(portal(`${path}/settings`))
	const state = el('div', {})
	const subscribers = el('div', {})
	let api
	async function fill() {
		const [current, lifecycle, items] = await Promise.all([get(portal(path)), get(publisher(`${path}/lifecycle-state`)), getAll(publisher(`/subscriptions?apiId=${id}`))])
		const all = items.map(subscriberOf)
		api = current
		show(state, apiHeading(api), el('p', {}, el('a', {href: `/devportal${path}`}, 'The page that developers see')), el('h2', {}, 'State'), stateView(api, lifecycle, all, fill))
		show(subscribers, el('h2', {}, 'Plans'), plansView(api, all), el('h2', {}, 'Subscribers'), subscribersView(api, all, fill, who))
	}
	const [join] = await Promise.all([isGlobalPublisher(who) && joinView(id), fill()])
	show(main, state, join,
		el('h2', {}, 'Settings'), settingsForm(id, settings, fill),
		subscribers,
		usageView({path, days: DAYS, first: readUsage(path, DAYS), column: 'Application', nameOf: callerName, details: report => [byApplication(report), byClient(report)], request: 'Request', empty: 'No calls in this period.'}),
		api.operations.length > 0 && [el('h2', {}, 'Before you change it'),
			soft('See which operations a new document removes, and which applications call them. Base path, parameters and schemas are not compared. Nothing is changed.'), impactForm(id)])
	return `Manage ${apiText(api)}`
}
