// What the clients in this folder share: kubectl, waiting, and results in the format of tests/e2e/lib.sh.
import { execFile } from 'node:child_process';
import process from 'node:process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';

export async function kubectl(...args) {
	return (await promisify(execFile)('kubectl', ['-n', process.env.NS, ...args])).stdout;
}

export async function podsOf(selector) {
	const { items } = JSON.parse(await kubectl('get', 'pods', '-l', selector, '-o', 'json'));
	return items.map((pod) => ({ name: pod.metadata.name, address: pod.status.podIP }));
}

export const clusterIP = (service) =>
	kubectl('get', 'service', service, '-o', 'jsonpath={.spec.clusterIP}');

export const times = (n, action) => Promise.all(Array.from({ length: n }, action));

export async function until(what, isDone) {
	const deadline = Date.now() + process.env.PATIENCE * 1000;
	while (!(await isDone())) {
		if (Date.now() > deadline) throw new Error(`timed out waiting for ${what}`);
		await delay(200);
	}
}

// A failure does not end the client, so that one run shows all results.
export function check(sentence, isTrue, figures) {
	process.stdout.write(
		`${isTrue ? 'ok' : 'not ok'} - ${sentence}\n# ${JSON.stringify(figures)}\n`,
	);
	if (!isTrue) process.exitCode = 1;
}
