// Races right after a restart, while the service fills its caches.
import { type Experiment, inOrder } from '../checker/experiment.ts';
import { repliesOf } from '../checker/trial.ts';
import { pointOf } from '../experiments/data-call.ts';
import type { Experimenter } from '../experiments/experimenter.ts';
import { type Operation, requestOf } from './operations.ts';

/** Races that preempt an operation at a call it makes only after startup. Races against itself come first. */
export async function coldRacesOf(
  experimenter: Experimenter,
  operation: Operation,
  all: readonly Operation[],
): Promise<readonly Experiment[]> {
  const request = requestOf(operation.name, 0);
  const { trial, runs } = await experimenter.observe({ ...inOrder(request), isCold: true });
  if (repliesOf(trial)[0]!.outcome !== repliesOf(operation.alone.trial)[0]!.outcome) {
    experimenter.untested.add(`cold starts of ${operation.name}, which ends differently after a restart`);
    return [];
  }
  const calls = runs[0]!.calls.filter(
    ({ name, occurrence }) => occurrence === 0 && !operation.calls.some((one) => one.name === name),
  );
  return [...new Set([operation, ...all])].flatMap(({ name }) =>
    calls.map((call): Experiment => ({
      kind: 'race',
      // Both requests must run on the same host, so that they share memory.
      actors: [request, { ...requestOf(name, 1), instance: 0 }],
      subjects: [0, 1],
      steps: [{ actor: 0, until: pointOf(call) }, { actor: 1 }],
      isCold: true,
    })),
  );
}
