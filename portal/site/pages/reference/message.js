// Builds the one request from which Send, “Copy as curl” and the samples are derived.
//
// A request is {method, address, path, query, headers, basic, body, insecure, placeholders}.
// - path is encoded, and query is a list of encoded "name=value".
// - headers is a list of [name, value], and includes the Content-Type unless the body has parts.
// - An item of query or a header's value may be {prefix, variable}, for a secret in the environment.
// - basic is {header, user, password}. Samples read user and password from the environment.
// - body is {text}, {file} or {parts}. A part is {name, type, text} or {name, type, file}, and may lack the type.
// - placeholders names what a caller must replace, such as "{id} in the path".

// With JSON accepted, the gateway's own errors have a code, by which the page recognizes them.
const ACCEPT = 'application/json, */*';
const VARIABLES = { apiKey: 'API_KEY', token: 'TOKEN' };

export const headerOf = ({ headers }, wanted) =>
	headers.find(([name]) => name.toLowerCase() === wanted)?.[1];

// Replaces any earlier header of that name.
export function headerSet(request, name, value) {
	request.headers = request.headers.filter(
		([other]) => other.toLowerCase() !== name.toLowerCase(),
	);
	request.headers.push([name, value]);
}

// pair is "name=value", or {prefix, variable} if it is the last cookie.
export function cookieAdd(request, pair) {
	const earlier = headerOf(request, 'cookie');
	const after = (text) => (earlier ? `${earlier}; ${text}` : text);
	headerSet(
		request,
		'Cookie',
		pair.variable ? { ...pair, prefix: after(pair.prefix) } : after(pair),
	);
}

// An empty text is no body, and therefore gets no Content-Type.
export function bodySet(request, type, body) {
	if (body.text === '' || body.parts?.length === 0) return;
	request.body = body;
	if (type && !body.parts) headerSet(request, 'Content-Type', type);
}

function credentialAdd(request, api, { apiKey }, kind, value) {
	const secret = (prefix, text) =>
		value ? prefix + text : { prefix, variable: VARIABLES[kind] };
	if (kind === 'basic') request.basic = { header: api.authHeader, ...value };
	else if (kind === 'token') headerSet(request, api.authHeader, secret('Bearer ', value));
	else if (apiKey.in === 'cookie') cookieAdd(request, secret(`${apiKey.name}=`, value));
	else if (apiKey.in !== 'query') headerSet(request, apiKey.name, secret('', value));
	else
		request.query.push(
			secret(`${encodeURIComponent(apiKey.name)}=`, encodeURIComponent(value)),
		);
}

// fields are those of inputs.js. credentials is a list of [kind, value]. Without a value, the samples read a variable.
export function requestOf({ api, address }, { method, path, enforced }, fields, credentials) {
	const request = {
		method,
		address,
		path,
		query: [],
		headers: [['Accept', ACCEPT]],
		insecure: api.selfSigned,
		placeholders: [],
	};
	for (const field of fields) field.apply(request);
	for (const [name] of request.path.matchAll(/\{[^}]*\}|\*+$/g))
		request.placeholders.push(`${name} in the path`);
	for (const [kind, value] of credentials) credentialAdd(request, api, enforced, kind, value);
	return request;
}

// Returns a sentence that says what to replace, or false if there is nothing.
export const replacementText = (placeholders) =>
	placeholders.length > 0 && `Replace ${new Intl.ListFormat('en').format(placeholders)} first.`;

// Returns the path with the query. It ends where a secret from the environment would follow.
export const targetOf = ({ path, query }) =>
	query.length ? `${path}?${query.map((item) => item.prefix ?? item).join('&')}` : path;

// Returns [the URL up to a secret in the query, the variable with that secret].
export const urlOf = (request) => [
	request.address + targetOf(request),
	request.query.at(-1)?.variable,
];
