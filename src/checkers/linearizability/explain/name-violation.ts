import { sameValue } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { FAIL, INVOKE } from '../../../history/operation.ts';
import type { CallTable } from '../call-table.ts';
import { IMPOSSIBLE, type MemoizedModel } from '../engine/memoized-model.ts';
import type { Partition } from '../partition.ts';
import type { Call } from '../spec.ts';
import type { Subhistory } from './subhistory.ts';

/** The kind of an anomaly. */
interface ViolationName {
  readonly kind: string;
  /**
   * The positions of operations that are evidence of the anomaly but are not in the counterexample: failed writes, or a
   * write that came too late.
   */
  readonly outside: readonly number[];
}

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
  core: Subhistory,
  failing: number,
  suggested: string | undefined,
): ViolationName {
  const { klass, row, ret } = core.calls[failing]!;
  const { spec } = model;
  if (suggested === 'thin-air-read' && spec.values === undefined) {
    // A failed call may have written part of the string.
    const text = model.calls[klass]!.result;
    const aborted = failedWriters(columns, key, ret, model, ({ argument }) => isPart(argument, text));
    return { kind: aborted.length > 0 ? 'aborted-read' : suggested, outside: aborted };
  }
  if (spec.values === undefined || model.readOnly[klass] !== true) {
    const isStale = spec.valuesIn !== undefined && model.readOnly[klass] === true && existedBefore(model, calls, row);
    return { kind: suggested ?? (isStale ? 'stale-read' : 'non-linearizable'), outside: [] };
  }
  const about = spec.values.of(model.calls[klass]!);
  if (about.length !== 1) return { kind: suggested ?? 'non-linearizable', outside: [] };
  const [seen] = about;
  // The initial value needs no write.
  let writer = model.step(model.initial, klass) === IMPOSSIBLE ? Infinity : -1;
  const readOnly = spec.operations.map((f) => spec.readOnly?.includes(f) === true);
  for (let other = 0; other < calls.length; other++) {
    if (readOnly[calls.f[other]!]) continue;
    const update = model.callAt(calls, other);
    if (spec.changesNothing?.(update) !== true && spec.values.of(update).some((value) => sameValue(value, seen)))
      writer = Math.min(writer, calls.call[other]!);
  }
  if (writer < calls.call[row]!) return { kind: suggested ?? 'stale-read', outside: [] };
  if (writer < ret) return { kind: suggested ?? 'non-linearizable', outside: [] };
  const writes = (call: Call): boolean => spec.values!.of(call).some((value) => sameValue(value, seen));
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
  const read = classes[row]!;
  if (model.step(model.initial, read) !== IMPOSSIBLE) return true;
  return classes.some((klass, other) => {
    if (klass === read) return calls.ret[other]! < calls.call[row]!;
    if (model.overwriting[klass] !== true || calls.call[other]! > calls.call[row]!) return false;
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
    if (columns.type[position] !== INVOKE || columns.type[columns.pair[position]!] !== FAIL) continue;
    const key = columns.key[position]!;
    if (!byKey.has(key)) byKey.set(key, []);
    byKey.get(key)!.push(position);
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
    const f = columns.fNames[columns.f[position]!]!;
    if (position >= end || !spec.operations.includes(f) || spec.readOnly?.includes(f) === true) continue;
    const argument = columns.values[columns.value[position]!];
    // The values of failed calls aren't validated, since nothing else depends on them.
    if (spec.shapes?.[f]?.argument?.fits(argument) === false) continue;
    const call: Call = { f, argument, result: undefined, known: false };
    if (isWanted(call)) found.push(position);
  }
  return found;
}
