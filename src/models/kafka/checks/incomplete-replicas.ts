import {
  acknowledgedAt,
  cite,
  fieldsOf,
  type Findings,
  type History,
  type Invocation,
  type Operation,
  partitionPoint,
  type Sentence,
  sentence,
  stepsOf,
  withEvidence,
} from 'capcheck/unstable/checkers';

/** The highest offset of a partition that was acknowledged up to some index of the history. */
interface Acknowledged {
  readonly index: number;
  readonly offset: number;
  readonly operation: Invocation;
}

/**
 * Acknowledged offsets, keyed by partition. If an acknowledgement identifies its server, it is also stored under
 * `[server, partition]`.
 */
type AcknowledgedBy = ReadonlyMap<string, readonly Acknowledged[]>;

const SHAPE = '{ partition, inSync: [server, …], epoch?, ends?: { server: offset } }';
const RESTART_SHAPE = '{ partition, isComplete, end }';

/**
 * Finds replicas that counted as complete although they lacked an acknowledged record. Returns the number of replicas that
 * were checked. O(n log n).
 */
export function findIncompleteReplicas(history: History, findings: Findings): number {
  const acknowledged = readAcknowledged(history);
  return findAdmitted(history, acknowledged, findings) + findRestarted(history, acknowledged, findings);
}

/**
 * Checks replicas that join the in-sync set. Each must have every record acknowledged before the leader's epoch or by
 * the leader itself. Records from later leaders do not count, because a replaced leader may report its last changes
 * late.
 */
function findAdmitted(history: History, acknowledged: AcknowledgedBy, findings: Findings): number {
  const before = new Map<string, { readonly epoch: unknown; readonly since: number; readonly inSync: Set<unknown> }>();
  let admissions = 0;
  for (const report of history.observations('in-sync-replicas')) {
    const { process: leader, index } = report;
    const { partition, inSync, epoch, ends } = fieldsOf(report, SHAPE);
    if (epoch === undefined || !Array.isArray(inSync)) continue;
    const name = JSON.stringify([leader, partition]);
    const last = before.get(name);
    const isSameEpoch = last?.epoch === epoch;
    const since = isSameEpoch ? last.since : index;
    before.set(name, { epoch, since, inSync: new Set(inSync) });
    if (!isSameEpoch) continue;
    const needed = [
      highestBefore(acknowledged.get(String(partition)), since),
      highestBefore(acknowledged.get(name), index),
    ];
    for (const replica of inSync.filter((server) => !last.inSync.has(server))) {
      const end = (ends as Readonly<Record<string, number>>)[String(replica)] ?? Infinity;
      admissions++;
      const missing = needed.find((record) => record !== undefined && record.offset >= end);
      if (missing !== undefined)
        addIncomplete(
          findings,
          report,
          missing,
          sentence`${cite.node(leader)} counted ${cite.node(String(replica))} among the in-sync replicas`,
          end,
        );
    }
  }
  return admissions;
}

/**
 * Checks restarted replicas, which may have lost the end of their log. A replica that still counts as complete must
 * have every record acknowledged before the restart. Later records are not required, because the replica reports its
 * status with a delay and may have left the in-sync set by then.
 */
function findRestarted(history: History, acknowledged: AcknowledgedBy, findings: Findings): number {
  const reports = history.observations('restarted-replica');
  for (const report of reports) {
    const { partition, isComplete, end } = fieldsOf(report, RESTART_SHAPE);
    const missing = highestBefore(acknowledged.get(String(partition)), restartBefore(history, report));
    if (isComplete !== true || missing === undefined || missing.offset < Number(end)) continue;
    addIncomplete(
      findings,
      report,
      missing,
      sentence`${cite.node(report.process)} counted as a complete replica`,
      Number(end),
    );
  }
  return reports.length;
}

/**
 * Returns the history index of the reporting server's last restart, or the report's own index if no restart is
 * recorded.
 */
function restartBefore(history: History, report: Operation): number {
  const isItsRestart = ({ f, index, value }: Operation): boolean => {
    const { targets }: { readonly targets?: unknown } = value ?? {};
    return (
      index < report.index &&
      (f === 'stop-crash' || f === 'stop-power-loss') &&
      Array.isArray(targets) &&
      targets.includes(report.process)
    );
  };
  return (history.nemesis().findLast(isItsRestart) ?? report).index;
}

function addIncomplete(
  findings: Findings,
  report: Operation,
  missing: Acknowledged,
  counted: Sentence,
  end: number,
): void {
  const { partition } = fieldsOf(report, SHAPE);
  findings.add('incomplete-replica', () =>
    withEvidence(
      sentence`${counted} of ${cite.key(partition)}${cite.entries(report)} when the replica’s log ended at offset ${end}, although ${missing.operation} had been acknowledged at offset ${missing.offset}.`,
      missing.operation,
    ),
  );
}

function highestBefore(records: readonly Acknowledged[] = [], index: number): Acknowledged | undefined {
  return records[partitionPoint(0, records.length, (at) => records[at]!.index < index) - 1];
}

function readAcknowledged(history: History): AcknowledgedBy {
  const all = new Map<string, Acknowledged[]>();
  const ended = history.of('send', 'txn').filter(({ outcome }) => outcome === 'ok');
  const add = (name: string, offset: number, operation: Invocation): void => {
    const records = all.get(name) ?? [];
    all.set(name, records);
    if (offset > (records.at(-1)?.offset ?? -1)) records.push({ index: acknowledgedAt(operation), offset, operation });
  };
  for (const operation of ended.toSorted((a, b) => acknowledgedAt(a) - acknowledgedAt(b)))
    for (const { partition, offset = -1 } of stepsOf(operation).sends) {
      const server = operation.completion?.['acknowledgedBy'];
      add(partition, offset, operation);
      if (server !== undefined) add(JSON.stringify([server, partition]), offset, operation);
    }
  return all;
}
