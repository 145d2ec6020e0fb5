import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, test } from 'vitest';
import {
  counterBounds,
  createMonitor,
  exactlyOnce,
  type Guarantee,
  LIVENESS,
  SET_FULL,
  totalQueue,
  type Verdict,
} from '../../../../../src/api/unstable/checkers.ts';
import { OperationMonitor } from '../../../../../src/checkers/core/online/monitor.ts';
import { linearizable } from '../../../../../src/checkers/linearizability/linearizable.ts';
import { codeOf } from '../../../../helpers/code-of-page.ts';
import { historyOf } from '../../../../helpers/linearizability/history-of.ts';
import { monitorAll } from '../../../../helpers/online.ts';
import { temporaryFolder } from '../../../../helpers/temporary-folder.ts';

/** The lines of a call that overlaps no other. */
function call(f: string, argument: unknown, result: unknown = argument): readonly string[] {
  return [`0 invoke ${f} ${JSON.stringify(argument)}`, `0 ok ${f} ${JSON.stringify(result)}`];
}

function times(count: number, linesOf: (i: number) => readonly string[]): readonly string[] {
  return Array.from({ length: count }, (_, i) => linesOf(i)).flat();
}

function messagesOf(verdict: Verdict): readonly string[] {
  const [anomaly] = verdict.verdict === 'violated' ? verdict.anomalies : [];
  return anomaly === undefined ? [] : [anomaly, ...(anomaly.steps ?? [])].map(({ message }) => message);
}

describe('createMonitor', () => {
  test('the example of the documentation stops at the first stale read', async () => {
    const file = join(temporaryFolder(), 'example.ts');
    const entry = new URL('../../../../../src/api/unstable/checkers.ts', import.meta.url).pathname;
    const code = codeOf('how-to/online.md', '<!-- end of the example -->').replace('capcheck/unstable/checkers', entry);
    writeFileSync(file, `${code}\nexport { round, verdict };`);
    const { round, verdict } = (await import(file)) as { readonly round: number; readonly verdict: Verdict };
    expect(round).toBe(1_000);
    expect(verdict).toMatchObject({ verdict: 'violated', anomalies: [{ kind: 'stale-read' }] });
  });

  test('check finds a violation that an open call has postponed, and the monitor then repeats it', () => {
    const monitor = createMonitor({ spec: 'register' });
    const { operations } = historyOf('1 invoke write 1', ...call('read', null, 2));
    expect(operations.map((operation) => monitor.add(operation))).toEqual([undefined, undefined, undefined]);
    const violation = monitor.check();
    expect(violation?.anomalies[0].kind).toBe('thin-air-read');
    expect([monitor.add({ process: 1, type: 'ok', f: 'write' }), monitor.end()]).toEqual([violation, violation]);
  });

  test('add finds a violation behind a call that never completes', () => {
    const lines = ['1 invoke write 1', ...call('read', null, 2), ...times(100, () => call('read', null))];
    expect(monitorAll(linearizable({ spec: 'register' }), historyOf(...lines).operations).reportedAfter).toBeDefined();
  });

  test('an open acquire may still return the token that is already in use', () => {
    const { operations } = historyOf('1 invoke acquire', ...call('use', 5), '1 ok acquire 5');
    expect(monitorAll(linearizable({ spec: 'fenced-lease' }), operations, { checkEvery: 1 }).verdict.verdict).toBe(
      'holds',
    );
  });

  test('rejects invalid entries with their position, and guarantees that need the whole history', () => {
    const monitor = createMonitor({ spec: 'register' });
    monitor.add({ process: 'alice', type: 'invoke', f: 'read' });
    expect(() => monitor.add({ process: 'bob', type: 'invoke', f: 'get' })).toThrow(
      'operation 1, field "f": unknown operation "get"',
    );
    expect(() => createMonitor(LIVENESS)).toThrow(`the guarantee ${LIVENESS.name} needs the whole history`);
  });
});

describe('after older operations were released', () => {
  test('a counterexample does not call the state at the cut the initial one', () => {
    const lines = [
      ...call('acquire', null),
      ...times(9, () => ['0 invoke release', '0 fail release']),
      ...call('acquire', null),
    ];
    const { verdict } = monitorAll(linearizable({ spec: 'mutex' }), historyOf(...lines).operations, { window: 2 });
    expect(messagesOf(verdict)).toContain('after the earlier operations, the state is held');
  });

  test('an item that is dequeued again is not said to be invented', () => {
    const lines = [
      ...times(9, (i) => [...call('enqueue', i), ...call('dequeue', null, i)]),
      ...call('dequeue', null, 0),
    ];
    const { verdict } = monitorAll(totalQueue(), historyOf(...lines).operations, { window: 2 });
    expect(messagesOf(verdict)[0]).toContain('it had been dequeued long before');
  });
});

describe('an object with too many possible orders', () => {
  /** Each pair of concurrent enqueues doubles the number of possible queues. */
  const enqueues = times(16, (i) => [`1 invoke enqueue ${-i - 1}`, ...call('enqueue', i), `1 ok enqueue ${-i - 1}`]);
  const dequeues = times(16, (i) => [...call('dequeue', null, i), ...call('dequeue', null, -i - 1)]);

  test('is decided by the offline checker, with a warning', () => {
    const monitor = createMonitor({ spec: 'fifo-queue' });
    for (const operation of historyOf(...enqueues, ...dequeues).operations) monitor.add(operation);
    expect(monitor.warning).toContain('stay in memory, because they have too many possible orders');
    expect(monitor.end().verdict).toBe('holds');
  });

  test.each([1, Infinity])('has its violation found, with a check every %s entries', (checkEvery) => {
    const { operations } = historyOf(...enqueues, ...call('dequeue', null, 3));
    const { verdict, reportedAfter } = monitorAll(linearizable({ spec: 'fifo-queue' }), operations, { checkEvery });
    expect(verdict).toMatchObject({ anomalies: [{ kind: 'out-of-order' }] });
    expect(reportedAfter).toBe(checkEvery === 1 ? operations.length : undefined);
  });
});

describe('memory', () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const ROUNDS = 200;
  const upTo = (last: number): readonly number[] => Array.from({ length: last + 1 }, (_, i) => i);
  const overlapping = (i: number): readonly string[] => [
    `1 invoke write ${-i}`,
    ...call('write', i),
    `1 ok write ${-i}`,
    ...call('read', null, i),
  ];

  test.each<readonly [string, Guarantee, (i: number) => readonly string[], permanent: number]>([
    ['a register', linearizable({ spec: 'register' }), overlapping, 0],
    [
      'a register with timeouts that take effect late, or never',
      linearizable({ spec: 'register' }),
      (i) => [
        ...[`${2 * i + 2} invoke write "a${i}"`, `${2 * i + 2} info write`, `${2 * i + 3} invoke write "b${i}"`],
        ...[`${2 * i + 3} info write`, ...overlapping(i + 1), ...call('read', null, `a${i}`)],
      ],
      // The timed-out writes that were never read, and until the next release as many other calls.
      4,
    ],
    ['a register that only fails', linearizable({ spec: 'register' }), () => ['0 invoke write 1', '0 fail write 1'], 0],
    [
      'short-lived keys',
      linearizable({ spec: 'register', independent: true }),
      (i) => [`1 invoke write [${i},1]`, ...call('read', [i, null], [i, 1]), `1 ok write [${i},1]`],
      0,
    ],
    ['a counter', counterBounds(), (i) => [...call('add', 1), ...call('read', null, i + 1)], 0],
    ['a queue', totalQueue(), (i) => [...call('enqueue', i), ...call('dequeue', null, i), ...call('dequeue', null)], 0],
    ['a set', SET_FULL, (i) => [...call('add', i), ...call('read', null, upTo(i))], 2],
    [
      'exactly-once',
      exactlyOnce({ requests: { f: 'send' }, reads: { f: 'list' } }),
      (i) => [...call('send', i), ...call('list', null, upTo(i))],
      // The request, and the invocation of the first read that listed it.
      3,
    ],
  ])('%s keeps only its state and a window', async (name, { online }, round, permanent) => {
    const monitor = new OperationMonitor(online!.start(), 8);
    // Only the monitor gets the copies. V8 can keep the history itself alive, while it optimizes code that has used it.
    const entries = historyOf(...times(ROUNDS, round)).operations.map((operation) => {
      const copy = { ...operation };
      expect(monitor.add(copy)).toBeUndefined();
      return new WeakRef(copy);
    });
    await setImmediate();
    collectGarbage();
    const kept = entries.filter((entry) => entry.deref() !== undefined).length;
    expect(kept).toBeLessThan(permanent * ROUNDS + 50);
    expect(monitor.end().verdict).toBe(name === 'a register that only fails' ? 'vacuous' : 'holds');
  });
});
