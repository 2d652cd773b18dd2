// Tells a developer which scopes their tokens do not get, and whom to ask for them.
import { el } from './dom.js';
import { mailLink } from './team.js';
import { apiText } from './words.js';

// context is that of any API, if there is one. The document of the subscription's own API may name a contact.
export function withheldView({ api, withheldScopes }, context) {
	const email = context?.api.id === api.id && context.root.info?.contact?.email;
	return (
		withheldScopes.length > 0 &&
		el(
			'p',
			{},
			`Tokens of this application lack the ${withheldScopes.length > 1 ? 'scopes' : 'scope'} `,
			new Intl.ListFormat('en')
				.formatToParts(withheldScopes)
				.map(({ type, value }) => (type === 'element' ? el('code', {}, value) : value)),
			`. Ask the publisher of ${apiText(api)}`,
			typeof email === 'string' && [' at ', mailLink(email)],
			' for access.',
		)
	);
}
