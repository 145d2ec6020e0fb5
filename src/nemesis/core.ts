import { groupBy } from '../support/group-by.ts';
import type { Topology } from '../simulation/topology.ts';
import type { Random } from '../workloads/random.ts';
import type { FaultField } from './draw-fault.ts';
import { definitionOf, type Fault, type FaultKind } from './faults/catalogue.ts';
import type { Effect } from './targets.ts';
import type { Grudge } from './partition-shapes.ts';

/**
 * The kinds of permanent faults for servers outside the core (the servers that heal). Each kind must take a server
 * completely out of service. A server that was merely slow could stay leader forever, and make the core miss the
 * claim's deadlines.
 */
const LASTING = ['crash', 'pause', 'partition'] as const satisfies readonly FaultKind[];
const FIRST_ID = 900_000;
/** Offset between the id of a fault and the id of its permanent part. */
const STAYING = 1_000_000;

/** Picks a random majority of each quorum's voters that contains `include`, and adds all non-voters. */
export function drawMajority(random: Random, { servers }: Topology, include: string | undefined): readonly string[] {
  const quorums = groupBy(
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

/** Generates one permanent fault for each server outside the core. Each begins before the heal. */
export function drawLastingFaults(
  random: Random,
  core: readonly string[],
  { faultModel, topology, healMicros }: FaultField,
): readonly Fault[] {
  const names = topology.servers.map(({ name }) => name);
  const allowed = LASTING.filter((kind) => faultModel.faults.includes(kind));
  if (allowed.length === 0) return [];
  return names
    .filter((name) => !core.includes(name))
    .map((name, i): Fault => {
      const kind = random.pick(allowed);
      const atMicros = random.between(healMicros >> 1, healMicros - 1);
      const interval = { id: FIRST_ID + i, atMicros, durationMicros: healMicros };
      const targets = [name];
      switch (kind) {
        case 'crash':
        case 'pause':
          return { kind, ...interval, targets };
        case 'partition': {
          const others = names.filter((other) => other !== name);
          const grudge = { [name]: others, ...Object.fromEntries(others.map((other) => [other, [name]])) };
          return { kind, ...interval, shape: 'random-node', grudge };
        }
      }
    });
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
