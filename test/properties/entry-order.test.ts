// Specs whose state is a Map, a Set or an object. The check ignores the order of the entries where it can prove that
// `step` does. The oracle runs `step` itself in every order of the calls, and compares no states.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkLinearizability, createMonitor, historyFrom, type Spec } from '../../src/api/index.ts';
import { accessOf } from '../../src/checkers/linearizability/spec-hints/by-key.ts';
import type { OperationRecord } from '../../src/history/read.ts';
import { scaled } from '../helpers/scale.ts';

/** The source of a spec with the operations `put` and `get`. Both have a key `k`, and `put` has a value `v`. */
interface Source {
  readonly initial: unknown;
  /** An expression for the result of `get`. */
  readonly get: string;
  /** Statements that return the next states. */
  readonly put: string;
}

const MAP = { initial: new Map(), get: 's.get(k)', put: 'return [new Map(s).set(k, v)]' };
const FIELDS = { initial: {}, get: 's[k]', put: 'return [{ ...s, [k]: v }]' };
const SET = { initial: new Set(), get: 's.has(k)', put: 'return [new Set(s).add(k)]' };

const BY_KEY: Record<string, Source> = {
  'a Map': MAP,
  'an object': FIELDS,
  'a Map with entries at first': { ...MAP, initial: new Map(Object.entries({ c: 2, a: 1 })) },
  'a value that is moved': { ...MAP, put: `return [new Map([...s, [k, s.get('a') ?? v]])]` },
  'a choice': { ...MAP, put: 'return [s, new Map(s).set(k, v)]' },
  'undefined values': { ...MAP, get: 's.has(k)', put: 'return [new Map(s).set(k, undefined)]' },
  'inherited fields': { ...FIELDS, get: `typeof s.toString + ('valueOf' in s) + Object.hasOwn(s, k)` },
  'zeros with a sign': { ...MAP, get: 'Object.is(s.get(k), -0)', put: 'return [new Map(s).set(k, v ? 0 : -0)]' },
  'values of all sizes': { ...MAP, put: `return [new Map(s).set(k, [1, 'x'.repeat(100), [2]][v])]` },
  'values that are one object': {
    ...MAP,
    get: `s.get(k) === s.get('a')`,
    put: `return [new Map(s).set(k, v ? s.get('a') : [])]`,
  },
};

const UNORDERED: Record<string, Source> = {
  'a Set': SET,
  'the size': { ...MAP, get: 's.size' },
  'deletions from a Set': { ...SET, put: 'const n = new Set(s); if (v) n.add(k); else n.delete(k); return [n]' },
  'deletions from a Map': { ...MAP, put: 'const n = new Map(s); if (!n.delete(k)) n.set(k, v); return [n]' },
  'deletions from an object': {
    ...FIELDS,
    put: 'const n = { ...s }; if (n[k]) delete n[k]; else n[k] = v; return [n]',
  },
  'a new state': { ...MAP, put: 'return v ? [new Map(s).set(k, v)] : [new Map()]' },
};

const ORDERED: Record<string, Source> = {
  'the keys of a Map': { ...MAP, get: '[...s.keys()][0]' },
  'the items of a Set': { ...SET, get: '[...s][0]' },
  'the keys of an object': { ...FIELDS, get: 'Object.keys(s)[0]' },
  'a loop': { ...FIELDS, get: '(() => { for (const name in s) return name; })()' },
  'a copy': { ...MAP, get: 'new Map(s).keys().next().value' },
  'a copy in a variable': { ...MAP, put: 'const n = new Map(s); return [n.set(k, [...n.values()][0] ?? v)]' },
  'the result of set': {
    ...MAP,
    put: 'const n = new Map(s); const [first] = n.set(k, v); n.set(k, first[1]); return [n]',
  },
  'a method': { ...FIELDS, get: 'Object.keys(s.valueOf())[0]' },
  'an optional method': { ...FIELDS, get: 'Object.keys((s?.valueOf)())[0]' },
  'a tag': { ...FIELDS, get: 'Object.keys(s.valueOf``)[0]' },
  arguments: { ...MAP, get: '[...arguments[0].keys()][0]' },
  'a nested state': { ...MAP, get: 's.get(k)?.keys().next().value', put: 'return [new Map(s).set(k, s)]' },
};

/** Returns the spec, and a function for the results of `get`. Results are recorded as text. */
function compile({ initial, get, put }: Source): { spec: Spec; read: (state: unknown, key: string) => string } {
  const body = `const [k, v] = argument; if (f === 'put') { ${put}; } return result === String(${get}) || !known ? [s] : [];`;
  /* oxlint-disable typescript/no-implied-eval -- the form of the source is under test */
  const step = new Function('s', '{ f, argument, result, known }', body) as Spec['step'];
  const read = new Function('s', 'k', `return String(${get});`) as (state: unknown, key: string) => string;
  return { spec: { name: 'entries', operations: ['put', 'get'], readOnly: ['get'], initial, step }, read };
}

const drawnCalls = fc.array(
  fc.record({
    f: fc.constantFrom('put', 'put', 'get'),
    argument: fc.tuple(fc.constantFrom('a', 'b', 'c'), fc.nat(2)),
    known: fc.nat(7).map((n) => n > 0),
    start: fc.nat(3),
    length: fc.nat(2),
    /** Its place in the order that gives the results, which ignores real time. */
    place: fc.nat(),
  }),
  { minLength: 4, maxLength: 7 },
);
type Call = (typeof drawnCalls extends fc.Arbitrary<(infer Drawn)[]> ? Drawn : never) & { result?: unknown };

function isLinearizable(spec: Spec, left: readonly Call[], state: unknown): boolean {
  const due = left.filter(({ known }) => known);
  const canBeNext = (call: Call, i: number): boolean =>
    due.every(({ start, length }) => start + length >= call.start) &&
    spec.step(state, { result: undefined, ...call }).some((next) => isLinearizable(spec, left.toSpliced(i, 1), next));
  return due.length === 0 || left.some(canBeNext);
}

function historyOf(calls: readonly Call[]) {
  const records = calls.flatMap(({ f, argument, result, known, start, length }, process): OperationRecord[] => [
    { time: 2 * start, process, type: 'invoke', f, value: argument },
    { time: 2 * (start + length) + 1, process, type: known ? 'ok' : 'info', f, value: result ?? null },
  ]);
  return historyFrom(records.sort((a, b) => a.time! - b.time!));
}

const withAccess = (sources: Record<string, Source>, access: string | undefined) =>
  Object.entries(sources).map(([name, source]) => [name, source, access] as const);

test.each([...withAccess(BY_KEY, 'by-key'), ...withAccess(UNORDERED, 'unordered'), ...withAccess(ORDERED, undefined)])(
  'the check agrees with brute force on a spec with %s',
  async (_, source, access) => {
    const { spec, read } = compile(source);
    expect(accessOf(spec, spec.initial)).toBe(access);
    const seen = new Set<string>();
    await fc.assert(
      fc.property(drawnCalls, (drawn) => {
        let state = spec.initial;
        const calls = drawn
          .toSorted((a, b) => a.place - b.place)
          .map((call): Call => {
            if (call.f === 'get') return { ...call, result: read(state, call.argument[0]) };
            state = spec.step(state, { ...call, result: null }).at(-1);
            return call;
          });
        const expected = isLinearizable(spec, calls, spec.initial) ? 'holds' : 'violated';
        const history = historyOf(calls);
        const monitor = createMonitor({ spec });
        for (const operation of history.operations) monitor.add(operation);
        const verdicts = [
          checkLinearizability(history, { spec }),
          checkLinearizability(history, { spec: { ...spec, readOnly: [] } }),
          monitor.end(),
        ].map(({ verdict }) => (verdict === 'vacuous' ? 'holds' : verdict));
        expect(verdicts).toEqual([expected, expected, expected]);
        seen.add(expected);
      }),
      { numRuns: scaled(2_000) },
    );
    expect(seen.size).toBe(2);
  },
);

test('an accessor of a copy could see the order', () => {
  const { spec } = compile({
    ...FIELDS,
    put: 'return [{ ...s, [k]: v, get first() { return Object.keys(this)[0]; } }]',
  });
  expect(accessOf(spec, {})).toBeUndefined();
});
