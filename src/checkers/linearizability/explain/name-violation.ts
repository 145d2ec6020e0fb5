import { sameValue } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { FAIL, INVOKE } from '../../../history/operation.ts';
import { type Sentence, sentence } from '../../../history/text/sentence.ts';
import type { CallTable } from '../call-table.ts';
import { fNameAt, keyIdAt, outcomeOfCall, recordedValueAt, typeAt } from '../events.ts';
import type { Partition } from '../partition.ts';
import { IMPOSSIBLE, type MemoizedModel } from '../search/memoized-model.ts';
import type { Call } from '../spec.ts';
import type { CiteRow } from './explanation.ts';
import type { SubhistoryCall } from './subhistory.ts';

/** The kind of an anomaly. */
interface ViolationName {
  readonly kind: string;
  /**
   * The positions of operations that are evidence of the anomaly but are not in the counterexample: failed writes, or a
   * write that came too late.
   */
  readonly outside: readonly number[];
}

/** The specs whose reads reveal the written values, either directly or as parts of a list or string. */
const SPECS: readonly string[] = ['register', 'cas-register', 'key-value', 'append-only-log'];

/** The evidence that an acknowledged update is gone, and was not just missed by one read. */
type Loss =
  /** Later reads, including the last one, also miss the update. */
  | { readonly kind: 'persistent' }
  /** The later update in `row` was applied to a state that lacked the lost update. */
  | { readonly kind: 'superseded'; readonly row: number }
  /** Later reads also miss the update until it is overwritten, but a stale replica could also explain that. */
  | { readonly kind: 'possible' };

/**
 * Classifies an impossible read by looking for the write of the value that it returned. The kind is `aborted-read` if
 * that write failed, `future-read` if it came after the read, `stale-read` if it came before, and `thin-air-read` if
 * there is no such write.
 * @param suggested the kind that the polynomial checker reported
 */
export function nameViolation(
  columns: Columns,
  { key, calls }: Partition,
  model: MemoizedModel,
  failing: SubhistoryCall,
  suggested: string | undefined,
): ViolationName {
  const { klass, row, ret } = failing;
  const { spec } = model;
  if (suggested === 'thin-air-read' && spec.values === undefined) {
    // A failed call may have written part of the string.
    const text = model.callOfClass(klass).result;
    const aborted = failedWriters(columns, key, ret, model, ({ argument }) => isPart(argument, text));
    return { kind: aborted.length > 0 ? 'aborted-read' : suggested, outside: aborted };
  }
  if (spec.values === undefined || model.readOnly[klass] !== true) {
    const isStale = spec.valuesIn !== undefined && model.readOnly[klass] === true && existedBefore(model, calls, row);
    return { kind: suggested ?? (isStale ? 'stale-read' : 'non-linearizable'), outside: [] };
  }
  const { values } = spec;
  const about = values.of(model.callOfClass(klass));
  if (about.length !== 1) return { kind: suggested ?? 'non-linearizable', outside: [] };
  const [seen] = about;
  // The initial value needs no write.
  let writer = model.step(model.initial, klass) === IMPOSSIBLE ? Infinity : -1;
  const read = model.callOfClass(klass);
  const writes = (update: Call): boolean => {
    if (!values.of(update).some((value) => sameValue(value, seen))) return false;
    // A `remove` names the value too, but leads to no state that has it. A `cas` may not apply to the initial state.
    const states = spec.step(spec.initial, { ...update, result: undefined, known: false });
    return states.length === 0 || states.some((state) => spec.step(state, read).length > 0);
  };
  const readOnly = spec.operations.map((f) => spec.readOnly?.includes(f) === true);
  for (let other = 0; other < calls.length; other++) {
    if (readOnly[calls.operationOf(other)]) continue;
    const update = model.callAt(calls, other);
    if (spec.changesNothing?.(update) !== true && writes(update)) writer = Math.min(writer, calls.startOf(other));
  }
  if (writer < calls.startOf(row)) return { kind: suggested ?? 'stale-read', outside: [] };
  if (writer < ret) return { kind: suggested ?? 'non-linearizable', outside: [] };
  const aborted = failedWriters(columns, key, ret, model, writes);
  if (aborted.length > 0) return { kind: 'aborted-read', outside: aborted };
  if (writer === Infinity) return { kind: 'thin-air-read', outside: [] };
  return { kind: 'future-read', outside: [writer] };
}

/**
 * Whether the value that a read returned existed earlier, because it was the initial value, was written, or was
 * returned by an earlier read. If so, an impossible read must be stale.
 */
function existedBefore(model: MemoizedModel, calls: CallTable, row: number): boolean {
  const classes = model.classesOf(calls);
  const read = model.classAt(calls, row);
  if (model.step(model.initial, read) !== IMPOSSIBLE) return true;
  return classes.some((klass, other) => {
    if (klass === read) return calls.precedes(other, row);
    if (model.overwriting[klass] !== true || calls.startOf(other) > calls.startOf(row)) return false;
    return model.nextOf(model.step(model.initial, klass)).some((state) => model.step(state, read) !== IMPOSSIBLE);
  });
}

function isPart(argument: unknown, text: unknown): boolean {
  return typeof argument === 'string' && argument !== '' && typeof text === 'string' && text.includes(argument);
}

/** Cached, because scanning the history for each of many violated keys would take quadratic time. */
const failures = new WeakMap<Columns, ReadonlyMap<number, readonly number[]>>();

/** Positions of the invocations of failed calls, by key. */
function failuresByKey(columns: Columns): ReadonlyMap<number, readonly number[]> {
  const known = failures.get(columns);
  if (known !== undefined) return known;
  const byKey = new Map<number, number[]>();
  for (let position = 0; position < columns.length; position++) {
    if (typeAt(columns, position) !== INVOKE || outcomeOfCall(columns, position) !== FAIL) continue;
    const key = keyIdAt(columns, position);
    const positions = byKey.get(key);
    if (positions === undefined) byKey.set(key, [position]);
    else positions.push(position);
  }
  failures.set(columns, byKey);
  return byKey;
}

/** Positions of the failed updates that were invoked before `end`. Later ones cannot be the source of a read. */
function failedWriters(
  columns: Columns,
  key: number,
  end: number,
  { spec }: MemoizedModel,
  isWanted: (call: Call) => boolean,
): readonly number[] {
  const found: number[] = [];
  for (const position of failuresByKey(columns).get(key) ?? []) {
    const f = fNameAt(columns, position);
    if (position >= end || !spec.operations.includes(f) || spec.readOnly?.includes(f) === true) continue;
    const argument = recordedValueAt(columns, position);
    // The values of failed calls aren't validated, since nothing else depends on them.
    if (spec.shapes?.[f]?.argument?.fits(argument) === false) continue;
    const call: Call = { f, argument, result: undefined, known: false };
    if (isWanted(call)) found.push(position);
  }
  return found;
}

/**
 * Checks whether the update that a stale read missed was lost for good, by looking for it in later calls. Returns
 * undefined if a later call shows the update, or if no later read missed it.
 * @param read the row of the stale read or `cas`
 * @param update the row of the acknowledged update
 */
export function findLoss(model: MemoizedModel, table: CallTable, read: number, update: number): Loss | undefined {
  if (!SPECS.includes(model.spec.name) || model.readOnly[model.classAt(table, update)] === true) return undefined;
  const callAt = (row: number): Call => model.callAt(table, row);
  const isCumulative = model.spec.monotone !== undefined;
  const shows = (state: unknown, { f, argument }: Call): boolean => {
    const value = f === 'cas' ? (argument as readonly unknown[])[1] : argument;
    if (!isCumulative) return sameValue(state, value);
    if (Array.isArray(state)) return state.some((item) => sameValue(item, value));
    return typeof state === 'string' && typeof value === 'string' ? state.includes(value) : sameValue(state, value);
  };
  const missed = callAt(update);
  const old = observed(callAt(read));
  let superseding: number | undefined;
  let reads = 0;
  let isLast = true;
  for (let row = 0; row < table.length; row++) {
    if (!table.hasReturned(row) || row === update) continue;
    const call = callAt(row);
    const isAfterUpdate = table.precedes(update, row);
    if (call.f === 'append' && missed.f === 'append' && isAfterUpdate && shows(old, call)) superseding ??= row;
    const isRead = model.spec.readOnly?.includes(call.f) === true;
    if (table.precedes(row, read) || !(isRead || call.f === 'cas')) continue;
    const seen = observed(call);
    if (shows(seen, missed)) return undefined;
    if (row < read) continue;
    isLast = sameValue(seen, old);
    if (isLast && isRead) reads++;
    else if (isLast) superseding ??= row;
  }
  if (isRewritten()) return undefined;
  if (superseding !== undefined) return { kind: 'superseded', row: superseding };
  return reads > 1 ? { kind: isLast ? 'persistent' : 'possible' } : undefined;

  /** Whether the old value was written again, so that later calls may rightly see it. */
  function isRewritten(): boolean {
    for (let row = 0; row < table.length && !isCumulative; row++) {
      const call = callAt(row);
      const isUpdate = model.spec.readOnly?.includes(call.f) !== true;
      if (isUpdate && table.endOf(row) > table.startOf(update) && shows(old, call)) return true;
    }
    return false;
  }
}

/** Describes a lost write. Returns undefined if the loss is only possible. */
export function describeLoss(loss: Loss, cite: CiteRow, read: number, update: number): Sentence | undefined {
  if (loss.kind === 'possible') return undefined;
  const lost = sentence`${cite(update)} was acknowledged and then lost: ${cite(read)}`;
  if (loss.kind === 'persistent') return sentence`${lost} missed it, and so did every later read`;
  const other = loss.row === read ? sentence`` : sentence` missed it, and ${cite(loss.row)}`;
  return sentence`${lost}${other} was applied to a state without that update`;
}

/** The state that a read returned, or that a successful `cas` found. */
function observed({ f, argument, result }: Call): unknown {
  return f === 'cas' ? (argument as readonly unknown[])[0] : result;
}
