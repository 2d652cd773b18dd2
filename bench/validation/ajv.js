// node ajv.js SCHEMA BODY N: the CPU time of JSON.parse and ajv for one body in ns, the mean of N.
const fs = require('fs');
const Ajv = require('ajv/dist/2020');
const addFormats = require('ajv-formats');

const validate = addFormats(new Ajv({ strict: false })).compile(
	JSON.parse(fs.readFileSync(process.argv[2], 'utf8')),
);
const body = fs.readFileSync(process.argv[3], 'utf8');
const n = Number(process.argv[4]);

function run() {
	for (let i = 0; i < n; i++)
		if (!validate(JSON.parse(body))) throw new Error(JSON.stringify(validate.errors));
}

run(); // V8 optimizes meanwhile
const start = process.cpuUsage();
run();
const used = process.cpuUsage(start);
console.log(Math.round(((used.user + used.system) * 1000) / n));
