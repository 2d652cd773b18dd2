// The applications of a person and of the person's teams.
import {form} from './action.js'
import {el, show, soft} from './dom.js'
import {getAll, person, signInLink, store} from './server.js'
import {createApplication, groupOf, ownerFields} from './team.js'
import {suspensionNews} from './upgrade.js'
import {counted} from './words.js'

export async function applicationsPage(main) {
	const heading = [el('h1', {}, 'Applications'), el('p', {}, 'An application has the keys with which your program calls APIs, and shows how its calls went.')]
	const who = await person()
	if (!who) {
		show(main, heading, el('a', {class: 'main', href: signInLink()}, 'Sign in'))
		return 'Applications'
	}
	const all = await getAll(store('/applications?'))
	const name = el('input', {required: true, maxlength: 70})
	const fields = ownerFields(who)
	show(main, heading, suspensionNews(who),
		all.length ? el('ul', {class: 'apis'}, all.map(application => el('li', {},
			el('h2', {}, el('a', {href: `/devportal/applications/${application.applicationId}`}, application.name)), soft(`Subscribed to ${counted(application.subscriptionCount, 'API')}`),
			groupOf(application.owner) && el('div', {}, el('span', {class: 'mark'}, `Team ${groupOf(application.owner)}`)))))
			: el('p', {class: 'panel'}, 'You have none yet. ', el('a', {href: '/devportal/'}, 'Find an API'), ' and press “Get a key”: it makes one.'),
		el('h2', {}, 'New application'),
		form([el('label', {}, 'Name', name), fields.labels], 'Create',
			async () => location.assign(`/devportal/applications/${await createApplication({name: name.value.trim(), ...fields.read()})}`), 'row'))
	return 'Applications'
}
