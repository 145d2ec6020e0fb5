// Differences that are real, but that a correct service may have. They are shown, and fail a test only on request.
import { sameValue } from '../../../history/canonical.ts';
import { isEffect, isPayment } from '../../../history/effects.ts';
import { CallLog, checksOldValue, includes, isDenied } from './call-log.ts';
import { type Difference, inData } from './differences.ts';
import { isVagueRefusal, type ServiceFacts } from './exceptions.ts';
import { faultOf, isJob, isRequest } from './experiment.ts';
import { cellAfter, type MaskedRow, type TrialOutcome } from './outcome.ts';
import {
  type FinishedActor,
  isGet,
  JOBS,
  type Reply,
  type RowChange,
  type TableAccess,
  type Trial,
  type TrialCall,
} from './trial.ts';
import { leavesIn } from './values.ts';

const NUMBER = /^"?-?[\d.]+"?$/;

/** See `Comparison`. */
interface Mismatch {
  readonly trial: Trial;
  readonly serial: Trial;
  readonly differences: readonly Difference[];
}

/** See `Specification`. */
interface SerialRuns extends ServiceFacts {
  readonly plainRuns: readonly Trial[];
  outcomeOf(trial: Trial): TrialOutcome;
  compare(trial: Trial): Mismatch | undefined;
}

export interface Warning {
  readonly name: string;
  /** Whether the warning accounts for all the differences of a comparison. */
  covers(comparison: Mismatch, runs: SerialRuns): boolean;
  /** What the user can do about it. */
  advise(comparison: Mismatch, runs: SerialRuns): string;
}

export const WARNINGS: readonly Warning[] = [
  {
    name: 'a message was not sent after the commit',
    covers: isUnsentMessage,
    advise: () => 'If it must not be lost, store it in the same transaction, and let a worker send it (an outbox).',
  },
  {
    name: 'a number was skipped',
    covers: isSkippedNumber,
    advise: () => 'If there must be no gaps, draw the number in the transaction that uses it.',
  },
  {
    name: 'a reply may be a refusal',
    covers({ trial }, runs) {
      const declared = withRefusals(trial, runs);
      return declared !== undefined && runs.compare(declared)?.differences.length === 0;
    },
    advise({ trial }, runs) {
      const { operation, outcome, status } = losersOf(trial, runs)[0]!;
      return outcome === 'ok'
        ? `If this reply tells the client to try again, make ${operation} throw new Refused() when it gets it.`
        : `If this reply tells the client to try again, send ${operation} with { refusals: { ${status}: 'conflict' } }.`;
    },
  },
];

/**
 * A store and a message cannot be committed together. So if a request is cut off after its commit, and says so, the
 * message is lost in every service without an outbox. If a job sends it, the job's record of sending it is missing too.
 */
function isUnsentMessage({ trial, serial, differences }: Mismatch): boolean {
  const { experiment, actors, changes } = trial;
  const fault = faultOf(experiment);
  const sender = fault?.loses && actors[fault.actor];
  if (sender === undefined || !isRequest(sender) || sender.outcome === 'ok') return false;
  const ids = changes.flatMap(({ key, before, after }) => key.map((column) => String((after ?? before)![column])));
  const isAmount = (value: unknown): boolean => NUMBER.test(String(value)) && !ids.includes(String(value));
  const movesMoney = ({ table, expected }: Difference): boolean =>
    isPayment(table) ||
    (hasDebit(changes) && leavesIn(expected!.change.after, '', trial).some(({ value }) => isAmount(value)));
  const isMessage = (one: Difference): boolean =>
    one.damage === 'missing-row' && isEffect(one.table) && !movesMoney(one);
  // The accesses of a request include its lost call, so they prove its writes only if the fault lost a reply.
  const hasDoneItsPart =
    fault!.loses === 'reply' && sameValue(storeWritesOf(sender), storeWritesOf(serial.actors.find(isRequest)));
  const jobTables = serial.actors.filter(isJob).flatMap(({ accesses }) => accesses.flatMap(({ writes }) => writes));
  const isRecordOfJob = ({ table, column, damage, expected }: Difference): boolean =>
    includes(jobTables, table) &&
    (column === undefined
      ? table.startsWith(JOBS) && damage === 'missing-row'
      : !NUMBER.test(cellAfter(expected!, column).shape));
  return (
    differences.some(isMessage) && differences.every((one) => isMessage(one) || (hasDoneItsPart && isRecordOfJob(one)))
  );
}

/** The writes of an actor, other than to a job queue. */
function storeWritesOf(actor: FinishedActor | undefined): readonly TableAccess[] {
  return (
    actor?.accesses.filter(({ writes }) => writes.length > 0 && !writes.some((table) => table.startsWith(JOBS))) ?? []
  );
}

/** Whether an amount left a column, and did not arrive in another of its rows. A decrease of one is only a count. */
function hasDebit(changes: readonly RowChange[]): boolean {
  const totals = new Map<string, number>();
  for (const { table, before, after } of changes)
    for (const [column, value] of Object.entries(after ?? {})) {
      const place = `${table}.${column}`;
      totals.set(place, (totals.get(place) ?? 0) + (Number(before?.[column] ?? 0) - Number(value) || 0));
    }
  return [...totals.values()].map((total) => Number(total.toPrecision(12))).some((total) => total > 0 && total !== 1);
}

/**
 * Whether a retry merely drew the next number from a counter, as it would from a sequence. Each differing value must be
 * higher by one, the number must label a new row, and nothing may read the counter or put a limit on it.
 */
function isSkippedNumber({ trial, differences }: Mismatch, runs: SerialRuns): boolean {
  const fault = faultOf(trial.experiment);
  const lost = trial.calls?.find(({ fate }) => fate === 'lost' || fate === 'reply-lost');
  if (fault === undefined || lost === undefined || !differences.every(isNextNumber)) return false;
  const log = new CallLog(trial.calls!);
  const kept = [...log.writesOf(lost.actor), ...(lost.fate === 'reply-lost' ? [lost] : [])]
    .filter(({ turn }) => turn <= lost.turn)
    .flatMap(({ writes }) => writes);
  const counters = inData(differences).filter(({ table }) => includes(kept, table));
  const labels = inData(differences).filter((one) => !counters.includes(one));
  if (counters.length !== 1 || labels.length === 0 || labels.some(({ actual }) => actual!.identity)) return false;
  const { table } = counters[0]!;
  const isRead = ({ accesses }: FinishedActor): boolean =>
    accesses.some(({ reads, writes }) => includes(reads, table) && !includes(writes, table));
  const isLimited = trial.calls!.some((call) => includes(call.writes, table) && checksOldValue(call));
  return !isLimited && !runs.plainRuns.some(({ actors }) => actors.some(isRead));
}

function isNextNumber({ column, actual, expected }: Difference): boolean {
  if (column === undefined) return false;
  const [ones, others] = [actual!, expected!].map((row) => cellAfter(row, column).shape.split(/(\d+)/));
  const isSameOrNext = (part: string, i: number): boolean =>
    part === others![i] || (i % 2 === 1 && Number(part) === Number(others![i]) + 1);
  return ones!.length === others!.length && ones!.every(isSameOrNext);
}

const declarations = new WeakMap<Trial, Trial>();

/** The trial as it would be if its losers had thrown `Refused`. Undefined if it has none. */
export function withRefusals(trial: Trial, runs: SerialRuns): Trial | undefined {
  const losers = losersOf(trial, runs);
  if (losers.length === 0) return undefined;
  const declare = (actor: FinishedActor): FinishedActor => {
    if (!isRequest(actor) || !losers.includes(actor)) return actor;
    const { status: _, ...rest } = actor;
    return { ...rest, outcome: 'refused' };
  };
  if (!declarations.has(trial)) declarations.set(trial, { ...trial, actors: trial.actors.map(declare) });
  return declarations.get(trial);
}

/** The requests of a race that gave up without changing anything, and whose reply may be saying so. */
function losersOf(trial: Trial, runs: SerialRuns): readonly Reply[] {
  if (trial.experiment.kind !== 'race' || trial.calls === undefined) return [];
  const successes = runs.plainRuns.flatMap((run) =>
    [...runs.outcomeOf(run).replies].filter(([reply]) => reply.outcome === 'ok' && (reply as FinishedActor).hasWritten),
  );
  // A message may go on with data, so only its first word counts.
  const gistOf = ([column, json]: Fact): string => `${column} ${json.split(' ')[0]}`;
  const usual = new Set(successes.flatMap(([, row]) => factsIn(row)).map(gistOf));
  const stored = JSON.stringify([trial.changes, trial.calls.map(({ reply }) => reply?.text)]).replaceAll('\\', '');
  // A refusal has a flag or a text that no successful write returns, and that is not stored data.
  const isOwnWord = ([column, value]: Fact): boolean =>
    !usual.has(gistOf([column, value])) &&
    !stored.includes(value.startsWith('"') ? value.slice(1, -1) : `"${column.split('.').at(-1)}":${value}`);
  return [...runs.outcomeOf(trial).replies].flatMap(([reply, row]) => {
    const own = successes
      .filter(([{ operation }]) => operation === reply.operation)
      .map(([, one]) => factsIn(one).map(String));
    if (isGet(reply) || own.length === 0) return [];
    const flags = own[0]!.filter((fact) => fact.endsWith(',true') && own.every((facts) => facts.includes(fact)));
    const claimsSuccess = factsIn(row).some((fact) => flags.includes(String(fact)));
    const hasGivenUp =
      reply.outcome === 'ok'
        ? hasKeptOut(reply as FinishedActor, trial, runs) && !claimsSuccess && factsIn(row).some(isOwnWord)
        : isVagueRefusal(reply);
    return hasGivenUp ? [reply] : [];
  });
}

/** Whether the calls show that an actor changed no data. It may have taken a lock, or rolled its writes back. */
function hasKeptOut(actor: FinishedActor, { actors, calls = [] }: Trial, { changedTables }: SerialRuns): boolean {
  if (!actor.hasWritten) return true;
  const own = calls.filter((call) => actors[call.actor] === actor && call.kind === 'write');
  const log = new CallLog(calls);
  const isHarmless = (call: TrialCall): boolean =>
    isDenied(call) ||
    (!call.isGuessed && log.commitOf(call) < 0) ||
    (call.writes.length > 0 && call.writes.every((table) => !includes([...changedTables], table)));
  return !actor.hasEffects && own.length > 0 && own.every(isHarmless);
}

type Fact = readonly [column: string, json: string];

/** The flags and the constant texts of a reply. Numbers and generated values, such as a token, say nothing. */
function factsIn({ cells }: MaskedRow): readonly Fact[] {
  return [...(cells ?? [])].flatMap(([column, { shape, generated, measures }]): readonly Fact[] =>
    generated.length + measures.length === 0 && /^(true|false|".*\p{L}.*")$/u.test(shape) ? [[column, shape]] : [],
  );
}
