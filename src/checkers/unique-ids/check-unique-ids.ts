import { identityOf } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { checkedOnline, ifViolated, type IncrementalCheck } from '../core/online/incremental-check.ts';
import { resultOf } from '../core/operations/values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';

const MAX_LISTED = 5;

/** No two `generate` operations return the same id: Jepsen's and Maelstrom's `unique-ids`. O(n). */
export const UNIQUE_IDS: Guarantee = {
  name: 'unique-ids',
  promise: 'No id is issued twice.',
  evidence: 'black-box',
  anomalies: { 'repeated-id': 'The same id was issued more than once.' },
  ...checkedOnline('every id, with the operation that returned it', startCheck),
};

function startCheck(): IncrementalCheck {
  const byId = new Map<unknown, Invocation[]>();
  const repeated: Invocation[][] = [];
  let generated = 0;
  const complete = (call: Invocation): void => {
    if (call.outcome !== 'ok') return;
    generated++;
    const id = identityOf(resultOf(call).value);
    const calls = byId.get(id);
    if (calls === undefined) byId.set(id, [call]);
    else if (calls.push(call) === 2) repeated.push(calls);
  };
  const end = (): Verdict =>
    verdictOf(
      repeated.length === 0 ? [] : [describeRepeated(repeated)],
      { generated, ids: byId.size },
      generated < 2 ? 'fewer than two ids were generated' : undefined,
    );
  return {
    invoke: (call) => (call.invoke.f === 'generate' ? () => complete(call) : undefined),
    violation: () => (repeated.length === 0 ? undefined : ifViolated(end())),
    end,
  };
}

function describeRepeated(repeated: readonly (readonly Invocation[])[]): Anomaly {
  const [id, ...others] = repeated.map(([operation]) => cite.key(resultOf(operation!).value));
  const results = repeated[0]!.map(resultOf);
  const clients = results.map((result) => sentence`${cite.client(result.process)}${cite.entries(result)}`);
  const rest = others.length === 0 ? sentence`` : sentence` Also repeated: ${cite.list(others, MAX_LISTED)}.`;
  return {
    kind: 'repeated-id',
    ...sentence`The id ${id!} was issued ${cite.count(results.length, 'time')}, to ${cite.list(clients, MAX_LISTED)}.${rest}`,
    count: repeated.length,
    occurrences: repeated.map(([, again]) => resultOf(again!).index).sort((a, b) => a - b),
  };
}
