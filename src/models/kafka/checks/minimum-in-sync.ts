import {
  cite,
  Findings,
  type Guarantee,
  type History,
  type Invocation,
  type Operation,
  partitionPoint,
  plannedSetting,
  readFields,
  sentence,
  stepsOf,
  type Verdict,
  verdictOf,
  withEvidence,
} from 'capcheck/unstable/checkers';
import { findEarlyCommits } from './early-commits.ts';
import { findIncompleteReplicas } from './incomplete-replicas.ts';

export const MINIMUM_IN_SYNC: Guarantee = {
  name: 'minimum-in-sync',
  promise:
    'A send is acknowledged only while enough replicas are in sync, and in-sync replicas have every acknowledged record.',
  evidence: 'white-box',
  anomalies: {
    'acknowledged-below-minimum': 'A send was acknowledged while too few replicas were in sync.',
    'acknowledged-by-follower': 'A send was acknowledged by a broker that never led the partition.',
    'incomplete-replica': 'A replica was counted as in sync although it lacked an acknowledged record.',
    'committed-below-minimum': 'A leader committed records while too few replicas were in sync.',
    'early-admission': 'A replica was counted as in sync before it had the records that its leader had when elected.',
  },
  check: checkMinimumInSync,
};

/** The in-sync replicas of a partition, as its leader reports them. */
interface InSyncReport {
  readonly entry: Operation;
  readonly inSync: number;
  readonly minimum: number;
}

/**
 * Checks that a leader acknowledges a send only while enough replicas are in sync (Kafka's min.insync.replicas with
 * acks=all).
 * A send is reported if the acknowledging leader's `in-sync-replicas` observations stay below the minimum for the whole
 * send. The check is sound but incomplete, because it skips a send if the minimum was met at any moment.
 * If the observations include epochs and log ends, it also checks that replicas have all acknowledged records when they
 * join the in-sync set. O(operations · log observations).
 */
export function checkMinimumInSync(history: History): Verdict {
  const findings = new Findings();
  const minimum = plannedSetting(history, 'minInsyncReplicas');
  const reports = readReports(history, minimum);
  const timesBelow = [...reports.values()].flat().filter(isBelow).length;
  let acknowledged = 0;
  let refused = 0;
  for (const operation of history.of('send')) {
    if (operation.outcome === 'fail') refused++;
    const server = operation.completion?.['acknowledgedBy'];
    const [step] = stepsOf(operation).sends;
    if (operation.outcome !== 'ok' || typeof server !== 'string' || step === undefined) continue;
    acknowledged++;
    const led = reports.get(nameOf(server, step.partition));
    if (led === undefined)
      findings.add(
        'acknowledged-by-follower',
        () =>
          sentence`${operation} was acknowledged by ${cite.node(server)}, which never led ${cite.key(step.partition)}.`,
      );
    const below = belowThroughout(led ?? [], operation);
    if (below === undefined) continue;
    findings.add('acknowledged-below-minimum', () =>
      withEvidence(
        sentence`${operation} was acknowledged by ${cite.node(server)}, which had ${cite.count(below.inSync, 'in-sync replica')} of ${cite.key(step.partition)} when the send began${cite.entries(below.entry)} and stayed below the minimum of ${below.minimum} throughout.`,
        below.entry,
      ),
    );
  }
  const replicas = findIncompleteReplicas(history, findings);
  findEarlyCommits(history, minimum, findings);
  const exercised = { acknowledged, timesBelow, refused, replicas };
  return verdictOf(
    findings.all(),
    exercised,
    acknowledged === 0 || timesBelow === 0 ? 'no leader had too few in-sync replicas' : undefined,
  );
}

/** If the leader had too few in-sync replicas for the whole operation, returns the observation that shows this. */
function belowThroughout(
  reports: readonly InSyncReport[],
  { invoke, completion }: Invocation,
): InSyncReport | undefined {
  const next = partitionPoint(0, reports.length, (at) => reports[at]!.entry.index < invoke.index);
  const held = reports[next - 1];
  if (held === undefined || !isBelow(held)) return undefined;
  return (reports[next]?.entry.index ?? Infinity) > (completion?.index ?? Infinity) ? held : undefined;
}

function isBelow({ inSync, minimum }: InSyncReport): boolean {
  return inSync < minimum;
}

/**
 * Groups the observations by server and partition, in history order. After the first, keeps only observations in which
 * the in-sync count crosses the minimum.
 */
function readReports(history: History, minimum: number): ReadonlyMap<string, readonly InSyncReport[]> {
  const reports = new Map<string, InSyncReport[]>();
  for (const operation of history.observations('in-sync-replicas')) {
    const { partition, inSync } = readFields(operation, { partition: 'string', inSync: 'array' });
    const name = nameOf(String(operation.process), partition);
    const report = { entry: operation, inSync: inSync.length, minimum };
    const known = reports.get(name);
    const last = known?.at(-1);
    if (known === undefined || last === undefined) reports.set(name, [report]);
    else if (isBelow(last) !== isBelow(report)) known.push(report);
  }
  return reports;
}

function nameOf(server: string, partition: string): string {
  return JSON.stringify([server, partition]);
}
