import { add, type Integer, isInteger } from '../integer.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { HistoryError, show } from '../../history/history-error.ts';

/** The reads of a counter that are checked: all, or only the final ones if replicas may lag before. */
export type JudgedReads = 'all' | 'final';

/**
 * Checks the bounds of a counter (Jepsen's `counter`, Maelstrom's `g-counter` and `pn-counter`) with the operations
 * `add n` and `read`. A read must lie between the sum of the additions that were certainly included at its invocation
 * and the sum of those that may have been included at its completion. Final reads are marked `final?` or follow all
 * additions; for them, only additions of unknown outcome are uncertain. O(n).
 *
 * @throws HistoryError if a sum or an amount is not an integer
 */
export function checkCounterBounds(history: History, judged: JudgedReads): Verdict {
  const anomalies: Anomaly[] = [];
  const { operations, pairs, invocations } = history;
  const lastAdd = operations.findLastIndex(({ f, process }) => f === 'add' && typeof process === 'number');
  const byInvoke = new Map(invocations.map((invocation) => [invocation.invoke, invocation]));
  const open = new Map<Operation, Bounds>();
  let now: Bounds = { lower: 0, upper: 0 };
  let reads = 0;
  let additions = 0;
  operations.forEach((operation, position) => {
    const isCall = operation.type === 'invoke';
    const invoke = isCall ? operation : operations[pairs[position]!];
    const outcome = invoke === undefined ? undefined : byInvoke.get(invoke)?.outcome;
    if (invoke === undefined || outcome === undefined || outcome === 'fail') return;
    if (invoke.f === 'add') {
      if (isCall) additions++;
      if (isCall || outcome === 'ok') now = afterAddition(now, integerOf(invoke), isCall);
      for (const [read, seen] of open)
        open.set(read, { lower: least(seen.lower, now.lower), upper: most(seen.upper, now.upper) });
    } else if (invoke.f === 'read' && outcome === 'ok') {
      if (isCall) {
        const isFinal = invoke['final?'] === true || position > lastAdd;
        if (judged === 'all' || isFinal) open.set(invoke, now);
        return;
      }
      const bounds = open.get(invoke);
      if (bounds === undefined) return;
      open.delete(invoke);
      reads++;
      anomalies.push(...compare(operation, bounds));
    }
  });
  const exercised = { additions, reads };
  if (anomalies.length === 0 && (reads === 0 || additions === 0))
    return {
      verdict: 'vacuous',
      exercised,
      reason: reads === 0 ? `no ${judged === 'final' ? 'final ' : ''}read completed` : 'nothing was added',
    };
  return verdictOf(anomalies, exercised);
}

/** The smallest and the largest value that a read can return. */
interface Bounds {
  readonly lower: Integer;
  readonly upper: Integer;
}

/**
 * Updates the bounds for an addition. An invocation widens them, because the addition may take effect; an
 * acknowledgement narrows them, because it certainly has.
 */
function afterAddition({ lower, upper }: Bounds, amount: Integer, isCall: boolean): Bounds {
  const movesUpper = amount < 0 !== isCall;
  return movesUpper ? { lower, upper: add(upper, amount) } : { lower: add(lower, amount), upper };
}

function compare(read: Operation, { lower, upper }: Bounds): readonly Anomaly[] {
  const found = integerOf(read);
  if (found >= lower && found <= upper) return [];
  const told = `read → ${found} (operation ${read.index}, client ${read.process})`;
  const operations = [read.index];
  return found < lower
    ? [{ kind: 'lost-addition', message: `${told} is too little: at least ${lower} had been added before`, operations }]
    : [{ kind: 'excess', message: `${told} is too much: at most ${upper} had been added by then`, operations }];
}

function least(a: Integer, b: Integer): Integer {
  return a < b ? a : b;
}

function most(a: Integer, b: Integer): Integer {
  return a > b ? a : b;
}

function integerOf({ value, index }: Operation): Integer {
  if (isInteger(value)) return value;
  throw new HistoryError(`${show(value)} is no integer`, { operation: index, field: 'value' });
}
