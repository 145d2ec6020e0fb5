import { identityOf } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { isPair } from '../../history/text/values.ts';
import { Findings } from '../core/findings.ts';
import { invalidValue, resultOf } from '../core/operations/values.ts';
import type { Verdict } from '../core/verdict.ts';
import { parseWorkloadLevel, workloadVerdict, type WorkloadLevels } from '../isolation/level.ts';

const LEVELS: WorkloadLevels = { workload: 'g2', forbiddenBy: ['serializable'] };

/**
 * Checks for G2 with predicate reads (Adya's thesis, 1999; Jepsen's `adya` workload). Two transactions each insert one
 * row, provided that a predicate query finds neither row. Operations are `insert` of `[key, [a, b]]` with one of the
 * two ids null. If both succeed, each missed the other's row, so neither can come first. Repeatable read allows this,
 * serializability does not.
 *
 * @param level must forbid phantoms
 * @throws HistoryError if an insertion has another shape
 */
export function checkPredicateG2(history: History, level = 'serializable'): Verdict {
  const requested = parseWorkloadLevel(LEVELS, level);
  const byPair = (some: readonly Invocation[]) => [...Map.groupBy(some, (one) => identityOf(keyOf(one))).values()];
  const pairs = byPair(history.of('insert'));
  const successes = history.of('insert').filter(({ outcome }) => outcome === 'ok');
  const findings = new Findings();
  for (const inserted of byPair(successes))
    if (inserted.length > 1) findings.add('G2', () => describePhantom(inserted));
  const contested = pairs.filter(({ length }) => length > 1).length;
  const exercised = { pairs: pairs.length, contestedPairs: contested, insertions: successes.length };
  if (contested === 0 || successes.length === 0)
    return {
      verdict: 'vacuous',
      exercised,
      reason: 'nothing was inserted, or no two transactions tried to insert the same key',
    };
  return workloadVerdict(requested, LEVELS.forbiddenBy, findings.all(), exercised);
}

function describePhantom(inserted: readonly Invocation[]): Sentence {
  return {
    ...sentence`${cite.list(inserted.map(({ invoke }) => cite.operation(invoke, 'insert')))} succeeded for key ${cite.key(keyOf(inserted[0]!))}: each inserted its row because its query missed the other's, so each would have to come first`,
    operations: inserted.map((invocation) => resultOf(invocation).index),
  };
}

/** The key of an insertion. The value is `[key, [a, b]]`, or `[a, b]` if the key is a separate field. */
function keyOf({ invoke }: Invocation): unknown {
  const [key, ids] = invoke['key'] === undefined ? asArray(invoke.value) : [invoke['key'], invoke.value];
  if (isPair(ids) && ids.filter((id) => id === null).length === 1) return key;
  throw invalidValue(invoke, '[key, [id, null]] or [key, [null, id]]');
}

function asArray(value: unknown): readonly unknown[] {
  return isPair(value) ? value : [];
}
