// A verdict that needs a guess is unknown and prints the flag that decides it. One that the history decides stands.
import { describe, expect, test } from 'vitest';
import { OperationMonitor } from '../../../../src/checkers/core/online/monitor.ts';
import { linearizable } from '../../../../src/checkers/linearizability/linearizable.ts';
import { historyFrom, type OperationRecord } from '../../../../src/history/read.ts';
import { calls, concurrently, timed } from '../../../helpers/calls.ts';
import { HOLDS, REFUSED, testCases, UNKNOWN, VACUOUS, VIOLATED } from '../../../helpers/check-cases.ts';

/** One call, with further fields on both entries. */
const having = (fields: object, call: string): OperationRecord[] => calls(call).map((one) => ({ ...one, ...fields }));
const at = (node: string, call: string): OperationRecord[] => having({ node }, call);

describe('last reads without marks', () => {
  const converged = [...at('a', 'write 1'), ...at('b', '1: read'), ...at('b', '2: read → 1'), ...at('a', 'read → 1')];
  const lag = [...at('a', 'add 1'), ...at('b', '1: read → []'), ...at('a', 'read → [1]')];
  const charge = "charge {'idempotencyKey':'k','account':'a','amount':5}";
  const unlisted = calls(charge, charge, "list-charges {'account':'a'} → []");
  testCases([
    ['pass a replica that has caught up', '-w convergence', converged, HOLDS, 'convergence: holds'],
    ['do not blame one that lags', '-w convergence', lag, UNKNOWN, '--last-reads-final'],
    ['nor pass it', '-w set', lag, UNKNOWN, '--last-reads-final'],
    ['blame it once they are declared final', '-w set --last-reads-final', lag, VIOLATED, 'the last reads are final'],
    ['show no lost payment', '-w payments', unlisted, UNKNOWN, '--last-reads-final'],
    ['show an invented element', '-w set', calls('add 1', 'read → [7]'), VIOLATED, /^(?![^]*lost:)[^]*unexpected/],
  ]);
});

describe('an acknowledged write that nothing read', () => {
  const send = (n: number): string => `send [['send','k',${n}]] → [['send','k',[${n},${n}]]]`;
  const poll = (records: string): string => `1: poll [['poll']] → [['poll',${records}]]`;
  const log = calls(send(0), send(1), send(2), poll("{'k':[[0,0]]}"), poll('{}'), poll('{}'));
  const keys = calls('add @a 1', 'add @b 2', 'read @a → [1]');
  testCases([
    ['leaves a log untested', '-w kafka', log, VACUOUS, 'no consumer ever polled 2 acknowledged records'],
    ['unless that is allowed', '-w kafka --allow-unread-writes', log, HOLDS, 'assumed: nothing was lost, although'],
    ['leaves a stream untested', '-w stream', calls('publish 1', '1: fetch → [1]', 'publish 2'), VACUOUS, '1 ack'],
    ['and a set', '-w set', calls('add 1', '1: read → [1]', 'add 2'), VACUOUS, '--allow-unread-writes'],
    ['is not outweighed by another key', '-w set', keys, VACUOUS, 'key b: no final read followed'],
    ['may be on another key if that is allowed', '-w set --allow-unread-writes', keys, HOLDS, '1 untested key'],
  ]);
});

describe('integers that writes return', () => {
  const first = ['write 1 → 0', 'write 2 → 1'];
  const forked = calls(...first, '1: write 3 → 1', '1: read → 3');
  testCases([
    ['may be previous values', '--spec register', forked, UNKNOWN, /--rename write=swap.*--ignore-results/],
    ['can be declared as such', '--spec register --rename write=swap --initial 0', forked, VIOLATED, 'violated'],
    ['or as meaningless', '--spec register --ignore-results', forked, HOLDS, 'holds'],
    ['pass if both readings do', '--spec register', calls(...first, 'write 3 → 2', 'read → 3'), HOLDS, 'holds'],
    ['fail if both readings do', '--spec register', calls(...first, 'write 3 → 1', 'read → 1'), VIOLATED, 'stale'],
    ['are versions if they run ahead', '--spec register', calls('write 1 → 2', 'write 2 → 3', 'read → 2'), HOLDS, ''],
  ]);
});

test.each([
  ['a size', 'fifo-queue', ['enqueue 1', 'size → 5', 'dequeue → 1'], 'violated', 'unknown'],
  ['a swap', 'register', ['swap 1 → null', 'swap 2 → null', 'read → 2'], 'violated', 'unknown'],
  ['previous values', 'register', ['write 1 → null', 'write 2 → 1', 'write 3 → 1', 'read → 3'], 'violated', 'unknown'],
  ['a stale read among swaps', 'register', ['swap 1 → null', 'swap 2 → 1', 'read → 1'], 'violated', 'violated'],
  ['acknowledgements', 'register', ["write 1 → 'OK'", "write 2 → 'OK'", 'read → 2'], 'holds', 'holds'],
])('a monitor that sees %s, with all entries and with only the latest', (_, spec, lines, ...expected) => {
  const verdicts = [1_000, 2].map((window) => {
    const monitor = new OperationMonitor(linearizable({ spec }).online.start(), window);
    for (const entry of historyFrom(calls(...lines)).operations) monitor.add(entry);
    return monitor.end().verdict;
  });
  expect(verdicts).toEqual(expected);
});

describe('a cas that never succeeded', () => {
  const failing = (call: string): OperationRecord[] => calls(call).with(1, { ...calls(call)[1]!, type: 'fail' });
  const around = (...refused: OperationRecord[][]) => [...calls('write 4'), ...refused.flat(), ...calls('read → 4')];
  const [wrong, right] = [failing('1: cas [3,5]'), failing('1: cas [4,5]')];
  const spec = '--spec cas-register';
  testCases([
    ['is tested by a right refusal', spec, around(wrong), HOLDS, 'holds'],
    ['also with an error that says so', spec, around(calls("cas [3,5] fails 'PreconditionFailed'")), HOLDS, 'holds'],
    ['but not with another error', spec, around(calls("cas [3,5] fails 'unavailable'")), VACUOUS, 'cas never'],
    ['is not tested if it is refused whatever the value', spec, around(wrong, right), VACUOUS, 'cas never'],
    ['says nothing during an outage', spec, around(failing('1: read'), wrong), VACUOUS, 'cas never'],
    ['is not blamed for one', spec, around(failing('2: cas [3,5]'), right, failing('1: read')), HOLDS, 'holds'],
  ]);
});

describe('the source of an element', () => {
  const history = calls('add 6 → false', '1: remove 6 → true', '1: add 6 → true');
  testCases([['is never a remove', '--spec set', history, VIOLATED, "returned the value of client 1's add"]]);
});

describe("Jepsen's sequential workload", () => {
  const read = (found: string) => concurrently('write 3', `1: read 3 → [3,${found}]`);
  testCases([
    ['forbids a gap after a subkey', '-w sequential', read("['3_2',null,'3_0']"), VIOLATED, 'missed-earlier-write'],
    ['allows one before', '-w sequential', read("[null,'3_1','3_0']"), HOLDS, 'holds'],
    ['is not tested by empty reads', '-w sequential', read('[null,null,null]'), VACUOUS, 'no read found'],
  ]);
});

describe("values in the order of the store's timestamps", () => {
  const flags = '-w monotonic --assume timestamps --map ts=storeTimestamp';
  const incs = [...having({ ts: 10 }, "inc 'a' → {'a':1}"), ...having({ ts: 20 }, "inc 'a' → {'a':2}")];
  const read = (ts: number, value: number) => [...incs, ...having({ ts }, `1: read → {'a':${value}}`)];
  testCases([
    ['must show an earlier commit', flags, read(25, 1), VIOLATED, /at timestamp 25, although .* at timestamp 20/],
    ['and one with the same timestamp', flags, read(20, 1), VIOLATED, 'non-monotonic'],
    ['must not show a later one', flags, read(15, 2), VIOLATED, 'non-monotonic'],
    ['may come from an old snapshot', flags, read(15, 1), HOLDS, 'holds'],
    ['are issued once', flags, [...incs, ...having({ ts: 30 }, "inc 'a' → {'a':2}")], VIOLATED, 'duplicate-value'],
    ['need timestamps', flags, [...incs, ...calls("read → {'a':2}")], REFUSED, '=storeTimestamp'],
    ['take no other assumption', '-w monotonic --assume wfr', incs, REFUSED, 'timestamps'],
  ]);
});

describe('payments without idempotency keys', () => {
  const charge = (end: string, amount = 12): string => `charge {'order':'R','account':'kim','amount':${amount}} ${end}`;
  const row = (id: number, amount = 12): string => `{'order':'R','amount':${amount},'id':${id}}`;
  const list = (...rows: string[]): string => `9: list-charges final {'account':'kim'} → [${rows.join()}]`;
  const retried = [`1: ${charge('times out')}`, charge("→ {'id':9}")];
  const refund = "refund {'idempotencyKey':'r','account':'kim','amount':12,'charge':9}";
  testCases([
    ['are charged once for each order', '-w payments', calls(...retried, list(row(8), row(9))), VIOLATED, 'duplicate'],
    ['may be retried', '-w payments', calls(...retried, list(row(9))), HOLDS, 'exactly-once: holds'],
    ['must be listed', '-w payments', calls(...retried, list()), VIOLATED, 'lost'],
    [
      'may succeed after a decline',
      '-w payments',
      calls(charge("→ {'status':'declined'}"), ...retried, list(row(9))),
      HOLDS,
      'exactly-once: holds',
    ],
    [
      'may be parts of a price',
      '-w payments',
      calls(...retried, charge("→ {'id':7}", 5), list(row(9), row(7, 5))),
      HOLDS,
      'exactly-once: holds',
    ],
    ['cannot be refunded', '-w payments', calls(...retried, refund), REFUSED, 'only if charges have'],
  ]);
});

describe('two equal charges for one order', () => {
  const payment = (key: string): string => `{'idempotencyKey':'${key}','order':'R','account':'a','amount':5}`;
  const [first, second] = [`charge ${payment('k')}`, `1: charge ${payment('l')}`];
  const rest = [second, second, `1: list-charges {'account':'a'} → [${payment('k')},${payment('l')}]`];
  testCases([
    ['may be instalments', '-w payments', calls(first, ...rest), UNKNOWN, /--one-charge-per-order.*--ignore-field/],
    ['unless there are none', '-w payments --one-charge-per-order', calls(first, ...rest), VIOLATED, 'duplicate'],
    ['pass if there are', '-w payments --ignore-field order', calls(first, ...rest), HOLDS, 'holds'],
    ['are a duplicate if the second is a retry', '-w payments', calls(`${first} times out`, ...rest), VIOLATED, 'dup'],
  ]);
});

describe('two holders of one permit for a moment', () => {
  const step = (value: string, i: number) => ({ process: 'lib', type: 'info', f: 'effect:held', value, time: i * 1e8 });
  const steps = 'aaaaaababbbbbb'.split('').map(step);
  const paused = [{ process: 'nemesis', type: 'info', f: 'start-pause', time: 0 }, ...steps];
  const flags = '-w semaphore --time-unit ns';
  testCases([
    ['do not pass without a fault', flags, steps, UNKNOWN, /--tolerance 300ms.*--tolerance 0/],
    ['pass after one', flags, paused, HOLDS, 'holds'],
    ['can be allowed', `${flags} --tolerance 300ms`, steps, HOLDS, 'holds'],
    ['or forbidden', `${flags} --tolerance 0`, steps, VIOLATED, 'too-many-holders'],
  ]);
});

describe('a release that timed out', () => {
  const flags = '-w leased-lock --ttl 10s --time-unit ns';
  const history = (...rest: string[]) => timed(calls("acquire 'a'", "release 'a' times out", ...rest));
  testCases([
    ['excuses no later double grant', flags, history("1: acquire 'a'", "2: acquire 'b'"), UNKNOWN, 'new owner name'],
    ['may have ended its own lease', flags, history("2: acquire 'b'", "2: release 'b'", "1: acquire 'a'"), HOLDS, ''],
  ]);
});

describe('two concurrent writes under bounded staleness', () => {
  const entry = (millis: number, process: number, type: string, f: string, value: unknown) => ({
    time: millis * 1e6,
    ...{ process, type, f, value },
  });
  const read = (millis: number, value: string) => [
    entry(millis, 2, 'invoke', 'read', null),
    entry(millis + 1, 2, 'ok', 'read', value),
  ];
  const writes = [
    ...[entry(0, 0, 'invoke', 'write', 'a'), entry(1, 1, 'invoke', 'write', 'b')],
    ...[entry(2, 1, 'ok', 'write', 'b'), entry(50, 0, 'ok', 'write', 'a')],
  ];
  const flags = '--max-staleness 100ms --time-unit ns';
  testCases([
    ['cannot both win', flags, [...writes, ...read(120, 'a'), ...read(300, 'b')], VIOLATED, 'stale-beyond-bound'],
    ['may both be read within the bound', flags, [...writes, ...read(90, 'a'), ...read(300, 'b')], HOLDS, 'holds'],
  ]);
});

describe('equal times', () => {
  const call = (process: number, f: string, value: unknown, start: number, end: number) => ({
    ...{ process, f, call: start, return: end },
    ...(f === 'read' ? { result: value } : { value }),
  });
  const history = (reader: number) => [
    call(0, 'write', 1, 0, 1),
    call(0, 'write', 2, 1, 2),
    call(reader, 'read', 1, 2, 3),
  ];
  testCases([
    ["keep a client's own order", '--spec register', history(0), VIOLATED, 'stale-read'],
    ['order nothing between clients', '--spec register', history(1), HOLDS, 'holds'],
  ]);
});
