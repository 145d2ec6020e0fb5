import { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import { showValue } from './describe.ts';
import { identityOf } from '../history/canonical.ts';
import { type Anomaly, type Exercised, overallVerdict, type Verdict } from './verdict.ts';

interface Judged {
  readonly key: unknown;
  readonly verdict: Verdict;
}

/** Judges the operations on each key by themselves, as Jepsen does with independent keys, and merges the verdicts. */
export function judgeEachKey(history: History, judge: (ofKey: History) => Verdict): Verdict {
  const judged = groupByKey(history).map(({ key, operations }): Judged => ({
    key,
    verdict: judge(new History(operations, { approximateTime: true })),
  }));
  const exercised: Record<string, number> = { keys: judged.length };
  for (const { verdict } of judged)
    for (const [name, count] of Object.entries(verdict.exercised)) exercised[name] = (exercised[name] ?? 0) + count;
  return merge(judged, exercised);
}

function merge(judged: readonly Judged[], exercised: Exercised): Verdict {
  const kind = overallVerdict(judged.map(({ verdict }) => verdict.verdict));
  const reason = judged.flatMap(({ verdict }) =>
    verdict.verdict === kind && 'reason' in verdict ? [verdict.reason] : [],
  )[0];
  if (kind === 'holds') return { verdict: kind, exercised };
  if (kind !== 'violated')
    return { verdict: kind, exercised, reason: reason ?? 'the history has no operation of a client' };
  const all = judged.flatMap(({ key, verdict }) =>
    verdict.verdict === 'violated'
      ? verdict.anomalies.map((one): Anomaly => ({ ...one, message: `key ${showValue(key)}: ${one.message}` }))
      : [],
  );
  const hints = [
    ...new Set(judged.flatMap(({ verdict }) => (verdict.verdict === 'violated' ? (verdict.hints ?? []) : []))),
  ];
  const [first, ...rest] = all.map((anomaly) => ({ ...anomaly, ...countAlike(all, anomaly.kind) }));
  return { verdict: kind, exercised, anomalies: [first!, ...rest], ...(hints.length > 0 ? { hints } : {}) };
}

function countAlike(all: readonly Anomaly[], kind: string): Pick<Anomaly, 'count' | 'occurrences'> {
  const alike = all.filter((one) => one.kind === kind);
  const occurrences = alike.flatMap((one) => one.occurrences ?? [Math.max(...one.operations)]).sort((a, b) => a - b);
  return { count: alike.reduce((sum, one) => sum + (one.count ?? 1), 0), occurrences };
}

interface KeyOperations {
  readonly key: unknown;
  readonly operations: Operation[];
}

/** The operations of clients by the key of their invocation; a completion with an unknown result may have none. */
function groupByKey({ operations, pairs }: History): readonly KeyOperations[] {
  const groups = new Map<unknown, KeyOperations>();
  operations.forEach((operation, position) => {
    if (typeof operation.process === 'string') return;
    const { key } = operation.type === 'invoke' ? operation : operations[pairs[position]!]!;
    const identity = identityOf(key);
    const known = groups.get(identity);
    if (known === undefined) groups.set(identity, { key, operations: [operation] });
    else known.operations.push(operation);
  });
  return [...groups.values()];
}
