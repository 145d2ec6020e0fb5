import { fileURLToPath } from 'node:url';
import type { TestContext } from 'vitest';
import { loadTests } from '../../../src/services/definition/tests/load-test.ts';
import { missingFor } from '../../../src/services/live/doctor.ts';
import { BUILT_MAIN } from '../campaign/built-process.ts';
import { confined, onPlainMachine } from './plain-machine.ts';

/** Runs a variant of an example of atomicity live, with only loopback, ordinary processes and these programs. */
export async function runConfined(
  context: TestContext,
  example: string,
  variant: string,
  programs: readonly string[] = [],
): ReturnType<typeof onPlainMachine> {
  const file = fileURLToPath(new URL(`../../../examples/${example}/atomic.ts`, import.meta.url));
  const missing = missingFor((await loadTests(file)).get(variant)!);
  context.skip(missing.length > 0, `requires ${missing.join(', ')}`);
  const command = [process.execPath, BUILT_MAIN, 'live', file, '--variant', variant];
  return onPlainMachine(context, [...confined(context, programs), ...command]);
}
