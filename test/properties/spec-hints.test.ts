import { describe, expect, test } from 'vitest';
import { checkLinearizability, createMonitor, type History, type Spec, type Verdict } from '../../src/api/index.ts';
import { checkWithPorcupine } from '../../src/checkers/linearizability/second-opinion.ts';
import type { Call } from '../../src/checkers/linearizability/spec.ts';
import { specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import type { TimedCall } from '../helpers/linearizability/brute-force.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { randomHistory, type Subject } from '../helpers/linearizability/random-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { callsOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';

const STATES = [0, 1, 2, 3];
const OPERATIONS = ['get', 'set', 'mix'];

/** The transitions of a state machine for a state, an operation and an argument. */
type Machine = (state: number, call: Pick<Call, 'f' | 'argument'>) => readonly { next: number; output: number }[];

/** `get` mostly reads and `set` mostly overwrites, so hints are often true or nearly true, which is the hard case. */
function randomMachine(random: Random): Machine {
  const exceptions = random.pick([0, 10, 30]);
  const any = () => ({ next: random.pick(STATES), output: random.below(3) });
  const transitions = (state: number, f: string, argument: number): ReturnType<Machine> => {
    if (f === 'mix' || random.chance(exceptions)) return random.chance(15) ? [any(), any()] : [any()];
    return [f === 'get' ? { next: state, output: state % 3 } : { next: argument + 1, output: 0 }];
  };
  const table = STATES.map((state) => OPERATIONS.map((f) => [0, 1, 2].map((given) => transitions(state, f, given))));
  return (state, { f, argument }) => table[state]![OPERATIONS.indexOf(f)]![argument as number]!;
}

function successors(machine: Machine, state: number, call: Call): number[] {
  return machine(state, call).flatMap(({ next, output }) => (!call.known || output === call.result ? [next] : []));
}

/** Tries every order, and never merges two states. */
function hasOrder(machine: Machine, state: number, left: readonly TimedCall[]): boolean {
  const deadline = Math.min(...left.map(({ ret }) => ret ?? Infinity));
  if (deadline === Infinity) return true;
  return left.some(
    (call, i) =>
      call.call < deadline &&
      successors(machine, state, call).some((next) => hasOrder(machine, next, left.toSpliced(i, 1))),
  );
}

class Hidden {
  readonly #value: number;

  constructor(value: number) {
    this.#value = value;
  }

  get value(): number {
    return this.#value;
  }
}

const MARKERS = STATES.map(() => ({}));
const EMPTY: number[] = [];

/** Ways to represent a state, most of which defeat a comparison by content. */
const ENCODINGS: readonly (readonly [encode: (state: number) => unknown, decode: (state: never) => number])[] = [
  [(state) => state, (state: number) => state],
  [(state) => state || undefined, (state: number | undefined) => state ?? 0],
  [(state) => ({ state }), ({ state }: { state: number }) => state],
  [(state) => MARKERS[state], (marker: object) => MARKERS.indexOf(marker)],
  [(state) => new Map([[0, MARKERS[state]]]), (map: Map<number, object>) => MARKERS.indexOf(map.get(0)!)],
  [(state) => [EMPTY, [], [2], [3]][state], (list: number[]) => (list === EMPTY ? 0 : (list[0] ?? 1))],
  [(state) => new Hidden(state), ({ value }: Hidden) => value],
];

function randomSpec(machine: Machine, random: Random): Spec {
  const [encode, read] = random.pick(ENCODINGS);
  const decode = (state: unknown): number => read(state as never);
  const modulus = random.pick([2, 3, 4]);
  const hints: readonly Partial<Spec>[] = [
    { readOnly: ['get'] },
    { overwriting: ['set'] },
    { changesNothing: ({ f, result }) => f === 'get' && result === 0 },
    { stateAfter: ({ argument }) => encode(Number(argument) + 1) },
    { footprint: ({ argument }) => [Number(argument) % modulus] },
    { key: (state) => decode(state) % modulus },
    { footprint: () => undefined as never },
    { omittable: [random.pick(OPERATIONS)] },
    { values: { fromAnyState: random.chance(50), of: ({ argument }) => [argument], without: () => undefined } },
    { monotone: { leadsTo: (state, { result }) => decode(state) <= Number(result), resets: () => modulus === 2 } },
    { fast: ({ f }) => ({ kind: 'linearizable', order: [...f.keys()] }), replay: () => () => true },
    { fast: () => ({ kind: 'violation', anomaly: 'non-linearizable', values: [], reads: [] }) },
  ];
  const spec: Spec = {
    name: 'random',
    operations: OPERATIONS,
    initial: encode(0),
    ...(encode(0) instanceof Hidden && { key: decode }),
    step: (state, call) =>
      successors(machine, decode(state), call).map((next) =>
        next === decode(state) && call.f === 'get' ? state : encode(next),
      ),
  };
  return Object.assign(spec, ...hints.filter((_, i) => random.chance(i < 2 ? 60 : 12))) as Spec;
}

function subjectOf(machine: Machine): Subject<number> {
  return {
    initial: 0,
    request: (random) => ({ f: random.pick(OPERATIONS), argument: random.below(3) }),
    answer(state, request, random) {
      const { next, output } = random.pick(machine(state, request));
      return { state: next, result: output };
    },
    wrong: (random, { f }, result) => (f === 'set' ? result : random.below(3)),
  };
}

const ENGINES: Record<string, (history: History, spec: Spec) => Verdict> = {
  search: (history, spec) => checkLinearizability(history, { spec }),
  'search without an explanation': (history, spec) => checkLinearizability(history, { spec, explain: false }),
  porcupine: (history, spec) => checkWithPorcupine(history, { spec }).verdict,
  online(history, spec) {
    const monitor = createMonitor({ spec });
    for (const operation of history.operations) if (monitor.add(operation) ?? monitor.check()) break;
    return monitor.end();
  },
};

describe.each(Object.entries(ENGINES))('%s', (_, check) => {
  test('agrees with brute force on random specs with random hints', () => {
    const count = scaled(10_000);
    let violations = 0;
    for (let seed = 0; seed < count; seed++) {
      const random = new Random(~seed);
      const machine = randomMachine(random);
      const history = randomHistory(subjectOf(machine), shapeOf(seed), seed);
      const expected = hasOrder(machine, 0, callsOf(history)) ? ['holds', 'vacuous'] : ['violated'];
      const { verdict } = check(history, randomSpec(machine, random));
      expect(expected, `seed ${seed}`).toContain(verdict);
      if (verdict === 'violated') violations++;
    }
    expect(violations).toBeGreaterThan(count / 5);
    expect(violations).toBeLessThan(count / 2);
  });
});

test.each(subjects)('true hints are not suspected: $name', ({ spec: name, subject }) => {
  for (let seed = 0; seed < scaled(200); seed++) {
    const history = randomHistory(subject, shapeOf(seed), seed);
    const { fast: _, ...copy } = specOf(name);
    const verdict = checkLinearizability(history, { spec: copy });
    expect(verdict.verdict, `seed ${seed}`).toBe(checkLinearizability(history, { spec: name }).verdict);
    expect(verdict, `seed ${seed}`).not.toHaveProperty('warnings');
  }
});
