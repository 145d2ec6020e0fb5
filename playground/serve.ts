// Serves the playground without the documentation site, until Ctrl-C. Each reload rebuilds it.
// Run: npm run playground [-- PORT]
import { context } from 'esbuild';
import { refreshBuild } from '../src/support/fresh-build.ts';
import { buildOptions, FOLDER } from './bundle.ts';

const [port = '8000'] = process.argv.slice(2);
if (!/^\d+$/.test(port)) throw new Error(`expected a port, such as 8000, but got "${port}"`);

refreshBuild();
const bundler = await context({ ...buildOptions(FOLDER), write: false });
await bundler.rebuild();
const server = await bundler.serve({ host: '127.0.0.1', port: Number(port), servedir: FOLDER });
console.log(`Open the playground in a browser: http://127.0.0.1:${server.port}/`);
