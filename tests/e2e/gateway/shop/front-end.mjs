// front-end.mjs HOST PORT: Vite's development server. It serves lodash unbundled, so a page has over a hundred files.
import { createServer } from 'vite';

const [host, port] = process.argv.slice(2);
const server = await createServer({
	root: new URL('.', import.meta.url).pathname,
	cacheDir: '.cache',
	resolve: { preserveSymlinks: true },
	optimizeDeps: { include: ['vue', 'vue-router'], exclude: ['lodash-es'] },
	server: { host, port: Number(port), strictPort: true },
});
await server.listen();
