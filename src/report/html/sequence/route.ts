// The route of a value between two servers of real code: what each link carried, and the state of its connections.
import { countOf, listText } from '../../../history/text/plain-text.ts';
import { nodesIn, type StepSequence } from './step.ts';
import { KEEP_ALIVE, type TracedStep } from './traced-steps.ts';

/** How many steps of a link are drawn. A handshake with its first exchange takes about six messages. */
const LIMITS = {
  last: { sent: 2, handshake: 6, connectionEvents: 4 },
  passed: { sent: 0, handshake: 0, connectionEvents: 2 },
};

/** The steps that the diagram must have. */
export interface Way extends Pick<StepSequence, 'where' | 'route'> {
  /** Steps of the trace, and notes on what did not happen. */
  readonly steps: readonly TracedStep[];
}

/**
 * The fewest hosts that link two servers, both included. Empty if there are none, and for a model, whose messages are
 * known by their content instead.
 */
export function routeBetween(
  traced: readonly TracedStep[],
  source: string,
  target: string,
  clients: readonly string[],
): readonly string[] {
  const neighbours = new Map<string, Set<string>>();
  for (const { step, peer, message } of traced) {
    if (peer === undefined && message?.text === undefined && message?.connection === undefined) continue;
    const ends = [step.node, peer ?? step.from!];
    if (ends.some((host) => clients.includes(host))) continue;
    for (const [i, host] of ends.entries()) neighbours.getOrInsert(host, new Set()).add(ends[1 - i]!);
  }
  // A map visits the entries that are added during the loop, which makes this a breadth-first search.
  const routes = new Map([[source, [source]]]);
  for (const [host, route] of routes)
    for (const next of neighbours.get(host) ?? []) routes.getOrInsert(next, [...route, next]);
  return routes.get(target) ?? [];
}

/**
 * Follows a route up to the first link on which nothing arrives. `arrivals` has the time at which each further host
 * got its first message, before which it cannot have had the value.
 */
export function overRoute(
  traced: readonly TracedStep[],
  route: readonly string[],
  fromNanos: number,
  toNanos: number,
): Way & { readonly arrivals: ReadonlyMap<string, number> } {
  const arrivals = new Map<string, number>();
  const links: Way[] = [];
  for (const [i, to] of route.slice(1).entries()) {
    const from = route[i]!;
    const since = arrivals.get(from) ?? fromNanos;
    const arrival = traced.find(
      (one) =>
        isData(one) &&
        one.step.from === from &&
        one.step.node === to &&
        one.step.fate !== 'lost' &&
        one.step.sentNanos! >= since,
    )?.step.nanos;
    const hasArrived = arrival !== undefined && arrival <= toNanos;
    const limits = hasArrived && to !== route.at(-1) ? LIMITS.passed : LIMITS.last;
    links.push(overLink(traced, [from, to], since, toNanos, limits));
    if (!hasArrived) break;
    arrivals.set(to, arrival);
  }
  return { steps: links.flatMap(({ steps }) => steps), where: links.at(-1)?.where, arrivals };
}

function isData({ message, connection }: TracedStep): boolean {
  return message !== undefined && message.kind !== KEEP_ALIVE && connection?.change === undefined;
}

/** What two servers exchanged after a write, what became of their connections, and what is left of those. */
function overLink(
  traced: readonly TracedStep[],
  pair: readonly [source: string, target: string],
  fromNanos: number,
  toNanos: number,
  limits: typeof LIMITS.last,
): Way {
  const [source, target] = pair;
  const between = traced.filter(({ step, peer }) => {
    const nodes = [...nodesIn(step), peer];
    return step.nanos <= toNanos && pair.every((server) => nodes.includes(server));
  });
  const events = between.filter(({ connection }) => connection?.change !== undefined);
  const later = between.filter(({ step, connection }) => connection?.change === undefined && step.nanos >= fromNanos);
  const data = later.filter(isData);
  const reopened = events
    .slice(events.findLastIndex(({ connection }) => connection!.change === 'end') + 1)
    .find(({ step }) => step.nanos >= fromNanos);
  const handshake = data.filter(({ step }) => step.nanos >= (reopened?.step.nanos ?? Infinity));
  const sent = data.filter(({ step }) => step.from === source);
  // If the target pulls, the value should be in the first reply that it gets.
  const reply = sent.find(({ step }) => step.replyTo !== undefined);
  const pull = between.filter((one) => reply !== undefined && (one === reply || one.step.id === reply.step.replyTo));
  const drawn = new Set([
    ...events.slice(-limits.connectionEvents),
    ...data.slice(0, limits.sent),
    ...sent.slice(0, 1),
    ...pull,
    ...handshake.slice(0, limits.handshake),
  ]);
  const omitted = sent.filter((one) => !drawn.has(one)).length;
  const nothing = `nothing${sent.length > 0 ? ' more' : ''}${later.length > data.length ? ' except pings and pongs' : ''}`;
  const amount = omitted > 0 ? `another ${countOf(omitted, 'message')}` : nothing;
  const text = `sends ${target} ${amount} before the read. ${connectionState(between, pair)}`.trim();
  const place = (handshake[0] ?? sent[0])?.step.source;
  const deed =
    handshake.length > 0 ? `reconnected ${listText(pair)}` : `sent the first message to ${target} after the write`;
  return {
    steps: [...drawn, remarkAt(source, toNanos - 1, text)],
    where: place === undefined ? undefined : { place, text: deed },
  };
}

/** Empty if the servers are not seen to use TCP. */
function connectionState(between: readonly TracedStep[], pair: readonly string[]): string {
  const holders = new Map<string, ReadonlySet<string>>();
  for (const { connection } of between)
    if (connection !== undefined)
      holders.set(connection.id, (holders.get(connection.id) ?? new Set(pair)).difference(new Set(connection.endsAt)));
  const [best] = [...holders.values()].sort((a, b) => b.size - a.size);
  if (best === undefined) return '';
  if (best.size === 1) return `Their connection is half open: only ${listText([...best])} has it.`;
  return best.size === 0 ? 'They have no connection.' : 'Their connection is open.';
}

export function remarkAt(node: string, nanos: number, text: string): TracedStep {
  return { step: { type: 'note', nanos, node, text, operation: -1, isFinding: true }, kind: text, content: text };
}
