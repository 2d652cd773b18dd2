// Finding an API or an operation.
import {el, show} from './dom.js'
import {get, person, portal, signInLink} from './server.js'
import {operationName, stateMark} from './words.js'

const WAIT_MS = 120 // while somebody types

function operationLink(api, operation) {
	return el('a', {href: `/devportal/apis/${api.id}#${encodeURI(`${operation.method} ${operation.path}`)}`}, operationName(operation))
}

function item(api, below) {
	return el('li', {},
		el('h2', {}, el('a', {href: `${below}/${api.id}`}, api.title), ' ', el('span', {class: 'soft'}, api.version), ' ', stateMark(api)),
		api.description && el('p', {}, api.description),
		api.operations.length > 0 && el('ul', {class: 'found'}, api.operations.map(operation =>
			el('li', {}, operationLink(api, operation), ' ', el('span', {class: 'soft'}, operation.summary)))))
}

function nothing(query, who) {
	if (query) return el('p', {}, `No API and no operation has “${query}”. Try a part of a word, or a path such as /orders.`, !who && ' More APIs may be shown when you have signed in.')
	return el('div', {class: 'panel'},
		el('p', {}, who ? 'There is no API yet.' : 'No API is public. Those of your company are shown when you have signed in.'),
		who ? el('p', {}, 'A publisher adds one with ', el('code', {}, 'kubectl apply'), ' or ', el('code', {}, 'apictl add api'), '.')
			: el('a', {class: 'main', href: signInLink()}, 'Sign in'))
}

// The search field and its results. below: where the pages of the APIs are.
export async function finder(below) {
	const query = new URLSearchParams(location.search).get('q') ?? ''
	const list = el('ul', {class: 'apis'})
	const count = el('div', {class: 'soft', role: 'status'})
	let asked
	let timer

	async function find(text) {
		asked?.abort()
		asked = new AbortController()
		const found = await get(portal(`/apis?q=${encodeURIComponent(text)}`), asked.signal)
		show(list, found.apis.map(api => item(api, below)))
		if (!found.total) show(count, nothing(text, await person()))
		else if (found.total > found.apis.length) show(count, `${found.apis.length} of ${found.total} APIs. Type a word to narrow the list.`)
		else show(count, found.total === 1 ? '1 API' : `${found.total} APIs`)
	}

	const input = el('input', {class: 'search', type: 'search', value: query, placeholder: 'order, /orders/{id}, payments', 'aria-label': 'Find an API or an operation', oninput: () => {
		clearTimeout(timer)
		timer = setTimeout(() => {
			history.replaceState(null, '', input.value ? `?q=${encodeURIComponent(input.value)}` : location.pathname)
			find(input.value).catch(error => { if (error.name !== 'AbortError') show(count, error.message) })
		}, WAIT_MS)
	}})
	await find(query)
	return [input, count, list]
}

export async function cataloguePage(main) {
	show(main, el('h1', {}, 'Find an API'), await finder('/devportal/apis'))
	return 'APIs'
}
