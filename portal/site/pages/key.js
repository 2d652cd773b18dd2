// An application's credentials: their names, how they are created, and the short-lived ones of “Try it”.
import { ask, get, portal, store } from './server.js';
import { DAY_S, now } from './words.js';

const CONSOLE_S = 600;

export const isLive = (key) => !key.expires || key.expires > now();
export const isOfConsole = (key) => key.kind === 'apiKey' && key.expires - key.issued === CONSOLE_S;
export const isInUse = (key) => isLive(key) && !isOfConsole(key);
export const takesTokens = (ways) => ways.includes('jwt') || ways.includes('oauth');
export const scopesOf = (api) => [
	...new Set(api.operations.flatMap((operation) => operation.scopes ?? [])),
];

export function keyName(key) {
	const name =
		key.name ??
		(key.kind === 'secret'
			? `Secret ${key.id.split('.')[1]}`
			: key.suffix
				? 'API key'
				: `API key with id …${key.id.slice(-4)}`);
	return key.keyType === 'SANDBOX' ? `${name} (sandbox)` : name;
}

export const keyTitle = (key) => (key.suffix ? `${keyName(key)} …${key.suffix}` : keyName(key));

// kind is 'apiKey' or 'secret'. A secret gets tokens for all subscriptions, so it covers every API.
export const keysOf = (application, kind) =>
	application.keys.filter(
		(key) => key.kind === kind && key.keyType === 'PRODUCTION' && isInUse(key),
	);
export const hasKey = (application, api, kind) =>
	keysOf(application, kind).some(
		(key) => kind === 'secret' || key.apis.some(({ id }) => id === api.id),
	);

export const issueApiKey = async (application, seconds, apiIds, type = 'PRODUCTION', name) =>
	(
		await ask('POST', store(`/applications/${application}/api-keys/${type}/generate`), {
			validityPeriod: seconds,
			name,
			apiIds,
		})
	).apikey;

// Returns {accessToken, validityTime} for a token with all scopes of the API that the application may have. It expires earlier than requested if the newest secret does.
export const issueToken = (application, api, seconds) =>
	ask('POST', store(`/applications/${application}/keys/PRODUCTION/generate-token`), {
		validityPeriod: seconds,
		scopes: scopesOf(api),
		apiIds: [api.id],
	});

// Creates a key, and returns {days, apiKey} or {days, clientId, secret}. With 0 days, the key never expires.
export async function createKey(application, { kind, days, keyType = 'PRODUCTION', name, apiIds }) {
	if (kind === 'apiKey')
		return {
			days,
			apiKey: await issueApiKey(application, days * DAY_S || -1, apiIds, keyType, name),
		};
	const { consumerKey, consumerSecret } = await ask(
		'POST',
		portal(`/applications/${application}/keys`),
		{ keyType, validityDays: days, name },
	);
	return { days, clientId: consumerKey, secret: consumerSecret };
}

// Short-lived credentials for the console and the samples of one API. The event "change" means that the application or its keys have changed.
export class Credentials extends EventTarget {
	#api;
	#kept = {};
	application = null; // as the portal describes it, with its keys
	chosenKind = null; // of the switch beside the samples
	areInSamples = false;

	constructor(api) {
		super();
		this.#api = api;
	}

	use(application) {
		this.application = application;
		this.#kept = {};
		this.dispatchEvent(new Event('change'));
	}

	// kind is 'apiKey' or 'token'. Only an application with a secret can get tokens.
	canIssue(kind) {
		return (
			Boolean(this.application) &&
			(kind === 'apiKey' ||
				this.application.keys.some(
					(key) => key.kind === 'secret' && key.keyType === 'PRODUCTION',
				))
		);
	}

	// Returns {text, expires}. A credential is renewed after half of its lifetime.
	async get(kind) {
		const kept = this.#kept;
		if (!(kept[kind]?.expires > now() + CONSOLE_S / 2))
			kept[kind] = { expires: now() + CONSOLE_S, text: this.#issue(kind) };
		const { text, expires } = kept[kind];
		try {
			return { text: await text, expires };
		} catch (error) {
			delete kept[kind];
			throw error;
		}
	}

	// Makes the next get issue a new credential.
	forget(kind) {
		delete this.#kept[kind];
	}

	// Forgets the credentials that may have been revoked since they were issued. Tokens are not listed anywhere, but a new one costs nothing.
	async forgetRevoked() {
		const text = await this.#kept.apiKey?.text.catch(() => null);
		this.forget('token');
		if (!text) return;
		const { keys } = await get(portal(`/applications/${this.application.id}`));
		if (!keys.some(({ suffix }) => suffix && text.endsWith(suffix))) this.forget('apiKey');
	}

	#issue(kind) {
		const { id } = this.application;
		return kind === 'apiKey'
			? issueApiKey(id, CONSOLE_S, [this.#api.id])
			: issueToken(id, this.#api, CONSOLE_S).then(({ accessToken }) => accessToken);
	}
}
