import { groupBy } from '../../group-by.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { readAccesses } from '../sessions/accesses.ts';
import { resultOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { replacersAmong } from './bounded-staleness.ts';

/**
 * How far a read may be behind: in time (Δ-atomicity: Golab, Li and Shah, PODC 2011), or in versions (k-atomicity: Aiyer,
 * Alvisi and Bazzi, DISC 2005).
 */
export type StalenessBound = { readonly micros: number } | { readonly versions: number };

/** A successful read, and the write of its value; undefined for the initial value. An absent key is as fresh as its last delete. */
interface Read {
  readonly read: Invocation;
  readonly key: string;
  readonly value: unknown;
  readonly write: Invocation | undefined;
}

/**
 * Checks bounded staleness of registers: reads, writes and deletes of a value, or of `[key, value]`. A write has taken effect once
 * it is acknowledged or read, and replaces those that had when it began; a value that nobody wrote counts as the initial
 * one. When a read begins, its value may have been replaced for at most so long, or so often. Of overlapping writes either
 * may win, but past a bound in time reads must agree on it. Sound but incomplete. O(n × (log n + versions)).
 *
 * @throws HistoryError if a value is written twice, because reads could not be attributed
 */
export function checkStaleness(history: History, bound: StalenessBound): Verdict {
  const [times, nanos] = 'versions' in bound ? [bound.versions + 1, -Infinity] : [1, bound.micros * 1000];
  const { writes, reads, effects } = readRegisters(history);
  const endOf = (write: Invocation): number => effects.get(write)?.index ?? Infinity;
  const isDue = (write: Invocation | undefined, { invoke }: Invocation): boolean =>
    write !== undefined && endOf(write) < invoke.index && effects.get(write)!.time + nanos < invoke.time;
  const replacers = new Map([...writes].map(([key, all]) => [key, replacersAmong(all, times, endOf)]));
  /** For each key, the last correct read of a write that was due. */
  const settled = new Map<string, Read>();
  const exercised = { reads: reads.length, judgedReads: 0 };
  const anomalies: Anomaly[] = [];
  for (const current of reads) {
    const { read, key, write } = current;
    if (isDue(replacers.get(key)?.get(undefined), read)) exercised.judgedReads++;
    const [by, rival] = [replacers.get(key)?.get(write), settled.get(key)];
    if (by !== undefined && isDue(by, read)) {
      const millis = Math.ceil((read.invoke.time - effects.get(by)!.time) / 1e6);
      const why =
        'versions' in bound
          ? `it was at least ${times} ${times === 1 ? 'version' : 'versions'} behind since ${describeInvocation(by)}`
          : `${describeInvocation(by)} had taken effect ${millis} ms before, and ${bound.micros / 1000} ms are allowed`;
      anomalies.push(describeStale(current, by, why));
    } else if (rival !== undefined && rival.write !== write && isDue(write, rival.read)) {
      const why = `${describeInvocation(rival.read)} had returned ${showValue(rival.value)} when both writes were older than the bound`;
      anomalies.push(describeStale(current, rival.read, why));
    } else if (times === 1 && isDue(write, read)) settled.set(key, current);
  }
  return verdictOf(
    anomalies,
    exercised,
    exercised.judgedReads === 0 ? 'no read came late enough to exceed the bound' : undefined,
  );
}

/** The writes by key, the reads, and for each write the first completion that shows its effect. */
function readRegisters(history: History): {
  readonly writes: ReadonlyMap<string, readonly Invocation[]>;
  readonly reads: readonly Read[];
  readonly effects: ReadonlyMap<Invocation, Operation>;
} {
  const accesses = readAccesses(history);
  const reads: Read[] = [];
  const effects = new Map<Invocation, Operation>();
  for (const { operation, isRead, register: key, value, write, lastDelete } of accesses) {
    if (operation.outcome !== 'ok') continue;
    const result = resultOf(operation);
    if (isRead) reads.push({ read: operation, key, value, write: write ?? lastDelete });
    if (write !== undefined && result.index < (effects.get(write)?.index ?? Infinity)) effects.set(write, result);
  }
  const writes = groupBy(
    accesses.filter(({ isRead }) => !isRead),
    ({ register }) => register,
  );
  return {
    writes: new Map([...writes].map(([key, all]) => [key, all.map(({ operation }) => operation)])),
    reads: reads.sort((a, b) => a.read.invoke.index - b.read.invoke.index),
    effects,
  };
}

function describeStale({ read, value, write }: Read, evidence: Invocation, why: string): Anomaly {
  const origin = write === undefined && value !== null ? ', which no write had stored' : '';
  return {
    kind: 'stale-beyond-bound',
    message: `${describeInvocation(read)} returned ${showValue(value)}${origin}, although ${why}.`,
    operations: indicesOf(...(write === undefined ? [] : [write]), evidence, read),
  };
}
