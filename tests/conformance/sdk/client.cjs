// The same as client.py, with the official SDK for TypeScript.
const {
	Client,
	ClientCredentialsProvider,
	StreamableHTTPClientTransport,
} = require('@modelcontextprotocol/client');

async function main(url, mode, credentials, name, args) {
	const given = JSON.parse(credentials);
	const authProvider =
		given.id &&
		new ClientCredentialsProvider({
			clientId: given.id,
			clientSecret: given.secret,
			expectedIssuer: given.issuer,
		});
	const client = new Client({ name: 'test', version: '1' }, { versionNegotiation: { mode } });
	await client.connect(
		new StreamableHTTPClientTransport(new URL(url), {
			authProvider,
			requestInit: { headers: given.headers },
		}),
	);
	const { tools } = await client.listTools();
	const result = await client.callTool({ name, arguments: JSON.parse(args) });
	console.log(
		JSON.stringify({
			version: client.getNegotiatedProtocolVersion(),
			tools: tools.map((tool) => tool.name),
			isError: Boolean(result.isError),
			structured: result.structuredContent ?? null,
			text: result.content[0].text,
		}),
	);
	await client.close();
}

main(...process.argv.slice(2));
