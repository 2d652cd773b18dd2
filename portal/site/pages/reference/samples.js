// A request as a program in four languages.
//
// request: {method, address, path, query, headers, basic, body, insecure}
// - query and headers are lists of [name, value]. A value is a text, or {prefix, variable} for a secret in the environment.
// - basic is {header, user, password}. Samples read user and password from the environment.
// - body is {type, text}, {type, file}, or {type, form} with a list of [name, text or File].
import { parseJson } from '../json.js';
import { isJson } from './document.js';

const SELF_SIGNED = 'the certificate is self-signed';

const quote = JSON.stringify;
const lines = (...all) =>
	all
		.flat(Infinity)
		.filter((line) => typeof line === 'string')
		.join('\n');
const indent = (text, by) => text.replaceAll('\n', `\n${by}`);
const isMultipart = (body) => Boolean(body?.form) && body.type.startsWith('multipart/');
const hasUsualHeader = (basic) => basic?.header.toLowerCase() === 'authorization';
const expression = (value, read) =>
	value.variable
		? `${value.prefix && `${quote(value.prefix)} + `}${read(value.variable)}`
		: quote(value);
const block = (open, items, close, by) =>
	`${open}\n${items.map((item) => `${by}${indent(item, by)},\n`).join('')}${close}`;

// Returns the value of a body in JSON. Returns undefined for any other body, and for one with a
// number that a literal would round, so that the sample sends it as a text.
function jsonOf(body) {
	if (!body?.text || !isJson(body.type)) return undefined;
	const hasLongNumber = /\d{16}/.test(body.text.replace(/"(?:[^"\\]|\\.)*"/g, ''));
	return hasLongNumber ? undefined : parseJson(body.text);
}

// hasType: the language does not set Content-Type by itself.
function headersOf({ headers, basic, body }, hasType) {
	return [
		...headers,
		...(basic && !hasUsualHeader(basic)
			? [[basic.header, { prefix: 'Basic ', variable: 'API_CREDENTIALS_BASE64' }]]
			: []),
		...(body && hasType ? [['Content-Type', body.type]] : []),
	];
}

// [the URL up to a secret in the query, that secret]
export function urlOf({ address, path, query }) {
	const secret = query.find(([, value]) => value.variable);
	const text = String(
		new URLSearchParams([
			...query.filter((pair) => pair !== secret),
			...(secret ? [[secret[0], '']] : []),
		]),
	);
	return [`${address}${path}${text && `?${text}`}`, secret?.[1]];
}

// ---- curl ----

export const shellQuote = (text) => `'${text.replaceAll("'", "'\\''")}'`;

function curlBody(body) {
	if (body.file) return `--data-binary ${shellQuote(`@${body.file.name}`)}`;
	if (!body.form)
		return `${body.text.startsWith('@') ? '--data-raw' : '-d'} ${shellQuote(body.text)}`;
	// curl reads a file for "@" or "<" after the name, so a name must not contain them.
	return body.form.map(([name, value]) => {
		const field = name.replace(/[=@<;"&]/g, encodeURIComponent);
		return value.name
			? `-F ${shellQuote(`${field}=@${value.name}`)}`
			: `${isMultipart(body) ? '--form-string' : '--data-urlencode'} ${shellQuote(`${field}=${value}`)}`;
	});
}

function curl(request) {
	const { method, body, basic, insecure } = request;
	const [url, secret] = urlOf(request);
	const verb = method === 'HEAD' ? ' -I' : method === 'GET' && !body ? '' : ` -X ${method}`;
	const header = ([name, value]) =>
		value.variable
			? `-H "${name.replace(/[$`"\\!]/g, '')}: ${value.prefix}$${value.variable}"`
			: `-H ${shellQuote(`${name}: ${value}`)}`;
	return [
		`curl${insecure ? ' -k' : ''}${verb} ${shellQuote(url)}${secret ? `"$${secret.variable}"` : ''}`,
		hasUsualHeader(basic) && '-u "$API_USER:$API_PASSWORD"',
		headersOf(request, !body?.form).map(header),
		body && curlBody(body),
	]
		.flat()
		.filter(Boolean)
		.join(' \\\n  ');
}

// ---- Python ----

const pythonLiteral = (value) =>
	quote(value, null, 4).replace(
		/"(?:[^"\\]|\\.)*"|true|false|null/g,
		(word) => ({ true: 'True', false: 'False', null: 'None' })[word] ?? word,
	);

function python(request) {
	const { method, body, basic, query, insecure } = request;
	const read = (variable) => `os.environ["${variable}"]`;
	const value = (given) =>
		given.name ? `open(${quote(given.name)}, "rb")` : expression(given, read);
	const json = body?.type === 'application/json' ? (jsonOf(body) ?? undefined) : undefined;
	const hasFunction = !['TRACE', 'QUERY'].includes(method);
	// A name may occur twice, which a dictionary cannot express.
	const pairs = (name, all, of = value) =>
		all.length > 0 &&
		`${name}=${
			new Set(all.map(([key]) => key)).size === all.length
				? block(
						'{',
						all.map(([key, given]) => `${quote(key)}: ${of(given)}`),
						'}',
						'    ',
					)
				: block(
						'[',
						all.map(([key, given]) => `(${quote(key)}, ${of(given)})`),
						']',
						'    ',
					)
		}`;
	const call = block(
		`response = requests.${hasFunction ? method.toLowerCase() : 'request'}(`,
		[
			!hasFunction && quote(method),
			quote(request.address + request.path),
			pairs('params', query),
			pairs('headers', headersOf(request, !body?.form && json === undefined)),
			hasUsualHeader(basic) && `auth=(${read('API_USER')}, ${read('API_PASSWORD')})`,
			json !== undefined
				? `json=${pythonLiteral(json)}`
				: body?.text && `data=${quote(body.text)}.encode()`,
			body?.file && `data=${value(body.file)}`,
			body?.form &&
				(isMultipart(body)
					? pairs('files', body.form, (given) =>
							given.name ? value(given) : `(None, ${quote(given)})`,
						)
					: pairs('data', body.form)),
			insecure && 'verify=False',
		].filter(Boolean),
		')',
		'    ',
	).replace(/^ {4}verify=False,$/m, `$&  # ${SELF_SIGNED}`);
	return lines(
		call.includes('os.environ[') && 'import os',
		'import requests',
		'',
		call,
		'print(response.status_code, response.text)',
	);
}

// ---- JavaScript ----

function javascript(request) {
	const { method, body, basic, insecure } = request;
	const read = (variable) => `process.env.${variable}`;
	const [url, secret] = urlOf(request);
	const json = jsonOf(body);
	const headers = [
		...headersOf(request, !body?.form).map(
			([name, value]) => `${quote(name)}: ${expression(value, read)}`,
		),
		...(hasUsualHeader(basic)
			? [
					`"Authorization": "Basic " + btoa(${read('API_USER')} + ":" + ${read('API_PASSWORD')})`,
				]
			: []),
	];
	const blob = (file) => `await openAsBlob(${quote(file.name)})`;
	const content =
		body &&
		(body.form
			? 'form'
			: body.file
				? blob(body.file)
				: json === undefined
					? quote(body.text)
					: `JSON.stringify(${quote(json, null, 2)})`);
	const options = [
		method !== 'GET' && `method: ${quote(method)}`,
		headers.length && `headers: ${block('{', headers, '}', '  ')}`,
		content && `body: ${content}`,
	].filter(Boolean);
	return lines(
		(body?.file || body?.form?.some(([, value]) => value.name)) && [
			'import { openAsBlob } from "node:fs";',
			'',
		],
		insecure && [`process.env.NODE_TLS_REJECT_UNAUTHORIZED = "0"; // ${SELF_SIGNED}`, ''],
		body?.form && [
			`const form = new ${isMultipart(body) ? 'FormData' : 'URLSearchParams'}();`,
			body.form.map(
				([name, value]) =>
					`form.append(${quote(name)}, ${value.name ? `${blob(value)}, ${quote(value.name)}` : quote(value)});`,
			),
			'',
		],
		`const response = await fetch(${quote(url)}${secret ? ` + ${read(secret.variable)}` : ''}${options.length ? `, ${block('{', options, '}', '  ')}` : ''});`,
		'console.log(response.status, await response.text());',
	);
}

// ---- Go ----

// {packages, code}: statements that declare `body`.
function goBody(body) {
	if (!body) return { packages: [], code: [] };
	if (body.file)
		return {
			packages: ['os'],
			code: [`body, err := os.Open(${quote(body.file.name)})`, 'check(err)'],
		};
	if (!body.form)
		return {
			packages: ['strings'],
			code: [
				`body := strings.NewReader(${/[`\r]/.test(body.text) ? quote(body.text) : `\`${body.text}\``})`,
			],
		};
	if (!isMultipart(body)) {
		return {
			packages: ['net/url', 'strings'],
			code: [
				'form := url.Values{}',
				...body.form.map(
					([name, value]) => `form.Add(${quote(name)}, ${quote(value.name ?? value)})`,
				),
				'body := strings.NewReader(form.Encode())',
			],
		};
	}
	const hasFiles = body.form.some(([, value]) => value.name);
	return {
		packages: ['bytes', 'mime/multipart', ...(hasFiles ? ['os'] : [])],
		code: [
			'body := &bytes.Buffer{}',
			'form := multipart.NewWriter(body)',
			...body.form.map(([name, value]) =>
				value.name
					? `attach(form, ${quote(name)}, ${quote(value.name)})`
					: `check(form.WriteField(${quote(name)}, ${quote(value)}))`,
			),
			'check(form.Close())',
		],
		helper: hasFiles && [
			'',
			'func attach(form *multipart.Writer, field, name string) {',
			'\tcontent, err := os.ReadFile(name)',
			'\tcheck(err)',
			'\tpart, err := form.CreateFormFile(field, name)',
			'\tcheck(err)',
			'\t_, err = part.Write(content)',
			'\tcheck(err)',
			'}',
		],
	};
}

function go(request) {
	const { method, body, basic, insecure } = request;
	const read = (variable) => `os.Getenv("${variable}")`;
	const [url, secret] = urlOf(request);
	const { packages, code, helper } = goBody(body);
	const headers = headersOf(request, !isMultipart(body));
	const readsVariables = secret || basic || headers.some(([, value]) => value.variable);
	const main = [
		...code,
		`req, err := http.NewRequest(${quote(method)}, ${quote(url)}${secret ? `+${read(secret.variable)}` : ''}, ${body ? 'body' : 'nil'})`,
		'check(err)',
		...headers.map(
			([name, value]) =>
				`req.Header.Set(${quote(name)}, ${expression(value, read).replace(' + os.', '+os.')})`,
		),
		isMultipart(body) && 'req.Header.Set("Content-Type", form.FormDataContentType())',
		hasUsualHeader(basic) && `req.SetBasicAuth(${read('API_USER')}, ${read('API_PASSWORD')})`,
		insecure && `// ${SELF_SIGNED}`,
		insecure &&
			'client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}',
		`res, err := ${insecure ? 'client' : 'http.DefaultClient'}.Do(req)`,
		'check(err)',
		'defer res.Body.Close()',
		'text, err := io.ReadAll(res.Body)',
		'check(err)',
		'fmt.Println(res.StatusCode, string(text))',
	];
	const imports = new Set(
		[
			...packages,
			'fmt',
			'io',
			'log',
			'net/http',
			readsVariables && 'os',
			insecure && 'crypto/tls',
		]
			.filter(Boolean)
			.sort(),
	);
	return lines(
		'package main',
		'',
		'import (',
		[...imports].map((name) => `\t"${name}"`),
		')',
		'',
		'func main() {',
		main.filter(Boolean).map((line) => `\t${line}`),
		'}',
		helper,
		'',
		'func check(err error) {',
		'\tif err != nil {',
		'\t\tlog.Fatal(err)',
		'\t}',
		'}',
	);
}

export const LANGUAGES = { curl, Python: python, JavaScript: javascript, Go: go };

export const withComment = (language, comment, code) =>
	`${['curl', 'Python'].includes(language) ? '#' : '//'} ${comment}\n${code}`;
