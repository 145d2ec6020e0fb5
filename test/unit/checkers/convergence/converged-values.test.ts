import { describe, expect, test } from 'vitest';
import { convergedValues, type ConvergedValuesOptions } from '../../../../src/checkers/convergence/converged-values.ts';
import { entry } from '../../../../src/checkers/core/operations/accesses.ts';
import { historyFrom, type OperationRecord } from '../../../../src/history/read.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { calls } from '../../../helpers/calls.ts';
import { Recording } from '../../../helpers/recording.ts';

const LAST = { conflicts: 'last-writer-wins' } as const;

const summary = (options: ConvergedValuesOptions, records: readonly OperationRecord[]): string =>
  summaryOf(convergedValues(options).check(historyFrom(records)));

const withFields = (fields: object, ...lines: string[]): OperationRecord[] =>
  calls(...lines).map((record) => ({ ...record, ...fields }));

describe('registers', () => {
  test.each<[string, ConvergedValuesOptions, string[], string]>([
    ['nothing is stored', LAST, ['write 1', 'read final → null'], 'violated lost-write'],
    ['a deletion explains an empty store', LAST, ['write 1', 'delete', 'read final → null'], 'vacuous'],
    ['a value was stored and deleted', LAST, ['write 1', 'read → 1', 'delete', 'read final → null'], 'holds'],
    ['no write was acknowledged', LAST, ['write 1 times out', '1: read final → 1'], 'vacuous'],
    ['a cache always misses', { conflicts: 'cache' }, ['write 1', 'read → 1', 'read final → null'], 'vacuous'],
    ['a cache misses once', { conflicts: 'cache' }, ['write 1', 'read final → 1', 'read final → null'], 'holds'],
    ['an unstated initial value', LAST, ['write 1 times out', '1: read final → 5'], 'violated unwritten-value'],
    [
      'an initial value outlives a write',
      { ...LAST, initial: 5 },
      ['write 1', 'read final → 5'],
      'violated lost-write',
    ],
    [
      'each round has its own writes',
      LAST,
      ['write 1', 'read final → 2', 'write 2', 'read final → 2'],
      'violated unwritten-value',
    ],
    [
      'a transaction overwrites itself',
      LAST,
      ["txn [['w','k',1],['w','k',2]]", "txn final [['r','k',1]]"],
      'violated unwritten-value',
    ],
  ])('%s', (_, options, lines, expected) => {
    expect(summary(options, calls(...lines))).toBe(expected);
  });

  test('a write in the final phase may be seen, but need not be', () => {
    const after = (value: number): string => {
      const recording = new Recording().perform(0, 'write', 1).heal().final().wait(10).perform(0, 'write', 2);
      const history = recording.perform(1, 'read', null, value).history();
      return summaryOf(convergedValues({ ...LAST, clockErrorMicros: 0 }).check(history));
    };
    expect([1, 2, 3].map(after)).toEqual(['holds', 'holds', 'violated unwritten-value']);
  });
});

describe('earlier reads', () => {
  const end = ['write 1', 'read final → 1'];
  const set = { conflicts: 'add-wins' } as const;
  const UNWRITTEN = 'violated unwritten-value';
  test.each<[string, ConvergedValuesOptions, string[], string]>([
    ['an invented value', LAST, ['read → -9', ...end], UNWRITTEN],
    ['a value that is written later', LAST, ['read → 1', ...end], UNWRITTEN],
    ['a value of another key', LAST, ["write ['a',1]", "read ['b',null] → ['b',1]"], UNWRITTEN],
    ['the initial value', { ...LAST, initial: 5 }, ['write 2', 'read → 5', ...end], 'holds'],
    ['a miss', { conflicts: 'cache', initial: 5 }, ['read', ...end], 'holds'],
    ['another spelling', { ...LAST, normalize: Number }, ['write 2', "read → '2'", ...end], 'holds'],
    ['a transaction reads its own write', LAST, ["txn [['w','k',2],['r','k',2],['w','k',3]]", ...end], 'holds'],
    ['an invented sibling', { conflicts: 'siblings' }, ['put 1', 'get → [1,2]', 'get final → [1]'], UNWRITTEN],
    ['an element that was only removed', set, ['add 1', 'remove 2', 'read → [2]', 'read final → [1]'], UNWRITTEN],
  ])('%s', (_, options, lines, expected) => {
    expect(summary(options, calls(...lines))).toBe(expected);
  });

  test('a fallback may return anything', () => {
    expect(summary(LAST, [...withFields({ isDegraded: true }, 'read → -9'), ...calls(...end)])).toBe('holds');
  });
});

describe('the order of writes', () => {
  const judge = (recording: Recording, options: Partial<ConvergedValuesOptions> = {}): string => {
    const history = recording.heal().final().perform(2, 'read', null, 1).history();
    return summaryOf(convergedValues({ ...LAST, ...options }).check(history));
  };
  const first = (recording = new Recording()): Recording => recording.perform(0, 'write', 1, 1, { node: 's1' });
  const second = (recording: Recording, process = 0, node = 's1'): Recording =>
    recording.wait(100).perform(process, 'write', 2, 2, { node });
  const during = (kind: string, fields: object, act: (recording: Recording) => Recording): Recording =>
    act(new Recording().perform(1, 'read', null).start(kind, 0, { targets: ['s3'], ...fields })).stop(kind, 0);
  const REPLACED = 'violated replaced-value';

  test('a write beats one that its client and its replica had seen', () => {
    expect(judge(second(first()))).toBe(REPLACED);
    expect(judge(second(first().perform(1, 'read', null, 1, { node: 's2' }), 1, 's2'))).toBe(REPLACED);
  });

  test('any other order depends on the kind of timestamps', () => {
    const elsewhere = (): Recording => second(first(), 1, 's2');
    expect(judge(elsewhere())).toBe('unknown');
    expect(judge(elsewhere(), { timestamps: 'server' })).toBe(REPLACED);
    expect(judge(elsewhere(), { clockErrorMicros: 1_000 })).toBe(REPLACED);
    expect(judge(elsewhere(), { timestamps: 'logical' })).toBe('holds');
  });

  test('a replica may forget what it showed if it loses power', () => {
    const shown = (): Recording => first().perform(2, 'read', null, 1, { node: 's2' });
    const restarted = shown()
      .start('power-loss', 0, { targets: ['s2'] })
      .stop('power-loss', 0);
    expect(judge(second(shown(), 1, 's2'), { timestamps: 'logical' })).toBe(REPLACED);
    expect(judge(second(restarted, 1, 's2'), { timestamps: 'logical' })).toBe('holds');
  });

  test('the faults of a run bound its clocks', () => {
    expect(judge(second(during('clock-offset', { amount: -50_000 }, first)))).toBe(REPLACED);
    expect(judge(second(during('clock-offset', { amount: -150_000 }, first)))).toBe('holds');
    expect(judge(second(during('clock-offset', {}, first)))).toBe('unknown');
  });

  test('a run on other machines has no bound', () => {
    const { operations } = second(first()).perform(2, 'read', null, 1).history();
    const declared = { ...LAST, lastReadsFinal: true };
    expect(summary(declared, operations)).toBe(REPLACED);
    expect(summary(declared, operations.with(0, { ...operations[0]!, hasRemoteClocks: true }))).toBe('unknown');
  });

  test('a duplicate or a retry may get a new timestamp', () => {
    const retried = (recording: Recording): Recording =>
      recording.invoke(0, 'write', 1).wait(500).complete(0, 'ok', 1, { node: 's1' });
    expect(judge(second(during('duplication', {}, first)))).toBe('holds');
    expect(judge(second(during('duplication', {}, first)), { timestamps: 'server' })).toBe(REPLACED);
    expect(judge(second(during('loss', {}, retried)))).toBe('holds');
    expect(judge(second(during('loss', {}, first)))).toBe(REPLACED);
  });
});

describe('siblings', () => {
  const siblings = { conflicts: 'siblings' } as const;
  const deleted = [...calls("put ['k',1]"), ...withFields({ replaces: [1] }, "delete ['k',null]")];

  test('a key that is created again after its deletion is lost', () => {
    const recreated = withFields({ replaces: [] }, "put ['k',2]");
    const records = [
      ...deleted,
      ...calls("get ['k',null] → ['k',[1]]"),
      ...recreated,
      ...calls("get final ['k',null] → ['k',[]]"),
    ];
    expect(summary({ ...siblings, allowResurrection: true }, records)).toBe('violated lost-write');
  });

  test('a deleted value may return only if the rule says so', () => {
    const records = [...deleted, ...calls("get final ['k',null] → ['k',[1]]")];
    expect(summary(siblings, records)).toBe('violated replaced-value');
    expect(summary({ ...siblings, allowResurrection: true }, records)).toBe('holds');
  });

  test('`replaces` must be a list', () => {
    const records = [...withFields({ replaces: 1 }, 'put 2'), ...calls('get final → [2]')];
    expect(() => summary(siblings, records)).toThrow('invalid replaces 1');
  });
});

describe('sets', () => {
  const addWins = { conflicts: 'add-wins' } as const;
  test.each<[string, string[], string]>([
    ['a later removal elsewhere is a race', ['add 1', '1: remove 1', 'read final → [1]'], 'holds'],
    [
      'not if its replica had shown the element',
      ['add 1', '1: read → [1]', '1: remove 1', 'read final → [1]'],
      'violated replaced-value',
    ],
    [
      'a removal that left the element in place had not seen it',
      ['add 1', '1: remove 1', '1: read → [1]', 'read final → []'],
      'violated lost-write',
    ],
    [
      'nor had it seen both of two additions',
      ['add 1', 'add 1', '1: remove 1', '1: read → [1]', 'read final → []'],
      'violated lost-write',
    ],
    [
      'two removals may each have seen one of them',
      ['add 1', '3: add 1', '1: remove 1', '2: remove 1', '1: read → [1]', '2: read → [1]', 'read final → []'],
      'holds',
    ],
    [
      'a replica that lacks the element for a while has not seen a removal that came before the addition',
      ['1: remove 1', 'add 1', 'read → []', 'read final → [1]'],
      'holds',
    ],
    ['an element was only removed', ['add 1', 'remove 2', 'read final → [1,2]'], 'violated unwritten-value'],
  ])('%s', (_, lines, expected) => {
    expect(summary(addWins, calls(...lines))).toBe(expected);
  });

  test('operations can have other names', () => {
    const operations = { reads: { list: entry.whole }, writes: { tag: entry.whole, untag: entry.whole } };
    const records = calls('tag 1', 'untag 1', 'list final → [1]');
    expect(summary({ ...addWins, operations, removals: ['untag'] }, records)).toBe('violated replaced-value');
  });
});

describe('if only s1 and s2 recover', () => {
  const lose = (recording: Recording, extra = {}): string => {
    recording.perform(0, 'write', 1, 1, extra).heal(['s1', 's2']).final().perform(1, 'read', null, null);
    return summaryOf(convergedValues(LAST).check(recording.history()));
  };
  test('they must keep what they acknowledged', () => {
    expect(lose(new Recording(), { node: 's2' })).toBe('violated lost-write');
    expect(lose(new Recording(), { node: 's3' })).toBe('vacuous');
  });
  test('an unnamed server is one of them only if the others were out of reach', () => {
    expect(lose(new Recording())).toBe('vacuous');
    expect(lose(new Recording().start('crash', 0, { targets: ['s3'] }))).toBe('violated lost-write');
  });
});

test.each([
  [{ 7: 1 }, 'holds'],
  [{ 7: 2 }, 'violated unwritten-value'],
  [{}, 'violated lost-write'],
])('replicas that report %j after a write of 1 to key 7: %s', (state, expected) => {
  const recording = new Recording().perform(0, 'write', [7, 1]).heal().final();
  for (const server of ['s1', 's2']) recording.observe(server, 'dump', state);
  const { check } = convergedValues({
    ...LAST,
    replicas: {
      observation: 'dump',
      entries: (report) => Object.entries(report.value ?? {}).map(([key, value]) => ({ key, value })),
    },
  });
  expect(summaryOf(check(recording.history()))).toBe(expected);
});

test.each<[object, string]>([
  [{}, 'needs "conflicts"'],
  [{ conflicts: 'lww' }, 'unknown conflicts'],
  [{ conflicts: 'siblings', clockErrorMicros: 1 }, 'has no effect with the rule siblings'],
  [{ ...LAST, timestamps: 'logical', clockErrorMicros: 0 }, 'has no effect with logical timestamps'],
  [{ ...LAST, clockErrorMicros: -1 }, 'non-negative'],
  [{ conflicts: 'add-wins', removals: ['drop'] }, 'unknown removals'],
])('the options %j are refused', (options, message) => {
  expect(() => convergedValues(options as ConvergedValuesOptions)).toThrow(message);
});
