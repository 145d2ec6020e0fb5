// A run can notice the removal of a safeguard only if it reaches the situation that the safeguard is for.
import { expect, test } from 'vitest';
import { SAFEGUARDS } from '../../scripts/mutation/listed-bugs/safeguards.ts';
import { drawPlan, simulate } from '../helpers/bundled.ts';
import { defaultRuns } from '../helpers/default-runs.ts';
import { inFullRun } from '../helpers/scale.ts';

function unreached(marks: readonly string[], runs: ReturnType<typeof defaultRuns>): readonly string[] {
  let missing = marks;
  for (const request of runs) {
    const { coverage } = simulate(drawPlan(request));
    missing = missing.filter((mark) => (coverage[mark] ?? 0) === 0);
    if (missing.length === 0) break;
  }
  return missing;
}

test.each([
  ['kafka', ['log: a chosen barrier rules out an entry', 'log: an inherited barrier rules out an entry']],
  ['spanner', ['log: a later ballot overrides a reported entry']],
  ['stripe', ["pair: a new primary's log has diverged", 'pair: a primary has promised a later token']],
  ['schemaless', ["schemaless: a leader lacks a follower's term", 'schemaless: a deposed leader restarts']],
])('the default ambushes of %s interrupt several leaders in a row', (system, marks) => {
  expect(unreached(marks, defaultRuns(system))).toEqual([]);
});

inFullRun(() => {
  test.each([...Map.groupBy(SAFEGUARDS, ({ system }) => system)])(
    'default runs reach the safeguards of %s',
    (system, safeguards) => {
      const marks = safeguards.filter(({ isRare }) => isRare !== true).map(({ mark }) => mark);
      expect(unreached(marks, defaultRuns(system))).toEqual([]);
    },
  );
});
