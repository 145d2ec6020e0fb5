import { expect, test } from 'vitest';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import { checkWithPorcupine } from '../../src/checkers/linearizability/second-opinion.ts';
import type { Spec } from '../../src/checkers/linearizability/spec.ts';
import { type SpecName, specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { History } from '../../src/history/history.ts';
import { hasOrder } from '../helpers/linearizability/brute-force.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { callsOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const HISTORIES = scaled(400);
const MIN_SHARE = 0.02;

type Pair = readonly [unknown, unknown];

/** Whether an error is true in a state, written without the specs' conditions. */
const truth: Partial<Record<SpecName, (error: string, state: unknown, argument: unknown) => boolean>> = {
  register: (_, state) => state === null,
  'key-value': (_, state) => state === null,
  'cas-register': (error, state, argument) => (error === 'absent' ? state === null : state !== (argument as Pair)[0]),
  'versioned-register'(error, state, argument) {
    const { value } = state as { value: unknown };
    return value === null || (error === 'mismatch' && value !== ((argument as Pair)[1] as Pair)[0]);
  },
  'fifo-queue': (_, state) => (state as unknown[]).length === 0,
  'object-store': (_, state) => (state as Pair)[0] === 0,
  'versioned-key-value': (error, state, argument) =>
    error === 'absent' ? (state as Pair)[0] === 0 : (state as Pair)[0] !== (argument as Pair)[0],
};

test.each(subjects.filter(({ spec }) => spec in truth))(
  'verdicts with rejections agree with brute force: $name',
  ({ spec: name, subject }) => {
    const spec = specOf(name);
    const rejections = Object.fromEntries(Object.keys(spec.conditions!).map((condition) => [condition, condition]));
    const oracle: Spec = {
      ...spec,
      step(state, call) {
        if (!(call.f in rejections)) return spec.step(state, call);
        return truth[name]!(call.f, state, call.argument) ? [state] : [];
      },
    };
    const decided = { true: 0, false: 0 };
    for (const seed of seeds(HISTORIES, 0)) {
      const random = new Random(seed);
      const { operations } = randomHistory(subject, { ...shapeOf(seed), failing: 30, wrong: 0 }, seed);
      const history = new History(
        operations.map((operation) => {
          const isConditional = operation.f === 'cas' || operation.f === 'put-if-version';
          const error = name === 'fifo-queue' ? 'empty' : isConditional && random.chance(80) ? 'mismatch' : 'absent';
          return operation.type === 'fail' || operation.type === 'info' ? { ...operation, error } : operation;
        }),
      );
      const rejected = history.invocations
        .filter(({ invoke, outcome }) => outcome === 'fail' && invoke.f !== 'enqueue')
        .map(({ invoke, completion }) => ({
          f: String(completion!['error']),
          argument: invoke.value,
          result: null,
          known: true,
          call: invoke.index,
          ret: completion!.index,
        }));
      const isLegal = hasOrder(oracle, [{ state: spec.initial, left: [...callsOf(history), ...rejected] }]);
      const options = { spec, rejections };
      for (const { verdict } of [checkLinearizability(history, options), checkWithPorcupine(history, options).verdict])
        expect(verdict === 'violated', `seed ${seed}`).toBe(!isLegal);
      if (rejected.length > 0) decided[`${isLegal}`]++;
    }
    expect(Math.min(decided.true, decided.false)).toBeGreaterThan(HISTORIES * MIN_SHARE);
  },
);
