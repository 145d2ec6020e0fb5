import { describe, expect, test } from 'vitest';
import { partitionCalls } from '../../src/checkers/linearizability/partition.ts';
import { specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { ValueNumbers } from '../../src/checkers/linearizability/call-table.ts';
import { canonicalText } from '../../src/history/canonical.ts';
import { hasOrder } from '../helpers/linearizability/brute-force.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { isOmittable, withoutOthers } from '../helpers/linearizability/core-parts.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { callsOf } from '../helpers/linearizability/validate-certificate.ts';
import { columnsOf } from '../../src/history/columns.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const HISTORIES = scaled(1_000);
const MIN_VIOLATIONS = scaled(25);

/** Strings that are appended twice may be distinguished by reads that the witness omits. */
const blurred: ReadonlySet<string> = new Set(['key-value, repeated texts', 'key-value, confusable texts']);

/** Their polynomial checker hardly ever applies. */
const searched: ReadonlySet<string> = new Set(['counter, updates with results', 'counter, up and down with results']);

const decidable = subjects.filter(
  ({ spec, name }) => specOf(spec).fast !== undefined && !blurred.has(name) && !searched.has(name),
);

describe('the calls that a polynomial checker cites are not linearizable by themselves', () => {
  test.each(decidable)('$name', ({ spec: name, subject }) => {
    const spec = specOf(name);
    let violations = 0;
    for (const seed of seeds(HISTORIES, 0)) {
      const history = randomHistory(subject, shapeOf(seed), seed);
      const columns = columnsOf(history);
      const [partition] = partitionCalls(columns, spec, undefined).partitions;
      if (partition === undefined) continue;
      const numbers = new ValueNumbers(columns.values);
      const found = spec.fast!(partition.calls, numbers, spec.initial);
      if (found.kind !== 'violation') continue;
      violations++;
      const all = callsOf(history);
      const separate = spec.values ?? spec.valuesIn?.(all, spec.initial);
      const named = new Set(found.values.map((value) => canonicalText(numbers.valueOf(value))));
      const left = all.flatMap((call, row) => {
        const rest = withoutOthers(separate, call, named);
        const isKept = rest !== undefined && (!isOmittable(spec, rest) || found.reads.includes(row));
        return isKept ? [{ ...call, ...rest }] : [];
      });
      expect(hasOrder(spec, [{ state: spec.initial, left }]), `seed ${seed}: ${JSON.stringify(found)}`).toBe(false);
    }
    expect(violations).toBeGreaterThan(MIN_VIOLATIONS);
  });
});
