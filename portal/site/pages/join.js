// The running API that an import has joined, or why it has joined none.
import {button, form} from './action.js'
import {el, select, soft} from './dom.js'
import {ask, get, portal} from './server.js'

// A join changes the state, settings and subscribers, so the whole page is loaded again.
const open = id => location.assign(`/devportal/publisher/${id}`)

// The import's namesakes come first, followed by the other running APIs.
async function choiceForm(id, candidates) {
	const {apis} = await get(portal('/apis'))
	const others = apis.filter(api => api.hasGateway && !candidates.some(candidate => candidate.id === api.id))
	if (!candidates.length && !others.length) return null
	const choice = select({required: true}, [['', 'Choose an API'],
		...candidates.map(api => [api.id, `${api.gateway} at ${api.context} (same title and version)`]),
		...others.map(api => [api.id, `${api.title} ${api.version} in ${api.namespace} at ${api.context}`])], '')
	const join = async () => {
		await ask('PUT', portal(`/apis/${id}/join`), {api: choice.value})
		open(id)
	}
	return [form(el('label', {}, 'Running API', choice), 'Join', join, 'row'),
		soft('The import’s subscribers get access to that API. Subscriptions that it would have refused wait for your approval.')]
}

export async function joinView(id) {
	const path = portal(`/apis/${id}/join`)
	const {state, gateway, reason, candidates} = await get(path)
	if (state === 'none') return null
	const undo = async () => open((await ask('DELETE', path)).import)
	const question = `Separate the import from ${gateway}? Subscriptions that belong to the import leave with it, and their tokens and API keys are revoked, which also stops them at every other API.`
	return [el('h2', {}, 'Import'),
		el('p', {class: state === 'undecided' && 'panel warn'}, reason ?? `The import has joined the API ${gateway}.`),
		gateway ? button('Undo the join', undo, question) : await choiceForm(id, candidates)]
}
