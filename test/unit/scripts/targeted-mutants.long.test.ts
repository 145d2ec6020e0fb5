import ts from 'typescript';
import { expect, test } from 'vitest';
import { findSites } from '../../../scripts/mutation/targeted/find-sites.ts';
import { missingReset } from '../../../scripts/mutation/targeted/missing-reset.ts';
import { addSwitches, withRunner } from '../../../scripts/mutation/runner.ts';
import { sitesOf } from '../../../scripts/mutation/targeted/site.ts';

test('resets are mutated, and other changes only where a role changes', () => {
  const code = 'class A { put(n) { a.clear(); a.add(n); b = 0; b = n; b = 0; } elected(n) { b = n; } }';
  const source = ts.createSourceFile('src/models/a.ts', code, ts.ScriptTarget.ES2023, true);
  expect(sitesOf(source, { missingReset }).map(({ key }) => key)).toEqual([
    'a.ts put: `a.clear()` is skipped',
    'a.ts put: `b = 0` is skipped',
    'a.ts put: `b = 0` is skipped (2)',
    'a.ts elected: `b = n` is skipped',
  ]);
});

test('each reason names a mutant, and storms lose a view that is acknowledged before its sync', async () => {
  const mutant = 'netflix/servers/profile-server.ts #consume: `this.#host.sync(LOG)` is not awaited';
  const outcomes = new Set<string>();
  await withRunner(addSwitches(await findSites()), async (runner) => {
    for (let seed = 1; seed <= 10; seed++) {
      const request = { system: 'netflix', seed, preset: 'write-storm' };
      expect((await runner.run(request)).outcome).toBe('survived');
      outcomes.add((await runner.run({ ...request, mutant })).outcome);
    }
  });
  expect(outcomes).toContain('black-box');
});
