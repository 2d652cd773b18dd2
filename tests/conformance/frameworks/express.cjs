// express.cjs PORT TEMPLATE...: Express with its defaults. Each handler names itself and the headers that it reads.
const app = require('express')();
const [port, ...templates] = process.argv.slice(2);

for (const template of templates) {
	app.get(template.replace(/\{(\w+)\}/g, ':$1').replace('*', '*rest'), (request, response) =>
		response
			.set({
				'X-Handler': template,
				'X-Role': request.get('X-Role') ?? '',
				'X-Tenant': request.get('X-Tenant') ?? '',
			})
			.end(),
	);
}
app.listen(port, '127.0.0.1');
