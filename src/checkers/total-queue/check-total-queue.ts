import { HINT_ON_FAIL, showValue } from '../describe.ts';
import { identityOf } from '../../history/canonical.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';

const MOST_NAMED = 5;

/** The operations on one item. */
interface Item {
  readonly value: unknown;
  /** Enqueues that are recorded as failed. */
  readonly failed: Invocation[];
  readonly enqueues: Invocation[];
  readonly dequeues: Invocation[];
}

/**
 * Checks that a queue neither loses, duplicates nor invents items; their order is free (Jepsen's `total-queue`).
 * Operations are `enqueue item`, `dequeue`, and `drain`, which dequeues all remaining items and returns a list. O(n).
 *
 * @throws HistoryError if a drain returned no list
 */
export function checkTotalQueue(history: History): Verdict {
  const items = new Map<unknown, Item>();
  const itemOf = (value: unknown): Item => {
    const identity = identityOf(value);
    const item = items.get(identity) ?? { value, failed: [], enqueues: [], dequeues: [] };
    items.set(identity, item);
    return item;
  };
  let isDrained = false;
  for (const operation of history.invocations) {
    const { invoke, completion, outcome } = operation;
    if (invoke.f === 'enqueue') {
      // Items enqueued after the last drain may remain in the queue.
      isDrained = false;
      const item = itemOf(invoke.value);
      (outcome === 'fail' ? item.failed : item.enqueues).push(operation);
    }
    if (outcome !== 'ok') continue;
    if (invoke.f === 'dequeue') {
      if (completion!.value === null) isDrained = true;
      else itemOf(completion!.value).dequeues.push(operation);
    } else if (invoke.f === 'drain') {
      for (const value of listOf(operation)) itemOf(value).dequeues.push(operation);
      isDrained = true;
    }
  }
  const all = [...items.values()];
  const isLost = ({ enqueues, dequeues }: Item): boolean =>
    dequeues.length < enqueues.filter(({ outcome }) => outcome === 'ok').length;
  const left = all.filter(isLost);
  const exercised = {
    enqueued: all.reduce((sum, { enqueues }) => sum + enqueues.filter(({ outcome }) => outcome === 'ok').length, 0),
    dequeued: all.reduce((sum, { dequeues }) => sum + dequeues.length, 0),
    recovered: all.filter(
      ({ enqueues, dequeues }) => dequeues.length > 0 && enqueues.every(({ outcome }) => outcome === 'info'),
    ).length,
    left: isDrained ? 0 : left.length,
  };
  const invented = all.filter(({ enqueues, dequeues }) => enqueues.length === 0 && dequeues.length > 0);
  const aborted = invented.filter(({ failed }) => failed.length > 0);
  const anomalies = [
    ...tell('lost', isDrained ? left : [], (item) => item.enqueues.find(({ outcome }) => outcome === 'ok')!),
    ...tell(
      'duplicated',
      all.filter(({ enqueues, dequeues }) => enqueues.length > 0 && dequeues.length > enqueues.length),
      (item) => item.dequeues.at(-1)!,
    ),
    ...tell(
      'unexpected',
      invented.filter(({ failed }) => failed.length === 0),
      (item) => item.dequeues[0]!,
    ),
    ...tell('aborted', aborted, (item) => item.dequeues[0]!),
  ];
  const verdict = verdictOf(anomalies, exercised);
  if (verdict.verdict === 'violated') return aborted.length === 0 ? verdict : { ...verdict, hints: [HINT_ON_FAIL] };
  if (exercised.enqueued === 0 && exercised.dequeued === 0)
    return {
      verdict: 'vacuous',
      exercised,
      reason: 'no enqueue was acknowledged and nothing came out, so nothing was observed',
    };
  return verdictOf(
    [],
    exercised,
    !isDrained && left.length > 0
      ? 'the queue was not drained, so what is left may still be in it: dequeue until it is empty at the end, or drain it'
      : undefined,
  );
}

const MEANINGS: Readonly<Record<string, string>> = {
  lost: 'was acknowledged and never came out',
  duplicated: 'came out more often than it was put in',
  unexpected: 'came out, although nobody had put it in',
  aborted: 'came out, although the enqueue is recorded as failed',
};

/** Merges the anomalies of one kind into one, which names the first item. */
function tell(kind: string, items: readonly Item[], witness: (item: Item) => Invocation): readonly Anomaly[] {
  const [first] = items;
  if (first === undefined) return [];
  const indices = items.map((item) => indexOf(witness(item))).sort((a, b) => a - b);
  const names = items.slice(0, MOST_NAMED).map(({ value }) => showValue(value));
  const others =
    items.length === 1
      ? ''
      : `; ${items.length} items in all: ${names.join(', ')}${items.length > names.length ? ' …' : ''}`;
  const { invoke, completion } = witness(first);
  const what = `${invoke.f}${kind === 'lost' ? '' : ` → ${showValue(completion!.value)}`}`;
  const where = `${what} (operation ${indexOf(witness(first))}, client ${invoke.process})`;
  const message = `${showValue(first.value)} ${MEANINGS[kind]}: ${where}${others}`;
  return [{ kind, message, operations: [indexOf(witness(first))], count: items.length, occurrences: indices }];
}

function indexOf({ invoke, completion }: Invocation): number {
  return (completion ?? invoke).index;
}

function listOf({ completion }: Invocation): readonly unknown[] {
  const { value, index } = completion!;
  if (Array.isArray(value)) return value;
  throw new HistoryError(`${show(value)} is no list of items; a drain answers what it took out`, {
    operation: index,
    field: 'value',
  });
}
