// The way that a value should have taken to a replica that lacks it: over connections, or through a disk.
import type { Invocation } from '../../../history/history.ts';
import { describeSync, lostChangesOf } from '../../../history/lost-changes.ts';
import { scalarsOf } from '../../../history/mentions.ts';
import { durationText, listText } from '../../../history/text/plain-text.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import type { CaseView } from '../case/case-view.ts';
import { outagesOf } from './history-steps.ts';
import { overRoute, remarkAt, routeBetween, type Way } from './route.ts';
import type { TracedStep } from './traced-steps.ts';

/** Of more, the first ones are drawn. */
const MAX_FILE_OPERATIONS = 6;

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
  const [fromNanos, toNanos] = [write.invoke.time, target.invocation.invoke.time];
  if (source === undefined) {
    if (onDisk.steps.length > 0) return onDisk;
    const unwritten = notYetWritten(view, traced, target.server, fromNanos, toNanos);
    if (unwritten.length > 0) return { steps: unwritten };
    // What overwrites a value comes last, and often after its acknowledgement.
    const files = fileOperations(traced, target.server, fromNanos, endOfRace(view, write));
    return { steps: files.slice(-MAX_FILE_OPERATIONS) };
  }
  // Where a leader passes values on, no one route is theirs.
  const clients = view.topology?.clients.map(({ name }) => name) ?? [];
  const route = view.system?.claim.cap === 'CP' ? [] : routeBetween(traced, source, target.server, clients);
  const { steps, where, arrivals } = overRoute(traced, route, fromNanos, toNanos);
  const holders = source === writer ? [[source, fromNanos] as const, ...arrivals] : [];
  const unwritten = holders.flatMap(([host, nanos]) => notYetWritten(view, traced, host, nanos, toNanos));
  return { steps: [...onDisk.steps, ...steps, ...unwritten], where: onDisk.where ?? where, route };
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
  const files = first < 0 ? [] : since.slice(first, first + MAX_FILE_OPERATIONS);
  const others = all.flatMap((one) => (one.nanos === nanos && one.path === path && one !== loss ? one.host : []));
  const alike = others.length === 0 ? '' : ` (like ${listText(others)})`;
  const place = decisive.includes(loss) ? files[0]?.step.source : undefined;
  return {
    steps: [...files, remarkAt(host, nanos + 1, `loses the ${changes[0]} in ${path}${alike}. ${describeSync(cause)}`)],
    where: place === undefined ? undefined : { place, text: `made the change that ${host} lost` },
  };
}

/** A remark if a host went down with a value that it had not even begun to write, so that no sync could have saved it. */
function notYetWritten(
  view: CaseView,
  traced: readonly TracedStep[],
  host: string,
  fromNanos: number,
  toNanos: number,
): readonly TracedStep[] {
  const stop = outagesOf(view).find(
    (outage) =>
      outage.node === host && outage.state === 'down' && fromNanos < outage.fromNanos && outage.fromNanos < toNanos,
  )?.fromNanos;
  const writes = traced.filter(({ step, kind }) => step.type === 'write' && step.node === host && kind !== 'state');
  // The trace has no writes of a store that runs inside capcheck. It has all those of a program whose lines it knows.
  const isWatched = writes.length > 0 || traced.some(({ step }) => step.from === host && step.source !== undefined);
  if (stop === undefined || !isWatched || writes.some(({ step }) => fromNanos <= step.nanos && step.nanos <= stop))
    return [];
  const time = durationText((stop - fromNanos) / NANOS_PER_MICRO);
  return [remarkAt(host, stop + 1, `had written nothing to its disk in the ${time} before it went down.`)];
}

function fileOperations(traced: readonly TracedStep[], host: string, from: number, to: number): readonly TracedStep[] {
  return traced.filter(
    ({ kind, step }) => kind === 'file' && step.node === host && from <= step.nanos && step.nanos <= to,
  );
}
