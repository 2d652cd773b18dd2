// All owners of applications, for publishers: their plans, their calls in a month, and suspensions.
import {button, confirmation, failure} from './action.js'
import {el, select, show, soft, table} from './dom.js'
import {reasonField} from './plans.js'
import {requirePublisher} from './publisher.js'
import {ask, get, portal} from './server.js'
import {ownerCell, reasonView} from './subscribers.js'
import {ownerText} from './team.js'
import {sum} from './usage.js'
import {day, SUBSCRIPTION_STATES} from './words.js'

const MAX_ROWS = 200

function monthOption(monthsAgo) {
	const today = new Date()
	const first = new Date(Date.UTC(today.getUTCFullYear(), today.getUTCMonth() - monthsAgo))
	return [first.toISOString().slice(0, 7), first.toLocaleDateString('en-GB', {month: 'long', year: 'numeric', timeZone: 'UTC'})]
}

const plansCell = subscriptions => subscriptions.length ? el('ul', {}, subscriptions.map(({api, title, version, plan, planTitle, application, status}) =>
	el('li', {}, el('a', {href: `/devportal/publisher/${api}`}, `${title} ${version}`), `: ${planTitle ?? plan}`,
		el('div', {class: 'soft'}, application, status !== 'UNBLOCKED' && ` (${SUBSCRIPTION_STATES[status]})`)))) : '–'

const stateCell = suspension => suspension ? [el('span', {class: 'mark warn'}, 'Suspended'),
	el('div', {class: 'soft'}, `by ${suspension.user} on ${day(Date.parse(suspension.since) / 1000)}`), reasonView(suspension.reason)] : 'Active'

function suspensionButton({owner, suspension}, again) {
	if (suspension) return button('Resume', () => ask('POST', portal('/customers/resume'), {owner}).then(again))
	return button('Suspend', () => {
		const reason = reasonField('Reason, which the customer reads')
		return confirmation('Suspend', [el('h2', {}, `Suspend ${ownerText(owner)}?`),
			el('p', {}, 'All APIs refuse their keys and tokens within 5 seconds. The same keys work again when you resume.'), reason.view],
		() => ask('POST', portal('/customers/suspend'), {owner, reason: reason.read()}).then(again))
	})
}

export async function customersPage(main) {
	await requirePublisher()
	const search = el('input', {type: 'search', oninput: showList})
	const month = select({onchange: readMonth}, [0, 1, 2].map(monthOption))
	const download = el('a', {class: 'main'}, 'Download CSV')
	const notes = el('div', {'aria-live': 'polite'})
	const list = el('div', {})
	let customers = []
	let usage = null // rows by owner

	function showList() {
		const count = (owner, column) => usage ? sum((usage.get(owner) ?? []).map(row => row[column])) : '–'
		const listed = new Set(customers.map(({owner}) => owner))
		const former = [...usage ?? []].filter(([owner]) => !listed.has(owner)).map(([owner, [{email}]]) => ({owner, email, subscriptions: []}))
		const found = [...customers, ...former].filter(({owner, email}) => `${owner} ${email ?? ''}`.toLowerCase().includes(search.value.trim().toLowerCase()))
			.sort((x, y) => x.owner.localeCompare(y.owner))
		show(list, found.length ? table('Customers', ['Customer', 'Plans', 'Calls', 'Succeeded', 'State', 'Action'], found.slice(0, MAX_ROWS).map(customer =>
			[ownerCell({...customer, contact: customer.email}), plansCell(customer.subscriptions), count(customer.owner, 'calls'), count(customer.owner, 'succeeded'),
				stateCell(customer.suspension), suspensionButton(customer, readCustomers)])) : soft('No customer was found. People appear here with their first application.'),
		found.length > MAX_ROWS && soft(`These are the first ${MAX_ROWS} of ${found.length.toLocaleString('en')}. Search for the others.`))
	}

	async function readCustomers() {
		({customers} = await get(portal('/customers')))
		showList()
	}

	async function readMonth() {
		const chosen = month.value
		Object.assign(download, {href: portal(`/usage/${chosen}.csv`), download: `usage-${chosen}.csv`})
		const {rows, missing, error} = await get(portal(`/usage/${chosen}`)).catch(error => ({error}))
		if (chosen !== month.value) return
		usage = rows && Map.groupBy(rows, row => row.owner)
		show(notes, error ? failure(error) : missing.length > 0 && el('p', {class: 'panel'}, el('strong', {}, 'This month is not complete. '), missing.join(' ')))
		showList()
	}

	await Promise.all([readCustomers(), readMonth()])
	show(main, el('h1', {}, 'Customers'),
		el('form', {class: 'row', onsubmit: event => event.preventDefault()}, el('label', {}, 'Name or address', search), el('label', {}, 'Calls in', month), download), notes, list)
	return 'Customers'
}
