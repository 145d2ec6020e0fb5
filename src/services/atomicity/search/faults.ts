// The schedules in which one call is lost or slow.
import { includes } from '../checker/call-log.ts';
import { claimOf } from '../checker/claims.ts';
import {
  type Experiment,
  inOrder,
  isJob,
  isRequest,
  kindOf,
  plainActor,
  type ScheduleStep,
} from '../checker/experiment.ts';
import { callPointOf, type DataCall, isDurable, isSamePoint, mayWrite } from '../experiments/data-call.ts';
import type { Experimenter } from '../experiments/experimenter.ts';
import { LEASE_MILLIS } from '../experiments/timing.ts';
import type { TrialResult } from '../scheduler/trial-run.ts';
import type { ObservedOperation } from './operations.ts';
import { sequenceOf, workersAmong } from './race-pairs.ts';
import { MAX_OCCURRENCES, type RaceOptions } from './races.ts';

type Fault = Omit<ScheduleStep, 'actor' | 'until'> & Pick<Experiment, 'repairMillis' | 'checksOnlyRepeats'>;

/** The faults at each call of an operation's request and jobs. */
export function callFaultsOf(
  experimenter: Experimenter,
  { alone }: ObservedOperation,
  options: RaceOptions,
): readonly Experiment[] {
  const { service, specification } = experimenter;
  const sequence = sequenceOf(alone);
  return sequence.flatMap((run, i) => {
    const { actor, calls } = run;
    const isRepeated = sequence.slice(0, i).some((one) => kindOf(one.actor) === kindOf(actor) && one.actor.hasWritten);
    if (isRepeated || (isJob(actor) && !actor.hasWritten)) return [];
    // As time passes, pollers change a ticking table by an amount that no serial order can reproduce.
    const usesIdleWrites = specification.tablesChangedWhileIdle.some((table) =>
      calls.some(({ reads, writes }) => includes([...reads, ...writes], table)),
    );
    if (usesIdleWrites)
      experimenter.untested.add(
        `slow calls beside the poller that keeps changing ${specification.tablesChangedWhileIdle.join(', ')}`,
      );
    const work = calls.slice(claimOf(alone.trial, alone.runs.indexOf(run)).length);
    // Give a half-finished job time to be retried, since the retry may repeat the finished part.
    const repairMillis = actor.hasEffects ? service.longestPeriodMillis : service.repairMillis;
    const retried = (fault: Fault): readonly Fault[] =>
      usesIdleWrites ? [{ ...fault, repairMillis, checksOnlyRepeats: true }, fault] : [{ ...fault, repairMillis }];
    const faultsAt = (call: DataCall): readonly Fault[] => {
      const isFinal = isDurable(call, calls) && !options.timestampWrites.has(call.name);
      const isOutside = !service.isStore(call.to);
      const delayMillis = isJob(actor) ? Math.max(LEASE_MILLIS, service.repairMillis) : service.slowRequestMillis;
      // Before its first call, a job holds no lock that would keep another worker from taking over.
      const isStart = isJob(actor) && call === work[0];
      // Another service handles a slow call even if the client gives up, so delay the reply rather than the call.
      const slow: Fault[] =
        (isFinal || isOutside || isStart) && work.includes(call) && !usesIdleWrites
          ? [{ delayMillis, ...(isOutside && { holdsReply: true }) }]
          : [];
      if (!mayWrite(call) && !isFinal) return slow;
      const lostReply: Fault[] = isFinal ? [{ loses: 'reply' }] : [];
      if (isRequest(actor)) return [{ loses: 'call' }, ...lostReply, ...slow];
      const isHalfway = work.some((one, i) => i < work.indexOf(call) && isDurable(one, calls));
      const lost: readonly Fault[] = isHalfway || actor.hasEffects ? retried({ loses: 'call' }) : [{ loses: 'call' }];
      const mayLoseClaim = slow.length > 0 && work.length < calls.length && !isHalfway;
      return [
        ...lost,
        ...lostReply.flatMap(retried),
        ...slow,
        ...(mayLoseClaim ? [{ delayMillis, loses: 'call' as const }] : []),
      ];
    };
    const { actors, steps } = inOrder(...workersAmong(sequence.slice(0, i)));
    // An effect may come before the claim is committed, or be lost along with the claim's reply.
    return (actor.hasEffects ? calls : work)
      .filter(({ occurrence }) => options.isExhaustive || occurrence < MAX_OCCURRENCES)
      .flatMap((call) =>
        faultsAt(call).map(({ repairMillis: millis, checksOnlyRepeats, ...fault }): Experiment => ({
          kind: 'interruption',
          actors: [...actors, plainActor(actor)],
          subjects: [actors.length],
          steps: [...steps, { actor: actors.length, until: callPointOf(call), ...fault }],
          ...(millis && { repairMillis: millis }),
          ...(checksOnlyRepeats && { checksOnlyRepeats }),
        })),
      );
  });
}

/** If a preempted actor's earlier write locked a request out, it may be a lease. Try a slow call that outlasts it. */
export function slowRacesAfter(
  { service, specification }: Experimenter,
  { trial, runs }: TrialResult,
): readonly Experiment[] {
  const { experiment } = trial;
  const step = experiment.steps.find(({ until }) => until)!;
  const { calls } = runs[step.actor]!;
  const at = calls.findIndex((call) => isSamePoint(call, step.until!));
  const other = runs[experiment.steps.at(-1)!.actor]!;
  const wasKeptOut = isRequest(other.actor) && (other.actor.outcome === 'refused' || other.waitedFor === 'memory');
  const usesIdleWrites = trial.changes.some(({ table }) => specification.tablesChangedWhileIdle.includes(table));
  if (!wasKeptOut || usesIdleWrites || !calls.slice(0, at).some((call) => isDurable(call, calls))) return [];
  const steps = experiment.steps.map((one) =>
    one === step ? { ...one, delayMillis: service.slowRequestMillis } : one,
  );
  return [{ ...experiment, steps }];
}
