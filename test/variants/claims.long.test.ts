// A claim that holds proves little unless runs exercise its guarantees, and these read everything that clients get.
import { beforeAll, describe, expect, test } from 'vitest';
import { readTopology } from '../../src/checkers/core/cluster/topology.ts';
import { History } from '../../src/history/history.ts';
import type { CheckedRun } from '../../src/search/plans/check-run.ts';
import { drawPlan, simulatePlan, SYSTEMS } from '../helpers/bundled.ts';
import { findUnreadFields } from '../helpers/models/unread-fields.ts';

const SEEDS = 60;
/** The small sample can fall below a third by chance; then this one decides. */
const MANY_SEEDS = 300;

/** The fields of replies that no guarantee or trade-off reads, each with the reason. */
const UNREAD: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  spanner: fieldsOf(['balances', 'read', 'snapshot', 'txn'], 'replica', 'any replica may answer'),
  dynamo: {
    ...fieldsOf(['add', 'delete', 'put', 'remove'], 'durableOn[]', 'checks count these servers'),
    ...fieldsOf(['cart', 'get'], 'readFrom[]', 'checks count these servers'),
  },
  dynamodb: fieldsOf(
    ['append', 'delete', 'put-session', 'write'],
    'attempts',
    'only excuses throttling, which few runs depend on',
  ),
};

function fieldsOf(operations: readonly string[], field: string, reason: string): Readonly<Record<string, string>> {
  return Object.fromEntries(operations.map((f) => [`${f}: ${field}`, reason]));
}

describe.each(SYSTEMS)('$name under everything', ({ name: system, claim }) => {
  const run = (seed: number): CheckedRun => simulatePlan(drawPlan({ system, seed, preset: 'everything' }));
  let runs: readonly CheckedRun[];

  beforeAll(() => {
    runs = Array.from({ length: SEEDS }, (_, at) => run(at + 1));
    return () => void (runs = []);
  });

  test('exercises each guarantee in at least a third of the runs', () => {
    const results = runs.map(({ result }) => result);
    const findRare = (): readonly string[] => {
      const held = results
        .flatMap(({ claimResult }) => claimResult.guarantees)
        .filter(({ verdict }) => verdict.verdict === 'holds');
      const names = claim.guarantees.map(({ name }) => name);
      return names.filter((name) => 3 * held.filter((one) => one.name === name).length < results.length);
    };
    if (findRare().length > 0) while (results.length < MANY_SEEDS) results.push(run(results.length + 1).result);
    expect(findRare()).toEqual([]);
  });

  test('reads every field of a reply', () => {
    const histories = runs.map((checked) => checked.run.history);
    expect(findUnreadFields(histories, claim)).toEqual(Object.keys(UNREAD[system] ?? {}).sort());
  });

  test('has black-box guarantees that need no observations of servers', () => {
    const guarantees = claim.guarantees.filter(({ evidence }) => evidence === 'black-box');
    const verdictsOn = (history: History): readonly string[] =>
      guarantees.map(({ name, check }) => `${name} ${check(history).verdict}`);
    for (const { history } of runs.slice(0, 10).map((checked) => checked.run))
      expect(verdictsOn(seenByClients(history))).toEqual(verdictsOn(history));
  });
});

function seenByClients(history: History): History {
  const servers = new Set<unknown>(readTopology(history)?.servers.map(({ name }) => name));
  const entries = history.operations.filter(({ process }) => !servers.has(process));
  return new History(entries.map((entry, index) => ({ ...entry, index })));
}
