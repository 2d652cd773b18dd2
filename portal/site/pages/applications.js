// A person's applications.
import {form} from './action.js'
import {el, show, soft} from './dom.js'
import {createApplication} from './key.js'
import {getAll, person, signInLink, store} from './server.js'
import {counted} from './words.js'

export async function applicationsPage(main) {
	const heading = [el('h1', {}, 'Applications'), el('p', {}, 'An application has the keys with which your program calls APIs, and shows how its calls went.')]
	if (!await person()) {
		show(main, heading, el('a', {class: 'main', href: signInLink()}, 'Sign in'))
		return 'Applications'
	}
	const all = await getAll(store('/applications?'))
	const name = el('input', {required: true, maxlength: 70})
	show(main, heading,
		all.length ? el('ul', {class: 'apis'}, all.map(application => el('li', {},
			el('h2', {}, el('a', {href: `/devportal/applications/${application.applicationId}`}, application.name)), soft(`Subscribed to ${counted(application.subscriptionCount, 'API')}`))))
			: el('p', {class: 'panel'}, 'You have none yet. ', el('a', {href: '/devportal/'}, 'Find an API'), ' and press “Get a key”: it makes one.'),
		form(el('label', {}, 'Name of a new application', name), 'Create', async () => location.assign(`/devportal/applications/${await createApplication(name.value.trim())}`), 'row'))
	return 'Applications'
}
