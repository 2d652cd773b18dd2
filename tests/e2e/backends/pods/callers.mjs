// callers.mjs API...: changes the pods of scenario 41 under steady calls. A lane is one API with one protocol to the backend.
import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import process from 'node:process';
import { check, clusterIP, kubectl, podsOf, times, until } from './scenario.mjs';

const CALLERS = 4; // of each lane
const apis = process.argv.slice(2);
const service = await clusterIP('stock');
const gateways = {};
for (const api of apis)
	gateways[api] = http2.connect(`https://${await clusterIP(api)}:9095`, {
		rejectUnauthorized: false,
	});

async function call(api, path) {
	const began = Date.now();
	const type = path === 'grpc' ? 'application/grpc' : 'application/octet-stream';
	const stream = gateways[api].request({
		':method': 'POST',
		':path': `/${api}/${path}`,
		'content-type': type,
	});
	const fields = {};
	for (const event of ['response', 'trailers'])
		stream.on(event, (more) => Object.assign(fields, more));
	await once(stream.end(new Uint8Array(5)).resume(), 'close');
	return {
		began,
		pod: fields['x-pod'],
		hasFailed: path === 'grpc' ? fields['grpc-status'] !== '0' : fields[':status'] !== 200,
	};
}

class Load {
	constructor(paths) {
		this.lanes = apis.flatMap((api) => paths.map((path) => ({ api, path, calls: [] })));
		this.callers = this.lanes.map((lane) =>
			times(CALLERS, async () => {
				while (!this.isStopped) lane.calls.push(await call(lane.api, lane.path));
			}),
		);
	}

	// Waits until each lane has finished n calls that began after that time.
	reach(time, n) {
		return until('further calls', () =>
			this.lanes.every((lane) => lane.calls.filter((c) => c.began > time).length >= n),
		);
	}

	// Computes a figure from each lane's calls since that time, and checks all figures.
	check(sentence, time, figureOf, isGood) {
		const figures = this.lanes.map((lane) => [
			`${lane.api}/${lane.path}`,
			figureOf(lane.calls.filter((c) => c.began >= time)),
		]);
		check(
			sentence,
			figures.every(([, figure]) => isGood(figure)),
			Object.fromEntries(figures),
		);
	}

	stop() {
		this.isStopped = true;
		return Promise.all(this.callers);
	}
}

const failures = (calls) => calls.filter((c) => c.hasFailed).length;

// Calls the backend on a new connection, without a gateway, and returns the pod's name.
async function callDirectly(host, path) {
	const [response] = await once(http.get({ host, port: 8080, path, agent: false }), 'response');
	return response.resume().headers['x-pod'];
}

// Returns the time from which the pods that new connections reach show a change.
async function nodeHas(change, isShownBy) {
	await until(change, async () =>
		isShownBy(await times(40, () => callDirectly(service, '/ready'))),
	);
	return Date.now();
}

async function podsLeave(load, sentence, hasLeft) {
	const changed = await nodeHas('the pods to leave', (pods) => !pods.some(hasLeft));
	await load.reach(changed + 2000, 30);
	const lastCallMs = (calls) =>
		Math.max(
			changed,
			...calls.filter((c) => c.hasFailed || hasLeft(c.pod)).map((c) => c.began),
		) - changed;
	load.check(sentence, changed, lastCallMs, (ms) => ms < 2000);
}

async function serviceChanges() {
	const [first] = await podsOf('app=blue');
	const streams = apis.map((api) =>
		gateways[api].request({ ':path': `/${api}/events` }).resume(),
	);
	const load = new Load(['http', 'tls', 'grpc']);
	await load.reach(0, 10);

	await kubectl('scale', 'deployment/blue', '--replicas=3');
	const scaled = await nodeHas('three pods', (pods) => new Set(pods).size === 3);
	await load.reach(scaled + 5000, CALLERS);
	const percent = (calls, isCounted) =>
		Math.round((100 * calls.filter(isCounted).length) / calls.length);
	const newShare = (calls) =>
		percent(
			calls.filter((c) => c.began < scaled + 5000),
			(c) => c.pod !== first.name,
		);
	load.check('new pods share the calls within 5 s', scaled, newShare, (share) => share > 10);
	load.check('and no call fails', 0, failures, (n) => n === 0);

	await callDirectly(first.address, '/become/failing');
	const broken = Date.now();
	await load.reach(broken, 200);
	load.check(
		'if one of three pods fails, at most a third of the calls do',
		broken,
		(calls) => percent(calls, (c) => c.hasFailed),
		(share) => share <= 33,
	);

	await callDirectly(first.address, '/become/unready');
	await podsLeave(load, 'an unready pod gets no call after 2 s', (pod) => pod === first.name);
	await kubectl('patch', 'service', 'stock', '-p', '{"spec": {"selector": {"app": "green"}}}');
	await podsLeave(
		load,
		'after a change of the selector, the old pods get no call after 2 s',
		(pod) => pod.startsWith('blue'),
	);

	const areOpen = await Promise.all(
		streams.map((stream) => !stream.closed && once(stream, 'data').then(() => true)),
	);
	check('streams from the unready pod continue', areOpen.every(Boolean), areOpen);
	await load.stop();
}

async function targetEndpointChanges() {
	const load = new Load(['slow']);
	const old = await podsOf('apim.wso2.com/target-endpoint=orders');
	await load.reach(0, CALLERS);
	await kubectl(
		'patch',
		'targetendpoint',
		'orders',
		'--type=merge',
		'-p',
		'{"spec": {"deploy": {"memoryLimit": "300Mi"}}}',
	);
	await kubectl(
		'wait',
		'--for=delete',
		`--timeout=${process.env.PATIENCE}s`,
		...old.map((pod) => `pod/${pod.name}`),
	);
	await load.stop();
	load.check(
		'an edit of a TargetEndpoint loses no POST that takes 2 s',
		0,
		failures,
		(n) => n === 0,
	);
}

await serviceChanges();
await targetEndpointChanges();
process.exit();
