import {
  type Anomaly,
  cite,
  finalInvocations,
  type Guarantee,
  type History,
  type Invocation,
  isAcknowledgedBefore,
  mayPrecede,
  resultOf,
  type Sentence,
  sentence,
  siblingsOf,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { isDueAtEnd, type Put, readPuts, readSiblings, type SiblingsRead } from './updates.ts';

export const BOUNDED_SIBLINGS: Guarantee = {
  name: 'bounded-siblings',
  promise:
    'Siblings are the values of concurrent writes: a write replaces exactly what its writer had seen, and a read returns each value once.',
  evidence: 'black-box',
  anomalies: {
    'sibling-explosion': 'A read returned the same value more than once, as if it had been written several times.',
    'false-sibling': 'A read returned a value together with the value that replaced it.',
    'lost-sibling': 'A value was lost, although no client that had seen it overwrote it.',
    'resurrected-value': 'A value that was deleted or replaced came back permanently.',
  },
  check: checkBoundedSiblings,
};

/**
 * Checks that a register's siblings (concurrent values) are exactly the values that no write has replaced. A write
 * replaces the values that its client last read or wrote, and everything that those values replaced.
 * - A read must not return a value twice, or return more siblings than the number of writes so far. This catches
 *   version clocks that treat a value as concurrent with itself.
 * - A replaced value must not appear next to its replacement, or in a final read.
 * - Every other acknowledged value must appear in the final reads.
 *
 * O(values), plus O(writes since the oldest sibling) for each read that returns several siblings.
 */
export function checkBoundedSiblings(history: History): Verdict {
  const puts = new Map([...readPuts(history)].map(([key, all]) => [key, new Map(all.map((put) => [put.value, put]))]));
  const reads = readSiblings(history.of('get'));
  const anomalies: Anomaly[] = [];
  let contested = 0;
  let withSiblings = 0;
  let max = 0;
  for (const read of reads) {
    const written = puts.get(read.key) ?? new Map<string, Put>();
    const begun = [...written.values()].filter(
      ({ operation, isDeletion }) => !isDeletion && mayPrecede(operation, read.operation),
    ).length;
    if (begun > 1) contested++;
    if (read.siblings.length > 1) withSiblings++;
    max = Math.max(max, read.siblings.length);
    const twice = read.siblings.find((value, at) => read.siblings.indexOf(value) !== at);
    if (twice !== undefined || read.siblings.length > begun) anomalies.push(describeExplosion(read, twice, begun));
    const replaced = findReplaced(read.siblings, written);
    if (replaced !== undefined) anomalies.push(describeReplaced(read, replaced));
  }
  const last = checkFinalReads(history, puts);
  const exercised = {
    reads: reads.length,
    readsAfterSeveralWrites: contested,
    readsWithSiblings: withSiblings,
    maxSiblings: max,
    lastValues: last.values,
  };
  anomalies.push(...last.anomalies);
  return verdictOf(anomalies, exercised, contested === 0 ? 'no register was read after two writes' : undefined);
}

/**
 * Finds a sibling that should have been replaced, because another sibling's writer had seen it, directly or indirectly.
 */
function findReplaced(siblings: readonly string[], written: ReadonlyMap<string, Put>): Put | undefined {
  if (siblings.length < 2) return undefined;
  const stored = siblings.flatMap((value) => written.get(value) ?? []);
  const oldest = Math.min(...stored.map(({ operation }) => operation.invoke.index));
  const met = new Set<string>();
  const open = stored.flatMap(({ seen }) => seen);
  for (let value = open.pop(); value !== undefined; value = open.pop()) {
    const put = written.get(value);
    if (put === undefined || met.has(value) || put.operation.invoke.index < oldest) continue;
    if (siblings.includes(value)) return put;
    met.add(value);
    open.push(...put.seen);
  }
  return undefined;
}

/**
 * Checks that the final reads contain every acknowledged value that was never replaced, and no value that was replaced.
 */
function checkFinalReads(
  history: History,
  puts: ReadonlyMap<string, ReadonlyMap<string, Put>>,
): { readonly values: number; readonly anomalies: readonly Anomaly[] } {
  const isDue = isDueAtEnd(history);
  const anomalies: Anomaly[] = [];
  let values = 0;
  const reads = Map.groupBy(readSiblings(finalInvocations(history, 'get')), ({ key }) => key);
  for (const [key, written] of puts) {
    const all = [...written.values()];
    const due = all.filter(({ operation }) => operation.outcome === 'ok' && isDue(operation));
    for (const read of reads.get(key) ?? []) {
      const before = due.filter(({ operation }) => isAcknowledgedBefore(operation, read.operation));
      const replaced = new Set(
        all.flatMap(({ operation, seen }) => (mayPrecede(operation, read.operation) ? seen : [])),
      );
      const last = before.filter(({ value, isDeletion }) => !isDeletion && !replaced.has(value));
      values += last.length;
      for (const put of last) if (!read.siblings.includes(put.value)) anomalies.push(describeLost(read, put));
      const undone = before.find(({ seen }) => seen.some((value) => read.siblings.includes(value)));
      if (undone !== undefined) anomalies.push(describeResurrected(read, undone));
    }
  }
  return { values, anomalies };
}

function describeExplosion({ operation, siblings }: SiblingsRead, twice: string | undefined, begun: number): Anomaly {
  const why =
    twice === undefined
      ? sentence`although only ${cite.count(begun, 'write')} had begun`
      : sentence`among which the value ${citeSibling(operation, siblings, twice)} is repeated`;
  return {
    kind: 'sibling-explosion',
    ...sentence`${operation} returned ${cite.count(siblings.length, 'sibling')}, ${why}.`,
  };
}

function describeReplaced({ operation }: SiblingsRead, replaced: Put): Anomaly {
  return {
    kind: 'false-sibling',
    ...sentence`${operation} returned the value of ${replaced.operation} as a sibling of a value that had replaced it.`,
  };
}

function describeLost({ operation }: SiblingsRead, lost: Put): Anomaly {
  return {
    kind: 'lost-sibling',
    ...sentence`${lost.operation} was acknowledged, and no client that had seen the value overwrote it, but ${operation} did not return it.`,
  };
}

function describeResurrected({ operation, siblings }: SiblingsRead, undone: Put): Anomaly {
  const value = citeSibling(
    operation,
    siblings,
    undone.seen.find((seen) => siblings.includes(seen))!,
  );
  return {
    kind: 'resurrected-value',
    ...sentence`${undone.operation} replaced ${value} and was acknowledged, but ${operation} still returned that value after recovery.`,
  };
}

/** Cites the value that a read returned, given its canonical text. */
function citeSibling(read: Invocation, siblings: readonly string[], text: string): Sentence {
  return cite.value(siblingsOf(resultOf(read))[1][siblings.indexOf(text)]);
}
