// Keeps a JSON file with the APIs that are live: node inventory.mjs inventory.json
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { AckPolicy, jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';

const { NATS_URL, NATS_USER, NATS_PASSWORD, NATS_CA_PEM } = process.env;
const file = process.argv[2] ?? 'inventory.json';
const inventory = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};

const bus = await connect({
	servers: NATS_URL,
	user: NATS_USER,
	pass: NATS_PASSWORD,
	tls: { ca: NATS_CA_PEM },
	maxReconnectAttempts: -1,
});
// The durable consumer starts with the oldest stored event. One unacknowledged event at a time keeps the order.
const manager = await jetstreamManager(bus);
await manager.consumers.add('EVT', {
	durable_name: 'inventory',
	filter_subject: 'evt.deploy.>',
	ack_policy: AckPolicy.Explicit,
	max_ack_pending: 1,
});
const consumer = await jetstream(bus).consumers.get('EVT', 'inventory');

for await (const message of await consumer.consume({ abort_on_missing_resource: true })) {
	const api = message.headers.get('ce-subject');
	const { current, urls, digest } = message.json();
	if (current) inventory[api] = { urls, digest, since: message.headers.get('ce-time') };
	if (message.headers.get('ce-type') === 'com.wso2.apim.deploy.removed') delete inventory[api];
	writeFileSync(`${file}.new`, JSON.stringify(inventory, null, 2));
	renameSync(`${file}.new`, file);
	message.ack();
}
throw (await bus.closed()) ?? new Error('the connection is closed');
