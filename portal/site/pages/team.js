// The owner of an application, a person or a group, and its contact address.
import { confirmation, decide, form } from './action.js';
import { choiceCard, el, facts, select, show, soft } from './dom.js';
import { ask, get, portal, store } from './server.js';

const GROUP = 'group:';

export const groupOf = (owner) => (owner.startsWith(GROUP) ? owner.slice(GROUP.length) : null);
export const ownerText = (owner) => (groupOf(owner) ? `team ${groupOf(owner)}` : owner);
export const mailLink = (address) =>
	address &&
	el('a', { href: `mailto:${address.split('@').map(encodeURIComponent).join('@')}` }, address);
export const createApplication = async (fields) =>
	(await ask('POST', store('/applications'), fields)).applicationId;

const teamsOf = (who) =>
	['anybody', 'customer'].includes(who.role) ? [] : [...new Set(who.groups)].sort();
const groupOptions = (who) => teamsOf(who).map((group) => [GROUP + group, `Team ${group}`]);
const contactInput = (value = '') =>
	el('input', { type: 'email', value, maxlength: 254, placeholder: 'team@example.com' });

// {labels, read()} for the form of a new application.
export function ownerFields(who) {
	const owner = select({}, [['', 'Only me'], ...groupOptions(who)]);
	const contact = contactInput(who.email);
	return {
		labels: [
			teamsOf(who).length > 0 && el('label', {}, 'Owner', owner),
			el('label', {}, 'Contact (optional)', contact),
		].filter(Boolean),
		read: () => ({ owner: owner.value, contact: contact.value.trim() }),
	};
}

// Returns the owner's row of Customers, or null for a team without an application. Throws for an unknown user, because nobody would see the application any more.
// The REST API accepts any name, so that scripts can prepare for people who have not signed in yet.
async function customerNamed(owner) {
	const {
		customers: [first],
	} = await get(portal(`/customers?${new URLSearchParams({ q: owner, limit: 1 })}`));
	if (first?.owner === owner) return first;
	if (groupOf(owner)) return null;
	const remedy =
		first?.email?.toLowerCase() === owner.toLowerCase()
			? `That is the address of the user “${first.owner}”, so enter this name.`
			: 'Check the user name, or ask the person to sign in first.';
	throw new Error(`Nobody has signed in as “${owner}”. ${remedy}`);
}

// Returns {view, keeps()}. Either choice can do harm, so the form cannot be sent until the user has chosen.
// customer is the new owner, if the page knows that row of Customers.
function credentialsField({ owner, suspensionReason }, customer) {
	const option = (value, title, effect, style = 'soft') =>
		choiceCard({ name: 'keepCredentials', value, required: true }, [
			el('strong', {}, title),
			el('div', { class: style }, effect),
		]);
	const view = el(
		'fieldset',
		{ class: 'choices' },
		el('legend', {}, 'Keys, secrets and tokens'),
		option(
			'false',
			'Revoke its keys',
			'They end within 5 seconds. Its subscriptions stay, and the new owner must create new keys.',
		),
		suspensionReason
			? option(
					'true',
					'Keep its keys',
					`The suspension no longer stops them, so ${ownerText(owner)} can use them again.`,
					'bad',
				)
			: option(
					'true',
					'Keep its keys',
					'They stay valid, even for anybody who already knows them.',
				),
	);
	return {
		keeps: () => view.querySelector(':checked').value,
		view: [
			view,
			customer?.suspension &&
				el(
					'p',
					{ class: 'bad' },
					`The new owner is suspended, so all its calls are refused until a publisher resumes ${ownerText(customer.owner)}.`,
				),
		],
	};
}

// Administrators may name any group, and any user whom the portal knows.
export function transferForm(application, who, again) {
	const { id, name, owner: present, etag } = application;
	const isAdmin = who.role === 'admin';
	if (!isAdmin && (groupOf(present) || !teamsOf(who).length)) return null;
	const input = isAdmin
		? el('input', { required: true, placeholder: 'ann, or group:payments' })
		: select({}, groupOptions(who));
	return form(
		el('label', {}, 'New owner', input),
		'Transfer',
		async () => {
			const owner = input.value.trim();
			const customer = isAdmin ? await customerNamed(owner) : null;
			const isKnown = customer || teamsOf(who).includes(groupOf(owner));
			const credentials = credentialsField(application, customer);
			return confirmation(
				'Transfer',
				[
					el('h2', {}, `Give ${name} to ${ownerText(owner)}?`),
					!isKnown &&
						el(
							'p',
							{ class: 'bad' },
							'This team has no application yet. Check its name, because only its members and administrators will see the application.',
						),
					el(
						'p',
						{},
						'The new owner can read its usage, replace its keys and delete it. Only an administrator can undo this.',
					),
					credentials.view,
					groupOf(owner) &&
						el(
							'p',
							{},
							'New tokens get a scope that needs a group only if it is this group.',
						),
					el(
						'p',
						{},
						'Check its contact afterwards: the portal replaces only the verified address of a person who then has no access.',
					),
				],
				() =>
					decide(
						'POST',
						`/api/am/admin/v0.16/applications/${id}/change-owner?${new URLSearchParams({ owner, keepCredentials: credentials.keeps() })}`,
						undefined,
						etag,
						again,
					).then(again),
				'danger',
			);
		},
		'row',
	);
}

const ownerView = ({ owner }) =>
	facts([
		'Owner',
		groupOf(owner)
			? `Team ${groupOf(owner)}: all its members share the keys and the usage.`
			: owner,
	]);

// Returns {view, update(application)}. update shows the present owner, name and contact.
export function detailsForm(id, again) {
	const owner = el('div', {});
	const name = el('input', { required: true });
	const contact = contactInput();
	let shownTag;
	async function save() {
		const details = { name: name.value.trim(), contact: contact.value.trim() };
		await decide('PUT', store(`/applications/${id}`), details, shownTag, again);
		await again();
		return el('p', {}, 'Saved.');
	}
	return {
		view: [
			owner,
			soft(
				'Publishers of its APIs see the contact, and can write to it before they deprecate one.',
			),
			form(
				[el('label', {}, 'Name', name), el('label', {}, 'Contact', contact)],
				'Save',
				save,
				'row',
			),
		],
		update: (application) => {
			if (shownTag === application.etag) return; // keeps what the user is typing
			shownTag = application.etag;
			show(owner, ownerView(application));
			name.value = application.name;
			contact.value = application.contact ?? '';
		},
	};
}
