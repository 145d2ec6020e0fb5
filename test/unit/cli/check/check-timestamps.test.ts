// `--assume timestamps` on histories as a store's client records them.
import { describe } from 'vitest';
import type { OperationRecord } from '../../../../src/history/read.ts';
import { calls } from '../../../helpers/calls.ts';
import { type Case, HOLDS, REFUSED, testCases, VIOLATED } from '../../../helpers/check-cases.ts';

const ORDERED = [
  'external-consistency',
  'strict-serializable',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strong-session-snapshot-isolation',
];
const LEVELS = [...ORDERED, 'serializable', 'snapshot-isolation'];

function flags(level = 'external-consistency'): string {
  return `--isolation ${level} --assume timestamps`;
}

/** A call whose completion has further fields. */
function stamped(call: string, fields: object): OperationRecord[] {
  return calls(call).map((record) => (record.type === 'ok' ? { ...record, ...fields } : record));
}

function commit(steps: string, commitTimestamp: unknown): OperationRecord[] {
  return stamped(`txn ${steps}`, { commitTimestamp });
}

function read(steps: string, readTimestamp: unknown): OperationRecord[] {
  return stamped(`txn ${steps}`, { readTimestamp });
}

function timeout(steps: string, process = 7): OperationRecord[] {
  return calls(`${process}: txn ${steps} times out`);
}

describe.each(LEVELS)('a timed-out write at %s', (level) => {
  const both = timeout("[['w','a',1],['w','b',1]]");
  const appends = timeout("[['append','a',1],['append','a',2]]");
  const violated = (name: string, text: string, ...parts: readonly OperationRecord[][]): Case => [
    name,
    flags(level),
    parts.flat(),
    VIOLATED,
    text,
  ];
  const wentBack = [...both, ...read("[['r','a',1]]", 9), ...read("[['r','a',null]]", 8)];
  testCases([
    ['may be seen as a whole', flags(level), [...both, ...read("[['r','a',1],['r','b',1]]", 9)], HOLDS, 'holds'],
    violated('is not torn', 'read key a as null, without T1', both, read("[['r','a',null],['r','b',1]]", 9)),
    violated('is not torn the other way', 'no timestamp fits', both, read("[['r','a',1],['r','b',null]]", 9)),
    violated('is not seen before it began', 'future-commit', read("[['r','a',1]]", 9), both),
    violated(
      'is not seen before it began by a read with a higher timestamp than the next',
      'future-commit',
      read("[['r','a',[1,2]]]", 9),
      appends,
      read("[['r','a',[1,2]]]", 8),
    ),
    violated(
      'hides its own earlier value',
      'intermediate-read',
      timeout("[['w','a',1],['w','a',2]]"),
      read("[['r','a',1]]", 9),
    ),
    violated('appends all its elements', 'intermediate-read', appends, read("[['r','a',[1]]]", 9)),
    violated('appends them once', 'duplicate-elements', appends, read("[['r','a',[1,2,1,2]]]", 9)),
    violated(
      'has one order with another on all keys',
      'no timestamp fits',
      both,
      timeout("[['w','a',2],['w','b',2]]", 8),
      read("[['r','a',1],['r','b',2]]", 9),
    ),
    violated(
      'found its expected value if it is a cas',
      'only if it found 5',
      calls("7: cas ['a',[5,6]] times out"),
      read("[['r','a',6]]", 9),
    ),
    ORDERED.includes(level)
      ? violated('is not missed once it was seen', 'missing-commit', wentBack)
      : ['may be missed at an earlier timestamp', flags(level), wentBack, HOLDS, 'holds'],
  ]);
});

describe('timed-out writes of the same value', () => {
  const retried = [...timeout("[['w','a',1],['w','b',1]]"), ...timeout("[['w','a',1],['w','c',1]]", 8)];
  // Each read leaves a choice that doesn't matter, and the search tries them all before it gives up on the last read.
  const noise = Array.from({ length: 30 }, (_, i) => [
    ...timeout(`[['w',${i},1]]`, 100 + i),
    ...timeout(`[['w',${i},1]]`, 200 + i),
    ...read(`[['r',${i},1]]`, 1),
  ]).flat();
  const neither = read("[['r','a',1],['r','b',null],['r','c',null]]", 9);
  testCases([
    ['are tried in turn', flags(), [...retried, ...read("[['r','a',1],['r','b',null]]", 9)], HOLDS, 'holds'],
    ['may all be wrong', flags(), [...retried, ...neither], VIOLATED, 'every other choice'],
    ['are unknown if they are too many', flags(), [...noise, ...retried, ...neither], 2, 'write unique values'],
    ['hide no other anomaly', flags(), [...noise, ...read("[['r','a',3]]", 9)], VIOLATED, 'thin-air'],
  ]);
});

describe('an acknowledged operation without its timestamp', () => {
  const write = "txn [['w','a',1]]";
  const refused = (name: string, history: OperationRecord[], text: string, level?: string): Case => [
    name,
    flags(level),
    [...stamped("txn [['w','b',1]]", { startTimestamp: 1, commitTimestamp: 2 }), ...history],
    REFUSED,
    `line 4, field ${text}`,
  ];
  testCases([
    refused('a write', calls(write), '"commitTimestamp": is missing'),
    refused('null', stamped(write, { commitTimestamp: null }), '"commitTimestamp": is null'),
    refused('a misspelt field', stamped(write, { commitTimeStamp: 3 }), '"commitTimestamp": is missing'),
    refused('a write with only a read timestamp', stamped(write, { readTimestamp: 3 }), '"commitTimestamp"'),
    refused(
      'a read with only a start timestamp',
      stamped("txn [['r','b',null]]", { startTimestamp: 3 }),
      '"readTimestamp": is missing',
      'serializable',
    ),
    [
      'an operation without keys, if others of its name have one',
      `-w rw-register ${flags()}`,
      [...stamped('transfer 5', { commitTimestamp: 1 }), ...calls('transfer 6')],
      REFUSED,
      'line 4, field "commitTimestamp": is missing',
    ],
  ]);
});

describe('forms of timestamps', () => {
  const write = "[['w','a',1]]";
  const ascending: readonly (readonly [unknown, unknown])[] = [
    ['2025-01-01T10:00:00.000001Z', '2025-01-01T10:00:00.000005Z'],
    ['2025-01-01T10:00:00.0000000001Z', '2025-01-01T10:00:00.00000000011Z'],
    ['2025-01-01T12:00:00+02:00', '2025-01-01T05:00:00.5-05:00'],
    ['2025-01-01 15:29:59.9+0530', '2025-01-01 10:00:00+00'],
    ['1969-12-31T23:59:59.5Z', '1970-01-01T00:00:00Z'],
    ['1700000000000000000.0000000002', '1700000000000000000.0000000010'],
    ['9.75', '10'],
    [{ '#decimal': '9.75' }, { '#decimal': '10.0' }],
    [{ '#inst': '2025-01-01T10:00:00.001-00:00' }, { '#inst': '2025-01-01T10:00:00.002-00:00' }],
    [{ seconds: '5', nanos: 999_999_999 }, { seconds: '6' }],
    [{ wallTime: '5' }, { wallTime: '5', logical: 1 }],
    [9, '90071992547409931'],
    [
      [5, 9],
      [5, 10],
    ],
    [
      ['1700000000000000000', 99],
      ['1700000000000000001', 0],
    ],
    [{ t: 5, i: 2 }, { $timestamp: { i: 1, t: 6 } }],
    [
      { physical: 5, logical: 2 },
      { physical: 5, logical: 3 },
    ],
    [
      { wallTime: '5', logical: 2 },
      { wallTime: '5', logical: 3 },
    ],
  ];
  testCases(
    ascending.flatMap(([low, high]): Case[] => {
      const name = `${JSON.stringify(low)} and ${JSON.stringify(high)}`;
      const missed = (from: unknown, to: unknown) => [...commit(write, from), ...read("[['r','a',null]]", to)];
      return [
        [`${name}, read last`, flags('serializable'), missed(low, high), VIOLATED, 'missing-commit'],
        [`${name}, read first`, flags('serializable'), missed(high, low), HOLDS, 'holds'],
      ];
    }),
  );
  const refused = (first: unknown, second: unknown, text: string): Case => [
    `${JSON.stringify(second)} is refused after ${JSON.stringify(first)}`,
    flags(),
    [...commit(write, first), ...read("[['r','a',1]]", second)],
    REFUSED,
    new RegExp(`line 4, field "readTimestamp": .*${text}`),
  ];
  testCases([
    refused(1, '2025-01-01T10:00:00Z', 'different form'),
    refused('2025-01-01T10:00:00Z', '2025-01-01T11:00:00', 'different form'),
    refused([1, 2], { t: 1, i: 2 }, 'different form'),
    refused(1, '1.5', 'different form'),
    refused(1, 1.5, 'may have been rounded'),
    refused(1, '2025-02-30T10:00:00Z', 'is not a timestamp'),
    refused({ seconds: 1 }, { nanos: 2 }, 'is not a timestamp'),
    refused([1, 2], [1, 2, 3], 'is not a timestamp'),
    refused({ t: 1, i: 2 }, { t: 1, i: 2, node: 3 }, 'is not a timestamp'),
  ]);
});

describe.each(['external-consistency', 'snapshot-isolation'])('--initial at %s', (level) => {
  const initial = `${flags(level)} --initial {"a":0}`;
  const written = stamped("txn [['w','a',1]]", { startTimestamp: 4, commitTimestamp: 5 });
  testCases([
    [
      'is read before the first write',
      initial,
      [...read("[['r','a',0],['r','b',null]]", 3), ...written],
      HOLDS,
      'holds',
    ],
    ['is not read after it', initial, [...written, ...read("[['r','a',0]]", 6)], VIOLATED, 'missing-commit'],
    ['is not null', initial, [...read("[['r','a',null]]", 3), ...written], VIOLATED, 'its initial value is 0'],
  ]);
});

describe('under snapshot isolation, a read-only transaction', () => {
  const mapped = `${flags('snapshot-isolation')} --map from=startTimestamp,to=commitTimestamp`;
  const missed = (from: number) => [
    ...stamped("txn [['w','a',1]]", { from: 1, to: 5 }),
    ...stamped("txn [['r','a',null]]", { from }),
  ];
  testCases([
    ['reads at its start', mapped, missed(4), HOLDS, 'holds'],
    ['sees the commits up to its start', mapped, missed(5), VIOLATED, /missing-commit.*read timestamp 5/s],
  ]);
});

describe('an operation under another name', () => {
  const write = stamped("write ['a',1]", { commitTimestamp: 20 });
  const old = (f: string, fields: object = {}) => [
    ...write,
    ...stamped(`${f} [['r','a',null]]`, { readTimestamp: 15, ...fields }),
  ];
  const fresh = [...write, ...stamped("query [['r','a',1]]", { readTimestamp: 25 })];
  const get = [...write, ...stamped("get ['a',null]", { readTimestamp: 25 })];
  testCases([
    ['is not taken for a stale read', flags(), old('query'), VIOLATED, 'if query may read the past'],
    ['holds if it is fresh', flags(), fresh, HOLDS, '1 strong read'],
    ['may be renamed', `${flags()} --rename query=txn`, old('query'), VIOLATED, 'stale-order'],
    ['may be marked as stale', flags(), old('query', { strong: false }), HOLDS, '1 stale read'],
    ['is not exempt by its name', flags(), old('stale-query'), VIOLATED, '1 strong read'],
    ['needs a boolean mark', flags(), old('txn', { strong: 'true' }), REFUSED, 'line 4, field "strong"'],
    ['is refused if its value would go unchecked', flags(), get, REFUSED, '--rename get=read'],
    ['is checked once it is renamed', `${flags()} --rename get=read`, get, VIOLATED, 'missing-commit'],
  ]);
});

testCases([
  [
    'the verdict says that the timestamp of a timeout was not used',
    flags(),
    [...timeout("[['w','a',1]]").map((record) => ({ ...record, commitTimestamp: 5 })), ...read("[['r','a',1]]", 9)],
    HOLDS,
    'may commit at another timestamp than it recorded',
  ],
]);

describe.each(['external-consistency', 'snapshot-isolation'])('the writes decide what is a list, at %s', (level) => {
  const written = (f: string, ...values: readonly string[]) =>
    values.flatMap((value, i) =>
      stamped(`txn [['${f}','a',${value}]]`, { startTimestamp: 2 * i, commitTimestamp: 2 * i + 1 }),
    );
  const as = (value: string) => read(`[['r','a',${value}]]`, 9);
  const registers = `-w rw-register ${flags(level)}`;
  testCases([
    ['a register holds an array', registers, [...written('w', '[1,2]'), ...as('[1,2]')], HOLDS, 'holds'],
    ['or a timeout writes one', registers, [...timeout("[['w','a',[1]]]"), ...as('[1]')], HOLDS, 'holds'],
    [
      'a register returns all its versions',
      registers,
      [...written('w', '1', '2'), ...as('[1,2]')],
      VIOLATED,
      'thin-air',
    ],
    [
      'a list returns its last element',
      flags(level),
      [...written('append', '1', '2'), ...as('2')],
      VIOLATED,
      'not a list',
    ],
    ['even of a timeout', flags(level), [...timeout("[['append','a',1]]"), ...as('1')], VIOLATED, 'not a list'],
  ]);
});

describe('a read-only transaction', () => {
  const write = stamped("txn [['w','a',1]]", { ts: 5 });
  const seen = (fields: object) => [...write, ...stamped("txn [['r','a',1]]", fields)];
  const commits = `${flags()} --map ts=commitTimestamp`;
  testCases([
    ['may share a field with commits', `${flags()} --map ts=storeTimestamp`, seen({ ts: 5 }), HOLDS, '1 strong read'],
    ['reads at its read timestamp', commits, seen({ readTimestamp: 4, ts: 9 }), VIOLATED, 'future-commit'],
    ['may have a dummy commit timestamp', commits, seen({ readTimestamp: 6, ts: 0 }), HOLDS, 'holds'],
    ['is needed for a verdict', commits, [...write, ...calls("get ['a',null]")], 2, 'no transaction read anything'],
  ]);
});
