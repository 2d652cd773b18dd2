// A backend that names its pod in each response: HTTP and Socket.IO on port 8080, TLS on 8443, and gRPC on 50051.
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import { hostname } from 'node:os';
import process from 'node:process';
import { setTimeout as delay } from 'node:timers/promises';
import { Server } from 'socket.io';

let state = 'healthy'; // or "failing" or "unready"; a call of /become/STATE changes it

async function respond(request, response) {
	const [, path, argument] = request.url.split('/');
	response.setHeader('x-pod', hostname());
	request.resume();
	if (path === 'become') {
		state = argument;
	} else if (path === 'ready') {
		response.statusCode = state === 'unready' ? 503 : 200;
	} else if (path === 'events') {
		response.setHeader('content-type', 'text/event-stream');
		while (!response.destroyed) {
			response.write('data: more\n\n');
			await delay(200);
		}
	} else if (path === 'grpc') {
		await delay(200);
		response.setHeader('content-type', 'application/grpc');
		response.addTrailers({ 'grpc-status': state === 'failing' ? 13 : 0 });
		response.write(new Uint8Array(5)); // an empty message
	} else {
		await delay(path === 'slow' ? 2000 : 200);
		response.statusCode = state === 'failing' ? 500 : 200;
	}
	response.end();
}

if (process.env.KEY)
	https
		.createServer({ key: process.env.KEY, cert: process.env.CERTIFICATE }, respond)
		.listen(8443);
http2.createServer(respond).listen(50051);
new Server(http.createServer(respond).listen(8080)).on('connection', (socket) =>
	socket.on('pod', (reply) => reply(hostname())),
);

// Like a default server in Go, it does not finish its open calls.
process.on('SIGTERM', () => process.exit());
