import { stagger } from '../../../workloads/combinators.ts';
import type { PlannedOperation } from '../../../workloads/planned-operation.ts';
import type { Random } from '../../../workloads/random.ts';
import type { OperationGenerator } from '../../../workloads/workload.ts';

/** The load of a run. */
interface Load {
  /** The number of operations before the final ones: `--rate` times `--time-limit`. */
  readonly count: number;
  readonly durationMicros: number;
  /** The number of clients that perform regular operations. Any other clients perform only final operations. */
  readonly concurrency: number;
}

/**
 * The percentage of operations that start together with the previous one. Nodes answer instantly in virtual time, so
 * operations would otherwise never overlap.
 */
const BURST_PERCENT = 50;

/**
 * Spreads operations over a duration and over random clients, and adds the final operations of every client. A client
 * that has fallen behind its schedule catches up without pauses.
 */
export function scheduleOperations(
  generator: OperationGenerator,
  random: Random,
  clients: readonly { readonly name: string }[],
  { count, durationMicros, concurrency }: Load,
): readonly PlannedOperation[] {
  const pace = { burstPercent: BURST_PERCENT, burstMicros: 1, spreadMicros: 1_000_000 };
  // Generate random gaps and scale them to fill the duration exactly, leaving room for one more gap after the last
  // operation.
  const gaps = Array.from({ length: count }, () => stagger(random, pace));
  const scale = durationMicros / gaps.reduce((sum, gap) => sum + gap, pace.spreadMicros / 2);
  let position = 0;
  const chaos = gaps.map((gap, id): PlannedOperation => {
    const client = random.below(Math.min(concurrency, clients.length));
    const earliestMicros = Math.floor((position += gap) * scale);
    const [f, value] = generator.next(id, client);
    return { id, client: clients[client]!.name, phase: 'chaos', thinkMicros: 0, earliestMicros, f, value };
  });
  const final = clients
    .flatMap(({ name: client }, i) => generator.final(i).map(([f, value]) => ({ client, f, value })))
    .map((operation, i): PlannedOperation => ({ id: count + i, phase: 'final', thinkMicros: 0, ...operation }));
  return [...chaos, ...final];
}
