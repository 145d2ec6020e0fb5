import { describe, expect, test } from 'vitest';
import { findBrokenBound } from '../../src/checkers/linearizability/bounds.ts';
import { NONE } from '../../src/checkers/linearizability/call-table.ts';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import { partitionCalls } from '../../src/checkers/linearizability/partition.ts';
import type { Spec } from '../../src/checkers/linearizability/spec.ts';
import { specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { withExtraOperations } from '../../src/checkers/linearizability/specs/extra-operations.ts';
import { columnsOf } from '../../src/history/columns.ts';
import { History } from '../../src/history/history.ts';
import { hasOrder } from '../helpers/linearizability/brute-force.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory, type Subject } from '../helpers/linearizability/random-history.ts';
import { collectionSubject, subjects, withSizes } from '../helpers/linearizability/subjects.ts';
import { callsOf, faultOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';

const HISTORIES = scaled(2_000);

const INITIAL = { counter: -2, 'versioned-register': [3, 'x'] } as const;

const cases: (readonly [name: string, spec: Spec, subject: Subject, given: unknown])[] = [];
for (const { name, spec, subject } of subjects) {
  if (spec !== 'counter' && spec !== 'versioned-register') continue;
  cases.push([name, specOf(spec), subject, undefined], [name, specOf(spec), subject, INITIAL[spec]]);
}
for (const given of [undefined, [2, 1]]) {
  const stack = withSizes(collectionSubject('push', 'pop', (items) => items.length - 1));
  cases.push(['a stack with sizes', withExtraOperations(specOf('stack'), ['size']), stack, given]);
}

// The histories have timeouts, failed operations and equal times.
describe.each(cases)('%s', (_, base, subject, given) => {
  const spec = given === undefined ? base : { ...base, initial: base.initialStates!.from(given) };
  const begun = given === undefined ? subject : { ...subject, initial: given };

  test(`a broken bound leaves no order, from the state ${JSON.stringify(spec.initial)}`, () => {
    let anchored = 0;
    for (let seed = 0; seed < HISTORIES; seed++) {
      const history = randomHistory(begun, shapeOf(seed), seed);
      const columns = columnsOf(history);
      const [object] = partitionCalls(columns, spec, undefined).partitions;
      const bound = object && findBrokenBound(spec, spec.initial, object.calls, columns.values);
      if (bound === undefined) continue;
      if (bound.anchor !== NONE) anchored++;
      expect(hasOrder(spec, [{ state: spec.initial, left: callsOf(history) }]), `seed ${seed}`).toBe(false);

      const failing = callsOf(history)[bound.failing]!;
      const shown = spec.quantities![bound.name]!.shown(failing) as number;
      expect(bound.side === 'at least' ? shown < bound.limit : shown > bound.limit, `seed ${seed}`).toBe(true);

      const earlier = columnsOf(new History(history.operations.slice(0, object.calls.endOf(bound.failing))));
      const { calls } = partitionCalls(earlier, spec, undefined).partitions[0]!;
      expect(
        findBrokenBound(spec, spec.initial, calls, earlier.values),
        `an earlier bound, seed ${seed}`,
      ).toBeUndefined();

      const { fast: _fast, ...slow } = spec;
      const verdict = checkLinearizability(history, { spec: slow, trustHints: true });
      expect([verdict.verdict, faultOf(history, spec, verdict)], `seed ${seed}`).toEqual(['violated', undefined]);
    }
    expect(anchored).toBeGreaterThan(0);
  });
});
