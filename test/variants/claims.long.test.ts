// A claim that holds proves little unless runs exercise its guarantees, and these read everything that clients get.
import { beforeAll, describe, expect, test } from 'vitest';
import { readTopology } from '../../src/checkers/cluster/topology.ts';
import { History } from '../../src/history/history.ts';
import type { CheckedRun } from '../../src/search/run-plan.ts';
import { drawPlan, runPlan, SYSTEMS } from '../helpers/bundled.ts';
import { findUnreadFields } from '../helpers/models/unread-fields.ts';

const SEEDS = 60;

/** The fields of replies that no guarantee or trade-off reads, each with the reason. */
const UNREAD: Readonly<Record<string, Readonly<Record<string, string>>>> = {};

describe.each(SYSTEMS)('$name under everything', ({ name: system, claim }) => {
  let runs: readonly CheckedRun[];

  beforeAll(() => {
    runs = Array.from({ length: SEEDS }, (_, at) => runPlan(drawPlan({ system, seed: at + 1, preset: 'everything' })));
    return () => void (runs = []);
  });

  test('exercises each guarantee in at least a third of the runs', () => {
    const results = runs.flatMap(({ result }) => result.claimResult.guarantees);
    const rare = claim.guarantees.filter(
      ({ name }) => 3 * results.filter((one) => one.name === name && one.verdict.verdict === 'holds').length < SEEDS,
    );
    expect(rare.map(({ name }) => name)).toEqual([]);
  });

  test('reads every field of a reply', () => {
    const histories = runs.map(({ run }) => run.history);
    expect(findUnreadFields(histories, claim)).toEqual(Object.keys(UNREAD[system] ?? {}).sort());
  });

  test('has black-box guarantees that need no observations of servers', () => {
    const guarantees = claim.guarantees.filter(({ evidence }) => evidence === 'black-box');
    const verdictsOn = (history: History): readonly string[] =>
      guarantees.map(({ name, check }) => `${name} ${check(history).verdict}`);
    for (const { run } of runs.slice(0, 10))
      expect(verdictsOn(seenByClients(run.history))).toEqual(verdictsOn(run.history));
  });
});

function seenByClients(history: History): History {
  const servers = new Set<unknown>(readTopology(history)?.servers.map(({ name }) => name));
  const entries = history.operations.filter(({ process }) => !servers.has(process));
  return new History(entries.map((entry, index) => ({ ...entry, index })));
}
