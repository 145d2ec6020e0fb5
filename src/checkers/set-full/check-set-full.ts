import { HINT_ON_FAIL, showValue } from '../describe.ts';
import { identityOf } from '../../history/canonical.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';

const ADDITIONS: readonly string[] = ['add', 'broadcast'];
const NANOS_PER_MILLI = 1_000_000;
const MOST_NAMED = 5;

/** A read of all elements. `call` is a position in the history. */
interface FullRead {
  readonly operation: Invocation;
  readonly call: number;
  readonly found: ReadonlySet<unknown>;
}

/** An element, and when it was first known to exist: its addition was acknowledged, or a read returned it. */
interface Element {
  readonly value: unknown;
  readonly add: Invocation | undefined;
  knownAt: number;
  knownNanos: number;
}

/**
 * Checks a set, or messages spread by gossip (Jepsen's workloads `set-full` and `broadcast`): `add` or `broadcast` of
 * an element, `read` of all elements. Reads may be stale, but the final ones must contain every acknowledged element.
 * Final reads are those marked `final?`, otherwise the last read of each process after all additions. No read may
 * return an element twice or one that was never added. O(sizes of all reads).
 *
 * @throws HistoryError if a read returned no list
 */
export function checkSetFull(history: History): Verdict {
  const { elements, reads, anomalies } = collect(history);
  const finals = finalReads(reads, history);
  const lost = new Map<FullRead, Element[]>();
  let stale = 0;
  let latestNanos = 0;
  for (const element of elements.values()) {
    if (element.knownAt === Infinity) continue;
    const identity = identityOf(element.value);
    const behind = reads.filter(({ call, found }) => call > element.knownAt && !found.has(identity));
    const missing = behind.find((read) => finals.includes(read));
    if (missing !== undefined) lost.set(missing, [...(lost.get(missing) ?? []), element]);
    else if (behind.length > 0) {
      stale++;
      latestNanos = Math.max(latestNanos, behind.at(-1)!.operation.invoke.time - element.knownNanos);
    }
  }
  const exercised = {
    elements: elements.size,
    acknowledged: [...elements.values()].filter(({ add }) => add?.outcome === 'ok').length,
    reads: reads.length,
    finalReads: finals.length,
    staleElements: stale,
    millisecondsUntilStable: Math.ceil(latestNanos / NANOS_PER_MILLI),
  };
  const verdict = verdictOf([...anomalies, ...[...lost].map(([read, missing]) => tellLost(read, missing))], exercised);
  if (verdict.verdict === 'violated')
    return anomalies.some(({ kind }) => kind === 'aborted-read') ? { ...verdict, hints: [HINT_ON_FAIL] } : verdict;
  if (finals.length === 0 || exercised.acknowledged === 0)
    return {
      verdict: 'vacuous',
      exercised,
      reason:
        exercised.acknowledged === 0
          ? 'no add or broadcast was acknowledged'
          : 'nothing was read after the last addition, so nothing had to be there',
    };
  return verdictOf([], exercised);
}

interface Collected {
  readonly elements: ReadonlyMap<unknown, Element>;
  /** In the order of their invocations. */
  readonly reads: readonly FullRead[];
  /** Anomalies that a single read shows. */
  readonly anomalies: readonly Anomaly[];
}

function collect({ operations, pairs, invocations }: History): Collected {
  const elements = new Map<unknown, Element>();
  const positions = new Map(operations.map((operation, position) => [operation, position]));
  const returnOf = ({ invoke }: Invocation): number => pairs[positions.get(invoke)!]!;
  const failed = new Set<unknown>();
  for (const operation of invocations) {
    if (!ADDITIONS.includes(operation.invoke.f)) continue;
    const { value } = operation.invoke;
    if (operation.outcome === 'fail') {
      failed.add(identityOf(value));
      continue;
    }
    const isKnown = operation.outcome === 'ok';
    elements.set(identityOf(value), {
      value,
      add: operation,
      knownAt: isKnown ? returnOf(operation) : Infinity,
      knownNanos: isKnown ? operation.completion!.time : 0,
    });
  }
  const reads: FullRead[] = [];
  const anomalies: Anomaly[] = [];
  for (const operation of invocations) {
    if (operation.invoke.f !== 'read' || operation.outcome !== 'ok') continue;
    const completion = operation.completion!;
    const { value, index } = completion;
    if (!Array.isArray(value))
      throw new HistoryError(`${show(value)} is no list of elements`, { operation: index, field: 'value' });
    const found = new Set(value.map(identityOf));
    const told = `read (operation ${index}, client ${completion.process})`;
    if (found.size < value.length) {
      const twice = value.find(
        (item, place) => value.findIndex((other) => identityOf(other) === identityOf(item)) < place,
      );
      anomalies.push({ kind: 'duplicate', message: `${told} has ${showValue(twice)} twice`, operations: [index] });
    }
    for (const item of value as readonly unknown[]) {
      const element = elements.get(identityOf(item));
      if (element === undefined) {
        const isAborted = failed.has(identityOf(item));
        const why = isAborted ? 'whose addition is recorded as failed' : 'which nobody added';
        const message = `${told} has ${showValue(item)}, ${why}`;
        anomalies.push({ kind: isAborted ? 'aborted-read' : 'unexpected', message, operations: [index] });
      } else if (returnOf(operation) < element.knownAt) {
        element.knownAt = returnOf(operation);
        element.knownNanos = completion.time;
      }
    }
    reads.push({ operation, call: positions.get(operation.invoke)!, found });
  }
  return { elements, reads, anomalies };
}

function finalReads(reads: readonly FullRead[], { operations }: History): readonly FullRead[] {
  const marked = reads.filter(
    ({ operation }) => operation.completion?.['final?'] === true || operation.invoke['final?'] === true,
  );
  if (marked.length > 0) return marked;
  const lastAddition = operations.findLastIndex(
    ({ f, process }) => ADDITIONS.includes(f) && typeof process === 'number',
  );
  const last = new Map(
    reads.filter(({ call }) => call > lastAddition).map((read) => [read.operation.invoke.process, read]),
  );
  return [...last.values()];
}

function tellLost({ operation }: FullRead, missing: readonly Element[]): Anomaly {
  const { index, process } = operation.completion!;
  const [{ add }] = missing as readonly [Element];
  const names = missing.slice(0, MOST_NAMED).map(({ value }) => showValue(value));
  const rest = missing.length > names.length ? ` and ${missing.length - names.length} more` : '';
  const since =
    add?.outcome === 'ok'
      ? `, although operation ${add.completion!.index} acknowledged ${missing.length === 1 ? 'it' : showValue(add.invoke.value)}`
      : '';
  return {
    kind: 'lost',
    message: `${names.join(', ')}${rest} ${missing.length === 1 ? 'is' : 'are'} missing in the last read of client ${process} (operation ${index})${since}`,
    operations: [...missing.slice(0, MOST_NAMED).flatMap(({ add: one }) => one?.completion?.index ?? []), index],
    occurrences: [index],
  };
}
