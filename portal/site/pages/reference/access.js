// The caller's own access, beside each view: the key, the remaining quota, and the calls of this operation.
import {el, facts, show} from '../dom.js'
import {keyPanel} from '../key.js'
import {callsOf, quotaText, readUsage} from '../usage.js'
import {counted} from '../words.js'

const DAYS = 7

// {view(operation), refresh()}. There is one card, so a new secret stays visible from one view to the next.
export function accessCard(api, credentials) {
	const key = el('div', {})
	const usage = el('div', {})
	const card = el('section', {class: 'card', 'aria-label': 'Your access', hidden: true}, el('div', {class: 'inside'}, key, usage))
	let row // of the usage report; null: no calls; undefined: not known
	let operation

	function showUsage() {
		const calls = operation ? row?.operations[`${operation.method} ${operation.path}`] ?? 0 : row ? callsOf(row.calls) : 0
		show(usage, row !== undefined && facts(['Quota left', row?.quota && quotaText(row.quota)],
			['Your usage', `${counted(calls, 'call')} of this ${operation ? 'operation' : 'API'} in ${DAYS} days`]))
	}

	async function refresh() {
		const {application} = credentials
		const report = application && await readUsage(`/applications/${application}`, DAYS).catch(() => null)
		if (application !== credentials.application) return
		row = report ? report.rows.find(row => row.api === api.id) ?? null : undefined
		showUsage()
	}

	credentials.addEventListener('change', refresh)
	keyPanel(api, credentials).catch(error => error.message).then(panel => {
		show(key, panel)
		card.hidden = !panel
	})
	return {refresh, view: shown => {
		operation = shown
		showUsage()
		return card
	}}
}
