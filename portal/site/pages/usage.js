// Calls over time, and errors with their remedies.
import {failure} from './action.js'
import {remedy} from './codes.js'
import {el, select, show, soft, table} from './dom.js'
import {get, portal} from './server.js'
import {counted, day, DAY_S, moment, now} from './words.js'

const OUTCOMES = {ok: 'Succeeded', request: 'Your request', gateway: 'Gateway', backend: 'Backend'}
const PERIODS = [[2, 'Yesterday and today'], [7, '7 days'], [30, '30 days'], [90, '90 days']]
const LATEST_ERRORS = 20

export const MAX_DAYS = 90

export const sum = numbers => numbers.reduce((all, n) => all + n, 0)
export const callsOf = counts => sum(Object.keys(OUTCOMES).map(outcome => counts[outcome]))
export const readUsage = (path, days) => get(portal(`${path}/usage?days=${days}`))

// Names the period of a report, which is shorter than requested if the statistics do not reach back so far.
export const periodOf = ({days}) => days === 1 ? 'today' : `in ${days} days`

export const share = (remaining, limit) => `${remaining.toLocaleString('en')} of ${limit.toLocaleString('en')}`

export function quotaText(quota) {
	if (!quota) return 'no limit'
	return quota.resets > now() ? `${share(quota.remaining, quota.limit)} until ${moment(quota.resets)}` : share(quota.limit, quota.limit)
}

function chart(series, names) {
	const when = series.length > 1 && series[1].from - series[0].from < DAY_S ? moment : day
	const most = Math.max(...series.map(callsOf))
	const part = (point, outcome) => {
		const element = el('div', {class: outcome})
		element.style.height = `${100 * point[outcome] / most}%`
		return point[outcome] > 0 && element
	}
	const outcomes = Object.keys(names)
	return [
		el('dl', {class: 'figures'}, outcomes.map(outcome => el('div', {class: outcome}, el('dt', {}, outcome === 'ok' ? names.ok : `Errors: ${names[outcome].toLowerCase()}`),
			el('dd', {}, sum(series.map(point => point[outcome])).toLocaleString('en'))))),
		el('p', {class: 'axis soft'}, `${counted(most, 'call')} ${when === day ? 'a day' : 'an hour'}`),
		el('div', {class: 'chart', role: 'img', 'aria-label': 'Calls over time; the table below has the numbers'},
			series.map(point => el('div', {title: `${when(point.from)}: ${counted(callsOf(point), 'call')}`}, outcomes.map(outcome => part(point, outcome))))),
		el('p', {class: 'axis soft'}, el('span', {}, day(series[0].from)), el('span', {}, 'today')),
		el('details', {}, el('summary', {}, 'The chart as a table'), table('Calls over time', ['From', ...Object.values(names)],
			series.filter(callsOf).reverse().map(point => [when(point.from), ...outcomes.map(outcome => point[outcome])]))),
	]
}

function errors(rows, names, column, nameOf, action) {
	const lines = rows.flatMap(row => Object.entries(row.errors).map(([error, n]) => {
		const [where, status, code] = error.split(' ')
		return status ? [nameOf(row), names[where], Number(code) ? `${status}, code ${code}` : status, n, [remedy(Number(status), Number(code)), action?.(row, Number(code))]] : [nameOf(row), '', 'others', n, '']
	})).sort((x, y) => y[3] - x[3])
	return lines.length > 0 && [el('h3', {}, 'Errors'), table('Errors', [column, 'Cause', 'Status', 'Calls', 'What the caller can do'], lines.slice(0, 100))]
}

// The gateway sends the id of one call for each operation, status and period.
// Beyond the latest errors, each row keeps the latest one of each kind, so that a frequent error hides no other.
function recentErrors(rows, column, nameOf) {
	const isLatestOfKind = (error, {recent}) => error === recent.find(({status, fault}) => status === error.status && fault === error.fault)
	const all = rows.flatMap(row => (row.recent ?? []).map(error => ({...error, row, isLatestOfKind: isLatestOfKind(error, row)})))
		.sort((x, y) => y.time - x.time).filter((error, i) => i < LATEST_ERRORS || error.isLatestOfKind).slice(0, 100)
	return all.length > 0 && [el('h3', {}, 'Recent errors'), table('Recent errors', ['Time', column, 'Operation', 'Status', 'Calls', 'Request id of one'], all.map(({row, time, operation, status, fault, calls, requestId}) =>
		[moment(time), nameOf(row), operation ?? '–', fault ? `${status}, code ${fault}` : String(status), calls, requestId ? el('code', {}, requestId) : '–']))]
}

function tools(rows, column, nameOf) {
	const lines = rows.flatMap(row => Object.entries(row.tools ?? {}).map(([tool, n]) => [el('code', {}, tool), nameOf(row), n])).sort((x, y) => y[2] - x[2])
	return lines.length > 0 && [el('h3', {}, 'By tool'), table('Usage by tool', ['Tool', column, 'Calls'], lines.slice(0, 100))]
}

// first: the promise of the report for so many days. A row is named by nameOf, in that column; details(report) adds tables, action(row, code) a button to an error.
export function usageView({path, days, first, column, nameOf, details, action, empty, request = OUTCOMES.request}) {
	const names = {...OUTCOMES, request}
	const place = el('div', {})
	const fill = (promise, requested) => {
		const own = el('div', {}, soft('Loading…'))
		show(place, own)
		promise.then(report => show(own, report.days < requested && soft(`The statistics reach back only to ${day(report.series[0].from)}.`),
			report.rows.length ? [chart(report.series, names), details(report), tools(report.rows, column, nameOf), errors(report.rows, names, column, nameOf, action),
			recentErrors(report.rows, column, nameOf)] : soft(empty)),
			error => show(own, failure(error)))
	}
	fill(first, days)
	return el('section', {'aria-label': 'Usage'},
		el('div', {class: 'heading'}, el('h2', {}, 'Usage'), select({'aria-label': 'Period', onchange: event => fill(readUsage(path, event.target.value), Number(event.target.value))}, PERIODS, days)), place)
}
