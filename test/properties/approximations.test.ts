import { describe, expect, test } from 'vitest';
import { NEVER } from '../../src/checkers/linearizability/call-table.ts';
import { proveViolation } from '../../src/checkers/linearizability/explain/counterexample.ts';
import { problemOf } from '../../src/checkers/linearizability/explain/subhistory.ts';
import { partitionCalls } from '../../src/checkers/linearizability/partition.ts';
import {
  problemOfSpan,
  type Refutation,
  withCountedCrashes,
  withExpiringCrashes,
} from '../../src/checkers/linearizability/search/decision.ts';
import { LinearizationSearch } from '../../src/checkers/linearizability/search/search.ts';
import type { Problem } from '../../src/checkers/linearizability/search/problem.ts';
import { ReturnOrder } from '../../src/checkers/linearizability/search/timeline.ts';
import type { Spec } from '../../src/checkers/linearizability/spec.ts';
import { specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { columnsOf } from '../../src/history/columns.ts';
import type { History } from '../../src/history/history.ts';
import { hasOrder } from '../helpers/linearizability/brute-force.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { subhistoryOfHistory } from '../helpers/linearizability/subhistory-of-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { callsOf, faultOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const SHORT_HISTORIES = scaled(150);
const LONG_HISTORIES = scaled(20);
const PLENTY = 2 ** 26;

const overwritable = subjects.filter(({ spec, name }) => specOf(spec).overwriting && !name.includes('unique'));

function searched(problem: Problem): LinearizationSearch {
  const search = new LinearizationSearch(problem);
  search.run(problem.limit?.kind === 'relaxed' ? 'wide' : 'deep', Infinity, Infinity);
  return search;
}

/** The refutations by the whole problem with counted crashes, and by every span, with and without its inner calls. */
function* refutationsOf(problem: Problem): Generator<Refutation> {
  const { model, classes } = problem;
  for (const width of [1, 2]) {
    const { state, timeline, furthest } = searched(withCountedCrashes(problem, width));
    const failing = timeline.returningAt(furthest);
    const end = model.spec.monotone === undefined ? problem.endOf(failing) : NEVER;
    if (state === 'violation') yield { overwrite: undefined, end, failing, width, steps: 0 };
  }
  const completed = [...classes.keys()]
    .filter((row) => !problem.isCrashed(row))
    .sort((a, b) => problem.endOf(a) - problem.endOf(b));
  for (const overwrite of completed.filter((row) => problem.overwrites(row))) {
    const failing = completed.find(
      (last) =>
        problem.startOf(last) > problem.endOf(overwrite) &&
        [(row: number) => row === last, () => true].some((isRequired) => {
          const span = problemOfSpan(problem, overwrite, problem.endOf(last), isRequired);
          return searched(withCountedCrashes(span, 1)).state === 'violation';
        }),
    );
    if (failing !== undefined) yield { overwrite, end: problem.endOf(failing), failing, width: 1, steps: 0 };
  }
}

/** The fault of the order that a restricted search finds; `false` if it finds none. */
function faultOfRestriction(history: History, spec: Spec, problem: Problem): string | undefined | false {
  const search = searched(problem);
  if (search.state !== 'linearizable') return false;
  const orders = [{ operations: search.order().map((row) => problem.startOf(row)) }];
  return faultOf(history, spec, { verdict: 'holds', exercised: {}, certificate: { kind: 'linearization', orders } });
}

describe('a refuted relaxation has no order by brute force, and its core is valid', () => {
  test.each(overwritable)('$name', ({ spec: name, subject }) => {
    const spec = specOf(name);
    const refuted = { whole: 0, spans: 0 };
    for (const seed of seeds(SHORT_HISTORIES, 0)) {
      const shape = { operations: 8, clients: 1 + (seed % 3), unknown: 25, failing: 0, wrong: 30 };
      const history = randomHistory(subject, shape, seed);
      const columns = columnsOf(history);
      const problem = problemOf(subhistoryOfHistory(columns, name));
      const [partition] = partitionCalls(columns, spec, undefined).partitions;
      for (const refutation of refutationsOf(problem)) {
        refuted[refutation.overwrite === undefined ? 'whole' : 'spans']++;
        expect(hasOrder(spec, [{ state: spec.initial, left: callsOf(history) }]), `seed ${seed}`).toBe(false);
        const budget = { stepsLeft: PLENTY };
        const { anomaly, core } = proveViolation(columns, partition!, problem.model, refutation, budget, PLENTY);
        const fault = faultOf(history, spec, {
          verdict: 'violated',
          exercised: {},
          anomalies: [anomaly],
          certificate: { kind: 'core', cores: [core!] },
        });
        expect(fault, `seed ${seed}: ${JSON.stringify(core)}`).toBeUndefined();
      }
    }
    expect(refuted.whole).toBeGreaterThan(SHORT_HISTORIES / 10);
    expect(refuted.spans).toBeGreaterThan(SHORT_HISTORIES / 30);
  });
});

// Limits take effect only with more crashed calls than brute force can handle.
describe('of a long history of a correct object, no relaxation is refuted, and orders are valid', () => {
  test.each(overwritable)('$name', ({ spec: name, subject }) => {
    let ordered = 0;
    for (const seed of seeds(LONG_HISTORIES, 0)) {
      const history = randomHistory(subject, { operations: 30, clients: 3, unknown: 30, failing: 0, wrong: 0 }, seed);
      const problem = problemOf(subhistoryOfHistory(columnsOf(history), name));
      expect(searched(problem).state, `seed ${seed}`).toBe('linearizable');
      expect([...refutationsOf(problem)], `seed ${seed}`).toEqual([]);
      const fault = faultOfRestriction(
        history,
        specOf(name),
        problem.withLimit({ kind: 'restricted', width: 1, penalty: 2 }),
      );
      if (fault === false) continue;
      expect(fault, `seed ${seed}`).toBeUndefined();
      ordered++;
    }
    expect(ordered).toBeGreaterThan(LONG_HISTORIES / 2);
  });
});

describe('an order in which crashed calls expire is valid', () => {
  test.each(subjects)('$name', ({ spec: name, subject }) => {
    let ordered = 0;
    for (const seed of seeds(SHORT_HISTORIES, 0)) {
      const shape = { operations: 10, clients: 3, unknown: 25, failing: 0, wrong: 20 * (seed % 2) };
      const history = randomHistory(subject, shape, seed);
      const problem = problemOf(subhistoryOfHistory(columnsOf(history), name));
      const expiring = withExpiringCrashes(problem, new ReturnOrder(problem), seed % 3);
      const fault = faultOfRestriction(history, specOf(name), expiring);
      if (fault === false) continue;
      expect(fault, `seed ${seed}`).toBeUndefined();
      ordered++;
    }
    expect(ordered).toBeGreaterThan(0);
  });
});
