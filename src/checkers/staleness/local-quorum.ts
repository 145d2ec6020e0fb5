import { finalInvocations, finalPhaseStart } from '../cluster/final-phase.ts';
import { reachesCore } from '../cluster/in-core.ts';
import { readTopology } from '../cluster/topology.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import type { History, Invocation } from '../../history/history.ts';

export const LOCAL_QUORUM: Guarantee = {
  name: 'local-quorum',
  promise: 'A region reads at once what it has acknowledged, and in the end what any region has.',
  anomalies: {
    'stale-in-region': 'A region returned an older record than one that it had acknowledged.',
    'not-replicated': 'Long after all faults were over, a region still lacked an acknowledged record.',
  },
  check: checkLocalQuorum,
};

/** Compares each `get-user` with the highest acknowledged `set-user`. The `node` that answered gives the region. O(n log n). */
function checkLocalQuorum(history: History): Verdict {
  const regions = new Map<unknown, unknown>(readTopology(history)?.servers.map(({ name, region }) => [name, region]));
  const hasReached = reachesCore(history);
  const start = finalPhaseStart(history) ?? Infinity;
  const final = new Set(finalInvocations(history, 'get-user'));
  const newest = new Map<string, Invocation>();
  const findings = new Findings();
  let compared = 0;
  const visit = (operation: Invocation, kind: string, region: unknown): void => {
    const key = JSON.stringify([kind, region, fieldsOf(operation.invoke, '{ user }')['user']]);
    const write = newest.get(key);
    const isOlder = write !== undefined && versionOf(operation) < versionOf(write);
    if (operation.invoke.f === 'set-user') return void newest.set(key, isOlder ? write : operation);
    if (write !== undefined) compared++;
    if (isOlder)
      findings.add(kind, () => ({
        message: `${describeInvocation(operation)} returned version ${versionOf(operation)}, although ${describeInvocation(write)} had been acknowledged.`,
        operations: indicesOf(write, operation),
      }));
  };
  const answered = history.of('set-user', 'get-user').filter(({ outcome }) => outcome === 'ok');
  for (const operation of answered.sort((a, b) => momentOf(a) - momentOf(b))) {
    visit(operation, 'stale-in-region', regions.get(resultOf(operation)['node']));
    const isGlobal = operation.invoke.f === 'set-user' ? momentOf(operation) < start : final.has(operation);
    if (isGlobal && hasReached(operation)) visit(operation, 'not-replicated', null);
  }
  return verdictOf(findings.all(), { compared }, compared === 0 ? 'no record was read after a change' : undefined);
}

/** A write binds the reads that begin after its end. */
function momentOf(operation: Invocation): number {
  return (operation.invoke.f === 'set-user' ? resultOf(operation) : operation.invoke).index;
}

function versionOf(operation: Invocation): number {
  return Number(fieldsOf(resultOf(operation), '{ user, version }')['version']);
}
