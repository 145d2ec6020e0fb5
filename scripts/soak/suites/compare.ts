import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { release } from 'node:os';
import { dirname, join } from 'node:path';
import { cacheFolder } from '../../../src/support/build-cache.ts';
import { hashOf } from '../../../src/support/disk-cache.ts';
import { KNOWN_FAILURES } from './known-failures.ts';
import type { TestModule } from './suite.ts';

interface Comparison {
  /** The number of selected tests that pass natively. */
  readonly compared: number;
  /** Those that fail, are skipped or are missing in the simulation. Known ones have a reason. */
  readonly failures: readonly { test: string; details: string; reason: string | undefined }[];
  /** Those that are listed as known failures, but pass. */
  readonly stale: readonly string[];
}

/** @param id the suite and the module, such as `go/os` */
export async function compareModule(
  id: string,
  module: TestModule,
  options: { readonly tests: RegExp; readonly isFresh: boolean },
): Promise<Comparison> {
  const tests = (await passingNatively(id, module, options.isFresh)).filter((test) => options.tests.test(test));
  const results = await module.runSimulated(tests);
  const passes = (test: string): boolean => results.get(test)?.state === 'pass';
  const reasonOf = (test: string): string | undefined =>
    KNOWN_FAILURES.find((known) => known.tests[id]?.includes(test))?.reason;
  const failures = tests
    .filter((test) => !passes(test))
    .map((test) => {
      const { state, details } = results.get(test) ?? { state: 'fail', details: 'it did not run' };
      return { test, details: `${details.trim()}${state === 'skip' ? ' (skipped)' : ''}`, reason: reasonOf(test) };
    });
  const stale = tests.filter((test) => passes(test) && reasonOf(test) !== undefined);
  return { compared: tests.length, failures, stale };
}

async function passingNatively(id: string, module: TestModule, isFresh: boolean): Promise<readonly string[]> {
  const path = join(cacheFolder(), 'suites', `${hashOf([id, module.version, release()]).slice(0, 16)}.json`);
  if (!isFresh && existsSync(path)) return JSON.parse(readFileSync(path, 'utf8')) as string[];
  const results = [...(await module.runNatively())];
  const tests = results.flatMap(([test, { state }]) => (state === 'pass' ? [test] : []));
  if (tests.length === 0) throw new Error(`no test of ${id} passes natively: ${results[0]?.[1].details}`);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, JSON.stringify(tests));
  return tests;
}
