// sessions.mjs none|address|cookie: opens Socket.IO sessions through the API "chat" of scenario 43, which has that affinity.
import { createRequire } from 'node:module';
import process from 'node:process';
import { check, clusterIP, kubectl, times, until } from './scenario.mjs';

const { io } = createRequire(import.meta.url)('socket.io-client'); // import ignores NODE_PATH
const SESSIONS = 12;
const affinity = process.argv[2];
const url = `https://${await clusterIP('chat')}:9095`;

// Returns the name of the session's pod, or null if the session has broken.
const podOf = async (socket) =>
	socket.connected ? socket.emitWithAck('pod').catch(() => null) : null;

// The client begins with polling, as it does by default. It does not reconnect, which would hide a broken session.
function open(options) {
	const socket = io(url, {
		path: '/chat/socket.io/',
		rejectUnauthorized: false,
		forceNew: true,
		reconnection: false,
		...options,
	});
	return new Promise((resolve) =>
		socket.on('connect', () => resolve(socket)).on('connect_error', () => resolve(socket)),
	);
}

async function sessionsOutlastScaling() {
	const options = { withCredentials: true, transports: ['polling'] };
	const sockets = await times(SESSIONS, () => open(options));
	const before = await Promise.all(sockets.map(podOf));
	const later = [];
	await kubectl('scale', 'deployment/server', '--replicas=3');
	await until('a session on the new pod', async () => {
		const socket = await open(options);
		later.push(await podOf(socket));
		socket.close();
		return later.filter((pod) => !before.includes(pod)).length >= 5;
	});
	const after = await Promise.all(sockets.map(podOf));
	check(
		'sessions that only poll stay on their pods when a pod is added',
		after.every((pod, i) => pod && pod === before[i]),
		after.length,
	);
	check('and no new session breaks meanwhile', later.every(Boolean), later.length);
}

const sockets = await times(SESSIONS, () => open({ withCredentials: affinity === 'cookie' }));
if (affinity !== 'none')
	await until('WebSockets', () =>
		sockets.every((s) => !s.connected || s.io.engine.transport.name === 'websocket'),
	);
const pods = (await Promise.all(sockets.map(podOf))).filter(Boolean);
const figures = { sessions: SESSIONS, working: pods.length, pods: new Set(pods).size };
if (affinity === 'none') {
	check('without affinity, sessions break', pods.length < SESSIONS, figures);
} else {
	check(
		`with affinity by ${affinity}, all sessions work, and upgrade to WebSockets`,
		pods.length === SESSIONS,
		figures,
	);
}
if (affinity === 'cookie') {
	check('they use both pods', figures.pods === 2, figures);
	await sessionsOutlastScaling();
}
process.exit();
