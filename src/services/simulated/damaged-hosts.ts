import { type FaultKind, findFault, isDiskDamage } from '../../nemesis/faults/catalogue.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { describeAbandoned } from '../definition/nodes/role-life.ts';

/** Whether a fault has destroyed durable data of a host. Refusing to start is then a correct reaction. */
export function isDamaged({ recorder }: Simulation, host: string): boolean {
  return recorder.operations.some(({ process, f, value }) => {
    const kind = f.replace(/^start-/, '');
    if (process !== 'nemesis' || findFault(kind) === undefined || !isDiskDamage(kind as FaultKind)) return false;
    return (value as { targets: readonly string[] }).targets.includes(host);
  });
}

/** Turns a host off, and sends its clients to another one, as an operator would. */
export function replaceHost(simulation: Simulation, host: string, substitute: string): void {
  const { substitutes, recorder } = simulation;
  simulation.crash(simulation.nodeNamed(host));
  for (const [replaced, current] of substitutes) if (current === host) substitutes.set(replaced, substitute);
  substitutes.set(host, substitute);
  recorder.observe('nemesis', 'caveats', [describeAbandoned(host)]);
}
