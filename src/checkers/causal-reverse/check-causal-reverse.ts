import { identityOf } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import { Findings } from '../core/findings.ts';
import { endOf, isAcknowledgedBefore } from '../core/operations/precedence.ts';
import { resultOf, returnedList } from '../core/operations/values.ts';
import type { Verdict } from '../core/verdict.ts';
import { parseWorkloadLevel, type WorkloadLevels, workloadVerdict } from '../isolation/level.ts';

const LEVELS: WorkloadLevels = { workload: 'causal-reverse', forbiddenBy: ['strong-snapshot-isolation'] };

/**
 * Checks Jepsen's `causal-reverse` workload (in CockroachDB's tests: "comments"). A causal reverse is a read that
 * contains a row but misses another one whose write was acknowledged before the first one's write began.
 * Serializability allows it, strict serializability does not. Every row has one write (`write` of a value) in its own
 * transaction; `read` returns all rows. With `--independent`, each key is checked separately. O((n + rows returned) log
 * n).
 *
 * @param level must forbid causal reverses
 * @throws HistoryError if a read returned no list, or a value is written twice
 */
export function checkCausalReverse(history: History, level = 'strict-serializable'): Verdict {
  const requested = parseWorkloadLevel(LEVELS, level);
  const findings = new Findings();
  const exercised = { writes: 0, reads: 0, keys: 0, orderedWrites: 0 };
  for (const table of Map.groupBy(history.invocations, ({ invoke }) => identityOf(invoke['key'])).values()) {
    const written = writesByValue(history, table);
    const reads = table.filter(({ invoke, outcome }) => invoke.f === 'read' && outcome === 'ok');
    const acknowledged = [...written.values()].filter(({ outcome }) => outcome === 'ok');
    acknowledged.sort((a, b) => endOf(a) - endOf(b));
    for (const read of reads) checkRead(resultOf(read), written, acknowledged, findings);
    const [first] = acknowledged;
    exercised.keys++;
    exercised.writes += written.size;
    exercised.reads += reads.length;
    exercised.orderedWrites += [...written.values()].filter((row) => first && isAcknowledgedBefore(first, row)).length;
  }
  const anomalies = findings.all();
  if (anomalies.length === 0 && (exercised.reads === 0 || exercised.orderedWrites === 0)) {
    const reason = 'nothing was read, or no write followed an acknowledged one';
    return { verdict: 'vacuous', exercised, reason };
  }
  return workloadVerdict(
    requested,
    findings.has('causal-reverse') ? LEVELS.forbiddenBy : ['read-committed'],
    anomalies,
    exercised,
  );
}

/** The single write of each row of a table, by the identity of its value. */
function writesByValue({ operations }: History, table: readonly Invocation[]): ReadonlyMap<unknown, Invocation> {
  const written = new Map<unknown, Invocation>();
  for (const write of table.filter(({ invoke }) => invoke.f === 'write')) {
    const { value } = write.invoke;
    if (written.has(identityOf(value)))
      throw new HistoryError(`${show(value)} is written twice; each row must be written once`, {
        operation: operations.indexOf(write.invoke),
      });
    written.set(identityOf(value), write);
  }
  return written;
}

/** @param acknowledged the successful writes, in the order of their completions */
function checkRead(
  result: Operation,
  written: ReadonlyMap<unknown, Invocation>,
  acknowledged: readonly Invocation[],
  findings: Findings,
): void {
  const returned = (value: unknown): Sentence =>
    sentence`${cite.operation(result, 'read')} returned ${cite.literal(value)}`;
  const shown = new Set<Invocation>();
  for (const value of returnedList(result)) {
    const row = written.get(identityOf(value));
    if (row === undefined) findings.add('thin-air', () => sentence`${returned(value)}, which nobody wrote`);
    else if (row.outcome === 'fail')
      findings.add('aborted-read', () => ({
        ...sentence`${returned(value)}, whose write failed${cite.entries(resultOf(row))}`,
        operations: [endOf(row), result.index],
      }));
    else shown.add(row);
  }
  if (shown.size === 0) return;
  const newest = [...shown].reduce((latest, row) => (row.invoke.index > latest.invoke.index ? row : latest));
  const due = partitionPoint(0, acknowledged.length, (i) => isAcknowledgedBefore(acknowledged[i]!, newest));
  const there = [...shown].filter((row) => isAcknowledgedBefore(row, newest)).length;
  if (there === due) return;
  const missing = acknowledged.slice(0, due).findLast((row) => !shown.has(row))!;
  const total =
    due - there > 1 ? sentence`; in total, it is missing ${cite.count(due - there, 'earlier row')}` : sentence``;
  const { invoke } = newest;
  findings.add('causal-reverse', () => ({
    ...sentence`${returned(invoke.value)} but not ${cite.literal(missing.invoke.value)}, whose write was acknowledged${cite.entries(resultOf(missing))} before the write of ${cite.literal(invoke.value)} began${cite.entries(invoke)}${total}`,
    operations: [endOf(missing), invoke.index, result.index],
  }));
}
