// Works out from the trials what should have been raced. It shares no code with the search, so it can catch its gaps.
import { sameValue } from '../../../history/canonical.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import type { CopyAnalysis } from './analysis.ts';
import { includes } from './call-log.ts';
import { claimOf } from './claims.ts';
import { coveredBy } from './combinations.ts';
import {
  type Experiment,
  faultOf,
  isJob,
  isRequest,
  kindOf,
  nameActor,
  nameExperiment,
  operationsOf,
  waitMillisOf,
} from './experiment.ts';
import { areAlike } from './masks.ts';
import { cellAfter, type MaskedRow } from './outcome.ts';
import { type FinishedActor, hasChangedData, isComparable, isGet, type TableAccess, type Trial } from './trial.ts';

const MAX_TEXT_LENGTH = 100;

/** Returns a message, with advice, for each pair of conflicting actors that was not raced. */
export function describeUnraced(analysis: CopyAnalysis): readonly string[] {
  const { scope, specification, compared, trials } = analysis;
  const uncompared = [...trials.keys()]
    .filter((trial) => isComparable(trial) && specification.ordersOf(trial).length === 0)
    .map(
      ({ experiment }) =>
        `${nameExperiment(experiment)} has no serial order because its jobs share a connection. Give each job its own connection`,
    );
  if (scope.isCase) return uncompared;
  const raced = new Set(compared.flatMap(({ trial }) => racedPairsOf(trial)));
  // Ignore serial runs after the first fault: they exist only to judge faults, and the service may not have recovered.
  const firstFault =
    [...trials].find(([{ experiment }]) => faultOf(experiment) ?? experiment.isCold ?? waitMillisOf(experiment))?.[1] ??
    Infinity;
  const runsOf = (order: Experiment): readonly Trial[] =>
    specification.runsOf(order).filter((run) => trials.get(run)! < firstFault);
  const orders = specification.orders.filter(
    (order) => runsOf(order).length > 0 && order.steps.every(({ until }) => !until),
  );
  const runs = orders.map((order) => usualActorsOf(runsOf(order)));
  const unraced = new Map<string, string>();
  const isOwn = coveredBy([scope]);
  const namesOf = (actors: readonly FinishedActor[]): readonly string[] => actors.filter(isRequest).map(kindOf).sort();
  const alone = runs.filter((actors) => namesOf(actors).length === 1);
  // Races within one operation's own work are left to the copy that tests that operation alone.
  for (const actors of alone.filter((own) => !isOwn(namesOf(own))))
    for (const [i, one] of actors.entries()) for (const other of actors.slice(0, i)) raced.add(pairOf(one, other));
  for (const actors of runs.filter((own) => isOwn(namesOf(own))))
    for (const one of actors)
      for (const other of actors)
        if (needsRace(one, other) && !raced.has(pairOf(one, other)))
          unraced.set(pairOf(one, other), describePair([one, other].map((actor) => describeActor(actor, actors))));

  // The loop above misses conflicts between two operations that never ran together, so check those here.
  const together = new Set(orders.map((order) => operationsOf(order).join()));
  const accessesOf = (actors: readonly FinishedActor[]): readonly TableAccess[] =>
    actors.flatMap((actor) => (isRequest(actor) || actor.hasWritten ? actor.accesses : []));
  for (const ones of alone)
    for (const others of alone) {
      const names = namesOf([...ones, ...others]);
      if (isOwn(names) && !together.has(names.join()) && countConflicts(accessesOf(ones), accessesOf(others)) > 0)
        unraced.set(names.join(), describePair(names));
    }
  return [...uncompared, ...unraced.values(), ...describeRareJobs(analysis)];
}

/** Reports write operations that never change anything. They are probably being refused in the reply body. */
export function describeIdleOperations({ scope, trials, specification }: CopyAnalysis): readonly string[] {
  if (scope.isCase) return [];
  return scope.operations.flatMap((name) => {
    const successes = [...trials.keys()].flatMap((trial) =>
      trial.actors
        .filter(isRequest)
        .flatMap((reply) => (reply.operation === name && reply.outcome === 'ok' ? [{ trial, reply }] : [])),
    );
    const [first] = successes;
    if (first === undefined || scope.readers.includes(name) || isGet(first.reply)) return [];
    if (successes.some(({ trial, reply }) => hasChangedData(trial, reply))) return [];
    // If the reply depends on other operations, this operation is a read.
    const bodies = successes
      .filter(({ reply }) => reply.caller === first.reply.caller)
      .map(({ trial, reply }) => specification.outcomeOf(trial).replies.get(reply)!);
    if (bodies.some((body) => !isSameBody(body, bodies[0]!))) return [];
    const body = clipped(JSON.stringify(first.reply.body), MAX_TEXT_LENGTH);
    return [
      `${name} never changed anything, so it was not tested. Its reply was ${body}. Fix the request or, if it only reads, add it to "readers"`,
    ];
  });
}

function isSameBody(one: MaskedRow, other: MaskedRow): boolean {
  return [...one.columns, ...other.columns].every((name) => areAlike(cellAfter(one, name), cellAfter(other, name)));
}

/** The actors of an order's latest run, minus accesses that occur in only some runs, such as filling a cache. */
function usualActorsOf(runs: readonly Trial[]): readonly FinishedActor[] {
  return runs.at(-1)!.actors.map((actor, i) => {
    const twins = runs.flatMap(({ actors }) => (actors[i] && kindOf(actors[i]) === kindOf(actor) ? [actors[i]] : []));
    const isUsual = (access: TableAccess): boolean =>
      twins.every(({ accesses }) => accesses.some((one) => sameValue(one, access)));
    return { ...actor, accesses: actor.ranOnTimer ? [] : actor.accesses.filter(isUsual) };
  });
}

/** Whether the later actor could have run between two of the earlier actor's conflicting calls. */
function needsRace(earlier: FinishedActor, later: FinishedActor): boolean {
  if (!earlier.turns || !later.turns || earlier.turns[0] >= later.turns[0]) return false;
  const isConsequence = later.caller === earlier.caller && (later.readyTurn ?? -1) >= earlier.turns[1];
  if (isConsequence || !(earlier.hasWritten || later.hasWritten)) return false;
  return countConflicts(earlier.accesses, later.accesses) > 1;
}

function countConflicts(own: readonly TableAccess[], others: readonly TableAccess[]): number {
  const affects = ({ writes }: TableAccess, other: TableAccess): boolean =>
    writes.some((one) => [...other.reads, ...other.writes].some((two) => one === two || one === '*' || two === '*'));
  const conflicting = own.filter((one) => others.some((other) => affects(one, other) || affects(other, one)));
  return conflicting.reduce((sum, { count }) => sum + count, 0);
}

/** An actor counts as raced if it was due during a preemption, even if the service made it wait until afterwards. */
function racedPairsOf({ experiment, actors }: Trial): readonly string[] {
  const listed = experiment.kind === 'race' ? actors.slice(0, experiment.actors.length) : [];
  return listed.flatMap((held) =>
    listed.flatMap((other) =>
      other.turns && other.turns[0] > (held.heldTurn ?? Infinity) ? [pairOf(held, other)] : [],
    ),
  );
}

function pairOf(one: FinishedActor, other: FinishedActor): string {
  return [one, other].map(kindOf).sort().join('\n');
}

function describeActor(actor: FinishedActor, actors: readonly FinishedActor[]): string {
  return isJob(actor) ? `the ${nameActor(actor, actors)} (${clipped(actor.job, MAX_TEXT_LENGTH)})` : actor.operation;
}

function describePair([one, other]: readonly string[]): string {
  return `${one} and ${other} use the same data, but could not be raced. Make sure that each always makes the same calls for the same data, and shorten any sleep of more than two seconds`;
}

/** Reports jobs that ran too rarely to be raced. Ignores upkeep of a queue's own table, which cannot conflict. */
function describeRareJobs({ limits, trials, specification, untestedTimers = [] }: CopyAnalysis): readonly string[] {
  const claims = [...trials.keys()].flatMap((trial) => trial.actors.flatMap((_, i) => claimOf(trial, i)));
  const queues = claims.flatMap(({ skipsLocked, reads }) => (skipsLocked ? reads : [])).map((one) => one.toLowerCase());
  const changed = [...specification.changedTables].map((table) => table.toLowerCase());
  return limits!.rareJobs.flatMap(({ job, writes }) => {
    const table = writes
      .filter((one) => !includes(untestedTimers, one))
      .find((one) => one === '*' || (changed.includes(one) && !queues.includes(one)));
    if (table === undefined) return [];
    return [
      `background work that writes ${table === '*' ? 'unknown tables' : table} ran too rarely to be raced (${clipped(job, MAX_TEXT_LENGTH)}). Set "repairMillis" higher than the interval between its runs or, if a request triggers the work, shorten its delay. To leave it untested, add '${table}' to "untestedTimers"`,
    ];
  });
}
