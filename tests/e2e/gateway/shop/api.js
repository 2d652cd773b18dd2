// The client of the shop's API. Its own path, /api.js, resembles the guarded route /api/*.
/* global location */
export async function get(path, key) {
	const response = await fetch(`/api${path}`, { headers: key ? { api_key: key } : {} });
	return response.ok ? response.json() : [`refused with ${response.status}`];
}

export function ask(question) {
	const socket = new WebSocket(`wss://${location.host}/api/chat`);
	socket.onopen = () => socket.send(question);
	return new Promise((resolve) => {
		socket.onmessage = (event) => resolve([event.data]);
	});
}
