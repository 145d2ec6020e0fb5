import type { Guarantee } from '../guarantee.ts';
import { showValue } from '../describe.ts';
import { fieldsOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { readCore } from '../cluster/core.ts';

export const COHERENT_ZONES: Guarantee = {
  name: 'coherent-zones',
  promise: 'After the recovery no two copies of a cache have different values for a key, though some may have none.',
  anomalies: {
    'incoherent-copies': 'Two copies of a cache had different values of one key, long after all faults were over.',
  },
  check: checkCoherentZones,
};

const SHAPE = '{ entries: { key: { value } } }';

/**
 * Compares the final entries of the cache copies, from the observations `cached`. A missing entry is always correct; a
 * deleted one has the value null. O(entries).
 */
export function checkCoherentZones(history: History): Verdict {
  const core = readCore(history);
  const last = new Map(history.observations('cached').map((statement) => [statement.process, statement]));
  const copies = [...last.values()].filter(({ process }) => core?.has(String(process)) !== false);
  const first = new Map<string, { readonly value: unknown; readonly copy: Operation }>();
  const anomalies: Anomaly[] = [];
  let compared = 0;
  for (const copy of copies) {
    for (const [key, { value }] of Object.entries(entriesOf(copy))) {
      const known = first.get(key);
      if (known === undefined) {
        first.set(key, { value, copy });
        continue;
      }
      compared++;
      if (canonicalText(known.value) !== canonicalText(value)) anomalies.push(describe(key, known, { value, copy }));
    }
  }
  const exercised = { copies: copies.length, keys: first.size, compared };
  return verdictOf(anomalies, exercised, compared === 0 ? 'no two copies had an entry for the same key' : undefined);
}

/** The entries of an observation `cached`, by key. */
export function entriesOf(statement: Operation): Readonly<Record<string, { readonly value: unknown }>> {
  const { entries } = fieldsOf(statement, SHAPE);
  const isEntry = (entry: unknown): boolean => typeof entry === 'object' && entry !== null && 'value' in entry;
  if (typeof entries === 'object' && entries !== null && Object.values(entries).every(isEntry))
    return entries as Record<string, { value: unknown }>;
  throw new HistoryError(`${show(statement.value)} is no content of a cache; expected ${SHAPE}`, {
    operation: statement.index,
    field: 'value',
  });
}

interface Copy {
  readonly value: unknown;
  readonly copy: Operation;
}

function describe(key: string, a: Copy, b: Copy): Anomaly {
  const state = ({ value, copy }: Copy): string =>
    `${copy.process} ${value === null ? 'says that it is deleted' : `has ${showValue(value)}`}`;
  return {
    kind: 'incoherent-copies',
    message: `Copies of ${showValue(key)} differ although the time to recover was over: ${state(a)}, ${state(b)}.`,
    operations: [a.copy.index, b.copy.index],
  };
}
