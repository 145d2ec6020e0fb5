import { type Guarantee, type History, sentence, type Verdict, verdictOf } from 'capcheck/unstable/checkers';

/**
 * Clients must never see the shadow cluster's responses. Those responses are usually correct, so the generic checkers
 * miss the `reads-from-shadow` variant.
 */
export const SILENT_SHADOW: Guarantee = {
  name: 'silent-shadow',
  promise: 'A shadow cluster receives a copy of the traffic, but its responses never reach a client.',
  evidence: 'white-box',
  anomalies: { 'shadow-leak': 'A client received a response from a cluster that only mirrors traffic.' },
  check: checkSilentShadow,
};

/** Checks that no operation was answered by a server that reported itself as a `shadow`. O(operations). */
export function checkSilentShadow(history: History): Verdict {
  const shadows = new Set<unknown>(history.observations('shadow').map(({ process }) => process));
  const answered = history.invocations.filter(({ completion }) => completion?.['node'] !== undefined);
  const anomalies = answered
    .filter(({ completion }) => shadows.has(completion?.['node']))
    .map((read) => ({
      kind: 'shadow-leak',
      ...sentence`${read} was answered by the shadow cluster.`,
    }));
  const isIdle = shadows.size === 0 || answered.length === 0;
  return verdictOf(
    anomalies,
    { answers: answered.length },
    isIdle ? 'no shadow cluster ran, or no server answered' : undefined,
  );
}
