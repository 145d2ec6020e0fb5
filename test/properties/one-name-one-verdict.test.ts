// A workload's name selects the same check in the library, in `capcheck check` and in a run.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { checkClaim, declared } from '../../src/checkers/core/claims/check-claim.ts';
import { createMonitor } from '../../src/checkers/core/online/create-monitor.ts';
import { overallVerdict, type Verdict, type VerdictKind } from '../../src/checkers/core/verdict.ts';
import { defineSystem } from '../../src/definition/systems/define-system.ts';
import { HistoryError } from '../../src/history/history-error.ts';
import { historyFrom, type OperationRecord } from '../../src/history/read.ts';
import { maelstromWorkload } from '../../src/runners/maelstrom/workloads/catalogue.ts';
import {
  CATALOGUE,
  catalogueEntry,
  workloadNamed,
  type WorkloadOptions,
} from '../../src/workloads/catalogue/catalogue.ts';
import { MAELSTROM_WORKLOADS } from '../../src/workloads/catalogue/maelstrom-names.ts';
import type { Workload } from '../../src/workloads/workload.ts';
import { calls, jsonLinesOf } from '../helpers/calls.ts';
import { WORKLOAD_SAMPLES } from '../helpers/catalogue-samples.ts';
import { runCliHere, startCliHere } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

type Records = readonly OperationRecord[];
type Outcome = VerdictKind | 'refused';

const FINAL_PHASE: OperationRecord = { process: 'nemesis', type: 'info', f: 'final' };
const TOO_HIGH = calls('add 2', 'read final → 3');
const STALE = calls("write ['x',1]", "write ['x',2]", "read ['x',null] → ['x',1]");
const LOST_WRITE = calls("txn [['w','x',1]]", "txn [['r','x',null]]");

/** Each letter is a step of that holder, a second after the previous one. */
const stepsOf = (holders: string): Records =>
  holders.split('').map((value, i) => ({ process: 'lib', type: 'info', f: 'effect:held', value, time: i * 1e9 }));

/** Histories that violate each workload. */
const VIOLATED: Readonly<Record<string, readonly Records[]>> = {
  register: [calls('write 1', 'read')],
  'cas-register': [calls('write 1', 'cas [2,3]', 'read → 3')],
  'lin-kv': [
    STALE,
    // The key has the expected value, so its precondition cannot fail.
    calls('write [1,3]', "cas [1,[3,4]] fails 'precondition-failed'", 'cas [1,[3,5]]', 'read [1,null] → [1,5]'),
    calls('write [1,3]', "cas [1,[3,4]] fails 'precondition-failed'"),
    calls('write [1,3]', 'cas [1,[3,4]] fails 20'),
  ],
  lock: [calls("acquire 'a'", "1: acquire 'b'")],
  set: [calls('add 1', 'add 2', 'read final → [1]'), calls('add @a 1', 'add @b 2', 'read final @a → [2]')],
  broadcast: [calls('broadcast 1', 'broadcast 2', 'read final → [1]')],
  counter: [TOO_HIGH, calls('add 2', 'read → 0', 'read final → 2')],
  'g-counter': [TOO_HIGH],
  'pn-counter': [calls('add 2', 'add -1', 'read final → 2')],
  convergence: [calls('write 1', "read final → 'a'", "1: read final → 'b'")],
  echo: [calls("echo 'a' → 'b'")],
  'unique-ids': [calls('generate → 1', 'generate → 1')],
  queue: [calls('enqueue 1', 'enqueue 2', 'drain final → [1]')],
  stream: [calls('publish 1', 'publish 2', '1: fetch → [2,1]')],
  kafka: [
    calls("send [['send','p',1]] → [['send','p',[0,1]]]", "send [['send','p',2]] → [['send','p',[0,2]]]"),
    // The server lists a committed offset although no consumer has polled.
    calls(
      "send [['send','p',1]] → [['send','p',[0,1]]]",
      "send [['send','p',2]] → [['send','p',[1,2]]]",
      "assign ['p']",
    ).map((entry) => (entry.f === 'assign' && entry.type === 'ok' ? { ...entry, committed: { p: 1 } } : entry)),
  ],
  payments: [
    calls(
      "charge {'idempotencyKey':'k','account':'a','amount':5} → {'id':1}",
      "list-charges final {'account':'a'} → []",
    ),
  ],
  limit: [calls("take {'key':'k','id':1}", "take {'key':'k','id':2}")],
  semaphore: [stepsOf('ababababab')],
  'list-append': [calls("txn [['append','x',1]]", "txn [['r','x',null]] → [['r','x',[]]]")],
  'rw-register': [LOST_WRITE],
  'key-value': [calls("txn [['w','x',1]]", "txn [['delete','x']]", "txn [['r','x',null]] → [['r','x',1]]")],
  bank: [calls("read → {'a':5,'b':5}", "transfer {'from':'a','to':'b','amount':2}", "read → {'a':5,'b':7}")],
  'long-fork': [
    calls(
      "txn [['w',0,1]]",
      "txn [['w',1,1]]",
      "txn [['r',0,null],['r',1,null]] → [['r',0,1],['r',1,null]]",
      "txn [['r',0,null],['r',1,null]] → [['r',0,null],['r',1,1]]",
    ),
  ],
  'causal-reverse': [calls('write 1', 'write 2', 'read → [2]')],
  g2: [calls('insert [0,[1,null]]', 'insert [0,[null,2]]')],
  'bounded-staleness': [STALE],
  'session-guarantees': [STALE],
  'read-your-writes': [STALE],
  'monotonic-reads': [
    calls("write ['x',1]", "write ['x',2]", "1: read ['x',null] → ['x',2]", "1: read ['x',null] → ['x',1]"),
  ],
  'monotonic-writes': [calls("write ['x',1]", "write ['y',2]", "1: read ['y',null] → ['y',2]", "1: read ['x',null]")],
  'writes-follow-reads': [
    calls(
      ...["write ['x',1]", "1: read ['x',null] → ['x',1]", "1: write ['y',2]"],
      ...["2: read ['y',null] → ['y',2]", "2: read ['x',null]"],
    ),
  ],
  'health-check': [[FINAL_PHASE, ...calls(...Array<string>(12).fill("check fails 'down'"))]],
};

/** Histories that hold, where the common sample is missing, needs options, or has operations that no run performs. */
const HOLDS: Readonly<Record<string, Records>> = {
  convergence: calls('write 1', 'read final → 1', '1: read final → 1'),
  semaphore: stepsOf('aaaabbbb'),
  queue: calls('enqueue 1', 'enqueue 2', 'dequeue → 1', 'drain final → [2]'),
  'health-check': [...calls("check fails 'down'"), FINAL_PHASE, ...calls('check')],
};

/** The options that a workload requires, and the same as flags. */
const REQUIRED: Readonly<Record<string, readonly [WorkloadOptions, readonly string[]]>> = {
  'bounded-staleness': [{ maxStaleness: { versions: 0 } }, ['--max-staleness', '0']],
};

/** As in docs/how-to/online.md. */
const ONLINE: readonly string[] = [
  ...['register', 'cas-register', 'lin-kv', 'lock', 'set', 'broadcast', 'counter', 'g-counter', 'pn-counter'],
  ...['unique-ids', 'queue', 'payments'],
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
  const [options, required] = REQUIRED[entry] ?? [{}, []];
  const flags = ['--workload', name, ...required];
  const holds = HOLDS[entry] ?? WORKLOAD_SAMPLES[entry]?.history ?? [];
  const violated = VIOLATED[entry] ?? [[]];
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
  expect(monitor.end()).toMatchObject({ verdict: 'holds', assumed: ['the excluded operation ping changed nothing'] });
  const { code } = await runCliHere('check', fileWith(records), '--workload', 'set', '--only', 'add', '--only', 'read');
  expect(code).toBe(0);
});

test('a bound in time is refused for a history without times', () => {
  expect(checkDirectly(workloadNamed('bounded-staleness', { maxStaleness: { micros: 1 } }), STALE)).toBe('refused');
});

test('--isolation infers the same kind of transaction from a file as in memory', async () => {
  const file = fileWith(calls("write ['x',1]", "inc ['x',1]", "read ['x',null] → ['x',2]"));
  for (const more of [[], ['--out', temporaryFolder()]])
    expect((await runCliHere('check', file, '--isolation', 'strict-serializable', ...more)).code).toBe(0);
});
