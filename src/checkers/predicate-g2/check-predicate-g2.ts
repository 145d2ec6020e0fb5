import { identityOf } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import { resultOf } from '../core/operations/values.ts';
import type { Verdict } from '../core/verdict.ts';
import { parseWorkloadLevel, workloadVerdict, type WorkloadLevels } from '../isolation/level.ts';

const LEVELS: WorkloadLevels = { workload: 'g2', forbiddenBy: ['serializable'] };

/** The successful insertions of one pair. */
interface Pair {
  readonly key: unknown;
  readonly inserted: Invocation[];
}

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
  const pairs = new Map<unknown, Pair>();
  const attempts = new Map<unknown, number>();
  for (const invocation of history.of('insert')) {
    const key = keyOf(invocation);
    const identity = identityOf(key);
    attempts.set(identity, (attempts.get(identity) ?? 0) + 1);
    if (invocation.outcome !== 'ok') continue;
    const pair = pairs.get(identity);
    if (pair === undefined) pairs.set(identity, { key, inserted: [invocation] });
    else pair.inserted.push(invocation);
  }
  const findings = new Findings();
  for (const pair of pairs.values()) if (pair.inserted.length > 1) findings.add('G2', () => describePhantom(pair));
  const contested = [...attempts.values()].filter((count) => count > 1).length;
  const insertions = [...pairs.values()].reduce((sum, { inserted }) => sum + inserted.length, 0);
  const exercised = { pairs: attempts.size, contestedPairs: contested, insertions };
  if (contested === 0 || insertions === 0)
    return {
      verdict: 'vacuous',
      exercised,
      reason: 'nothing was inserted, or no two transactions tried to insert the same key',
    };
  return workloadVerdict(requested, LEVELS.forbiddenBy, findings.all(), exercised);
}

function describePhantom({ key, inserted }: Pair): Sentence {
  return {
    ...sentence`${cite.list(inserted.map(({ invoke }) => cite.operation(invoke, 'insert')))} succeeded for key ${cite.key(key)}: each inserted its row because its query missed the other's, so each would have to come first`,
    operations: inserted.map((invocation) => resultOf(invocation).index),
  };
}

/** The key of an insertion. The value is `[key, [a, b]]`, or `[a, b]` if the key is a separate field. */
function keyOf({ invoke }: Invocation): unknown {
  const [key, ids] = invoke['key'] === undefined ? asArray(invoke.value) : [invoke['key'], invoke.value];
  if (Array.isArray(ids) && ids.length === 2 && ids.filter((id) => id === null).length === 1) return key;
  const problem = `invalid insertion ${show(invoke.value)}; expected [key, [id, null]] or [key, [null, id]]`;
  throw new HistoryError(problem, { operation: invoke.index, field: 'value' });
}

function asArray(value: unknown): readonly unknown[] {
  return Array.isArray(value) && value.length === 2 ? value : [];
}
