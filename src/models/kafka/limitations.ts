// The two situations in which real Kafka doesn't serve a connected majority. Both depend on where partitions are led,
// which the active controller reports.
import {
  areLinked,
  CLIENT_TOLERANCE,
  clientOf,
  type History,
  isTolerable,
  type Invocation,
  type Limitation,
  readTopology,
  type Situation,
} from 'capcheck/unstable/checkers';
import { BILLS, OFFSETS, ORDERS, TRANSACTIONS } from './servers/config.ts';

/** The value of a `partition-state` observation, and the controller that made it. */
interface PartitionReport {
  readonly controller: string;
  readonly partition: string;
  readonly leader?: string;
  readonly awaited?: readonly string[];
  /** Whether the election needs all of the awaited replicas, instead of any one. */
  readonly awaitsAll?: boolean;
}

const OFFLINE_PARTITION: Limitation = {
  description:
    'requests that need a partition fail while the replicas that may hold its only complete log are unreachable',
  source: 'Kafka documentation, "Unclean leader election: What if they all die?"; KIP-966',
  covers: (request, situation) =>
    reportsDuring(situation.history, request, partitionsOf(situation.history, request)).some(
      ({ controller, awaited = [], awaitsAll }) => {
        const missing = awaited.filter(
          (broker) => !isLinked(situation, controller, broker) || isMuted(situation, broker),
        );
        return missing.length > 0 && (awaitsAll === true || missing.length === awaited.length);
      },
    ),
};

const UNREACHABLE_PARTICIPANT: Limitation = {
  description:
    "a producer's transactions stall while their coordinator has no link to the leader of one of their partitions",
  source: 'KIP-98, "WriteTxnMarkerRequest"',
  covers(request, situation) {
    if (request.invoke.f === 'send') return false;
    const { history } = situation;
    const brokers = readTopology(history)!.servers.map(({ name }) => name);
    // A leader without any link should have been replaced.
    const isConnected = (leader: string): boolean =>
      brokers.some((other) => other !== leader && isLinked(situation, leader, other));
    const leadersOf = (partitions: readonly unknown[]): readonly string[] =>
      reportsDuring(history, request, partitions)
        .flatMap(({ leader }) => leader ?? [])
        .filter(isConnected);
    const leaders = leadersOf(partitionsOf(history, request));
    return leadersOf([TRANSACTIONS]).some((coordinator) =>
      leaders.some((leader) => !isLinked(situation, coordinator, leader)),
    );
  },
};

export const LIMITATIONS: readonly Limitation[] = [OFFLINE_PARTITION, UNREACHABLE_PARTICIPANT];

/** The partitions whose leaders a request needs. */
function partitionsOf(history: History, request: Invocation): readonly unknown[] {
  const { f, index, process } = request.invoke;
  const writtenBy = ({ invoke }: Invocation) => (invoke.value as readonly (readonly unknown[])[]).map(([, to]) => to);
  if (f === 'send') return writtenBy(request);
  // A processing round that fails doesn't record which orders it tried to poll.
  if (f === 'process') return [...ORDERS, BILLS, OFFSETS, TRANSACTIONS];
  // A transaction also waits until the producer's earlier ones have written their markers.
  const topology = readTopology(history)!;
  const own = history
    .of('txn', 'abort')
    .filter(
      ({ invoke }) => invoke.index <= index && clientOf(topology, invoke.process) === clientOf(topology, process),
    );
  return [TRANSACTIONS, ...own.flatMap(writtenBy)];
}

/** The reports on some partitions that were current at any time during a request. */
function reportsDuring(
  history: History,
  { invoke, completion }: Invocation,
  partitions: readonly unknown[],
): readonly PartitionReport[] {
  const reports = history
    .observations('partition-state')
    .filter(({ index }) => index < (completion?.index ?? Infinity))
    .map(({ index, process, value }) => ({ ...(value as PartitionReport), controller: String(process), index }))
    .filter(({ partition }) => partitions.includes(partition));
  return reports.filter(
    (report) =>
      !reports.some(
        ({ partition, index }) => partition === report.partition && index > report.index && index < invoke.index,
      ),
  );
}

/** Whether a broker's heartbeats are lost or late, so that it stays fenced although it is running and has links. */
function isMuted({ history, state }: Situation, broker: string): boolean {
  const index = readTopology(history)!.servers.findIndex(({ name }) => name === broker);
  return !isTolerable(state.impairments[index]!, CLIENT_TOLERANCE, false);
}

function isLinked({ history, state }: Situation, one: string, other: string): boolean {
  const names = readTopology(history)!.servers.map(({ name }) => name);
  return areLinked(state, names.indexOf(one), names.indexOf(other));
}
