// The way that a value should have taken to a replica that lacks it: over a connection, or through a disk.
import type { Invocation } from '../../../history/history.ts';
import { describeSync, lostChangesOf } from '../../../history/lost-changes.ts';
import { scalarsOf } from '../../../history/mentions.ts';
import { countOf, listText } from '../../../history/text/plain-text.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import type { CaseView } from '../case/case-view.ts';
import { nodesIn, type StepSequence } from './step.ts';
import { KEEP_ALIVE, type TracedStep } from './traced-steps.ts';

/** Of more steps, the first ones are drawn. A handshake with its first exchange takes about six messages. */
const MAX = { sent: 2, handshake: 6, connectionEvents: 4, fileOperations: 6 };

/** The steps that the diagram must have. */
export interface Way extends Pick<StepSequence, 'where'> {
  /** Steps of the trace, and notes on what did not happen. */
  readonly steps: readonly TracedStep[];
}

/** A read that one server answered without asking another, so that its result is that server's own value. */
export interface LocalRead {
  readonly server: string;
  readonly invocation: Invocation;
}

export function localReadsOf(view: CaseView): readonly LocalRead[] {
  const messages = Map.groupBy(view.trace?.messages ?? [], ({ operation }) => operation);
  return view.history.invocations.flatMap((invocation) => {
    const { invoke, completion, outcome } = invocation;
    if (outcome !== 'ok' || accessOf(view, invocation) !== 'read') return [];
    const during = messages
      .get(invoke.index)
      ?.filter(({ sentMicros }) => sentMicros * NANOS_PER_MICRO <= completion!.time);
    const nodes = new Set(during?.flatMap(({ from, to }) => [from, to]));
    nodes.delete(view.wording.client(invoke.process));
    return nodes.size === 1 ? { server: [...nodes][0]!, invocation } : [];
  });
}

/** Has no steps unless a disk has lost a change, or a cited replica lacks a write. */
export function wayOf(view: CaseView, traced: readonly TracedStep[]): Way {
  const reads = localReadsOf(view).filter(({ invocation }) => view.citations.of(invocation.invoke) !== undefined);
  const write = missingWrite(view, reads);
  const target = reads.find(({ invocation }) => write !== undefined && !shows(invocation, write)) ?? reads.at(-1);
  const onDisk = lostOnDisk(view, traced, target?.server);
  if (write === undefined || target === undefined) return onDisk;
  const writer = traced.find(({ step }) => step.type === 'message' && step.operation === write.invoke.index)?.step.node;
  const source = [writer, ...reads.map(({ server }) => server)].find(
    (one) => one !== undefined && one !== target.server,
  );
  if (source === undefined) {
    if (onDisk.steps.length > 0) return onDisk;
    // What overwrites a value comes last, and often after its acknowledgement.
    const files = fileOperations(traced, target.server, write.invoke.time, endOfRace(view, write));
    return { steps: files.slice(-MAX.fileOperations) };
  }
  // Where a leader, a store or a broker passes values on, the link between these two servers says nothing. The messages
  // of a model are known by their content instead.
  const isDirect = traced.some(({ step, peer, message }) => {
    const isReal = peer !== undefined || message?.text !== undefined || message?.connection !== undefined;
    return isReal && [source, target.server].every((server) => [...nodesIn(step), peer].includes(server));
  });
  if (view.system?.claim.cap === 'CP' || !isDirect) return onDisk;
  const onLink = overLink(traced, [source, target.server], write.invoke.time, target.invocation.invoke.time);
  return { steps: [...onDisk.steps, ...onLink.steps], where: onDisk.where ?? onLink.where };
}

/** The time at which a write and all writes that began before its end were over. */
function endOfRace(view: CaseView, write: Invocation): number {
  const endOf = ({ completion }: Invocation): number => completion?.time ?? Infinity;
  return view.history.invocations
    .filter((one) => accessOf(view, one) === 'write' && one.outcome === 'ok' && one.invoke.time < endOf(write))
    .reduce((end, one) => Math.max(end, endOf(one)), endOf(write));
}

function accessOf({ claim }: CaseView, { invoke }: Invocation): string | undefined {
  return claim?.operations?.[invoke.f]?.access;
}

/** Whether the result of a read has the last value of a write. Any earlier one is usually its key. */
function shows(read: Invocation, write: Invocation): boolean {
  const written = scalarsOf(write.invoke.value).at(-1)?.text;
  return scalarsOf(read.completion!.value).some(({ text }) => text === written);
}

/** The last cited write that a read lacks, or else the last write about which the reads disagree. */
function missingWrite(view: CaseView, reads: readonly LocalRead[]): Invocation | undefined {
  const keys = new Set(reads.flatMap(({ invocation }) => view.wording.keys(invocation)));
  const isOnKey = (one: Invocation): boolean => keys.size === 0 || view.wording.keys(one).some((key) => keys.has(key));
  const writes = view.history.invocations.filter(
    (one) => one.outcome !== 'fail' && accessOf(view, one) === 'write' && isOnKey(one),
  );
  const lacked = writes.filter((write) =>
    reads.some(({ invocation }) => invocation.invoke.time > write.invoke.time && !shows(invocation, write)),
  );
  return (
    lacked.findLast(({ invoke }) => view.citations.of(invoke) !== undefined) ??
    lacked.findLast((write) => reads.some(({ invocation }) => shows(invocation, write)))
  );
}

/** What two servers exchanged after a write, what became of their connections, and what is left of those. */
function overLink(
  traced: readonly TracedStep[],
  pair: readonly [source: string, target: string],
  fromNanos: number,
  toNanos: number,
): Way {
  const [source, target] = pair;
  const between = traced.filter(({ step, peer }) => {
    const nodes = [...nodesIn(step), peer];
    return step.nanos <= toNanos && pair.every((server) => nodes.includes(server));
  });
  const events = between.filter(({ connection }) => connection?.change !== undefined);
  const later = between.filter(({ step, connection }) => connection?.change === undefined && step.nanos >= fromNanos);
  const data = later.filter(({ message }) => message!.kind !== KEEP_ALIVE);
  const reopened = events
    .slice(events.findLastIndex(({ connection }) => connection!.change === 'end') + 1)
    .find(({ step }) => step.nanos >= fromNanos);
  const handshake = data.filter(({ step }) => step.nanos >= (reopened?.step.nanos ?? Infinity));
  const sent = data.filter(({ step }) => step.from === source);
  // If the target pulls, the value should be in the first reply that it gets.
  const reply = sent.find(({ step }) => step.replyTo !== undefined);
  const pull = between.filter((one) => reply !== undefined && (one === reply || one.step.id === reply.step.replyTo));
  const drawn = new Set([
    ...events.slice(-MAX.connectionEvents),
    ...data.slice(0, MAX.sent),
    ...sent.slice(0, 1),
    ...pull,
    ...handshake.slice(0, MAX.handshake),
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

/** The decisive loss or else any, preferably on the given server, with the file operations that led to it. */
function lostOnDisk({ history, failure }: CaseView, traced: readonly TracedStep[], server: string | undefined): Way {
  const all = lostChangesOf(history);
  const decisive = all.filter(({ id }) => failure?.shrunk?.decisive?.includes(id));
  const loss = [...decisive, ...all].find(({ host }) => host === server) ?? decisive[0];
  if (loss === undefined) return { steps: [] };
  // The file operations show what survived.
  const { survivor: _, ...cause } = loss;
  const { host, nanos, path, changes, event, ageMicros = 0 } = loss;
  const since = fileOperations(traced, host, nanos - ageMicros * NANOS_PER_MICRO, nanos);
  // Blocking calls take no time, so earlier operations may have the time of the lost one.
  const first = since.findIndex(({ fileEvent }) => fileEvent === event);
  const files = first < 0 ? [] : since.slice(first, first + MAX.fileOperations);
  const others = all.flatMap((one) => (one.nanos === nanos && one.path === path && one !== loss ? one.host : []));
  const alike = others.length === 0 ? '' : ` (like ${listText(others)})`;
  const place = decisive.includes(loss) ? files[0]?.step.source : undefined;
  return {
    steps: [...files, remarkAt(host, nanos + 1, `loses the ${changes[0]} in ${path}${alike}. ${describeSync(cause)}`)],
    where: place === undefined ? undefined : { place, text: `made the change that ${host} lost` },
  };
}

function fileOperations(traced: readonly TracedStep[], host: string, from: number, to: number): readonly TracedStep[] {
  return traced.filter(
    ({ kind, step }) => kind === 'file' && step.node === host && from <= step.nanos && step.nanos <= to,
  );
}

function remarkAt(node: string, nanos: number, text: string): TracedStep {
  return { step: { type: 'note', nanos, node, text, operation: -1, isFinding: true }, kind: text, content: text };
}
