// back-end.mjs HOST PORT: the shop's API below /v1, with Express and a WebSocket.
import express from 'express';
import { WebSocketServer } from 'ws';

const [host, port] = process.argv.slice(2);
const app = express();
app.get('/v1/products', (_, response) => response.json(['pears', 'apples']));
app.get('/v1/orders', (_, response) => response.json(['order 7']));
app.get('/health/db', (_, response) => response.json('the database is up'));

const chat = new WebSocketServer({ server: app.listen(Number(port), host), path: '/v1/chat' });
chat.on('connection', (socket) =>
	socket.on('message', (question) => socket.send(`you said ${question}`)),
);
