// The first page: the company's welcome, and the APIs by category.
import {registrationLink} from './action.js'
import {brand, brandLinks} from './brand.js'
import {el, show} from './dom.js'
import {lead, markdown} from './markdown.js'
import {countText, resultsView, searchBox} from './search.js'
import {person, signInLink} from './server.js'
import {newestFirst, stateMark, versionText} from './words.js'

const WELCOME = '# Find an API\nRead its reference, get a key, and send your first request from the page.'

// The title leads to the newest version that takes subscribers.
function card(versions, level) {
	const api = versions.sort(newestFirst).find(({state}) => state === 'PUBLISHED') ?? versions[0]
	return el('li', {},
		el(level, {}, el('a', {href: `/devportal/apis/${api.id}`}, api.title)),
		el('p', {class: 'soft'}, lead(api.description)),
		el('ul', {class: 'versions', 'aria-label': 'Versions'}, versions.map(version =>
			el('li', {}, el('a', {class: 'mark', href: `/devportal/apis/${version.id}`}, versionText(version).replace(/^\d+(?=$| \()/, 'Version $&') || 'no version'), ' ', stateMark(version)))))
}

function cards(apis) {
	const hasCategories = apis.some(api => api.category)
	const groups = Map.groupBy(Map.groupBy(apis, api => api.title).values(), versions => versions.find(api => api.category)?.category ?? 'Other APIs')
	return [...groups].map(([category, all]) => [hasCategories && el('h2', {}, category),
		el('ul', {class: 'apis'}, all.map(versions => card(versions, hasCategories ? 'h3' : 'h2')))])
}

function categoryLinks({categories}, chosen) {
	const item = (name, text) => el('a', {class: 'mark', href: `${location.pathname}${name ? `?category=${encodeURIComponent(name)}` : ''}`, 'aria-current': name === chosen && 'page'}, text)
	return Object.keys(categories).length > 1 && el('nav', {class: 'row', 'aria-label': 'Categories'},
		item('', 'All'), Object.keys(categories).sort().map(name => item(name, `${name} (${categories[name]})`)))
}

async function empty(who) {
	if (who?.suspensionReason) return el('p', {class: 'panel warn'}, `Your account is suspended: ${who.suspensionReason}`)
	if (who?.role === 'customer') return el('p', {class: 'panel'}, 'No API is offered to customers yet.')
	return el('div', {class: 'panel'},
		el('p', {}, who ? 'There is no API yet.' : 'No API is public. Sign in to see those that are meant for you.'),
		who ? el('p', {}, 'A publisher adds one with ', el('code', {}, 'kubectl apply'), ' or ', el('code', {}, 'apictl add api'), '.')
			: el('div', {class: 'row'}, el('a', {class: 'main', href: signInLink()}, 'Sign in'), await registrationLink()))
}

// The search field and the APIs.
async function finder() {
	const query = new URLSearchParams(location.search)
	let category = query.get('category') ?? ''
	const box = searchBox(query.get('q') ?? '', async (found, q) => {
		if (box.element.isConnected) {
			category = ''
			history.replaceState(null, '', q ? `?q=${encodeURIComponent(q)}` : location.pathname)
		}
		if (q) return [await countText(found, q), resultsView(found, q)]
		return found.total || category ? [await countText(found, q), [categoryLinks(found, category), cards(found.apis)]] : ['', await empty(await person())]
	})
	await box.update({category})
	return box.element
}

export async function cataloguePage(main) {
	const [settings, apis] = await Promise.all([brand, finder()])
	const welcome = settings.welcome?.trim() || WELCOME
	show(main, el('div', {class: 'welcome'}, markdown(welcome.startsWith('# ') ? welcome : `# Find an API\n${welcome}`, {level: 1, ...brandLinks(settings)})), apis)
	return 'APIs'
}
