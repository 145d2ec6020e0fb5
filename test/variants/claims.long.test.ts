// Checks each system's claim on one shared set of runs. A claim that holds proves little unless the runs exercise its
// guarantees and reach the rare code paths, and the checkers read everything that clients receive.
import { beforeAll, describe, expect, test } from 'vitest';
import MARKS from '../../histories/marks.json' with { type: 'json' };
import { readTopology } from '../../src/checkers/core/cluster/topology.ts';
import { History } from '../../src/history/history.ts';
import type { CheckedRun } from '../../src/search/plans/check-run.ts';
import type { RunResult } from '../../src/search/plans/run-result.ts';
import { drawPlan, simulate, SYSTEMS } from '../helpers/bundled.ts';
import { expectRun, keepsClaim } from '../helpers/expect-run.ts';
import { findUnreadFields } from '../helpers/models/unread-fields.ts';

const SEEDS = 60;
const DEAD_NODE_SEEDS = 12;
/** These guarantees need a fault that outlasts a failover or a lease, and `everything` has mostly short ones. */
const OF_LASTING_FAULTS = ['majority-serves', 'dependencies-suffice', 'minority-refuses'];
/** These need one fault among many, such as the loss of a whole region, so a tenth of the runs is enough. */
const OF_ONE_FAULT = ['timely-evacuation', 'regional-refusal', 'regional-availability', 'consistent-prefix'];
/** The small sample can fall below a third by chance; then this one decides. */
const MANY_SEEDS = 300;
/** Any change to a model changes all of its runs, and a rare mark may then need many more seeds. */
const MAX_MARK_SEEDS = 1_000;

/** The fields of replies that no guarantee or trade-off reads, each with the reason. */
const UNREAD: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  spanner: fieldsOf(['balances', 'read', 'snapshot', 'txn'], 'replica', 'any replica may answer'),
  dynamo: {
    ...fieldsOf(['add', 'delete', 'put', 'remove'], 'durableOn[]', 'checks count these servers'),
    ...fieldsOf(['cart', 'get'], 'readFrom[]', 'checks count these servers'),
  },
  kafka: fieldsOf(['process', 'send', 'txn'], 'resentAfterUnknownOutcomeAt[]', 'only explains a duplicate in reports'),
  schemaless: fieldsOf(
    ['find-cells', 'read-latest', 'read-row', 'write-cell'],
    'isDegraded',
    'matters only on a minority side or during a lasting fault, which few runs have',
  ),
};

function fieldsOf(operations: readonly string[], field: string, reason: string): Readonly<Record<string, string>> {
  return Object.fromEntries(operations.map((f) => [`${f}: ${field}`, reason]));
}

describe.each(SYSTEMS)('$name under everything', ({ name: system, claim }) => {
  const run = (seed: number, preset = 'everything'): CheckedRun =>
    expectRun(drawPlan({ system, seed, preset }), keepsClaim);
  let runs: readonly CheckedRun[];

  beforeAll(() => {
    runs = Array.from({ length: SEEDS }, (_, at) => run(at + 1));
    return () => void (runs = []);
  });

  test('exercises each guarantee in enough of the runs, or of those with a dead node', () => {
    const isCommon = (name: string, results: readonly RunResult[]): boolean => {
      const verdicts = results.flatMap(({ claimResult }) => claimResult.guarantees);
      const held = verdicts.filter((one) => one.name === name && one.verdict.verdict === 'holds');
      return held.length >= results.length / (OF_ONE_FAULT.includes(name) ? 10 : 3);
    };
    const results = runs.map(({ result }) => result);
    let rare = claim.guarantees.map(({ name }) => name).filter((name) => !isCommon(name, results));
    if (rare.some((name) => OF_LASTING_FAULTS.includes(name))) {
      const lasting = Array.from({ length: DEAD_NODE_SEEDS }, (_, at) => run(at + 1, 'dead-node').result);
      rare = rare.filter((name) => !(OF_LASTING_FAULTS.includes(name) && isCommon(name, lasting)));
    }
    if (rare.length > 0) while (results.length < MANY_SEEDS) results.push(run(results.length + 1).result);
    expect(rare.filter((name) => !isCommon(name, results))).toEqual([]);
  });

  test('still reaches every coverage mark that scripts/cases/marks.ts recorded', () => {
    let missing: readonly string[] = MARKS[system as keyof typeof MARKS];
    for (let seed = 1; seed <= MAX_MARK_SEEDS && missing.length > 0; seed++) {
      const { coverage } = runs[seed - 1]?.run ?? simulate(drawPlan({ system, seed, preset: 'everything' }));
      missing = missing.filter((mark) => !coverage[mark]);
    }
    expect(missing).toEqual([]);
  });

  test('reads every field of a reply', () => {
    const histories = runs.map((checked) => checked.run.history);
    const expected = Object.keys(UNREAD[system] ?? {}).sort();
    expect(findUnreadFields(histories, claim, expected)).toEqual(expected);
  });

  test('has black-box guarantees that need no observations of servers', () => {
    const guarantees = claim.guarantees.filter(({ evidence }) => evidence === 'black-box');
    const verdictsOn = (history: History): readonly string[] =>
      guarantees.map(({ name, check }) => `${name} ${check(history).verdict}`);
    for (const { history } of runs.slice(0, 10).map((checked) => checked.run))
      expect(verdictsOn(seenByClients(history))).toEqual(verdictsOn(history));
  });
});

/** Blanks the entries of servers. They keep their places, since some entries of the nemesis cite others by index. */
function seenByClients(history: History): History {
  const servers = new Set<unknown>(readTopology(history)?.servers.map(({ name }) => name));
  return new History(
    history.operations.map((entry) => {
      const { index, time, process, type } = entry;
      return servers.has(process) ? { index, time, process, type, f: 'hidden', value: null } : entry;
    }),
  );
}
