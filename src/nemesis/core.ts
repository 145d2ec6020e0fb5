import type { Topology } from '../simulation/topology.ts';
import type { Random } from '../workloads/random.ts';
import { definitionOf, type Fault } from './faults/catalogue.ts';
import type { Effect } from './targets.ts';
import type { Grudge } from './partition-shapes.ts';

/** Offset between the id of a fault and the id of its permanent part. */
const STAYING = 1_000_000;

/** Picks a random majority of each quorum's voters that contains `include`, and adds all non-voters. */
export function drawMajority(random: Random, { servers }: Topology, include: string | undefined): readonly string[] {
  const quorums = Map.groupBy(
    servers.filter(({ votes }) => votes),
    ({ quorum }) => quorum,
  );
  const chosen = [...quorums.values()].flatMap((voters) => {
    const first = voters.filter(({ name }) => name === include);
    const others = random.shuffle(voters.filter(({ name }) => name !== include));
    return [...first, ...others].slice(0, (voters.length >> 1) + 1);
  });
  return servers.filter((server) => !server.votes || chosen.includes(server)).map(({ name }) => name);
}

/**
 * Returns the part of a fault that persists when only the core heals, or undefined if nothing does. Servers outside the
 * core stay down or paused, and a link stays cut unless both of its ends are in the core.
 * @param resolved the targets or links that the fault resolved to when it began
 */
export function outsideCore(fault: Fault, resolved: Effect['resolved'], core: ReadonlySet<string>): Fault | undefined {
  const id = STAYING + fault.id;
  if (fault.kind === 'partition') {
    const grudge = cutsOutside(resolved['grudge'] as Grudge, core);
    return Object.keys(grudge).length === 0 ? undefined : { ...fault, id, shape: 'halves', grudge };
  }
  const serverState = resolved['serverState'] ?? definitionOf(fault.kind).serverState;
  const targets = (resolved['targets'] as readonly string[]).filter((name) => !core.has(name));
  if (targets.length === 0 || (serverState !== 'down' && serverState !== 'paused')) return undefined;
  const { atMicros, durationMicros } = fault;
  return { kind: serverState === 'down' ? 'crash' : 'pause', id, atMicros, durationMicros, targets };
}

function cutsOutside(grudge: Grudge, core: ReadonlySet<string>): Grudge {
  return Object.fromEntries(
    Object.entries(grudge).flatMap(([to, unheard]) => {
      const cut = unheard.filter((from) => !core.has(to) || !core.has(from));
      return cut.length === 0 ? [] : [[to, cut] as const];
    }),
  );
}
