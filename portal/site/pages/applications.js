// The applications of a person and of the person's teams.
import { form } from './action.js';
import { el, initialsIcon, show } from './dom.js';
import { settingsBox } from './page-tabs.js';
import { getAll, person, signInLink, store } from './server.js';
import { createApplication, groupOf, ownerFields } from './team.js';
import { suspensionNews } from './upgrade.js';
import { counted } from './words.js';

const card = ({ applicationId, name, owner, subscriptionCount }) =>
	el(
		'li',
		{},
		el(
			'div',
			{ class: 'name' },
			initialsIcon(name),
			el(
				'div',
				{},
				el('h2', {}, el('a', { href: `/devportal/applications/${applicationId}` }, name)),
				el(
					'div',
					{ class: 'soft' },
					groupOf(owner) && `Team ${groupOf(owner)} · `,
					counted(subscriptionCount, 'subscription'),
				),
			),
		),
	);

export async function applicationsPage(main) {
	const heading = [
		el('h1', {}, 'Applications'),
		el(
			'p',
			{},
			'An application has the keys with which your program calls APIs, and shows how its calls went.',
		),
	];
	const who = await person();
	if (!who) {
		show(main, heading, el('a', { class: 'main', href: signInLink() }, 'Sign in'));
		return 'Applications';
	}
	const all = await getAll(store('/applications?'));
	const name = el('input', { required: true, maxlength: 70 });
	const fields = ownerFields(who);
	show(
		main,
		heading,
		suspensionNews(who),
		all.length
			? el('ul', { class: 'apis' }, all.map(card))
			: el(
					'p',
					{ class: 'blank' },
					'You have none yet. ',
					el('a', { href: '/devportal/' }, 'Find an API'),
					' and press “Get a key”: it makes one.',
				),
		settingsBox(
			'New application',
			form(
				[el('label', {}, 'Name', name), fields.labels],
				'Create',
				async () =>
					location.assign(
						`/devportal/applications/${await createApplication({ name: name.value.trim(), ...fields.read() })}`,
					),
				'row',
			),
		),
	);
	return 'Applications';
}
