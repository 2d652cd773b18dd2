// The owner of an application, a person or a group, and its contact address.
import {confirmation, form} from './action.js'
import {el, facts, select, soft} from './dom.js'
import {ask, store} from './server.js'

const GROUP = 'group:'

export const groupOf = owner => owner.startsWith(GROUP) ? owner.slice(GROUP.length) : null
export const ownerText = owner => groupOf(owner) ? `team ${groupOf(owner)}` : owner
export const mailLink = address => address && el('a', {href: `mailto:${address.split('@').map(encodeURIComponent).join('@')}`}, address)
export const createApplication = async fields => (await ask('POST', store('/applications'), fields)).applicationId

const teamsOf = who => ['anybody', 'customer'].includes(who.role) ? [] : [...new Set(who.groups)].sort()
const groupOptions = who => teamsOf(who).map(group => [GROUP + group, `Team ${group}`])
const contactInput = value => el('input', {type: 'email', value, maxlength: 254, placeholder: 'team@example.com'})

// {labels, read()} for the form of a new application.
export function ownerFields(who) {
	const owner = select({}, [['', 'Only me'], ...groupOptions(who)])
	const contact = contactInput(who.email)
	return {labels: [teamsOf(who).length > 0 && el('label', {}, 'Owner', owner), el('label', {}, 'Contact (optional)', contact)].filter(Boolean),
		read: () => ({owner: owner.value, contact: contact.value.trim()})}
}

// Administrators may name any user or group.
function transferForm({id, name, owner: present}, who, again) {
	const isAdmin = who.role === 'admin'
	if (!isAdmin && (groupOf(present) || !teamsOf(who).length)) return null
	const owner = isAdmin ? el('input', {required: true, placeholder: 'ann, or group:payments'}) : select({}, groupOptions(who))
	return form(el('label', {}, 'New owner', owner), 'Transfer', () => confirmation('Transfer', [
		el('h2', {}, `Give ${name} to ${ownerText(owner.value)}?`),
		el('p', {}, 'Its keys stay valid. The new owner can read its usage, replace its keys and delete it. Only an administrator can undo this.'),
		groupOf(owner.value) && el('p', {}, 'New tokens get a scope that needs a group only if it is this group.'),
	], () => ask('POST', `/api/am/admin/v0.16/applications/${id}/change-owner?owner=${encodeURIComponent(owner.value.trim())}`).then(again)), 'row')
}

export const ownerView = (application, who, again) => [
	facts(['Owner', groupOf(application.owner) ? `Team ${groupOf(application.owner)}: all its members share the keys and the usage.` : application.owner]),
	transferForm(application, who, again)]

export function contactForm({id, contact}) {
	const input = contactInput(contact)
	return [soft('Publishers of its APIs see this address, and can write to it before they deprecate one.'),
		form(el('label', {}, 'Contact', input), 'Save', async () => {
			await ask('PUT', store(`/applications/${id}`), {contact: input.value.trim()})
			return el('p', {}, 'Saved.')
		}, 'row')]
}
