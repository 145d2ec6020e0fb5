// Random specs are finite automata. Each hides its states in values that differ in a way that a text would not show. The
// oracle tries all orders on the automaton itself, and compares no states.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkLinearizability, createMonitor, historyFrom, linearizableModel, type Spec } from '../../src/api/index.ts';
import { checkWithPorcupine } from '../../src/checkers/linearizability/second-opinion.ts';
import type { OperationRecord } from '../../src/history/read.ts';
import { scaled } from '../helpers/scale.ts';

const ORDERS = ['abc', 'bac', 'cba'];
const entriesOf = (n: number) => Array.from(ORDERS[n]!, (name) => [name, 1] as const);
const orderOf = (names: Iterable<string>): number => ORDERS.indexOf([...names].join(''));

/** Represents the states 0, 1 and 2. */
interface Encoding {
  encode(n: number): unknown;
  decode(value: never): number;
}

const oneOf = (...values: readonly unknown[]): Encoding => ({
  encode: (n) => values[n],
  decode: (value) => values.findIndex((one) => Object.is(one, value)),
});

const ENCODINGS: Record<string, Encoding> = {
  dates: { encode: (n) => new Date(n), decode: (date: Date) => date.getTime() },
  'the order of a Set': { encode: (n) => new Set(ORDERS[n]), decode: orderOf },
  'the order of a Map': { encode: (n) => new Map(entriesOf(n)), decode: (map: Map<string, 1>) => orderOf(map.keys()) },
  'the order of fields': {
    encode: (n) => Object.fromEntries(entriesOf(n)),
    decode: (fields: object) => orderOf(Object.keys(fields)),
  },
  'the type of a collection': {
    encode: (n) => [new Map(), new Set(), []][n],
    decode: (value: object) => [Map, Set, Array].findIndex((type) => value instanceof type),
  },
  'which objects are shared': {
    encode(n) {
      const rows = [{}, {}, {}];
      return { rows, current: rows[n] };
    },
    decode: ({ rows, current }: { rows: object[]; current: object }) => rows.indexOf(current),
  },
  'the holes of an array': {
    encode: (n) => new Array(3).fill(undefined, n, n + 1),
    decode: (array: unknown[]) => Number(Object.keys(array)[0]),
  },
  'the type of a number': oneOf(1, 1n, '1'),
  'missing values': oneOf(null, undefined, NaN),
  zeros: oneOf(0, -0, false),
};

interface Transition {
  readonly next: number;
  readonly output: number;
}

/** The possible transitions by state and input. */
type Automaton = readonly (readonly (readonly Transition[])[])[];

interface Call {
  readonly input: number;
  readonly output: number | null;
  readonly start: number;
  readonly length: number;
}

const exactly = <T>(length: number, item: fc.Arbitrary<T>) => fc.array(item, { minLength: length, maxLength: length });
const automata = (maxLength: number): fc.Arbitrary<Automaton> =>
  exactly(3, exactly(2, fc.array(fc.record({ next: fc.nat(2), output: fc.nat(1) }), { minLength: 1, maxLength })));
const calls: fc.Arbitrary<Call[]> = fc.array(
  fc.record({ input: fc.nat(1), output: fc.option(fc.nat(1)), start: fc.nat(8), length: fc.nat(4) }),
  { minLength: 2, maxLength: 6 },
);

function isLinearizable(automaton: Automaton, left: readonly Call[], state = 0): boolean {
  const due = left.filter(({ output }) => output !== null);
  const canBeNext = (call: Call, i: number): boolean =>
    due.every(({ start, length }) => start + length >= call.start) &&
    automaton[state]![call.input]!.some(
      ({ next, output }) => output === (call.output ?? output) && isLinearizable(automaton, left.toSpliced(i, 1), next),
    );
  return due.length === 0 || left.some(canBeNext);
}

function historyOf(all: readonly Call[]) {
  const records = all.flatMap(({ input, output, start, length }, process): OperationRecord[] => [
    { time: 2 * start, process, type: 'invoke', f: 'apply', value: input },
    { time: 2 * (start + length) + 1, process, type: output === null ? 'info' : 'ok', f: 'apply', value: output },
  ]);
  return historyFrom(records.sort((a, b) => a.time! - b.time!));
}

async function expectAgreement(
  maxChoices: number,
  check: (automaton: Automaton, all: readonly Call[]) => readonly string[],
): Promise<void> {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(automata(maxChoices), calls, (automaton, all) => {
      fc.pre(all.some(({ output }) => output !== null));
      const expected = isLinearizable(automaton, all) ? 'holds' : 'violated';
      const verdicts = check(automaton, all);
      expect(verdicts).toEqual(verdicts.map(() => expected));
      seen.add(expected);
    }),
    { numRuns: scaled(2_000) },
  );
  expect(seen.size).toBe(2);
}

test.each(Object.entries(ENCODINGS))(
  'all engines agree with brute force on states that differ in %s',
  async (_, encoding) => {
    await expectAgreement(2, (automaton, all) => {
      const spec: Spec<{ value: unknown }> = {
        name: 'automaton',
        operations: ['apply'],
        initial: { value: encoding.encode(0) },
        step: ({ value }, { argument, result, known }) =>
          automaton[encoding.decode(value as never)]![argument as number]!.filter(
            ({ output }) => !known || output === result,
          ).map(({ next }) => ({ value: encoding.encode(next) })),
      };
      const history = historyOf(all);
      const monitor = createMonitor({ spec });
      for (const operation of history.operations) monitor.add(operation);
      return [
        checkLinearizability(history, { spec }).verdict,
        checkWithPorcupine(history, { spec }).verdict.verdict,
        monitor.end().verdict,
      ];
    });
  },
);

test.each(Object.entries(ENCODINGS))(
  'linearizableModel agrees with brute force on states that differ in %s',
  async (_, encoding) => {
    await expectAgreement(1, (automaton, all) => {
      const apply = (state: { value: unknown }, input: number): number => {
        const { next, output } = automaton[encoding.decode(state.value as never)]![input]![0]!;
        state.value = encoding.encode(next);
        return output;
      };
      return [
        linearizableModel({ initial: { value: encoding.encode(0) }, operations: { apply } }).check(historyOf(all))
          .verdict,
      ];
    });
  },
);
