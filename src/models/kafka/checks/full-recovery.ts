import {
  arrayOf,
  cite,
  clientOf,
  finalInvocations,
  finalPhaseStart,
  Findings,
  type Guarantee,
  type History,
  plannedSetting,
  readCore,
  readFields,
  readTopology,
  sentence,
  stepsOf,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { floorOf } from './reported-logs.ts';

interface RecoveryOptions {
  /** The partitions that workers process, and that retention applies to. */
  readonly inputs: readonly string[];
  /** The segment size. Retention removes only whole segments, so a log may exceed its limit by up to one segment. */
  readonly segmentRecords: number;
}

/** Checks that nothing stays degraded once all servers have healed and the recovery time has passed. O(operations). */
export function fullRecovery({ inputs, segmentRecords }: RecoveryOptions): Guarantee {
  const check = (history: History): Verdict => {
    if (readCore(history) !== undefined) return verdictOf([], {}, 'some servers never healed');
    const findings = new Findings();
    const partitions = checkLeaders(history, findings);
    const orders = checkBacklog(history, inputs, findings);
    checkRetention(history, inputs, segmentRecords, findings);
    return findings.verdict({ partitions, orders }, partitions === 0 ? 'no leader reported its replicas' : undefined);
  };
  return {
    name: 'full-recovery',
    promise:
      'After recovery, all replicas are in sync under their preferred leader, retention has removed old records, ' +
      'and workers process every order.',
    evidence: 'white-box',
    parameters: { segmentRecords },
    anomalies: {
      'under-replicated': 'A replica was still out of sync after the recovery time.',
      'leader-not-preferred': 'A partition had not returned to its preferred leader after the recovery time.',
      'stalled-processing': 'The workers never processed an acknowledged record.',
      'retained-too-long': 'A log kept more records than its retention limit allows.',
    },
    check,
  };
}

const IN_SYNC = {
  partition: 'string',
  epoch: 'number',
  replicas: arrayOf('string'),
  inSync: arrayOf('string'),
} as const;

/**
 * Checks that each partition had all replicas in sync under its preferred leader at some point during recovery. That
 * state need not last: with a short lag limit, a follower in another region occasionally falls out of sync even without
 * a fault.
 */
function checkLeaders(history: History, findings: Findings): number {
  const heal = history.nemesis().find(({ f }) => f === 'heal');
  const final = finalPhaseStart(history);
  if (heal === undefined || final === undefined) return 0;
  // Only changes are reported. A state from before the heal counts if it lasts long enough for the last faults to show.
  const halfwayNanos = (heal.time + (history.operations[final] ?? history.operations.at(-1)!).time) / 2;
  const reports = history
    .observations('in-sync-replicas')
    .filter(({ index }) => index < final)
    .map((report) => ({ report, ...readFields(report, IN_SYNC) }));
  const byPartition = Map.groupBy(reports, ({ partition }) => partition);
  for (const [partition, all] of byPartition) {
    // Pick the report with the highest epoch. A replaced leader may learn of its election late, and report after its
    // successor.
    const byEpoch = all.toSorted((a, b) => a.epoch - b.epoch);
    const last = byEpoch.at(-1)!;
    const halfway = byEpoch.findLast(({ report }) => report.time <= halfwayNanos);
    const sinceHeal = all.filter((state) => state.report.index > heal.index || state === halfway);
    const complete = sinceHeal.filter(({ inSync, replicas }) => inSync.length === replicas.length);
    if (complete.some(({ report, replicas }) => report.process === replicas[0])) continue;
    const { report, inSync, replicas } = last;
    findings.add(
      complete.length === 0 ? 'under-replicated' : 'leader-not-preferred',
      () =>
        sentence`After the recovery time, ${cite.node(report.process)} led ${cite.key(partition)} with ${cite.value(inSync)} in sync${cite.entries(report)}. Its replicas are ${cite.value(replicas)}, with the preferred leader first.`,
    );
  }
  return byPartition.size;
}

function checkBacklog(history: History, inputs: readonly string[], findings: Findings): number {
  const topology = readTopology(history);
  const rounds = history.of('process');
  if (topology === undefined || rounds.length === 0) return 0;
  // A worker processes one partition per round and may own all partitions. Skip the check unless every worker had
  // enough rounds.
  const lastRounds = Map.groupBy(finalInvocations(history, 'process'), ({ invoke }) =>
    clientOf(topology, invoke.process),
  );
  if (rounds.some(({ invoke }) => (lastRounds.get(clientOf(topology, invoke.process))?.length ?? 0) < inputs.length))
    return 0;
  const reached = new Map<string, number>();
  for (const { partition, records } of rounds.flatMap((round) =>
    round.outcome === 'fail' ? [] : stepsOf(round).polls,
  ))
    reached.set(partition, Math.max(reached.get(partition) ?? -1, records.at(-1)?.[0] ?? -1));
  let orders = 0;
  // Ignore sends in the final phase, which may come after the workers' last round.
  const final = finalPhaseStart(history) ?? Infinity;
  for (const send of history.of('send', 'txn').filter(({ invoke }) => invoke.index < final))
    for (const { partition, offset } of send.outcome === 'ok' ? stepsOf(send).sends : []) {
      if (offset === undefined || !inputs.includes(partition) || offset < floorOf(history, partition, Infinity))
        continue;
      orders++;
      if (offset > (reached.get(partition) ?? -1))
        findings.add(
          'stalled-processing',
          () => sentence`${send} wrote offset ${offset} of ${cite.key(partition)}, which no worker ever processed.`,
        );
    }
  return orders;
}

function checkRetention(history: History, inputs: readonly string[], segmentRecords: number, findings: Findings): void {
  const retained = plannedSetting(history, 'retainedRecords', Infinity);
  for (const poll of finalInvocations(history, 'poll'))
    for (const { partition, records } of stepsOf(poll).polls) {
      const [first = 0, last = 0] = [records[0]?.[0], records.at(-1)?.[0]];
      if (inputs.includes(partition) && last - first + 1 >= retained + segmentRecords)
        findings.add(
          'retained-too-long',
          () =>
            sentence`${poll} still found offsets ${first} to ${last} of ${cite.key(partition)}, although the retention limit is ${cite.count(retained, 'record')}.`,
        );
    }
}
