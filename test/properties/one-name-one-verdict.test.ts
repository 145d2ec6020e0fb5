// A workload's name selects the same check in the library, in `capcheck check` and in a run.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { checkClaim, declared } from '../../src/checkers/core/claims/check-claim.ts';
import { createMonitor } from '../../src/checkers/core/online/monitor.ts';
import { overallVerdict, type Verdict, type VerdictKind } from '../../src/checkers/core/verdict.ts';
import { defineSystem } from '../../src/definition/systems/define-system.ts';
import { HistoryError } from '../../src/history/history-error.ts';
import { historyFrom, type OperationRecord } from '../../src/history/read.ts';
import { maelstromWorkload } from '../../src/services/maelstrom/workloads/catalogue.ts';
import { CATALOGUE, catalogueEntry, workloadNamed } from '../../src/workloads/catalogue/catalogue.ts';
import { MAELSTROM_WORKLOADS } from '../../src/workloads/catalogue/maelstrom-names.ts';
import type { Workload } from '../../src/workloads/workload.ts';
import { calls, jsonLinesOf } from '../helpers/calls.ts';
import { REQUIRED_OPTIONS, WORKLOAD_SAMPLES } from '../helpers/catalogue-samples.ts';
import { runCliHere, startCliHere } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

type Records = readonly OperationRecord[];
type Outcome = VerdictKind | 'refused';

/** Histories that hold, where the common sample needs options, or has operations that no run performs. */
const HOLDS: Readonly<Record<string, Records>> = {
  convergence: calls('write 1', 'read final → 1', '1: read final → 1'),
  queue: calls('enqueue 1', 'enqueue 2', 'dequeue → 1', 'drain final → [2]'),
};

/** As in docs/how-to/online.md. */
const ONLINE: readonly string[] = [
  'register',
  'cas-register',
  'lin-kv',
  'lock',
  'set',
  'broadcast',
  'counter',
  'g-counter',
  'pn-counter',
  'unique-ids',
  'queue',
  'payments',
];

const BY_EXIT_CODE: Readonly<Record<number, Outcome>> = { 0: 'holds', 1: 'violated', 254: 'refused' };
const EXITED_PID = String(spawnSync('true').pid);

function outcomeOf(check: () => readonly Verdict[]): Outcome {
  try {
    return overallVerdict(check().map(({ verdict }) => verdict));
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    return 'refused';
  }
}

/** Calls the guarantees directly. The header that declares the operations is the only addition to the history. */
function checkDirectly(workload: Workload, records: Records): Outcome {
  return outcomeOf(() => workload.guarantees.map(({ check }) => check(declared(historyFrom(records), workload))));
}

function checkLikeRun(workload: Workload, records: Records): Outcome {
  const { claim } = defineSystem({ name: 'store', workload, claim: {}, build: () => undefined });
  return outcomeOf(() => checkClaim(historyFrom(records), claim).guarantees.map(({ verdict }) => verdict));
}

function fileWith(records: Records): string {
  const file = join(temporaryFolder(), 'history.jsonl');
  writeFileSync(file, jsonLinesOf(records));
  return file;
}

describe.each(CATALOGUE.flatMap(({ name, aliases = [] }) => [name, ...aliases]))('%s', (name) => {
  const entry = catalogueEntry(name).name;
  const [options, required] = REQUIRED_OPTIONS[entry] ?? [{}, []];
  const flags = ['--workload', name, ...required];
  const holds = HOLDS[entry] ?? WORKLOAD_SAMPLES[entry]?.history ?? [];
  const violated = WORKLOAD_SAMPLES[entry]?.violations ?? [[]];
  const cases: (readonly [Outcome, Records])[] = [
    ['holds', holds],
    ...violated.map((records) => ['violated', records] as const),
    // Convergence takes any operation for an update.
    ...(entry === 'convergence' ? [] : [['refused', [...calls('reset'), ...holds]] as const]),
  ];

  test.each(cases)('%s: the library, check and runs agree (%#)', async (expected, records) => {
    const file = fileWith(records);
    const byCommand = async (...more: readonly string[]): Promise<Outcome | undefined> =>
      BY_EXIT_CODE[(await runCliHere('check', file, ...flags, ...more)).code];
    const outcomes = {
      library: checkDirectly(workloadNamed(name, options), records),
      check: await byCommand(),
      follow: await byCommand('--follow', '--pid', EXITED_PID),
      run: checkLikeRun(workloadNamed(name, options), records),
      ...(MAELSTROM_WORKLOADS.includes(name) && { program: checkLikeRun(maelstromWorkload(name).workload, records) }),
    };
    expect(outcomes).toEqual(Object.fromEntries(Object.keys(outcomes).map((way) => [way, expected])));
  });

  // The command decides a short history that has ended with the offline check, so this calls the monitors itself.
  test.each(ONLINE.includes(entry) ? cases : [])('%s: the monitors agree (%#)', (expected, records) => {
    const verdicts = (): readonly Verdict[] =>
      workloadNamed(name, options).guarantees.map((guarantee) => {
        const monitor = createMonitor(guarantee);
        for (const record of records) monitor.add(record);
        return monitor.end();
      });
    expect(outcomeOf(verdicts)).toBe(expected);
  });

  test('--follow without an end checks online, or says that it cannot', async () => {
    const { nextNote, interrupt, ended } = startCliHere('check', fileWith(holds), ...flags, '--follow');
    const note = await nextNote();
    interrupt();
    const { code } = await ended;
    expect(note).toMatch(ONLINE.includes(entry) ? /checking \S+ online/ : /needs the whole history; end --follow/);
    expect(code).toBe(ONLINE.includes(entry) ? 130 : 254);
  });

  test('an option that the workload does not read is refused, and the others are accepted', () => {
    const read = catalogueEntry(name).options;
    const unread = CATALOGUE.flatMap((other) => other.options).filter((option) => !read.includes(option));
    for (const option of unread)
      expect(() => workloadNamed(name, { ...options, [option]: true })).toThrow(
        `option of workload ${name} "${option}"`,
      );
    const unset = Object.fromEntries(read.map((option) => [option, undefined]));
    expect(workloadNamed(name, { ...unset, ...options }).name).toBe(entry);
  });
});

test.each(['register', 'list-append', 'set'])('%s: a broken invariant is a violation everywhere', async (name) => {
  const broken: OperationRecord = { process: 'n1', type: 'info', f: 'broken-invariant', value: { invariant: 'a < b' } };
  const records = [broken, ...WORKLOAD_SAMPLES[name]!.history];
  expect(checkLikeRun(workloadNamed(name), records)).toBe('violated');
  for (const more of [[], ['--follow', '--pid', EXITED_PID]]) {
    const { code, out } = await runCliHere('check', fileWith(records), '--workload', name, ...more);
    expect([code, out]).toEqual([1, expect.stringContaining('invariants: violated')]);
  }
});

test('`fs` selects operations like --only', async () => {
  const records = calls('add 1', 'ping', 'read final → [1]');
  expect(checkDirectly(workloadNamed('set', { fs: ['add', 'read'] }), records)).toBe('holds');
  const monitor = createMonitor(workloadNamed('set', { fs: ['add', 'read'] }).guarantees[0]!);
  for (const record of records) monitor.add(record);
  expect(monitor.end()).toMatchObject({
    verdict: 'holds',
    assumed: [{ kind: 'declared', text: 'the excluded operation ping changed nothing' }],
  });
  const { code } = await runCliHere('check', fileWith(records), '--workload', 'set', '--only', 'add', '--only', 'read');
  expect(code).toBe(0);
});

test('a bound in time is refused for a history without times', () => {
  const [stale] = WORKLOAD_SAMPLES['bounded-staleness']!.violations;
  expect(checkDirectly(workloadNamed('bounded-staleness', { maxStaleness: { micros: 1 } }), stale)).toBe('refused');
});

test('--isolation infers the same kind of transaction from a file as in memory', async () => {
  const file = fileWith(calls("write ['x',1]", "inc ['x',1]", "read ['x',null] → ['x',2]"));
  for (const more of [[], ['--out', temporaryFolder()]])
    expect((await runCliHere('check', file, '--isolation', 'strict-serializable', ...more)).code).toBe(0);
});
