// The order of the lifelines, and the walls that partitions put between them.
import { compareNodes, type PartitionCut, nodesIn, type RunStep, type StepSequence } from './step.ts';

/** A partition, between two lifelines that it cuts off from each other. Any lifelines between those reach both. */
export interface Wall {
  readonly cut: PartitionCut;
  readonly left: string;
  readonly right: string;
  /** Set if all messages across it still pass in one direction. */
  readonly passes: 'left' | 'right' | undefined;
  /** Whether some other links across it work, as in a ring. */
  readonly isPartial: boolean;
  /** Whether there are lifelines between `left` and `right`. */
  readonly isWide: boolean;
}

/** Adjacent lifelines on one side of a partition. */
export interface PartitionSide {
  readonly lanes: readonly string[];
  /** All servers on that side, with or without a lifeline. */
  readonly servers: readonly string[];
}

export interface Lanes {
  /** From left to right. */
  readonly nodes: readonly string[];
  readonly walls: readonly Wall[];
  /** Those of the partition that decides the order. Empty unless it has distinct sides. */
  readonly sides: readonly PartitionSide[];
}

/** Orders the lifelines by the sides of the partition that matters most to these steps, or else by their roles. */
export function arrangeLanes({ cuts, clients, route = [] }: StepSequence, drawnSteps: readonly RunStep[]): Lanes {
  // The chosen steps come first, so that they keep their order when the diagram is widened.
  const steps = drawnSteps.toSorted((a, b) => Number(b.role === 'chosen') - Number(a.role === 'chosen'));
  const nodes = alongRoute(byRole(steps, clients), route, steps, clients);
  const lossesAt = (cut: PartitionCut): number => steps.filter((step) => isStoppedBy(cut, step)).length;
  const drawn = cuts.filter((cut) => (cut.isShown || lossesAt(cut) > 0) && nodes.some((node) => touches(cut, node)));
  // The sort is stable, so of equals the last one wins, which is nearest to the violation.
  const main = drawn.toSorted((a, b) => Number(a.isShown) - Number(b.isShown) || lossesAt(a) - lossesAt(b)).at(-1);
  if (main === undefined) return { nodes, walls: [], sides: [] };
  const sides = sidesOf(main, withFarSide(main, nodes, clients), steps, clients);
  const ordered = inOrder(sides, withBridge(main, nodes, clients), steps, clients);
  const walls = drawn.flatMap((cut) => wallsOf(cut, ordered));
  const isClean = walls.every(({ cut, isPartial }) => cut !== main || !isPartial);
  return { nodes: ordered, walls, sides: isClean ? sides : [] };
}

/** Whether a step is a message that was lost on a link of this cut. */
export function isStoppedBy(cut: PartitionCut, { fate, from, node, nanos }: RunStep): boolean {
  return fate === 'lost' && cut.fromNanos <= nanos && nanos <= cut.toNanos && blocks(cut, from!, node);
}

function blocks({ blocked }: PartitionCut, from: string, to: string): boolean {
  return Object.hasOwn(blocked, from) && blocked[from]!.includes(to);
}

function separates(cut: PartitionCut, a: string, b: string): boolean {
  return blocks(cut, a, b) || blocks(cut, b, a);
}

function membersOf({ blocked }: PartitionCut): readonly string[] {
  return [...new Set(Object.entries(blocked).flat(2))].sort(compareNodes);
}

function touches(cut: PartitionCut, node: string): boolean {
  return membersOf(cut).includes(node);
}

/** Clients come first. The other nodes are grouped by their names without numbers, in the order of their first step. */
function byRole(steps: readonly RunStep[], clients: readonly string[]): readonly string[] {
  const nodes = [...new Set(steps.flatMap(nodesIn))];
  const roleOf = (node: string): string => node.replaceAll(/\d+/g, '');
  const roles = nodes.map(roleOf);
  const rankOf = (node: string): number => (clients.includes(node) ? -1 : roles.indexOf(roleOf(node)));
  return nodes.toSorted((a, b) => rankOf(a) - rankOf(b) || compareNodes(a, b));
}

/** Puts the servers of a route in its order, with the clients of its last server after them. */
function alongRoute(
  nodes: readonly string[],
  route: readonly string[],
  steps: readonly RunStep[],
  clients: readonly string[],
): readonly string[] {
  if (route.length === 0) return nodes;
  const rankOf = (node: string): number => {
    if (clients.includes(node)) return firstAsked(node, steps) === route.at(-1) ? route.length : -2;
    return route.indexOf(node);
  };
  return nodes.toSorted((a, b) => rankOf(a) - rankOf(b));
}

function firstAsked(client: string, steps: readonly RunStep[]): string {
  return steps.find(({ from }) => from === client)?.node ?? '';
}

/** If all steps are on one side, a server of the other side gets a lifeline too, so that there is a wall to draw. */
function withFarSide(cut: PartitionCut, nodes: readonly string[], clients: readonly string[]): readonly string[] {
  const beyond = membersOf(cut).filter((other) => nodes.some((node) => separates(cut, node, other)));
  if (beyond.some((other) => nodes.includes(other))) return nodes;
  return [...nodes, beyond.find((other) => !clients.includes(other)) ?? beyond[0]!];
}

/** A wall would overstate a cut that some server bridges, so one such server always has a lifeline. */
function withBridge(cut: PartitionCut, nodes: readonly string[], clients: readonly string[]): readonly string[] {
  const isDrawn = nodes.some((node) => !clients.includes(node) && !touches(cut, node));
  return cut.bridge === undefined || isDrawn ? nodes : [...nodes, cut.bridge];
}

/** Nodes are on one side if they have lost the same links. The side of the first step comes first. */
function sidesOf(
  cut: PartitionCut,
  nodes: readonly string[],
  steps: readonly RunStep[],
  clients: readonly string[],
): PartitionSide[] {
  const members = membersOf(cut);
  const linksOf = (node: string): string =>
    members.map((other) => `${blocks(cut, node, other)} ${blocks(cut, other, node)}`).join();
  const divided = nodes.filter((node) => nodes.some((other) => separates(cut, node, other)));
  const firstStepOf = (lanes: readonly string[]): number => {
    const index = steps.findIndex((step) => lanes.includes(step.from ?? step.node));
    return index < 0 ? steps.length : index;
  };
  const waiting = [...Map.groupBy(divided, linksOf).values()].sort((a, b) => firstStepOf(a) - firstStepOf(b));
  const sides: PartitionSide[] = [];
  while (waiting.length > 0) {
    // In a ring, each side is followed by one that it is cut off from.
    const next = waiting.findIndex(([node]) => sides.length > 0 && separates(cut, sides.at(-1)!.lanes[0]!, node!));
    const [lanes] = waiting.splice(Math.max(0, next), 1) as [string[]];
    const links = linksOf(lanes[0]!);
    const servers = members.filter((node) => !clients.includes(node) && linksOf(node) === links);
    // Clients stand on the outside, so that their requests stay clear of the wall.
    const outwards = sides.length === 0 ? -1 : 1;
    lanes.sort((a, b) => outwards * (Number(clients.includes(a)) - Number(clients.includes(b))));
    sides.push({ lanes, servers });
  }
  return sides;
}

/** Servers that reach both sides stand between them. Such a client stands beside the first server that it asks. */
function inOrder(
  sides: readonly PartitionSide[],
  nodes: readonly string[],
  steps: readonly RunStep[],
  clients: readonly string[],
): readonly string[] {
  const [first = [], ...others] = sides.map(({ lanes }) => lanes);
  const rest = others.flat();
  const neutral = nodes.filter((node) => !first.includes(node) && !rest.includes(node));
  const placeOf = (node: string): 'left' | 'between' | 'right' => {
    if (!clients.includes(node)) return 'between';
    return rest.includes(firstAsked(node, steps)) ? 'right' : 'left';
  };
  const { left = [], between = [], right = [] } = Object.groupBy(neutral, placeOf);
  return [...left, ...first, ...between, ...rest, ...right];
}

function wallsOf(cut: PartitionCut, nodes: readonly string[]): readonly Wall[] {
  const divided = nodes.filter((node) => nodes.some((other) => separates(cut, node, other)));
  return divided.slice(1).flatMap((right, i): Wall | [] => {
    const left = divided[i]!;
    const [stopsRight, stopsLeft] = [blocks(cut, left, right), blocks(cut, right, left)];
    if (!stopsRight && !stopsLeft) return [];
    const isAlike = (a: string, b: string): boolean =>
      blocks(cut, a, b) === stopsRight && blocks(cut, b, a) === stopsLeft;
    const isPartial = divided.slice(0, i + 1).some((a) => divided.slice(i + 1).some((b) => !isAlike(a, b)));
    const passes = isPartial || stopsLeft === stopsRight ? undefined : stopsLeft ? 'right' : 'left';
    return { cut, left, right, passes, isPartial, isWide: nodes.indexOf(right) > nodes.indexOf(left) + 1 };
  });
}
