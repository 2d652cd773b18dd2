// What a caller can do about an error. The codes are those of gateway/core/fault.c.
import { table } from './dom.js';

const SCOPE_MISSING = 900910;

// code: [status, cause and remedy]
const FAULTS = {
	400: [
		400,
		'A parameter or the body does not match the document, and the response names which. An example can be wrong, too, especially one that the portal has generated from a schema. Rarely, the path has a forbidden character.',
	],
	429: [
		429,
		'Too many requests from your address have failed. Stop them, and retry after Retry-After.',
	],
	500: [500, 'The response of the backend does not match the document. Tell the publisher.'],
	101503: [500, 'The backend cannot be reached. Retry later; tell the publisher if it lasts.'],
	101504: [500, 'The backend did not answer in time. Retry if the call is safe to repeat.'],
	101505: [500, 'The address of the backend is wrong. Tell the publisher.'],
	103500: [
		500,
		'A script of the API failed. Send the publisher the X-Request-ID of the response.',
	],
	900800: [429, 'The limit of the API is reached. Wait, then retry.'],
	900802: [429, 'The limit of the operation is reached. Wait, then retry.'],
	900803: [429, 'Your application has reached its limit. Send fewer calls.'],
	900804: [
		429,
		'Your subscription or address has reached its limit. Send fewer calls, or change to a larger plan.',
	],
	900805: [
		403,
		'The API does not accept calls from your address. Call from an allowed network, or ask the publisher.',
	],
	900807: [429, 'Your calls came too fast. Wait, then send them more slowly.'],
	900809: [500, 'A rate limit of the API is not defined. Tell the publisher.'],
	900900: [
		500,
		'The gateway cannot check credentials now. Retry later; tell the administrator if it lasts.',
	],
	900901: [
		401,
		'The credential is expired, revoked, in the wrong place, or meant for another API. An API key belongs in its own header, not after “Bearer”, and a client secret must first be exchanged for a token. If a new credential fails too, send the publisher the request ID.',
	],
	900902: [
		401,
		'The request has no credentials where the API expects them. Check the header’s name, and that your variable is not empty.',
	],
	900903: [401, 'The token has expired. Get a new one.'],
	900904: [401, 'The token is not active any more. Get a new one.'],
	900905: [401, 'The token is of a type that this operation does not accept. Ask the publisher.'],
	900907: [
		401,
		'The publisher has blocked or retired the API. Use another version, or ask the publisher.',
	],
	900908: [
		403,
		'The token or key was issued without a subscription to this API. Subscribe, then get a new one. If you have subscribed, the subscription is blocked, your account is suspended, or the API’s own authorization rules denied the call.',
	],
	900909: [401, 'The subscription is not active. Ask the publisher.'],
	900910: [
		403,
		'The token lacks the scope, or the call used an API key, which has no scopes. Request a token with the operation’s scope. If the new token lacks it too, ask the publisher to allow that scope for the application’s owner.',
	],
	900911: [401, 'User name or password is wrong. The publisher has the list of users.'],
	900912: [
		401,
		'User name and password must be separated by a colon, and then encoded in base64.',
	],
	900917: [
		401,
		'The operation does not accept this kind of credential. An API key belongs in its own header, not after “Bearer”.',
	],
};

// withheld lists the scopes that the application cannot get.
export function remedy(status, code, withheld = []) {
	if (code === SCOPE_MISSING && withheld.length) {
		return (
			`This application cannot get the ${withheld.length > 1 ? 'scopes' : 'scope'} ${new Intl.ListFormat('en').format(withheld)}, because its owner is not in a group that the publisher has allowed. ` +
			'Ask the publisher for access. Any other scope must be named in the request for a token.'
		);
	}
	if (code === 900901 && status === 403)
		return 'The API has no backend for this type of key. Use the other type, production or sandbox.';
	if (FAULTS[code]) return FAULTS[code][1];
	if (status === 499)
		return 'The backend had not answered when the caller stopped waiting. Wait longer; tell the publisher if it lasts.';
	if (status === 404) return 'Nothing exists at this path. Check the path and the ids in it.';
	if (status < 500)
		return `The ${code ? 'gateway refused the request' : 'request was refused'}. Compare it with the description of the operation.`;
	return `The ${code ? 'gateway' : 'backend'} failed. Retry later; tell the publisher if it lasts.`;
}

// [status, code, remedy] for each that the gateway may answer to an operation.
export function faultsOf(api, operation) {
	// Only the default format reports a backend's failure as 500.
	const statusOf = (code) =>
		(api.errors && { 101503: 502, 101504: 504 }[code]) || FAULTS[code][0];
	const byToken = operation.security.some((way) => way !== 'basic');
	return [
		!operation.open && 900902,
		byToken && 900901,
		operation.security.includes('basic') && 900911,
		byToken && 900908,
		operation.scopes && SCOPE_MISSING,
		api.limit && 900800,
		operation.limit && 900802,
		900804,
		api.plans.some((plan) => plan.limit?.burst) && 900807,
		101503,
		101504,
	]
		.filter(Boolean)
		.map((code) => [String(statusOf(code)), String(code), FAULTS[code][1]]);
}

// Explains the errors of authentication that a caller with these kinds of credentials can get.
export function refusalsTable(security) {
	const codes = [
		900902,
		900901,
		900917,
		security.includes('oauth') && [900903, 900904, 900905, 900909],
		security.includes('basic') && [900911, 900912],
		900907,
		900908,
		SCOPE_MISSING,
	];
	return table(
		'Refused calls',
		['Status', 'Code', 'Cause and remedy'],
		codes
			.flat()
			.filter(Boolean)
			.map((code) => [String(FAULTS[code][0]), String(code), FAULTS[code][1]]),
	);
}
