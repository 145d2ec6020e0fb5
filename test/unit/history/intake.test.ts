import { Ajv } from 'ajv';
import * as fc from 'fast-check';
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { EntrySequence, Intake, Renumbering, validateOperation } from '../../../src/history/intake.ts';
import { INFO, INVOKE, OK } from '../../../src/history/operation.ts';
import { errorOf } from '../../helpers/error-of.ts';

const exact = { renumber: false, independent: false };
const foreign = { renumber: true, independent: false };

describe('exact', () => {
  test('fills index, time and value, and keeps extra fields', () => {
    const intake = new Intake(exact);
    const record = { process: 0, type: 'invoke', f: 'read', node: 'n1', constructor: 'x' };
    expect([intake.accept(record), intake.accept({ ...record, time: 7, value: 0 })]).toEqual([
      { index: 0, time: 0, process: 0, type: 'invoke', f: 'read', value: null, node: 'n1', constructor: 'x' },
      { index: 1, time: 7, process: 0, type: 'invoke', f: 'read', value: 0, node: 'n1', constructor: 'x' },
    ]);
  });

  test('a field __proto__ is an extra field like others', () => {
    const record: unknown = JSON.parse('{"process":0,"type":"invoke","f":"read","__proto__":{"time":9}}');
    const operation = new Intake(exact).accept(record);
    expect(Object.entries(operation).at(-1)).toEqual(['__proto__', { time: 9 }]);
    expect(Object.getPrototypeOf(operation)).toBe(Object.prototype);
  });

  test("does not modify the caller's record", () => {
    const record = Object.freeze({ process: 0, type: 'invoke', f: 'read' });
    expect(() => new Intake(exact).accept(record)).not.toThrow();
  });

  test('rejects irregularities that only foreign histories may have', () => {
    expect(errorOf(() => new Intake(exact).accept({ type: 'invoke', f: 'txn', value: [] }))).toBe(
      'HistoryError: field "process": is missing; expected an integer (a client) or a string (not a client)',
    );
    expect(errorOf(() => new Intake(exact).accept({ index: -1, process: 0, type: 'invoke', f: 'read' }))).toBe(
      'HistoryError: field "index": -1 is not an index; expected a non-negative integer',
    );
  });

  test.each([null, 3, 'x', [[]]])('rejects %o, which is not an object', (record) => {
    expect(errorOf(() => new Intake(exact).accept(record))).toMatch(/is not an operation/);
  });
});

describe('foreign', () => {
  test('treats -1 and null as a missing index or time', () => {
    const intake = new Intake(foreign);
    const record = { process: 0, type: 'invoke', f: 'read' };
    expect(intake.accept({ ...record, index: -1, time: -1 })).toMatchObject({ index: 0, time: 0 });
    expect(intake.accept({ ...record, index: null, time: null })).toMatchObject({ index: 1, time: 1 });
  });

  test('keeps indices with gaps and time that goes back', () => {
    const intake = new Intake(foreign);
    expect(intake.accept({ index: 10, time: 9, process: 0, type: 'invoke', f: 'read' })).toMatchObject({
      index: 10,
      time: 9,
    });
    expect(intake.accept({ index: 20, time: 8, process: 0, type: 'ok', f: 'read' })).toMatchObject({
      index: 20,
      time: 8,
    });
  });

  test('gives a process that continues after info a new number', () => {
    const intake = new Intake(foreign);
    const processes = ['invoke', 'info', 'invoke', 'ok'].map(
      (type) => intake.accept({ process: 3, type, f: 'read' }).process,
    );
    expect(processes).toEqual([3, 3, 4, 4]);
  });

  test('transactions without process and f: each is a separate process', () => {
    const intake = new Intake(foreign);
    const value = [['r', 1, null]];
    const operations = ['invoke', 'ok', 'invoke', 'info'].map((type) => intake.accept({ type, value }));
    expect(operations.map(({ process, f }) => [process, f])).toEqual([
      [0, 'txn'],
      [0, 'txn'],
      [1, 'txn'],
      [1, 'txn'],
    ]);
    intake.accept({ type: 'invoke', value });
    expect(errorOf(() => intake.accept({ type: 'invoke', value }))).toBe(
      'HistoryError: field "process": is missing; operations without one must not overlap',
    );
  });

  test.each([undefined, null])('process %s is invalid unless an invocation without a process is pending', (process) => {
    expect(errorOf(() => new Intake(foreign).accept({ process, type: 'info', f: 'kill' }))).toBe(
      'HistoryError: field "process": is missing; expected an integer (a client) or a string (not a client)',
    );
  });

  test.each([{ value: 3 }, { value: [] }, { value: [['r', 1], 2] }])('does not guess an f for %j', ({ value }) => {
    expect(errorOf(() => new Intake(foreign).accept({ process: 0, type: 'invoke', value }))).toMatch(
      /field "f": is missing/,
    );
  });
});

describe('independent', () => {
  const independent = { renumber: false, independent: true };

  test.each([
    [
      { process: 0, type: 'invoke', value: ['x', null] },
      { key: 'x', value: null },
    ],
    [
      { process: 0, type: 'ok', value: [1, [2, 3]] },
      { key: 1, value: [2, 3] },
    ],
    [{ process: 0, type: 'fail', value: 'timeout' }, { value: 'timeout' }],
    [{ process: 'nemesis', type: 'info', value: ['n1', 'n2'] }, { value: ['n1', 'n2'] }],
    [
      { process: 0, type: 'ok', key: 'k', value: [1, 2] },
      { key: 'k', value: [1, 2] },
    ],
  ])('%o', (record, { key, value }: { key?: unknown; value: unknown }) => {
    const operation = new Intake(independent).accept({ f: 'read', ...record });
    expect([operation['key'], operation.value]).toEqual([key, value]);
  });

  test.each([
    ['3', 3],
    ['[ 1 ]', [1]],
    ['[ 1, 2, 3 ]', [1, 2, 3]],
    ['null', null],
  ])('rejects an invocation or ok whose value %s is not a pair', (shown, value) => {
    for (const type of ['invoke', 'ok'])
      expect(errorOf(() => new Intake(independent).accept({ process: 0, type, f: 'read', value }))).toBe(
        `HistoryError: field "value": ${shown} is not a pair; expected [key, value] of independent objects`,
      );
  });
});

function rename(...events: readonly (readonly [process: number, type: number])[]): number[] {
  const renumbering = new Renumbering();
  return events.map(([process, type]) => renumbering.rename(process, type));
}

test('a process keeps its number while it is live', () => {
  expect(rename([4, INVOKE], [2, INVOKE], [4, OK], [4, INVOKE], [2, INFO])).toEqual([4, 2, 4, 4, 2]);
});

test('each invocation after info starts a new process, whose completions follow it', () => {
  const lives = rename([0, INVOKE], [0, INFO], [0, INVOKE], [0, OK], [0, INVOKE], [0, INFO], [0, INVOKE]);
  expect(lives).toEqual([0, 0, 1, 1, 1, 1, 2]);
});

test('a new number that the file uses later is not shared', () => {
  expect(rename([0, INVOKE], [0, INFO], [0, INVOKE], [1, INVOKE], [1, OK], [0, OK])).toEqual([0, 0, 1, 2, 2, 1]);
});

test('a new number never collides with a live process', () => {
  expect(rename([3, INVOKE], [2, INVOKE], [2, INFO], [2, INVOKE], [3, OK], [2, OK])).toEqual([3, 2, 2, 4, 3, 4]);
});

test('a completion after info stays with the process that retired, where it is an error', () => {
  expect(rename([0, INVOKE], [0, INFO], [0, OK])).toEqual([0, 0, 0]);
});

test('a missing time is the last given one', () => {
  const sequence = new EntrySequence(false);
  sequence.advance(-1, -1, OK);
  expect(sequence.lastTime).toBeUndefined();
  sequence.advance(-1, 500, OK);
  expect(sequence.advance(-1, -1, OK)).toBe(2);
  expect(sequence.lastTime).toBe(500);
});

test.each([
  [1, 5, 'HistoryError: field "index": 1 comes after 1; expected 2'],
  [0, 5, 'HistoryError: field "index": 0 comes after 1; expected 2'],
  [3, 5, 'HistoryError: field "index": 3 leaves a gap; expected 2'],
  [2, 4, 'HistoryError: field "time": time goes backwards from 5 to 4'],
  [2, 5, undefined],
])('exact: index %d at time %d', (index, time, error) => {
  const sequence = new EntrySequence(false);
  sequence.advance(0, 0, OK);
  sequence.advance(1, 5, OK);
  expect(errorOf(() => sequence.advance(index, time, OK))).toBe(error);
});

test.each([
  [1, 5, 'HistoryError: field "index": 1 comes after 1; expected 2'],
  [9, 0, undefined],
])('approximate: index %d at time %d', (index, time, error) => {
  const sequence = new EntrySequence(true);
  sequence.advance(1, 5, OK);
  expect(errorOf(() => sequence.advance(index, time, OK))).toBe(error);
});

const valid = { index: 0, time: 0, process: 1, type: 'ok', f: 'read', value: 3 };

/** Any value for a field, valid or not. */
const anyField = fc.constantFrom(
  undefined,
  null,
  0,
  1,
  -1,
  1.5,
  2 ** 53,
  '',
  'ok',
  'info',
  'invoke',
  'fail',
  [],
  {},
  true,
);

test('validation agrees with the schema', async () => {
  const schema = new URL('../../../histories/schema/operation.schema.json', import.meta.url);
  const ajv = new Ajv({ discriminator: true, strictRequired: false, allowUnionTypes: true, keywords: ['tsType'] });
  const isValid = ajv.compile(JSON.parse(readFileSync(schema, 'utf8')) as object);
  const record = fc.record(
    Object.fromEntries(
      Object.keys(valid).map((name) => [name, fc.oneof(fc.constant(valid[name as keyof typeof valid]), anyField)]),
    ),
  );
  await fc.assert(
    fc.property(record, (fields) => {
      const given = Object.fromEntries(Object.entries(fields).filter(([, field]) => field !== undefined));
      expect(errorOf(() => validateOperation(given)) === undefined).toBe(isValid(given));
    }),
  );
});

describe('validateOperation', () => {
  test('returns the same record, extra fields included', () => {
    const record = { ...valid, commitTimestamp: 7 };
    expect(validateOperation(record)).toBe(record);
  });

  test.each(['invoke', 'ok', 'fail', 'info'])('accepts the type %s', (type) => {
    expect(() => validateOperation({ ...valid, type })).not.toThrow();
  });

  test.each([
    [
      { type: 'okay' },
      'field "type": "okay" is not a type; expected invoke, ok, fail or info. To translate it, use --rename okay=NAME',
    ],
    [
      { type: 3 },
      'field "type": 3 is not a type; expected invoke, ok, fail or info. To translate it, use --rename 3=NAME',
    ],
    [{ type: undefined }, 'field "type": is missing; expected invoke, ok, fail or info'],
    [{ index: -1 }, 'field "index": -1 is not an index; expected a non-negative integer'],
    [
      { index: 2 ** 53 },
      'field "index": 9007199254740992 is not an index; expected a non-negative integer, up to 2^53',
    ],
    [
      { time: 1_700_000_000_000_000_000n },
      'field "time": 1700000000000000000 is not a time; expected a non-negative integer (nanoseconds since the start), up to 2^53',
    ],
    [{ time: 0.5 }, 'field "time": 0.5 is not a time; expected a non-negative integer (nanoseconds since the start)'],
    [{ time: '3' }, 'field "time": "3" is not a time; expected a non-negative integer (nanoseconds since the start)'],
    [
      { process: 1.5 },
      'field "process": 1.5 is not a process; expected an integer (a client) or a string (not a client)',
    ],
    [
      { process: null },
      'field "process": null is not a process; expected an integer (a client) or a string (not a client)',
    ],
    [{ f: '' }, 'field "f": "" is not an f; expected a non-empty string'],
    [{ f: undefined }, 'field "f": is missing; expected a non-empty string'],
    [{ value: undefined }, 'field "value": is missing; expected any value; null for none'],
  ])('rejects %o', (change, message) => {
    const record = Object.fromEntries(
      Object.entries({ ...valid, ...change }).filter(([, field]) => field !== undefined),
    );
    expect(errorOf(() => validateOperation(record))).toBe(`HistoryError: ${message}`);
  });

  test.each([
    [[1], '[ 1 ] is not an operation; expected an object with operation fields'],
    ['x', '"x" is not an operation; expected an object with operation fields'],
    [null, 'null is not an operation; expected an object with operation fields'],
  ])('rejects %o, which is not an object', (record, message) => {
    expect(errorOf(() => validateOperation(record))).toBe(`HistoryError: ${message}`);
  });
});
