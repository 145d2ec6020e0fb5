import { stringifyJson } from '../../../history/json/exact-json.ts';
import { canonicalText, sameValue } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { FAIL, INVOKE, OK } from '../../../history/operation.ts';
import { type CallTable, NEVER } from '../call-table.ts';
import { IMPOSSIBLE, type MemoizedModel } from '../engine/memoized-model.ts';
import type { Root } from '../engine/timeline.ts';
import { HINT_ON_FAIL } from '../../describe.ts';
import { INDEPENDENT_HINT, looksIndependent, type Partition } from '../partition.ts';
import { clipped, shellWord } from '../../../text/plain-text.ts';
import { type Fields, isFields, plainValue } from '../../../text/values.ts';
import type { Call, Spec } from '../spec.ts';
import type { FoundViolation } from './counterexample.ts';
import { possibleAfterReturns, type Subhistory, type SubhistoryCall } from './subhistory.ts';

const EXPLANATION_STEPS = 20_000;
const MOST_NAMED = 5;

/** Sentences that explain why a counterexample is not linearizable. */
interface Explanation {
  /** Position in the subhistory of the call that can't be explained. */
  readonly failing: number;
  /** Position of the earlier call whose return made the failing one impossible; undefined if no single call did. */
  readonly refutedBy: number | undefined;
  readonly message: string;
  readonly steps: readonly string[];
}

/**
 * Explains a minimal counterexample: the possible states when the first call that can't be explained returned, and why no other
 * call helps.
 *
 * @param table all calls on the object
 */
export function explainCore(subhistory: Subhistory, columns: Columns, table: CallTable): Explanation {
  const { model, calls } = subhistory;
  const possible = possibleAfterReturns(subhistory, EXPLANATION_STEPS);
  if (possible === undefined) return briefly(subhistory, columns);
  const { returns, configurations } = possible;
  const rank = configurations.length - 1;
  const failing = returns[rank]!;
  const roots = configurations[rank]!;
  const states = statesOf(roots);
  // The core may have only a part of a result.
  const name = (position: number): string =>
    `operation ${indexOf(columns, calls[position]!)} (${describeCall(model.spec, model.calls[model.classAt(table, calls[position]!.row)]!)})`;
  const shown = (ids: readonly number[]): string => describeStates(ids.map((id) => model.states[id]));
  const steps = [beginningText(subhistory, columns, table, shown(statesOf(subhistory.roots)))];
  for (let earlier = 0; earlier < rank; earlier++)
    steps.push(`when ${name(returns[earlier]!)} has returned it is ${shown(statesOf(configurations[earlier + 1]!))}`);
  steps.push(`${name(failing)} is possible in none of these`);
  const allowsFailing = (after: number): boolean =>
    configurations[after]!.some(({ state }) => model.step(state, calls[failing]!.klass) !== IMPOSSIBLE);
  const refutedBy = returns
    .slice(0, rank)
    .findLast(
      (position, nth) => calls[position]!.ret < calls[failing]!.call && allowsFailing(nth) && !allowsFailing(nth + 1),
    );
  calls.forEach((call, position) => {
    if (position === failing || call.ret < calls[failing]!.ret || call.call > calls[failing]!.ret) return;
    if (model.readOnly[call.klass] === true) return;
    const left = statesOf(roots.filter(({ done }) => !done.includes(position)));
    const after = new Set(left.flatMap((state) => model.nextOf(model.step(state, call.klass))));
    const outcome = call.ret === NEVER ? 'may take effect at any time' : 'has not returned by then';
    if (left.length === 0) steps.push(`${name(position)} ${outcome}, but has taken effect already in each of these`);
    else if (after.size === 0) steps.push(`${name(position)} ${outcome}, but is possible in none of these either`);
    else steps.push(`${name(position)} ${outcome}, and leads to ${shown([...after])}, which does not help`);
  });
  steps.push(...spentText(subhistory, columns, table, calls[failing]!.klass, states));
  const before =
    rank > 0
      ? `after operation ${indexOf(columns, calls[returns[rank - 1]!]!)} returned`
      : subhistory.begin < 0
        ? 'at first'
        : `after ${lastReturned(subhistory, columns, table)} returned`;
  const message = `${name(failing)} can't be explained: ${before} the state could only be ${shown(states)}, and no operation between makes the answer possible`;
  return { failing, refutedBy, message, steps };
}

function statesOf(roots: readonly Root[]): readonly number[] {
  return [...new Set(roots.map(({ state }) => state))];
}

function indexOf(columns: Columns, { call }: SubhistoryCall): number {
  return columns.index[call]!;
}

function nameOf({ model }: Subhistory, columns: Columns, call: SubhistoryCall): string {
  return `operation ${indexOf(columns, call)} (${describeCall(model.spec, model.calls[call.klass]!)})`;
}

/** The operation with whose return a window begins. */
function lastReturned({ model, begin }: Subhistory, columns: Columns, table: CallTable): string {
  const call = model.calls[model.classAt(table, table.ret.indexOf(begin))]!;
  return `operation ${columns.index[columns.pair[begin]!]!} (${describeCall(model.spec, call)})`;
}

function beginningText(subhistory: Subhistory, columns: Columns, table: CallTable, states: string): string {
  const among = subhistory.valuesBefore === undefined ? '' : `, of ${valuesText(subhistory)} alone,`;
  if (subhistory.begin < 0) return `at first the state${among} is ${states}`;
  const last = lastReturned(subhistory, columns, table);
  return `when ${last} has returned the state${among} can only be ${states}, by all that came before`;
}

function valuesText({ model, valuesBefore = [] }: Subhistory): string {
  const names = valuesBefore.map((value) => canonicalText(model.values.valueOf(value)));
  return names.length === 1 ? `the value ${names[0]}` : `the values ${names.join(', ')}`;
}

/**
 * The pending updates that had certainly taken effect when a window began. Those that would otherwise explain the
 * failure come first.
 */
function spentText(
  { model, roots }: Subhistory,
  columns: Columns,
  table: CallTable,
  failing: number,
  states: readonly number[],
): readonly string[] {
  const classAt = (row: number): number => model.classAt(table, row);
  const [first] = roots;
  const spent = (first?.done ?? []).filter(
    (row) => model.readOnly[classAt(row)] !== true && roots.every(({ done }) => done.includes(row)),
  );
  const after = (state: number, klass: number): readonly number[] => model.nextOf(model.step(state, klass));
  const helps = (row: number): boolean =>
    states.some((state) => after(state, classAt(row)).some((next) => after(next, failing).length > 0));
  const named = [...spent.filter(helps), ...spent.filter((row) => !helps(row))].slice(0, MOST_NAMED).map((row) => {
    const call = describeCall(model.spec, model.calls[classAt(row)]!);
    return `operation ${columns.index[table.call[row]!]!} (${call}) has not returned by then, but has taken effect already in each of these`;
  });
  return spent.length <= MOST_NAMED ? named : [...named, `and so have ${spent.length - MOST_NAMED} others`];
}

/** The explanation when there are too many possible states: only the call that can't be explained. */
function briefly(subhistory: Subhistory, columns: Columns): Explanation {
  let failing = 0;
  subhistory.calls.forEach(({ ret }, position) => {
    if (ret !== NEVER && (subhistory.calls[failing]!.ret === NEVER || ret > subhistory.calls[failing]!.ret))
      failing = position;
  });
  const name = nameOf(subhistory, columns, subhistory.calls[failing]!);
  const message = `${name} can't be explained: no order of the ${subhistory.calls.length} operations makes it possible`;
  return { failing, refutedBy: undefined, message, steps: [] };
}

/** The kind of an anomaly. */
interface ViolationName {
  readonly kind: string;
  /** Indices of operations that show it but are not in the counterexample: failed writes, and a write that came too late. */
  readonly outside: readonly number[];
}

/**
 * Names the anomaly of a read that can't be explained, by the write of the returned value: `aborted-read` if that write
 * failed, `future-read` if it came later, `thin-air-read` if there is none, and `stale-read` if it came before.
 *
 * @param suggested name from the polynomial checker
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
    // A failed call may have written a part of the text.
    const text = model.calls[klass]!.result;
    const aborted = failedWriters(columns, key, model, ({ argument }) => isPart(argument, text));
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
  const aborted = failedWriters(columns, key, model, writes);
  if (aborted.length > 0) return { kind: 'aborted-read', outside: aborted };
  if (writer === Infinity) return { kind: 'thin-air-read', outside: [] };
  return { kind: 'future-read', outside: [columns.index[writer]!] };
}

/**
 * Whether the value that a read returned existed before the read: initially, by an overwriting update, or in an earlier read.
 * If the read can't be explained, the value was overwritten since.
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

function failedWriters(
  columns: Columns,
  key: number,
  { spec }: MemoizedModel,
  isWanted: (call: Call) => boolean,
): readonly number[] {
  const found: number[] = [];
  for (let position = 0; position < columns.length; position++) {
    const f = columns.fNames[columns.f[position]!]!;
    if (columns.type[position] !== INVOKE || columns.key[position] !== key || !spec.operations.includes(f)) continue;
    const completion = columns.pair[position]!;
    if (completion < 0 || columns.type[completion] !== FAIL || spec.readOnly?.includes(f) === true) continue;
    const argument = columns.values[columns.value[position]!];
    // The values of failed calls aren't validated, since nothing else depends on them.
    if (spec.shapes?.[f]?.argument?.fits(argument) === false) continue;
    const call: Call = { f, argument, result: undefined, known: false };
    if (isWanted(call)) found.push(columns.index[position]!);
  }
  return found;
}

const SHOWN_ENDS = 28;
const SHOWN_LENGTH = 120;

/** Formats a value on one line. A long text is shortened to both ends, because growing texts differ at the end. */
function showEnds(value: unknown): string {
  if (Array.isArray(value)) return clipped(`[${value.map(showEnds).join(',')}]`, SHOWN_LENGTH);
  if (value instanceof Map || value instanceof Set) return clipped(stringifyJson([...value]), SHOWN_LENGTH);
  if (isFields(value)) return clipped(plainValue(value) || 'empty', SHOWN_LENGTH);
  if (typeof value !== 'string' || value.length <= 2 * SHOWN_ENDS) return stringifyJson(value ?? null);
  return JSON.stringify(`${value.slice(0, SHOWN_ENDS)}…${value.slice(-SHOWN_ENDS)}`);
}

/** Formats a call for a message: `read → 3`, `write 5`, `dequeue of unknown outcome`. */
export function describeCall({ returnsNothing, readOnly }: Spec, { f, argument, result, known }: Call): string {
  const asked = argument === null || argument === undefined ? f : `${f} ${showEnds(argument)}`;
  if (!known) return `${asked} of unknown outcome`;
  if (returnsNothing?.includes(f) === true) return asked;
  // Knossos fills in the argument of a read from its result.
  if (readOnly?.includes(f) === true && sameValue(argument, result)) return `${f} → ${showEnds(result)}`;
  if (sameValue(argument, result) && argument !== null) return asked;
  return `${asked} → ${showEnds(isFields(argument) && isFields(result) ? answerOf(argument, result) : result)}`;
}

/** The fields of a result that are not those of the request. */
function answerOf(asked: Fields, answered: Fields): Fields {
  return Object.fromEntries(Object.entries(answered).filter(([name, value]) => !sameValue(value, asked[name])));
}

const SHOWN_STATES = 5;

/** Formats states for a message: `3, 4 or 5`. */
export function describeStates(states: readonly unknown[]): string {
  if (states.length > SHOWN_STATES)
    return `${states.slice(0, SHOWN_STATES).map(showEnds).join(', ')} or one of ${states.length - SHOWN_STATES} more`;
  const texts = states.map(showEnds);
  return texts.length < 2 ? (texts[0] ?? 'none') : `${texts.slice(0, -1).join(', ')} or ${texts.at(-1)}`;
}

/**
 * Hints at possible mistakes in the history or the options, in case the store is correct. Does not suggest an initial
 * state that some operation wrote, because that would hide the violation.
 */
export function hintsOn(columns: Columns, violations: readonly FoundViolation[], initial: unknown): readonly string[] {
  const hints: string[] = [];
  if (violations.length === 0) return hints;
  const [unwritten] = violations.filter(isInitial);
  if (looksIndependent(columns)) hints.push(INDEPENDENT_HINT);
  else if (unwritten !== undefined)
    hints.push(
      `nobody wrote this, and it was read before anything else happened: if the object did not begin as ${describeStates([initial])}, say how it did with --initial${beginningOf(unwritten)} (\`initial\`)`,
    );
  if (violations.some(({ anomaly }) => anomaly.kind === 'aborted-read')) hints.push(HINT_ON_FAIL);
  return hints;

  /** The state that the violation shows, if the result is one. */
  function beginningOf({ core }: FoundViolation): string {
    const { f, result } = core!.operations[0]!;
    if ((f !== 'read' && f !== 'get') || typeof result === 'object') return '';
    return ` ${typeof result === 'string' ? shellWord(stringifyJson(result)) : stringifyJson(result)}`;
  }

  /** Whether a single result is the violation, returned before any update, and no failed or later write explains it. */
  function isInitial({ anomaly, core }: FoundViolation): boolean {
    const [read] = core?.operations ?? [];
    if (read === undefined || core!.begin >= 0 || anomaly.operations.length > 1) return false;
    for (let position = 0; position < read.call; position++)
      if (columns.type[position] === OK && columns.key[position] === columns.key[read.call]! && !isRead(position))
        return false;
    return true;

    function isRead(position: number): boolean {
      return columns.f[position] === columns.f[read!.call];
    }
  }
}
