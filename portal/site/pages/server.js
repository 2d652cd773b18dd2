// Requests to the portal's own interface.
import { parseJson } from './json.js';

export class Refusal extends Error {
	constructor(status, text) {
		super(text);
		this.status = status;
	}
}

function unreachable(error) {
	throw error.name === 'AbortError'
		? error
		: new Refusal(0, 'The portal cannot be reached. Check your connection and try again.');
}

// Returns {value, text, etag}. With an etag, the portal acts only if that state is still the present one.
export async function exchange(method, path, body, { signal, etag, parse = JSON.parse } = {}) {
	const headers = { Accept: 'application/json', 'X-Requested-With': 'devportal' };
	if (etag) headers['If-Match'] = etag;
	const isJson = body !== undefined && !(body instanceof FormData);
	if (isJson) headers['Content-Type'] = 'application/json';
	const response = await fetch(path, {
		method,
		headers,
		signal,
		body: isJson ? JSON.stringify(body) : body,
	}).catch(unreachable);
	const text = await response.text().catch(unreachable);
	let value;
	try {
		value = text ? parse(text) : null;
	} catch {
		value = null; // a page of a proxy in between
	}
	if (!response.ok)
		throw new Refusal(
			response.status,
			value?.description ||
				value?.message ||
				`The portal answered ${response.status}. Try again.`,
		);
	return { value, text, etag: response.headers.get('ETag') };
}

export const ask = async (...request) => (await exchange(...request)).value;
export const get = (path, signal) => ask('GET', path, undefined, { signal });
export const getDocument = (path) => ask('GET', path, undefined, { parse: parseJson });
export const store = (path) => `/api/am/store/v1${path}`;
export const portal = (path) => `/api/portal/v1${path}`;
export const publisher = (path) => `/api/am/publisher/v1${path}`;

// All pages of a list; the path has a query.
export async function getAll(path) {
	const all = [];
	for (;;) {
		const { list, pagination } = await get(`${path}&limit=1000&offset=${all.length}`);
		all.push(...list);
		if (!list.length || all.length >= pagination.total) return all;
	}
}

let known; // a promise: {user, role, groups, namespaces}, or null

export function person() {
	known ??= get('/auth/me').catch((trouble) => {
		if (trouble.status === 401) return null;
		known = undefined;
		throw trouble;
	});
	return known;
}

let options;

export const offersRegistration = async () =>
	(await (options ??= get('/auth/options').catch(() => ({})))).registration === true;
export const isGlobalPublisher = (who) => ['publisher', 'admin'].includes(who?.role);
export const isPublisher = () =>
	person().then((who) => isGlobalPublisher(who) || Boolean(who?.namespaces));
export const signInLink = (way = 'login') =>
	`/auth/${way}?to=${encodeURIComponent(location.pathname + location.search + location.hash)}`;
