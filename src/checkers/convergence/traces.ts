import { identityOf, isPlainObject } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { Findings } from '../core/findings.ts';
import { type Access, type KeyOperations, readAccesses } from '../core/operations/accesses.ts';
import type { FinalReadOptions } from '../core/operations/final-reads.ts';
import { acknowledgedAt, mayPrecede } from '../core/operations/precedence.ts';
import { isEmpty } from '../core/operations/signatures.ts';
import type { Verdict } from '../core/verdict.ts';
import { unreadKeys, withFinalCopies } from './convergence.ts';
import { bagOf, citeWhole, type Copy, survivesInCore } from './copies.ts';

interface TraceOptions extends FinalReadOptions {
  readonly operations: KeyOperations;
  readonly settleMicros: number | undefined;
  /** The names of the updates that leave their argument in the value, if no other update follows. */
  readonly storing: readonly string[];
  /** What to state if the verdict is `unknown`. */
  readonly advice: string;
}

/**
 * Checks final values without a rule for conflicts, so no update may be gone. It holds if all updates of a key are of
 * one kind, and its value consists of their arguments: as a list, an object, a text or a sum. It is violated if updates
 * only stored data, and the value is empty. Anything else may be right for some type of data, and is `unknown`.
 */
export function checkTraces(history: History, options: TraceOptions): Verdict {
  return withFinalCopies(history, options.operations, options, ({ copies }) => judge(history, copies, options));
}

function judge(history: History, copies: readonly Copy[], options: TraceOptions): Verdict {
  const { operations, storing, advice } = options;
  const accesses = readAccesses(history, operations);
  const writes = accesses.writes.filter(({ operation }) => operation.outcome !== 'fail');
  const writesOf = Map.groupBy(writes, ({ key }) => identityOf(key));
  const finals = new Set(copies.map(({ source }) => source));
  const isDurable = survivesInCore(history);
  const findings = new Findings();
  const tested = new Set<unknown>();
  let doubt: Sentence | undefined;
  for (const { key, value, operation: read } of accesses.reads.toReversed()) {
    const isFinal = finals.has(read);
    // An earlier read may lag, so it can be wrong only by containing something that nobody wrote.
    const isExempt = typeof value === 'number' || read.completion?.['isDegraded'] === true;
    if (!isFinal && (isExempt || doubt !== undefined)) continue;
    const possible = (writesOf.get(identityOf(key)) ?? []).filter(({ operation }) => mayPrecede(operation, read));
    const due = possible.filter(
      ({ operation }) => isFinal && acknowledgedAt(operation) < read.invoke.index && isDurable(operation),
    );
    const [first] = due;
    if (first !== undefined) tested.add(identityOf(key));
    const subject = key === null ? sentence`The value` : sentence`Key ${cite.key(key)}`;
    const found = sentence`${read} returned ${citeWhole(value)}`;
    const stores = (write: Access): boolean => storing.includes(write.operation.invoke.f) && !isEmpty(write.value);
    if (first !== undefined && value !== 0 && isEmpty(value) && possible.every(stores))
      findings.add(
        'lost-write',
        () => sentence`${subject} ended up empty: ${found}, but ${first.operation} was acknowledged.`,
      );
    const because = doubt === undefined ? whyUnexplained(value, due, possible) : undefined;
    if (because !== undefined) doubt = sentence`${found}, but ${because}`;
  }
  const exercised = { finalValues: finals.size, updatedKeys: tested.size };
  if (doubt !== undefined && findings.counts.size === 0)
    return { verdict: 'unknown', exercised, reason: `${doubt.message}. ${advice}` };
  const whyVacuous = tested.size === 0 ? 'no final read covered a key with an acknowledged update' : undefined;
  const owed = writes.values().filter(({ operation }) => isDurable(operation));
  return withAssumptions(findings.verdict(exercised, whyVacuous), unreadKeys(owed, copies, options));
}

/** @param due the updates among `possible` that the value must show */
function whyUnexplained(value: unknown, due: readonly Access[], possible: readonly Access[]): Sentence | undefined {
  if (typeof value === 'number' && isSum(value, due, possible) && isOneKind(possible)) return undefined;
  const piecesOf = (whole: unknown): readonly unknown[] =>
    typeof value === 'string'
      ? leavesOf(whole).flatMap((leaf) => (typeof leaf === 'string' ? Array.from(leaf) : []))
      : leavesOf(whole);
  const pieces = isEmpty(value) ? [] : piecesOf(value);
  const takeShown = bagOf([...pieces, ...namesIn(value)]);
  const lost = due.find((update) => piecesOf(update.value).length === 0 || !piecesOf(update.value).every(takeShown));
  if (lost !== undefined) return sentence`that does not show the effect of ${lost.operation}`;
  const takeWritten = bagOf(possible.flatMap((update) => piecesOf(update.value)));
  const stranger = pieces.find((piece) => !takeWritten(piece));
  if (stranger !== undefined) return sentence`no update accounts for ${cite.value(stranger)}`;
  return due.length === 0 || isOneKind(possible) ? undefined : sentence`one kind of update may undo another`;
}

function isOneKind(updates: readonly Access[]): boolean {
  return new Set(updates.map(({ operation }) => operation.invoke.f)).size <= 1;
}

/** Whether a counter can have this value, given that the updates that are not due may be missing. */
function isSum(value: number, due: readonly Access[], possible: readonly Access[]): boolean {
  const sum = (updates: readonly Access[], part: (amount: number) => number): number =>
    updates.reduce((total, update) => total + part(typeof update.value === 'number' ? update.value : NaN), 0);
  const [gain, loss] = [(amount: number) => Math.max(0, amount), (amount: number) => Math.min(0, amount)];
  return sum(due, gain) + sum(possible, loss) <= value && value <= sum(possible, gain) + sum(due, loss);
}

/** The numbers, strings and booleans in a value. */
function leavesOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value) || isPlainObject(value)) return Object.values(value).flatMap(leavesOf);
  return value === null || value === undefined ? [] : [value];
}

/** The names of the fields in a value. An argument may have become one, as the key of a map. */
function namesIn(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(namesIn);
  return isPlainObject(value) ? [...Object.keys(value), ...namesIn(Object.values(value))] : [];
}
