// Differences that are real, but that a correct service may have. They are shown, and fail a test only on request.
import { isEffect, isPayment } from '../../history/effects.ts';
import { CallLog, includes, isDenied } from './call-log.ts';
import { type Difference, inData } from './differences.ts';
import { isVagueRefusal } from './exceptions.ts';
import { faultOf, isRequest } from './experiment.ts';
import { cellAfter, type MaskedRow } from './outcome.ts';
import type { Comparison, Specification } from './specification.ts';
import { type FinishedActor, isGet, type Reply, type RowChange, type Trial, type TrialCall } from './trial.ts';
import { leavesIn } from './values.ts';

export interface Warning {
  readonly name: string;
  /** Whether the warning accounts for all the differences of a comparison. */
  covers(comparison: Comparison, specification: Specification): boolean;
  /** What the user can do about it. */
  advise(comparison: Comparison, specification: Specification): string;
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
    covers({ trial }, specification) {
      const declared = withRefusals(trial, specification);
      return declared !== undefined && specification.compare(declared)?.differences.length === 0;
    },
    advise({ trial }, specification) {
      const { operation, outcome, status } = losersOf(trial, specification)[0]!;
      return outcome === 'ok'
        ? `If this reply tells the client to try again, make ${operation} throw new Refused() when it gets it.`
        : `If this reply tells the client to try again, send ${operation} with { refusals: { ${status}: 'conflict' } }.`;
    },
  },
];

/**
 * A store and a message cannot be committed together. So if a request is cut off after its commit, and says so, the
 * message is lost in every service without an outbox.
 */
function isUnsentMessage({ trial, differences }: Comparison): boolean {
  const { experiment, actors, changes } = trial;
  const fault = faultOf(experiment);
  const sender = fault?.loses && actors[fault.actor];
  if (sender === undefined || !isRequest(sender) || sender.outcome === 'ok') return false;
  const debits = debitsIn(changes);
  const movesMoney = ({ table, expected }: Difference): boolean =>
    isPayment(table) || leavesIn(expected!.change.after, '', trial).some(({ value }) => debits.includes(Number(value)));
  return differences.every((one) => one.damage === 'missing-row' && isEffect(one.table) && !movesMoney(one));
}

/** The amounts that left a column, and did not arrive in another of its rows. A decrease of one is only a count. */
function debitsIn(changes: readonly RowChange[]): readonly number[] {
  const totals = new Map<string, number>();
  for (const { table, before, after } of changes)
    for (const [column, value] of Object.entries(after ?? {})) {
      const place = `${table}.${column}`;
      totals.set(place, (totals.get(place) ?? 0) + (Number(before?.[column] ?? 0) - Number(value) || 0));
    }
  return [...totals.values()].map((total) => Number(total.toPrecision(12))).filter((total) => total > 0 && total !== 1);
}

/**
 * Whether a retry merely drew the next number from a counter, as it would from a sequence. Each differing value must be
 * higher by one, the number must label a new row, and no other actor may ever read the counter.
 */
function isSkippedNumber({ trial, differences }: Comparison, specification: Specification): boolean {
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
  const onlyReads = ({ accesses }: FinishedActor): boolean =>
    accesses.some(({ reads }) => includes(reads, counters[0]!.table)) &&
    !accesses.some(({ writes }) => includes(writes, counters[0]!.table));
  return !specification.plainRuns.some(({ actors }) => actors.some(onlyReads));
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
export function withRefusals(trial: Trial, specification: Specification): Trial | undefined {
  const losers = losersOf(trial, specification);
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
function losersOf(trial: Trial, specification: Specification): readonly Reply[] {
  if (trial.experiment.kind !== 'race' || trial.calls === undefined) return [];
  const successes = specification.plainRuns.flatMap((run) =>
    [...specification.outcomeOf(run).replies].filter(
      ([reply]) => reply.outcome === 'ok' && (reply as FinishedActor).hasWritten,
    ),
  );
  const usual = new Set(successes.flatMap(([, row]) => factsIn(row)).map((fact) => fact.join()));
  const stored = JSON.stringify([trial.changes, trial.calls.map(({ reply }) => reply?.text)]).replaceAll('\\', '');
  // A refusal has a flag or a text that no successful write returns, and that is not stored data.
  const isOwnWord = ([column, value]: Fact): boolean =>
    !usual.has([column, value].join()) &&
    !stored.includes(value.startsWith('"') ? value.slice(1, -1) : `"${column.split('.').at(-1)}":${value}`);
  return [...specification.outcomeOf(trial).replies].flatMap(([reply, row]) => {
    if (isGet(reply) || !successes.some(([{ operation }]) => operation === reply.operation)) return [];
    const hasGivenUp =
      reply.outcome === 'ok'
        ? hasKeptOut(reply as FinishedActor, trial, specification) && factsIn(row).some(isOwnWord)
        : isVagueRefusal(reply);
    return hasGivenUp ? [reply] : [];
  });
}

/** Whether the calls show that an actor changed no data. It may have taken a lock, or rolled its writes back. */
function hasKeptOut(actor: FinishedActor, { actors, calls = [] }: Trial, { changedTables }: Specification): boolean {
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
