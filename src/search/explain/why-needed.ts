// Finds out why shrinking could not remove an operation or a fault.
import type { Plan } from '../../definition/plan.ts';
import type { Run } from '../../definition/run.ts';
import type { System } from '../../definition/systems/system.ts';
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { listText } from '../../history/text/plain-text.ts';
import type { IsCited } from '../../history/text/vocabulary.ts';
import { Wording } from '../../history/text/wording.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import { simulate } from '../plans/run-plan.ts';
import { showsFailure } from '../shrink/probe.ts';
import type { Signature } from '../shrink/signature.ts';

/** A failing run with a trace, and what its anomaly cites. */
interface Failure {
  readonly run: Pick<Run, 'history' | 'invokedAt' | 'trace'>;
  readonly signature: Signature;
  /** Invocations and observations. */
  readonly cited: readonly Operation[];
  readonly isCited: IsCited;
}

/** Says in a sentence what changes if the failing plan is reduced to `without`; undefined if nothing cited does. */
export function whyNeeded(system: System, failure: Failure, without: Plan): string | undefined {
  const { signature } = failure;
  let other: Run;
  try {
    other = simulate(system, without, { trace: true });
    if (showsFailure(system, other, signature))
      return 'The run also fails without it, but shrinking could not show that the same bug is to blame.';
  } catch {
    return 'Without it, the model or its check throws an error.';
  }
  const change = firstChange(failure, other, new Wording(other.history.operations, system.claim));
  return change && `In the run without it, ${change}.`;
}

/** How `other` differs in a cited operation or observation. */
function firstChange({ run, cited, isCited }: Failure, other: Run, wording: Wording): string | undefined {
  const operationChange = (id: number): string | undefined => {
    const [before, after] = [invocationOf(run, id), invocationOf(other, id)];
    if (before === undefined || after === undefined) return undefined;
    const client = wording.client(after.invoke.process);
    const [reached, reachedNow] = [serversReached(run, before), serversReached(other, after)];
    const added = listText(reachedNow.filter((server) => !reached.includes(server)));
    const missed = listText(reached.filter((server) => !reachedNow.includes(server)));
    const route =
      added && missed
        ? `reached ${added} instead of ${missed}`
        : added
          ? `also reached ${added}`
          : missed && `did not reach ${missed}`;
    if (route !== '') return `${client}'s ${wording.noun(after.invoke)} ${route}`;
    const outcome = wording.operation(after);
    return outcome === wording.operation(before) ? undefined : `${client}'s ${outcome}`;
  };
  const observationChange = (entry: Operation): string | undefined => {
    const [twin, another] = other.history
      .observations(entry.f)
      .filter(({ process, time }) => process === entry.process && time === entry.time);
    // If a server reports several things at once, we can't tell which one corresponds to the entry.
    if (twin === undefined || another !== undefined) return undefined;
    const text = wording.observation(twin, isCited);
    return text === wording.observation(entry, isCited) ? undefined : `${entry.process} ${text}`;
  };
  const idAt = new Map([...run.invokedAt].map(([id, index]) => [index, id]));
  return cited
    .map((entry) => (idAt.has(entry.index) ? operationChange(idAt.get(entry.index)!) : observationChange(entry)))
    .find((change) => change !== undefined);
}

function invocationOf({ history, invokedAt }: Failure['run'], id: number): Invocation | undefined {
  return history.invocations.find(({ invoke }) => invoke.index === invokedAt.get(id));
}

/** The nodes, other than its client, that receive a message on behalf of an operation before it completes. */
function serversReached({ trace }: Failure['run'], { invoke, completion }: Invocation): readonly string[] {
  const endMicros = (completion?.time ?? Infinity) / NANOS_PER_MICRO;
  const sent = trace!.messages.filter(
    ({ operation, sentMicros }) => operation === invoke.index && sentMicros <= endMicros,
  );
  const received = sent.filter(({ to, arrivals }) => to !== sent[0]!.from && arrivals.some(({ isLost }) => !isLost));
  return [...new Set(received.map(({ to }) => to))].sort();
}
