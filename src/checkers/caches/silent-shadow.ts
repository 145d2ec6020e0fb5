import type { History } from '../../history/history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';

export const SILENT_SHADOW: Guarantee = {
  name: 'silent-shadow',
  promise: 'A shadow cluster gets a copy of the traffic, but no client gets its answers.',
  anomalies: { 'shadow-leak': 'A client got its answer from a cluster that only mirrors traffic.' },
  check: checkSilentShadow,
};

/** Checks that no completion names as its `node` a server that has reported `shadow`. O(operations). */
export function checkSilentShadow(history: History): Verdict {
  const shadows = new Set<unknown>(history.observations('shadow').map(({ process }) => process));
  const answered = history.invocations.filter(({ completion }) => completion?.['node'] !== undefined);
  const anomalies = answered
    .filter(({ completion }) => shadows.has(completion?.['node']))
    .map((read) => ({
      kind: 'shadow-leak',
      message: `${describeInvocation(read)} was answered by the shadow cluster.`,
      operations: indicesOf(read),
    }));
  const isIdle = shadows.size === 0 || answered.length === 0;
  return verdictOf(
    anomalies,
    { answers: answered.length },
    isIdle ? 'there was no shadow, or no server answered' : undefined,
  );
}
