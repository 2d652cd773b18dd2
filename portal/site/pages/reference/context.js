// Loads everything that describes one API.
import { takesTokens } from '../key.js';
import { get, getDocument, portal, store } from '../server.js';
import { object, outlineOf } from './document.js';

const takesPortalTokens = ({ security, operations }) =>
	security.includes('oauth') ||
	(takesTokens(security) &&
		(!operations.length ||
			operations.some(
				(operation) =>
					!operation.open &&
					!operation.issuers &&
					takesTokens(operation.security ?? security),
			)));

// Returns {api, root, base, outline, tokenService, address, schemaUrls}. An API without a document is still listed, with the operations of its gateway.
export async function loadContext(id) {
	const [listed, written, tokenService] = await Promise.all([
		get(portal(`/apis/${id}`)),
		getDocument(store(`/apis/${id}/swagger`)).catch((error) => {
			if (error.status !== 404) throw error;
		}),
		get(portal('/token-service')),
	]);
	const api = { ...listed, takesPortalTokens: takesPortalTokens(listed) };
	const root = object(written);
	const base = `/devportal/apis/${id}`;
	const outline = outlineOf(root, api, base);
	return {
		api,
		root,
		base,
		outline,
		tokenService,
		address: api.address ?? `https://GATEWAY${api.context.replace(/\/$/, '')}`,
		schemaUrls: new Map(outline.schemas.map(({ title, url }) => [title, url])),
	};
}
