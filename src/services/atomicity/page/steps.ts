// Formats a trial's calls for reports and the console.
import { shortText } from '../../../report/html/case/short-sql.ts';
import { mainDifferences } from '../checker/causes.ts';
import { differingTables, inData } from '../checker/differences.ts';
import { nameActor } from '../checker/experiment.ts';
import type { Finding } from '../checker/findings.ts';
import type { Trial, TrialCall } from '../checker/trial.ts';

/**
 * One row of a report: a call that is relevant to the finding, or consecutive irrelevant calls by one actor, collapsed
 * together.
 */
export interface CallRow {
  readonly actor: number;
  readonly calls: readonly TrialCall[];
  readonly isRelevant: boolean;
}

const FATES: Readonly<Record<NonNullable<TrialCall['fate']>, string>> = {
  held: 'held until here',
  slow: 'this call was slow',
  'held-halfway': 'this statement was paused halfway, in the database',
  'reply-held': 'this reply was delayed',
  blocked: 'blocked until here',
  lost: 'connection lost before this call',
  'reply-lost': 'connection lost before this reply',
};

/** The note shown next to a call that the experiment disturbed. */
export function describeFate({ fate, retryId }: TrialCall): string | undefined {
  return fate === 'lost' && retryId !== undefined
    ? `${FATES.lost}, and before the driver's retry`
    : fate && FATES[fate];
}

export const GUESSED = 'its sender is uncertain';

const MAX_UNFOLDED_CALLS = 14;
/** The stylesheet has room for this many bars side by side. */
const MAX_LANES = 3;

/** `A` for the first actor of a trial. */
export function letterOf(actor: number): string {
  return String.fromCodePoint(0x41 + actor);
}

/** The positions of the actors that a report shows: all but the jobs that never appeared. */
export function shownActors({ actors, calls = [] }: Trial): readonly number[] {
  return actors.flatMap((one, i) => ('outcome' in one || calls.some(({ actor }) => actor === i) ? [i] : []));
}

/** Such as `B: job of pay`, or `B: pay, retried`. */
export function actorTitle({ actors, experiment }: Trial, position: number): string {
  const actor = actors[position]!;
  const isRetry = position >= experiment.actors.length && 'outcome' in actor;
  return `${letterOf(position)}: ${nameActor(actor, actors)}${isRetry ? ', retried' : ''}`;
}

/** The relevant calls as lines of text, each with its actor, its reply and its source. */
export function callLines(finding: Finding): readonly string[] {
  return callRowsOf(finding).flatMap(({ actor, calls, isRelevant }) =>
    (isRelevant ? calls : []).map((call) => {
      const remarks = [describeFate(call), call.isGuessed && GUESSED, call.source].filter(Boolean);
      const reply = call.reply && !isEcho(call) ? ` → ${call.reply.labelledText ?? call.reply.text}` : '';
      return `${letterOf(actor)}  ${shortText(call)}${reply}${remarks.map((text) => ` (${text})`).join('')}`;
    }),
  );
}

/** Whether a reply merely echoes its command, like the reply to COMMIT. */
export function isEcho({ kind, text, reply }: TrialCall): boolean {
  return kind !== 'read' && kind !== 'write' && [text.toUpperCase(), 'OK'].includes(reply?.text ?? '');
}

/** The calls in the order of execution. */
export function callRowsOf(finding: Finding): readonly CallRow[] {
  const { calls = [] } = finding.trial;
  const relevant = new Set(calls.length <= MAX_UNFOLDED_CALLS ? calls : relevantCalls(finding));
  const steps: (CallRow & { readonly calls: TrialCall[] })[] = [];
  for (const call of calls) {
    const last = steps.at(-1);
    const isRelevant = relevant.has(call);
    if (!isRelevant && last?.isRelevant === false && last.actor === call.actor) last.calls.push(call);
    else steps.push({ actor: call.actor, calls: [call], isRelevant });
  }
  return steps;
}

/** The extent of a transaction, in steps. Transactions that are open at the same time have different lanes. */
export interface TransactionBar {
  readonly first: number;
  readonly last: number;
  readonly lane: number;
}

/** One bar for each transaction of an actor. A transaction that is collapsed into a single step gets none. */
export function barsOf(steps: readonly CallRow[], actor: number): readonly TransactionBar[] {
  const members = steps.flatMap((step, at) =>
    step.actor === actor
      ? step.calls.flatMap(({ transaction }) => (transaction === undefined ? [] : [{ transaction, at }]))
      : [],
  );
  const bars: TransactionBar[] = [];
  for (const own of Map.groupBy(members, ({ transaction }) => transaction).values()) {
    const [first, last] = [own[0]!.at, own.at(-1)!.at];
    if (first === last && !steps[first]!.isRelevant) continue;
    const taken = new Set(bars.filter((bar) => bar.last >= first).map((bar) => bar.lane));
    let lane = 0;
    while (taken.has(lane) && lane < MAX_LANES - 1) lane++;
    bars.push({ first, last, lane });
  }
  return bars;
}

/**
 * Selects the calls that prove the anomaly. If there is no proof, selects the writes to the tables that differ, and the
 * reads that may have led to those writes.
 */
function relevantCalls(finding: Finding): readonly TrialCall[] {
  const {
    trial: { calls = [] },
    diagnosis,
  } = finding;
  const differing = differingTables(mainDifferences(finding)).map((table) => table.toLowerCase());
  const isAboutReplies = inData(finding.differences).length === 0;
  const allWrites = calls.filter(({ kind }) => kind === 'write');
  const writes = [...Map.groupBy(allWrites, ({ actor }) => actor).values()].flatMap((own) => {
    const direct = own.filter((call) => call.writes.some((table) => differing.includes(table.toLowerCase())));
    return direct.length > 0 ? direct : own;
  });
  const leadsToWrite = ({ kind, actor, reads }: TrialCall, at: number): boolean =>
    kind === 'read' &&
    (isAboutReplies || writes.some((write) => write.actor === actor && calls.indexOf(write) > at)) &&
    writes.some((write) => write.writes.some((table) => reads.includes(table)));
  const main = [
    ...(diagnosis.calls.length > 1 ? diagnosis.calls : [...writes, ...calls.filter(leadsToWrite)]),
    ...calls.filter(({ fate, locks, reply }) => (fate ?? locks ?? reply?.isError) !== undefined),
  ];
  const isBoundary = ({ kind, transaction }: TrialCall): boolean =>
    ['begin', 'commit', 'rollback'].includes(kind) && main.some((call) => call.transaction === transaction);
  return [...main, ...calls.filter(isBoundary)];
}
