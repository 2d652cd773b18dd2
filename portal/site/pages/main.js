// Which page an address shows. The original's addresses lead to the same pages.
import {failure} from './action.js'
import {cataloguePage} from './catalogue.js'
import {el, show} from './dom.js'
import {isPublisher, person, signInLink} from './server.js'

const later = (file, name) => async (...given) => (await import(file))[name](...given)

// [address, its link in the navigation, page]. A page fills an element and returns its title.
const pages = [
	[/^\/devportal\/apis\/([^/]+)/, 'APIs', later('./api.js', 'apiPage')],
	[/^\/devportal\/applications\/([^/]+)/, 'Applications', later('./application.js', 'applicationPage')],
	[/^\/devportal\/applications/, 'Applications', later('./applications.js', 'applicationsPage')],
	[/^\/devportal\/publisher\/([^/]+)/, 'Manage', later('./manage.js', 'managePage')],
	[/^\/devportal\/publisher/, 'Manage', later('./publisher.js', 'publisherPage')],
	[/^\/devportal/, 'APIs', cataloguePage],
]
const main = document.getElementById('main')

async function showPerson() {
	const who = await person().catch(() => null)
	show(document.getElementById('person'), who
		? [el('span', {}, who.user), el('a', {href: '/auth/token'}, 'Personal tokens'), el('a', {href: '/auth/logout'}, 'Sign out')]
		: el('a', {href: signInLink()}, 'Sign in'))
	document.getElementById('manage').hidden = !who || !await isPublisher()
}

// Each page has an element of its own, so that a slow one cannot replace the next.
async function open() {
	const [pattern, section, page] = pages.find(([pattern]) => pattern.test(location.pathname))
	const place = el('div', {})
	let title = 'This page cannot be shown'
	for (const link of document.querySelectorAll('nav a')) link.setAttribute('aria-current', link.textContent === section && 'page')
	showPerson()
	show(main, place)
	try {
		title = await page(place, ...location.pathname.match(pattern).slice(1))
	} catch (error) {
		show(place, el('h1', {}, title), failure(error), el('p', {}, el('a', {href: '/devportal/'}, 'Find an API')))
	}
	if (place.isConnected) document.title = title
}

document.addEventListener('click', event => {
	const link = event.target.closest?.('a[href^="/devportal"], a.skip')
	if (!link || event.button || event.metaKey || event.ctrlKey || event.shiftKey) return
	event.preventDefault()
	main.focus()
	if (link.matches('.skip')) return
	history.pushState(null, '', link.href)
	scrollTo(0, 0)
	open()
})
addEventListener('popstate', open)

open()
