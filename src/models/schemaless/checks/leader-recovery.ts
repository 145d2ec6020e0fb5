import { cite, finalInvocations, type Guarantee, resultOf, sentence, verdictOf } from 'capcheck/unstable/checkers';
import { isFromLeader } from './cell-history.ts';

/**
 * Guarantees that every shard has a leader again after recovery. `liveness` cannot detect a missing leader, because
 * buffers and followers answer in its place. Up to `maxFallbacks` such answers are allowed, since one slow message can
 * make a worker bypass a healthy leader.
 */
export function leaderRecovery({ maxFallbacks }: { readonly maxFallbacks: number }): Guarantee {
  return {
    name: 'leader-recovery',
    promise: 'After recovery, leaders serve all shards again.',
    evidence: 'black-box',
    parameters: { maxFallbacks },
    anomalies: { 'no-leader': 'After recovery, writes were still only buffered, or followers still served reads.' },
    check(history) {
      const answers = finalInvocations(history, 'write-cell', 'read-row', 'read-latest', 'find-cells').filter(
        ({ outcome }) => outcome === 'ok',
      );
      const fallbacks = answers.filter((answer) => !isFromLeader(resultOf(answer)));
      const exercised = { requests: answers.length, fallbacks: fallbacks.length };
      const [first] = fallbacks;
      if (first === undefined || fallbacks.length <= maxFallbacks)
        return verdictOf([], exercised, answers.length > maxFallbacks ? undefined : 'too few final requests succeeded');
      const text = sentence`After recovery, ${cite.count(fallbacks.length, 'request')} did not reach a leader, such as ${first}.`;
      return verdictOf([{ kind: 'no-leader', ...text }], exercised);
    },
  };
}
