import type { Guarantee } from '../guarantee.ts';
import { partitionPoint } from '../../binary-search.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { findEarlyCommits } from './early-commits.ts';
import { findIncompleteReplicas } from './incomplete-replicas.ts';
import { stepsOf } from './steps.ts';

export const MINIMUM_IN_SYNC: Guarantee = {
  name: 'minimum-in-sync',
  promise: 'A send is acknowledged only while enough replicas are in sync, and these have every acknowledged record.',
  anomalies: {
    'acknowledged-below-minimum': 'A send was acknowledged while too few replicas were in sync.',
    'incomplete-replica': 'A replica was counted as in sync although it lacked an acknowledged record.',
    'committed-below-minimum': 'A leader committed records while too few replicas were in sync.',
    'early-admission': 'A replica was counted as in sync before it had the records that its leader was elected with.',
  },
  check: checkMinimumInSync,
};

const SHAPE = '{ partition, inSync: [server, …], minimum }';

/** The in-sync replicas of a partition, as its leader reports them. */
interface InSyncReport {
  readonly index: number;
  readonly inSync: number;
  readonly minimum: number;
}

/**
 * Checks that a leader acknowledges a send only while enough replicas are in sync (Kafka's min.insync.replicas with
 * acks=all). An anomaly is a send that names the leader in `acknowledgedBy` although the leader's `in-sync-replicas`
 * observations show too few from invocation to completion. Sound but incomplete: sends during which the number was
 * sufficient at any moment are not judged. If the observations name the leader's epoch and the ends of the followers' logs,
 * replicas must have all acknowledged records when they are admitted. O(operations · log observations).
 */
export function checkMinimumInSync(history: History): Verdict {
  const findings = new Findings();
  const statements = readStatements(history);
  const timesBelow = [...statements.values()].flat().filter(isBelow).length;
  let acknowledged = 0;
  let refused = 0;
  for (const operation of history.of('send')) {
    if (operation.outcome === 'fail') refused++;
    const server = operation.completion?.['acknowledgedBy'];
    const [step] = stepsOf(operation).sends;
    if (operation.outcome !== 'ok' || typeof server !== 'string' || step === undefined) continue;
    acknowledged++;
    const below = belowThroughout(statements.get(nameOf(server, step.partition)) ?? [], operation);
    if (below === undefined) continue;
    findings.add('acknowledged-below-minimum', () => ({
      message: `${describeInvocation(operation)} was acknowledged by ${server}, which had ${below.inSync} in-sync replicas of ${step.partition} all the time and needs ${below.minimum}.`,
      operations: [below.index, ...indicesOf(operation)],
    }));
  }
  const replicas = findIncompleteReplicas(history, findings);
  findEarlyCommits(history, findings);
  const exercised = { acknowledged, timesBelow, refused, replicas };
  return verdictOf(
    findings.all(),
    exercised,
    acknowledged === 0 || timesBelow === 0 ? 'no leader had too few in-sync replicas' : undefined,
  );
}

/** The observation of too few replicas that was valid from invocation to completion; undefined if there is none. */
function belowThroughout(
  statements: readonly InSyncReport[],
  { invoke, completion }: Invocation,
): InSyncReport | undefined {
  const next = partitionPoint(0, statements.length, (at) => statements[at]!.index < invoke.index);
  const held = statements[next - 1];
  if (held === undefined || !isBelow(held)) return undefined;
  return (statements[next]?.index ?? Infinity) > (completion?.index ?? Infinity) ? held : undefined;
}

function isBelow({ inSync, minimum }: InSyncReport): boolean {
  return inSync < minimum;
}

/**
 * Observations by server and partition, in history order. Consecutive ones on the same side of the minimum are merged
 * into the first.
 */
function readStatements(history: History): ReadonlyMap<string, readonly InSyncReport[]> {
  const statements = new Map<string, InSyncReport[]>();
  for (const operation of history.observations('in-sync-replicas')) {
    const { partition, inSync, minimum } = fieldsOf(operation, SHAPE);
    if (!Array.isArray(inSync) || typeof minimum !== 'number') throw unexpected(operation);
    const name = nameOf(String(operation.process), String(partition));
    const statement = { index: operation.index, inSync: inSync.length, minimum };
    const known = statements.get(name);
    const last = known?.at(-1);
    if (known === undefined || last === undefined) statements.set(name, [statement]);
    else if (isBelow(last) !== isBelow(statement)) known.push(statement);
  }
  return statements;
}

function nameOf(server: string, partition: string): string {
  return JSON.stringify([server, partition]);
}

function unexpected({ value, index }: Operation): HistoryError {
  return new HistoryError(`${show(value)} is no statement of in-sync replicas; expected ${SHAPE}`, {
    operation: index,
  });
}
