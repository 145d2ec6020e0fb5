import type { TestContext } from 'vitest';
import { loadTests } from '../../../src/services/definition/tests/load-test.ts';
import { missingFor } from '../../../src/services/live/doctor.ts';
import { hasProgram } from '../../../src/services/support/machine.ts';
import { BUILT_MAIN } from '../campaign/built-process.ts';
import { liveFixture, onPlainMachine } from './plain-machine.ts';

/** The output of a variant of neighbours.ts, on a machine whose user has servers on these ports. */
export async function besideNeighbours(
  context: TestContext,
  variant: string,
  ports: readonly number[],
): Promise<string> {
  const file = liveFixture('neighbours.ts');
  const missing = [...missingFor((await loadTests(file)).get(variant)!), ...(hasProgram('python3') ? [] : ['python3'])];
  context.skip(missing.length > 0, `requires ${missing.join(', ')}`);
  const { output } = await onPlainMachine(context, [
    ...['env', 'REDIS_URL=redis://127.0.0.1:6379', 'PGHOST=127.0.0.1', 'PGPORT=5432'],
    ...[process.execPath, liveFixture('neighbour.js'), JSON.stringify(ports)],
    ...[process.execPath, BUILT_MAIN, 'live', file, '--variant', variant],
  ]);
  return output;
}
