import { identityOf } from '../../history/canonical.ts';
import type { History, Outcome } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import { returnedList } from '../core/operations/values.ts';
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
  for (const rows of collectRows(history)) {
    exercised.keys++;
    exercised.writes += rows.written.size;
    exercised.reads += rows.reads.length;
    exercised.orderedWrites += checkRows(rows, findings);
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

/** @returns the number of writes that began after another one was acknowledged */
function checkRows({ written, reads }: Rows, findings: Findings): number {
  const acknowledged = [...written.values()].filter(({ outcome }) => outcome === 'ok');
  acknowledged.sort((a, b) => a.completedAt - b.completedAt);
  for (const read of reads) checkRead(read, written, acknowledged, findings);
  const first = acknowledged[0]?.completedAt ?? Infinity;
  return [...written.values()].filter(({ invokedAt }) => invokedAt > first).length;
}

function checkRead(
  read: RowRead,
  written: ReadonlyMap<unknown, Row>,
  acknowledged: readonly Row[],
  findings: Findings,
): void {
  const shown = new Set<Row>();
  for (const value of read.values) {
    const row = written.get(identityOf(value));
    if (row === undefined)
      findings.add('thin-air', () => sentence`${citeRead(read)} returned ${cite.literal(value)}, which nobody wrote`);
    else if (row.outcome === 'fail')
      findings.add('aborted-read', () => ({
        ...sentence`${citeRead(read)} returned ${cite.literal(value)}, whose write failed${cite.entries(row.cited)}`,
        operations: [row.cited.index, read.completion.index],
      }));
    else shown.add(row);
  }
  const newest = [...shown].reduce<Row | undefined>(
    (latest, row) => (latest === undefined || row.invokedAt > latest.invokedAt ? row : latest),
    undefined,
  );
  if (newest === undefined) return;
  const due = countBefore(acknowledged, newest.invokedAt);
  const there = [...shown].filter((row) => row.outcome === 'ok' && row.completedAt < newest.invokedAt).length;
  if (there === due) return;
  const missing = acknowledged.slice(0, due).findLast((row) => !shown.has(row))!;
  const total =
    due - there > 1 ? sentence`; in total, it is missing ${cite.count(due - there, 'earlier row')}` : sentence``;
  findings.add('causal-reverse', () => ({
    ...sentence`${citeRead(read)} returned ${cite.literal(newest.value)} but not ${cite.literal(missing.value)}, whose write was acknowledged${cite.entries(missing.cited)} before the write of ${cite.literal(newest.value)} began${cite.entries(newest.invoke)}${total}`,
    operations: [missing.cited.index, newest.invoke.index, read.completion.index],
  }));
}

/** Counts the rows that were acknowledged before `position`. `acknowledged` must be sorted by `completedAt`. */
function countBefore(acknowledged: readonly Row[], position: number): number {
  let low = 0;
  let high = acknowledged.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (acknowledged[middle]!.completedAt < position) low = middle + 1;
    else high = middle;
  }
  return low;
}

function citeRead({ completion }: RowRead): Sentence {
  return cite.operation(completion, 'read');
}

/**
 * A row and the single write that created it. `invokedAt` and `completedAt` are positions in the history, and
 * `completedAt` is `Infinity` if the write's outcome is unknown.
 */
interface Row {
  readonly value: unknown;
  readonly invoke: Operation;
  readonly outcome: Outcome;
  readonly invokedAt: number;
  readonly completedAt: number;
  /** The completion, or the invocation if there is none. */
  readonly cited: Operation;
}

interface RowRead {
  readonly completion: Operation;
  readonly values: readonly unknown[];
}

/** The operations on one table: rows by the identity of their value, and successful reads. */
interface Rows {
  readonly written: Map<unknown, Row>;
  readonly reads: RowRead[];
}

/** Groups the operations into tables by their field `key`; without that field there is one table. */
function collectRows({ operations, pairs }: History): readonly Rows[] {
  const tables = new Map<unknown, Rows>();
  operations.forEach((invoke, invokedAt) => {
    if (invoke.type !== 'invoke' || typeof invoke.process !== 'number') return;
    const completion = operations[pairs[invokedAt]!];
    const outcome = completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
    const table = tableOf(tables, invoke['key']);
    if (invoke.f === 'read' && outcome === 'ok')
      table.reads.push({ completion: completion!, values: returnedList(completion!) });
    if (invoke.f !== 'write') return;
    const identity = identityOf(invoke.value);
    if (table.written.has(identity))
      throw new HistoryError(`${show(invoke.value)} is written twice; each row must be written once`, {
        operation: invokedAt,
      });
    const completedAt = outcome === 'info' ? Infinity : pairs[invokedAt]!;
    const cited = completion ?? invoke;
    table.written.set(identity, { value: invoke.value, invoke, outcome, invokedAt, completedAt, cited });
  });
  return [...tables.values()];
}

function tableOf(tables: Map<unknown, Rows>, key: unknown): Rows {
  const identity = identityOf(key);
  let table = tables.get(identity);
  if (table === undefined) tables.set(identity, (table = { written: new Map(), reads: [] }));
  return table;
}
