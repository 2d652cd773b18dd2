// The same request for other tools.

const quoted = text => `'${text.replaceAll("'", "'\\''")}'`

export function curl(request) {
	const lines = [`curl -k${request.method === 'GET' ? '' : request.method === 'HEAD' ? ' -I' : ` -X ${request.method}`} ${quoted(request.url)}`]
	for (const [name, value] of Object.entries(request.headers)) lines.push(`-H ${quoted(`${name}: ${value}`)}`)
	if (request.body) lines.push(`--data-raw ${quoted(request.body)}`)
	return lines.join(' \\\n  ')
}

export function python(request) {
	return `import requests

response = requests.request(
    ${JSON.stringify(request.method)}, ${JSON.stringify(request.url)},
    headers=${JSON.stringify(request.headers)},${request.body ? `\n    data=${JSON.stringify(request.body)}.encode(),` : ''}
    verify=False)  # True with a certificate that is trusted
print(response.status_code, response.text)`
}

export function javascript(request) {
	return `const response = await fetch(${JSON.stringify(request.url)}, {
  method: ${JSON.stringify(request.method)},
  headers: ${JSON.stringify(request.headers)},${request.body ? `\n  body: ${JSON.stringify(request.body)},` : ''}
})
console.log(response.status, await response.text())`
}
