// Finds the columns that say when a call ran, and who made it.
import { type Fix, HistoryError } from '../history-error.ts';
import { NANOS, TimeParser, type TimeUnit } from '../mapping/clock.ts';
import { DURATION_FIELDS, DURATION_UNITS, DurationField, type Span, statedDuration } from '../mapping/durations.ts';
import { takeTurns, unitInName } from '../mapping/durations.ts';
import type { FileMapping } from '../mapping/mapping.ts';
import type { Fields } from '../text/values.ts';
import { isDate, mapping, RoleProposal } from './proposal.ts';
import { possibleUnits } from './time-unit.ts';
import { isCircumstance, usualField } from './vocabulary.ts';

/** A coarse clock and rounded durations may make successive calls overlap by this much. */
const ROUNDING_NANOS = 2_000_000n;

/** Some call of a log takes at least this long. */
const MIN_LONGEST_NANOS = 1_000;

const TIMES = ['call', 'return', 'time'];

/** Seconds since 1970 are larger, and so are the other units. */
const MIN_EPOCH = 1e9;

/** Fewer rows may be in order by chance. */
const MIN_ROWS_FOR_ORDER = 8;

export function proposeTimes(proposal: RoleProposal): void {
  const named = (name: string): string | undefined => TIMES.find((field) => field === usualField(name));
  const isTime = (name: string): boolean => {
    const cells = proposal.cells(name);
    if (cells.length === 0 || usualField(name) === 'duration') return false;
    const isNumeric = cells.every((cell) => /^-?\d/.test(String(cell)) && Number.isFinite(Number(cell)));
    const isEpoch = !isCircumstance(name) || unitInName(name) !== undefined;
    return (
      cells.some(isDate) || (isNumeric && (named(name) !== undefined || (isEpoch && Number(cells[0]) > MIN_EPOCH)))
    );
  };
  const open = proposal.names.filter(
    (name) => proposal.isOpen(name) && (proposal.free.includes(name) || TIMES.includes(name)),
  );
  const isAbsolute = (name: string): boolean =>
    proposal.cells(name).some((cell) => isDate(cell) || Number(cell) > MIN_EPOCH);
  // Beside a date, a small number is no time of day, even if it is called `time_ms`.
  const hasAbsolute = proposal.names.some((name) => isTime(name) && isAbsolute(name));
  const times = open.filter((name) => isTime(name) && (isAbsolute(name) || !hasAbsolute));
  if (proposal.hasInvocations)
    return proposal.choose('time', (name) => name === (times.find((one) => named(one) === 'time') ?? times[0]));
  if (proposal.nameOf('call') !== undefined && proposal.nameOf('return') !== undefined) return;

  // A clock may count from any point, so two numbers that rise together are times too.
  const rising = open.filter(
    (name) => !times.includes(name) && !isCircumstance(name) && isRising(proposal.cells(name)),
  );
  const given = TIMES.flatMap((field) => proposal.nameOf(field) ?? []).filter((name) => !proposal.isOpen(name));
  const candidates = [...given, ...times, ...(times.length + given.length === 0 ? rising : [])];
  const [pair] = candidates
    .flatMap((start) =>
      candidates.flatMap((end) => (start !== end && precedes(proposal, start, end) ? [{ start, end }] : [])),
    )
    .map((one) => ({ ...one, score: Number(named(one.start) === 'call') + Number(named(one.end) === 'return') }))
    .sort((a, b) => b.score - a.score);
  if (pair !== undefined) {
    const map = Object.entries({ [pair.start]: 'call', [pair.end]: 'return' }).filter(
      ([name, field]) => proposal.isOpen(name) && name !== field,
    );
    if (map.length > 0) proposal.add({ readings: [{ flags: { map: Object.fromEntries(map) } }] });
    return;
  }

  const hasDuration = DURATION_FIELDS.some((field) => !proposal.isOpen(proposal.nameOf(field) ?? ''));
  const duration = proposal.free.find((name) => {
    const cells = proposal.cells(name);
    if (cells.length === 0 || times.includes(name)) return false;
    const isNamed =
      usualField(name) === 'duration' ||
      /^(?:rt|request_?time)$/i.test(name) ||
      (unitInName(name) !== undefined && !/ttl|timeout|lease/i.test(name));
    return cells.every((cell) => statedDuration(cell) !== undefined || (isNamed && Number(cell) >= 0));
  });
  const [time] = times;
  if (given.length === 0 && time !== undefined && !TIMES.includes(time))
    proposal.assign(time, duration === undefined && !hasDuration ? 'time' : (named(time) ?? 'time'));
  if (duration !== undefined && !hasDuration && (given[0] ?? time) !== undefined) proposal.assign(duration, 'duration');
}

/** Numbers that mostly differ, and mostly rise. */
export function isRising(cells: readonly unknown[]): boolean {
  if (cells.length < MIN_ROWS_FOR_ORDER || !cells.every((cell) => typeof cell === 'number')) return false;
  const differ = 2 * new Set(cells).size > cells.length;
  return differ && cells.filter((cell, i) => i > 0 && cell >= cells[i - 1]!).length > 0.7 * cells.length;
}

/** The nanoseconds in each row's cell; undefined if it has no time. */
function instantsIn(proposal: RoleProposal, name: string, unitFrom = name): readonly (bigint | undefined)[] {
  const parser = new TimeParser(
    proposal.given.timeUnit ?? possibleUnits(proposal.cells(unitFrom))?.units[0] ?? 'ns',
    'dmy',
  );
  return proposal.rows.map((row) =>
    orNothing(() => (row[name] === -1 ? undefined : BigInt(parser.parse(row[name], name)))),
  );
}

function orNothing(parse: () => bigint | undefined): bigint | undefined {
  try {
    return parse();
  } catch (error) {
    if (error instanceof HistoryError) return undefined;
    throw error;
  }
}

function precedes(proposal: RoleProposal, start: string, end: string): boolean {
  if (isDate(proposal.cells(start)[0]) !== isDate(proposal.cells(end)[0])) return false;
  if (usualField(start) === 'call' && usualField(end) === 'return') return true;
  const ends = instantsIn(proposal, end, start);
  const lengths = instantsIn(proposal, start).flatMap((from, i) =>
    from === undefined || ends[i] === undefined ? [] : ends[i] - from,
  );
  return lengths.every((length) => length >= 0n) && lengths.some((length) => length > 0n);
}

/** Whether the calls with the same cell in a column follow each other, as those of a client do. */
export function takesTurns(proposal: RoleProposal, name: string): boolean {
  const typeOf = proposal.wordsOf('type');
  if (proposal.rows.some((row) => typeOf(row) === 'invoke')) {
    const isPending = new Map<unknown, boolean>();
    return proposal.rows.every((row) => {
      const [was = false, is] = [isPending.get(row[name]), typeOf(row) === 'invoke'];
      isPending.set(row[name], is);
      return was !== is;
    });
  }
  return fitsTurns(proposal, name, true) || fitsTurns(proposal, name, false);
}

/**
 * @param isStart whether the time of a call that has only one is taken for its start
 * @param durationField a unit to try. It is wrong only if it fits neither end, whatever the mapping says.
 */
function fitsTurns(proposal: RoleProposal, process: string, isStart: boolean, durationField?: string): boolean {
  const [call, end, time] = TIMES.map((field) => proposal.nameOf(field));
  const stamp = call ?? end ?? time;
  if (stamp === undefined || (durationField === undefined && stamp === (isStart ? end : call))) return false;
  const stamps = instantsIn(proposal, stamp);
  const field = DURATION_FIELDS.find((one) => proposal.nameOf(one) !== undefined);
  const duration = field === undefined ? undefined : new DurationField(proposal.nameOf(field)!, durationField ?? field);
  const ends = call !== undefined && end !== undefined ? instantsIn(proposal, end, call) : undefined;
  const spans = proposal.rows.flatMap((row, i): Span[] => {
    const at = stamps[i];
    if (at === undefined) return [];
    const nanos = ends ? (ends[i] ?? at) - at : (orNothing(() => duration?.parse(row[duration.name])) ?? 0n);
    return [{ process: row[process], from: isStart ? at : at - nanos, to: isStart ? at + nanos : at }];
  });
  return takeTurns(spans, ends ? 0n : ROUNDING_NANOS, isStart);
}

/** Whether the clients take turns only if the one time of each call is its start. */
export function isStampedAtStart(records: readonly Fields[], given: FileMapping): boolean {
  const proposal = new RoleProposal(records, given);
  return fitsOnlyStart(proposal, proposal.nameOf('process') ?? '');
}

function fitsOnlyStart(proposal: RoleProposal, process: string): boolean {
  return fitsTurns(proposal, process, true) && !fitsTurns(proposal, process, false);
}

/** A plain time beside a duration is read as the end of its call. If clients then overlap, the file can't be read at all. */
export function proposeStamp(proposal: RoleProposal): void {
  const [time, process] = [proposal.nameOf('time'), proposal.nameOf('process')];
  if (time === undefined || process === undefined || proposal.given.names?.fields?.has(time) === true) return;
  if (proposal.hasInvocations || !fitsOnlyStart(proposal, process)) return;
  proposal.assign(time, 'call', `${time} is when each call began`);
}

/** Whether each client makes one call at a time under a mapping. */
export function clientsTakeTurns(records: readonly Fields[], given: FileMapping): boolean {
  const proposal = new RoleProposal(records, given);
  return takesTurns(proposal, proposal.nameOf('process') ?? '');
}

/** Proposes the units in which the clients take turns, the largest first. */
export function proposeDurationUnit(proposal: RoleProposal): void {
  const name = proposal.nameOf('duration');
  if (name === undefined) return;
  if (proposal.cells(name).some((cell) => statedDuration(cell) !== undefined)) return;
  const process = proposal.nameOf('process') ?? '';
  const cells = proposal.cells(name).map(Number);
  const longest = Math.max(...cells);
  const fitting = DURATION_UNITS.filter((unit) => longest * NANOS[unit] >= MIN_LONGEST_NANOS).filter((unit) =>
    [true, false].some((isStart) => fitsTurns(proposal, process, isStart, `duration_${unit}`)),
  );
  const readingIn = (unit: TimeUnit): Fix => mapping(name, `duration_${unit}`, `${name} is in ${unit}`);
  const named = unitInName(name);
  if (named === undefined)
    return proposal.add({ readings: (fitting.length > 0 ? fitting : DURATION_UNITS).map(readingIn) });

  // The unit in a name is in doubt if it makes a client's calls overlap, or most calls shorter than one such unit.
  const isTiny = 2 * cells.filter((cell) => cell > 0 && cell < 1).length > cells.length;
  const [rival] = fitting;
  if (rival === undefined || rival === named || (fitting.some((unit) => unit === named) && !isTiny)) return;
  proposal.add({ readings: [named, rival].map(readingIn), asRead: readingIn(named) });
}
