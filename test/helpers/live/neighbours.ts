import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { loadTests } from '../../../src/services/definition/tests/load-test.ts';
import { missingFor } from '../../../src/services/live/doctor.ts';
import { hasProgram } from '../../../src/services/support/machine.ts';
import { findProgram, SEARCH_PATH } from '../../../src/support/find-program.ts';
import { BUILT_MAIN } from '../campaign/built-process.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { liveFixture, onPlainMachine } from './plain-machine.ts';

/** The output of a variant of neighbours.ts, on a machine whose user has servers on these ports or Unix sockets. */
export async function besideNeighbours(
  context: TestContext,
  variant: string,
  ports: readonly (number | string)[],
  isolation: 'namespaces' | 'none' | 'network' | 'unconfined' = 'unconfined',
): Promise<string> {
  const file = liveFixture('neighbours.ts');
  const missing = [...missingFor((await loadTests(file)).get(variant)!), ...(hasProgram('python3') ? [] : ['python3'])];
  context.skip(missing.length > 0, `requires ${missing.join(', ')}`);
  const programs = temporaryFolder(context.onTestFinished);
  if (isolation !== 'namespaces') symlinkSync(findProgram('false')!, join(programs, 'unshare'));
  const { output } = await onPlainMachine(context, [
    ...['env', 'REDIS_URL=redis://127.0.0.1:6379', 'PGHOST=127.0.0.1', 'PGPORT=5432'],
    ...[`PATH=${programs}:${SEARCH_PATH}`, `ISOLATION=${isolation}`, `NEIGHBOUR=${ports[0]}`],
    ...[process.execPath, liveFixture('neighbour.js'), JSON.stringify(ports)],
    ...[process.execPath, BUILT_MAIN, 'live', file, '--variant', variant],
  ]);
  return output;
}
