// Classifies findings. A specific anomaly is reported only if the trial's calls and outcome show its full pattern.
import { sameValue } from '../../../history/canonical.ts';
import { isFlaw } from './accept.ts';
import type { AnomalyKind } from './anomalies.ts';
import { CallLog, includes } from './call-log.ts';
import { compareRows, type Difference, differingTables, inData, unchanged } from './differences.ts';
import { type Experiment, isRequest, ordersAlone } from './experiment.ts';
import { isExtraEffectOfJob } from './lost-calls.ts';
import { areAlike } from './masks.ts';
import { cellAfter, type MaskedRow } from './outcome.ts';
import { ignoresKey } from './retries.ts';
import type { Specification, TrialComparison } from './specification.ts';
import type { Trial, TrialCall } from './trial.ts';

export interface Classification {
  readonly kind: AnomalyKind;
  /** Set if the diagnosis explains the differences in only one table. */
  readonly table?: string;
  /** The calls that demonstrate the anomaly. */
  readonly calls: readonly TrialCall[];
}

/** One of the two actors of a race. */
interface Side {
  readonly actor: number;
  /** The rows that change when this actor runs without the other. */
  readonly alone: readonly MaskedRow[];
}

type Sides = readonly [Side, Side];

export function classify(comparison: TrialComparison, specification: Specification): Classification {
  const { trial, serial, differences: all } = comparison;
  const { experiment, calls = [] } = trial;
  const differences = all.filter((one) => !isFlaw(one));
  const flaw = all.find(isFlaw);
  if (flaw !== undefined && differences.length === 0) return { kind: flaw.damage, table: flaw.table, calls: [] };
  const data = inData(differences);
  if (data.length === 0) return diagnoseReplies(differences, calls);
  const { table } = data[0]!;
  if (isExtraEffectOfJob(comparison) && serial.changes.some((change) => change.table === table))
    return { kind: 'repeated-effect', table, calls: [] };
  if (ignoresKey(comparison)) return { kind: 'repeated-write', calls: [] };
  const log = new CallLog(calls);
  const found =
    experiment.kind === 'race'
      ? diagnoseRace(log, data, sidesOf(experiment, specification), specification.outcomeOf(trial).rows)
      : diagnoseInterruption(log, trial, data);
  return found ?? { kind: 'not-atomic', calls: [] };
}

function diagnoseReplies(differences: readonly Difference[], calls: readonly TrialCall[]): Classification {
  const damages = new Set(differences.map(({ damage }) => damage));
  if (damages.has('failure-with-effect')) return { kind: 'failed-but-applied', calls: [] };
  if (damages.has('success')) return { kind: 'double-success', calls: [] };
  if (!damages.has('error') && !damages.has('refusal')) return { kind: 'wrong-reply', calls: [] };
  return {
    kind: 'unexpected-error',
    calls: calls.filter(({ reply, isGuessed }) => reply?.isError && !isGuessed).slice(0, 1),
  };
}

/** The preempted actor, and the last actor that ran during the preemption. */
function sidesOf(race: Experiment, specification: Specification): Sides {
  const sides = ordersAlone(race).map((order, i): Side => {
    const run = specification.runsOf(order).at(-1);
    return { actor: race.subjects[i]!, alone: run === undefined ? [] : specification.outcomeOf(run).rows };
  });
  return [sides[0]!, sides.at(-1)!];
}

function diagnoseRace(
  log: CallLog,
  differences: readonly Difference[],
  [one, other]: Sides,
  rows: readonly MaskedRow[],
): Classification | undefined {
  for (const difference of differences) {
    const found = lostUpdate(log, difference, [one, other]) ?? lostUpdate(log, difference, [other, one]);
    if (found !== undefined) return found;
  }
  for (const table of differingTables(differences)) {
    const found = lostInRewrite(log, table, rows, [one, other]) ?? lostInRewrite(log, table, rows, [other, one]);
    if (found !== undefined) return found;
  }
  return duplicateInsert(log, differences, [one, other]) ?? writeSkew(log, differences, [one, other]);
}

/** Detects a column that both sides change, but that looks as if only the first side (which wrote last) had run. */
function lostUpdate(log: CallLog, { table, column, actual }: Difference, sides: Sides): Classification | undefined {
  if (column === undefined || actual === undefined) return undefined;
  const assigns = (call: TrialCall): boolean => includes(call.assigns ?? [], column.split('.')[0]!);
  const [own, other] = sides.map(({ alone }) => alone.find((row) => isSameRow(row, actual)));
  const [write, missed] = sides
    .map(({ actor }) => log.writesOf(actor, table))
    .map((all) => all.findLast(assigns) ?? all.at(-1));
  if (own?.cells === null || !other?.cells?.has(column) || write === undefined || missed === undefined)
    return undefined;
  // An actor that writes back what it has read changes nothing when it runs alone.
  if (log.commitOf(write) < log.commitOf(missed) || (own === undefined && !assigns(write))) return undefined;
  const read = log.staleReads(write, missed).at(-1);
  if (read === undefined || !areAlike(cellAfter(actual, column), cellAfter(own ?? unchanged(other), column)))
    return undefined;
  return { kind: 'lost-update', table, calls: [read, missed, write] };
}

/** Detects that the first side deleted rows and reinserted them from a stale read, erasing the other's change. */
function lostInRewrite(
  log: CallLog,
  table: string,
  rows: readonly MaskedRow[],
  [own, other]: Sides,
): Classification | undefined {
  const inTable = (some: readonly MaskedRow[]): readonly MaskedRow[] =>
    some.filter(({ change }) => change.table === table);
  const insert = log.writesOf(own.actor, table).findLast(({ inserts }) => inserts);
  const deletion = log
    .writesOf(own.actor, table)
    .find(({ inserts, assigns, isCompound }) => isCompound ?? (!inserts && !assigns));
  const missed = log.writesOf(other.actor, table).at(-1);
  if (!deletion || !missed || log.commitOf(deletion) < log.commitOf(missed)) return undefined;
  const read = log.staleReads(deletion, missed).at(-1);
  const isLost = inTable(other.alone).length > 0 && compareRows(inTable(rows), inTable(own.alone)).length === 0;
  return read && isLost
    ? { kind: 'lost-update', table, calls: [...new Set([read, missed, deletion, insert ?? deletion])] }
    : undefined;
}

/** Two new rows count as the same row if the service chose the same key for both, as in an upsert. */
function isSameRow(one: MaskedRow, other: MaskedRow): boolean {
  if (other.identity !== undefined) return one.identity === other.identity;
  const { table, key, after } = other.change;
  const hasKey = key.length > 0 && key.every((column) => sameValue(one.change.after?.[column], after?.[column]));
  return one.change.table === table && hasKey;
}

function pairsOfWrites(
  log: CallLog,
  [one, other]: Sides,
  table?: string,
): readonly (readonly [TrialCall, TrialCall])[] {
  const others = log.writesOf(other.actor, table);
  return log.writesOf(one.actor, table).flatMap((write) => others.map((twin) => [write, twin] as const));
}

/** Detects that both actors inserted a row after the same query or upsert found nothing. */
function duplicateInsert(log: CallLog, differences: readonly Difference[], sides: Sides): Classification | undefined {
  for (const { table, damage, actual } of differences) {
    if (damage !== 'extra-row' || actual!.identity !== undefined) continue;
    for (const [one, other] of pairsOfWrites(log, sides, table).filter((pair) =>
      pair.every(({ inserts }) => inserts),
    )) {
      if (one.name === other.name && one.reply!.hasUpserted && other.reply!.hasUpserted)
        return { kind: 'duplicate-insert', table, calls: [one, other] };
      for (const read of log.staleReads(one, other).toReversed()) {
        const twin = log.staleReads(other, one).find(({ text }) => text === read.text);
        if (read.reply!.rows === 0 && twin?.reply!.rows === 0)
          return { kind: 'duplicate-insert', table, calls: [read, twin, one, other] };
      }
    }
  }
  return undefined;
}

/** Detects that the actors changed different rows, and neither saw the other's change. */
function writeSkew(log: CallLog, differences: readonly Difference[], sides: Sides): Classification | undefined {
  const [first, second] = sides;
  if (first.alone.some((row) => second.alone.some((other) => isSameRow(row, other)))) return undefined;
  const isUsual = ({ writes }: TrialCall, { alone }: Side): boolean =>
    alone.some(({ change }) => includes(writes, change.table));
  const countDiffering = (pair: readonly TrialCall[]): number =>
    pair.filter(({ writes }) => differences.some(({ table }) => includes(writes, table))).length;
  // A write that doesn't occur when the actor runs alone is a reaction to the other actor, and may undo its change.
  if (
    sides.some((side) => log.writesOf(side.actor).some((write) => countDiffering([write]) > 0 && !isUsual(write, side)))
  )
    return undefined;
  const pairs = pairsOfWrites(log, sides).filter(([one, other]) => isUsual(one, first) && isUsual(other, second));
  for (const [one, other] of pairs.toSorted((a, b) => countDiffering(b) - countDiffering(a))) {
    const read = log.staleReads(one, other).at(-1);
    const twin = log.staleReads(other, one).at(-1);
    if (read && twin) return { kind: 'write-skew', calls: [read, twin, one, other] };
  }
  return undefined;
}

function diagnoseInterruption(log: CallLog, trial: Trial, data: readonly Difference[]): Classification | undefined {
  const repeated = repeatedWrite(log, trial.calls ?? []) ?? repeatedJob(log, trial, data);
  if (repeated === undefined) return interruptedWrite(log, trial);
  // A repeated call may take work away, as a second pop from a queue does. Then the damage is a write too few.
  const { writes } = repeated.calls[0]!;
  if (data.some((one) => includes(writes, one.table) || !fallsShort(one))) return repeated;
  const isOfRequest = isRequest(trial.actors[trial.experiment.subjects[0]!]!);
  return { ...repeated, kind: isOfRequest ? 'not-atomic' : 'lost-job' };
}

/** Whether a trial lacks a change of the serial order, or has made only a part of it. */
function fallsShort({ column, actual, expected }: Difference): boolean {
  if (actual === undefined) return expected!.change.before === null;
  if (expected === undefined) return actual.change.before !== null;
  if (!actual.cells!.has(column!)) return true;
  const [before, found, wanted] = [actual.change.before, actual.change.after, expected.change.after].map((row) =>
    Number(row?.[column!]),
  );
  return (found! - before!) * (wanted! - found!) > 0;
}

function repeatedWrite(log: CallLog, calls: readonly TrialCall[]): Classification | undefined {
  const lost = calls.find(({ fate }) => fate === 'reply-lost' || fate === 'slow');
  if (lost === undefined) return undefined;
  const writes = log.writesOf(lost.actor);
  const first = writes.find((call) => log.commitOf(call) === log.commitOf(lost));
  // A retry may set a new modification time. The store itself ignores a second write with the same `retryId`.
  const timeless = (call?: TrialCall): string | undefined => call?.text.replaceAll(/\d\d:\d\d:[\d.]+/g, '');
  const isRepeat = (call: TrialCall): boolean =>
    timeless(call) === timeless(first) && (call.retryId === undefined || call.retryId !== lost.retryId);
  const second = writes.find((call) => isRepeat(call) && log.commitOf(call) > log.commitOf(lost));
  return second && { kind: 'repeated-write', calls: [first!, second] };
}

/** Detects that an interrupted job and its retry both committed the same write. */
function repeatedJob(
  log: CallLog,
  { experiment, actors }: Trial,
  differences: readonly Difference[],
): Classification | undefined {
  const position = experiment.subjects[0]!;
  if (isRequest(actors[position]!)) return undefined;
  for (const { table } of differences) {
    const later = actors.flatMap(({ ranOnTimer }, i) => (ranOnTimer ? log.writesOf(i, table) : []));
    for (const write of log.writesOf(position, table)) {
      const twin = later.find(({ text }) => text === write.text);
      if (twin !== undefined) return { kind: 'repeated-write', table, calls: [write, twin] };
    }
  }
  return undefined;
}

function interruptedWrite(log: CallLog, trial: Trial): Classification | undefined {
  const { calls = [] } = trial;
  const at = calls.findIndex(({ fate, isGuessed }) => fate === 'lost' && !isGuessed);
  const lost = calls[at];
  if (lost === undefined) return undefined;
  const isResent = calls.slice(at + 1).some(({ text, name }) => text === lost.text && name === lost.name);
  const kept = log.writesOf(lost.actor).filter((call) => calls.indexOf(call) < at);
  const sender = trial.actors[lost.actor]!;
  const isAcknowledged = isRequest(sender) ? sender.outcome === 'ok' : kept.length === 0;
  if (isAcknowledged && !isResent) return { kind: 'lost-write', calls: [lost] };
  return kept.length === 0 ? undefined : { kind: 'partial-write', calls: [...kept, lost] };
}
