// A request of message.js as a program in four languages.
import { parseJson } from '../json.js';
import { isJson } from './document.js';
import { headerOf, replacementText, urlOf } from './message.js';

const SELF_SIGNED = 'the certificate is self-signed';

const quote = JSON.stringify;
const lines = (...all) =>
	all
		.flat(Infinity)
		.filter((line) => typeof line === 'string')
		.join('\n');
const indent = (text, by) => text.replaceAll('\n', `\n${by}`);
export const hasUsualHeader = (basic) => basic?.header.toLowerCase() === 'authorization';
const expression = (value, read) =>
	value.variable
		? `${value.prefix && `${quote(value.prefix)} + `}${read(value.variable)}`
		: quote(value);
const block = (open, items, close, by) =>
	`${open}\n${items.map((item) => `${by}${indent(item, by)},\n`).join('')}${close}`;

// Returns the value of a body in JSON. Returns undefined for any other body, and for one with a
// number that a literal would round, so that the sample sends it as a text.
function jsonOf(request) {
	const { body } = request;
	if (!body?.text || !isJson(headerOf(request, 'content-type'))) return undefined;
	const hasLongNumber = /\d{16}/.test(body.text.replace(/"(?:[^"\\]|\\.)*"/g, ''));
	return hasLongNumber ? undefined : parseJson(body.text);
}

// Each language has its own way to send a password in the header Authorization, so that one is left out.
export const headersOf = ({ headers, basic }) =>
	basic && !hasUsualHeader(basic)
		? [...headers, [basic.header, { prefix: 'Basic ', variable: 'API_CREDENTIALS_BASE64' }]]
		: headers;

// ---- curl ----

export const shellQuote = (text) => `'${text.replaceAll("'", "'\\''")}'`;

// With -F, curl gives a meaning to "@", "<" and ";" unless they are in double quotes.
function curlPart({ name, type, text, file }) {
	const field = name.replace(/[="]/g, encodeURIComponent);
	const quoted = (value) => `"${value.replace(/["\\]/g, '\\$&')}"`;
	if (!type) return `--form-string ${shellQuote(`${field}=${text}`)}`;
	return `-F ${shellQuote(`${field}=${file ? `@${quoted(file.name)}` : quoted(text)};type=${type}`)}`;
}

function curlBody({ text, file, parts }) {
	if (parts) return parts.map(curlPart);
	if (file) return `--data-binary ${shellQuote(`@${file.name}`)}`;
	return `${text.startsWith('@') ? '--data-raw' : '-d'} ${shellQuote(text)}`;
}

function curl(request) {
	const { method, body, basic, insecure } = request;
	const [url, secret] = urlOf(request);
	const verb = method === 'HEAD' ? ' -I' : method === 'GET' && !body ? '' : ` -X ${method}`;
	const globbing = /[[\]]/.test(url) ? ' -g' : ''; // otherwise brackets would be a range
	function header([name, value]) {
		const text = `${name}: ${value.prefix ?? value}`;
		if (!value.variable) return `-H ${shellQuote(text)}`;
		return /[$`"\\!]/.test(text)
			? `-H ${shellQuote(text)}"$${value.variable}"`
			: `-H "${text}$${value.variable}"`;
	}
	return [
		`curl${insecure ? ' -k' : ''}${globbing}${verb} ${shellQuote(url)}${secret ? `"$${secret}"` : ''}`,
		hasUsualHeader(basic) && '-u "$API_USER:$API_PASSWORD"',
		headersOf(request).map(header),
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
	const { method, body, basic, insecure } = request;
	const read = (variable) => `os.environ["${variable}"]`;
	const open = (file) => `open(${quote(file.name)}, "rb")`;
	const [url, secret] = urlOf(request);
	const json = jsonOf(request) ?? undefined;
	const hasFunction = !['TRACE', 'QUERY'].includes(method);
	const header = ([name, value]) => `${quote(name)}: ${expression(value, read)}`;
	const part = ({ name, type, text, file }) =>
		`(${quote(name)}, (${file ? `${quote(file.name)}, ${open(file)}` : `None, ${quote(text)}`}${type ? `, ${quote(type)}` : ''}))`;
	const call = block(
		`response = requests.${hasFunction ? method.toLowerCase() : 'request'}(`,
		[
			!hasFunction && quote(method),
			`${quote(url)}${secret ? ` + ${read(secret)}` : ''}`,
			`headers=${block('{', headersOf(request).map(header), '}', '    ')}`,
			hasUsualHeader(basic) && `auth=(${read('API_USER')}, ${read('API_PASSWORD')})`,
			json !== undefined
				? `json=${pythonLiteral(json)}`
				: body?.text && `data=${quote(body.text)}.encode()`,
			body?.file && `data=${open(body.file)}`,
			body?.parts && `files=${block('[', body.parts.map(part), ']', '    ')}`,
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
	const json = jsonOf(request);
	const headers = [
		...headersOf(request).map(([name, value]) => `${quote(name)}: ${expression(value, read)}`),
		...(hasUsualHeader(basic)
			? [
					`"Authorization": "Basic " + btoa(${read('API_USER')} + ":" + ${read('API_PASSWORD')})`,
				]
			: []),
	];
	const blob = (file, type) =>
		`await openAsBlob(${quote(file.name)}${type ? `, { type: ${quote(type)} }` : ''})`;
	function part({ type, text, file }) {
		if (file) return `${blob(file, type)}, ${quote(file.name)}`;
		return type ? `new Blob([${quote(text)}], { type: ${quote(type)} }), ""` : quote(text);
	}
	const content =
		body &&
		(body.parts
			? 'form'
			: body.file
				? blob(body.file)
				: json === undefined
					? quote(body.text)
					: `JSON.stringify(${quote(json, null, 2)})`);
	const options = [
		method !== 'GET' && `method: ${quote(method)}`,
		`headers: ${block('{', headers, '}', '  ')}`,
		content && `body: ${content}`,
	].filter(Boolean);
	return lines(
		(body?.file || body?.parts?.some(({ file }) => file)) && [
			'import { openAsBlob } from "node:fs";',
			'',
		],
		insecure && [`process.env.NODE_TLS_REJECT_UNAUTHORIZED = "0"; // ${SELF_SIGNED}`, ''],
		body?.parts && [
			'const form = new FormData();',
			body.parts.map((each) => `form.append(${quote(each.name)}, ${part(each)});`),
			'',
		],
		`const response = await fetch(${quote(url)}${secret ? ` + ${read(secret)}` : ''}, ${block('{', options, '}', '  ')});`,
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
	if (!body.parts)
		return {
			packages: ['strings'],
			code: [
				`body := strings.NewReader(${/[`\r]/.test(body.text) ? quote(body.text) : `\`${body.text}\``})`,
			],
		};
	const hasFiles = body.parts.some(({ file }) => file);
	const hasTypes = body.parts.some(({ type }) => type);
	function statementsOf({ name, type, text, file }, i) {
		if (!type) return `check(form.WriteField(${quote(name)}, ${quote(text)}))`;
		const names = `name=${quote(name)}${file ? `; filename=${quote(file.name)}` : ''}`;
		const add = (content) => `addPart(form, ${quote(names)}, ${quote(type)}, ${content})`;
		if (!file) return add(`[]byte(${quote(text)})`);
		return [`file${i}, err := os.ReadFile(${quote(file.name)})`, 'check(err)', add(`file${i}`)];
	}
	return {
		packages: ['bytes', 'mime/multipart', hasTypes && 'net/textproto', hasFiles && 'os'],
		code: [
			'body := &bytes.Buffer{}',
			'form := multipart.NewWriter(body)',
			...body.parts.flatMap(statementsOf),
			'check(form.Close())',
		],
		helper: hasTypes && [
			'',
			'func addPart(form *multipart.Writer, names, contentType string, content []byte) {',
			'\theader := textproto.MIMEHeader{}',
			'\theader.Set("Content-Disposition", "form-data; "+names)',
			'\theader.Set("Content-Type", contentType)',
			'\tpart, err := form.CreatePart(header)',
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
	const headers = headersOf(request);
	const readsVariables = secret || basic || headers.some(([, value]) => value.variable);
	const main = [
		...code,
		`req, err := http.NewRequest(${quote(method)}, ${quote(url)}${secret ? `+${read(secret)}` : ''}, ${body ? 'body' : 'nil'})`,
		'check(err)',
		...headers.map(
			([name, value]) =>
				`req.Header.Set(${quote(name)}, ${expression(value, read).replace(' + os.', '+os.')})`,
		),
		body?.parts && 'req.Header.Set("Content-Type", form.FormDataContentType())',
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

// A comment may have names from the document. It keeps only harmless characters, because some shells run a pasted comment.
export const withComment = (language, comment, code) =>
	`${['curl', 'Python'].includes(language) ? '#' : '//'} ${comment.replace(/[^\p{L}\p{N} {}[\]*.,:-]/gu, '_')}\n${code}`;

// Returns the request as a program, which begins with a comment if something must be replaced.
export function programOf(language, request) {
	const lacksAddress = request.address.startsWith('https://GATEWAY');
	const text = replacementText([...(lacksAddress ? ['GATEWAY'] : []), ...request.placeholders]);
	const code = LANGUAGES[language](request);
	return text ? withComment(language, text, code) : code;
}
