import type { Plan } from '../../definition/plan.ts';
import { countOf, durationText } from '../../history/text/plain-text.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { SimulatedCluster } from './cluster.ts';

const EVENTS_PER_REPORT = 1_000;
/** A host is named if it has done this share of all the work, since it is then why the run is slow. */
const BUSY_SHARE = 0.75;

/** Reports now and then how far a run has come. */
export function reportProgress(
  { kernel }: Simulation,
  cluster: SimulatedCluster,
  plan: Plan,
  onStep: (step: string) => void,
): void {
  const running = `running seed ${plan.seed}, with ${countOf(plan.operations.length, 'operation')}`;
  const startMicros = kernel.nowMicros;
  let events = 0;
  onStep(running);
  kernel.watch(() => {
    if (++events % EVENTS_PER_REPORT !== 0) return;
    const work = Object.entries(cluster.work());
    const total = work.reduce((sum, [, micros]) => sum + micros, 0);
    const busy = work.length > 1 ? work.find(([, micros]) => micros > BUSY_SHARE * total) : undefined;
    const blame = busy === undefined ? '' : `; ${busy[0]} uses most of the CPU time`;
    onStep(`${running}: ${durationText(kernel.nowMicros - startMicros)} simulated${blame}`);
  });
}
