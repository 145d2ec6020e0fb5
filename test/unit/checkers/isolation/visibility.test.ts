import { expect, it } from 'vitest';
import { checkIsolation } from '../../../../src/checkers/isolation/check-isolation.ts';
import type { IsolationLevel } from '../../../../src/checkers/isolation/level.ts';
import { decideByDefinition } from '../../../helpers/isolation/oracle.ts';
import { shorthand } from '../../../helpers/isolation/shorthand.ts';

/** Each history violates the first level and satisfies the second. */
const CASES: readonly (readonly [what: string, history: string, violated: IsolationLevel, holds: IsolationLevel])[] = [
  ['an own append hides a writer', 'ax1ay1 | ax2rx12ry', 'monotonic-atomic-view', 'read-committed'],
  ['the same after the missed key', 'ax1ay1 | ryax2rx12', 'read-atomic', 'monotonic-atomic-view'],
  ['several own appends hide a writer', 'ax1ay1 | ax2ax3rx123ry', 'monotonic-atomic-view', 'read-committed'],
  ['an append of a third hides a writer', 'ax1ay1 | ax2 | rx12ry', 'monotonic-atomic-view', 'read-committed'],
  ['an own append hides a cause', 'ay1 | ry1ax1 | ax2rx12ry', 'causal-cerone', 'read-atomic'],
  ['an own append hides a long fork', 'ax1 | ay1 | ax2rx12ry | ry1rx', 'prefix', 'causal-cerone'],
  ['a list grows behind an own append', 'ax1rx12 | ax2', 'read-committed', 'read-uncommitted'],
  ['a read ignores an own write', 'wx1wy1 | wx2rx1ry_', 'monotonic-atomic-view', 'read-committed'],
  ['such a read closes a cycle', 'wx1ry1 | wx2rx1wy1', 'read-committed', 'read-uncommitted'],
  ['a dirty read proves no commit', 'info::ax1ay1 | ax2ay2 | rx12ry21', 'read-committed', 'read-uncommitted'],
];

it.each(CASES)('%s: %s violates %s, but not %s', (_, text, violated, holds) => {
  const history = shorthand(text);
  const definitions = decideByDefinition(history.operations);
  expect([definitions.get(violated), definitions.get(holds)]).toEqual([false, true]);
  for (const workload of text.includes('w') ? (['rw-register', 'key-value'] as const) : (['list-append'] as const)) {
    expect(checkIsolation(history, { level: violated, workload }).verdict).toBe('violated');
    expect(checkIsolation(history, { level: holds, workload }).verdict).toBe('holds');
  }
});

it('a transaction that sees all of another beneath its own append satisfies every level', () => {
  const verdict = checkIsolation(shorthand('ax1ay1 | ax2rx12ry1'), {
    level: 'read-atomic',
    workload: 'list-append',
    allLevels: true,
  });
  expect(verdict).toMatchObject({ verdict: 'holds', levels: { strongest: ['strict-serializable'] } });
});
