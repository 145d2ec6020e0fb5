// Entry point of the process that calls the `prepare` hooks of a test. See `prepareData`.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { describeError } from '../../definition/clients/client-errors.ts';
import { loadTest } from '../../definition/tests/load-test.ts';
import { roleContext } from './role-context.ts';

const [environmentFile = '', file = '', exportName = '', ...roles] = process.argv.slice(2);

// The test and its hooks may read any variable. The programs that the hooks start inherit only the constant ones.
const constant = { ...process.env };
const all = JSON.parse(readFileSync(environmentFile, 'utf8')) as NodeJS.ProcessEnv;
process.env = all;
const test = await loadTest({ file, exportName, overrides: {} });
process.env = new Proxy(constant, { get: (_, name: string) => constant[name] ?? all[name] });

// The time to load the test varies with caching, so wait for a signal before running the hooks. The timer keeps Node
// alive until then.
setInterval(() => undefined, 2 ** 30);
await once(process, 'SIGTERM');
for (const role of roles) {
  try {
    await test.nodes[role]!.live!.prepare!(roleContext(test, role));
  } catch (error) {
    console.error(`the "prepare" hook of ${role} threw ${describeError(error)}`);
    process.exit(1);
  }
}
process.exit(0);
