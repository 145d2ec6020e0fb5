// Names an anomaly only if the calls and the rows of its trial show the whole pattern.
import { sameValue } from '../../history/canonical.ts';
import { type Difference, rowAfter } from './differences.ts';
import type { Trial, TrialCall } from './experiment.ts';
import type { MaskedChange, State } from './state.ts';

export type AnomalyKind =
  'lost-update' | 'duplicate-insert' | 'write-skew' | 'partial-write' | 'repeated-write' | 'not-atomic';

export const ANOMALIES: Readonly<Record<AnomalyKind, string>> = {
  'lost-update': 'A request read a row, and then overwrote the change that another one had made meanwhile.',
  'duplicate-insert': 'Two requests looked for the same row, and then both inserted it.',
  'write-skew': 'Each of two requests acted on data that the other one was about to change.',
  'partial-write': 'An interrupted request left some of its writes behind, and a retry did not repair that.',
  'repeated-write': 'The service repeated a write whose reply was lost, so that it took effect twice.',
  'not-atomic': 'The requests ended in a state that no serial order of them gives.',
};

export const FIXES: Readonly<Partial<Record<AnomalyKind, string>>> = {
  'lost-update':
    'Compute the new value in the store, write only the changed columns, or lock the row when reading it (FOR UPDATE; WATCH in Redis).',
  'duplicate-insert': 'Add a unique index, and handle the conflict.',
  'write-skew': 'Make both requests lock a common row first, add a constraint, or use SERIALIZABLE with retries.',
  'partial-write': 'Make the writes in one transaction, and give calls to other services an idempotency key.',
  'repeated-write': 'Give the write an id, and let the receiver ignore an id that it has seen.',
};

export interface Diagnosis {
  readonly kind: AnomalyKind;
  /** Set if it explains the differences of only one table. */
  readonly table?: string;
  /** The calls of the trial that show it. */
  readonly calls: readonly TrialCall[];
}

/** @param alone the final state of each request when it runs alone */
export function classify(trial: Trial, differences: readonly Difference[], alone: readonly State[]): Diagnosis {
  const { experiment, calls = [] } = trial;
  const log = new CallLog(calls);
  const found =
    experiment.kind === 'interruption'
      ? (repeatedWrite(log, calls) ?? partialWrite(log, calls))
      : (lostUpdate(log, differences, alone) ??
        duplicateInsert(log, differences) ??
        writeSkew(log, differences, alone));
  return found ?? { kind: 'not-atomic', calls: [] };
}

class CallLog {
  readonly #calls: readonly TrialCall[];

  constructor(calls: readonly TrialCall[]) {
    this.#calls = calls.filter(({ isGuessed, reply }) => isGuessed !== true && reply !== undefined && !reply.isError);
  }

  /** The writes of a request that have taken effect. */
  writesOf(request: number, table?: string): readonly TrialCall[] {
    return this.#calls.filter(
      (call) =>
        call.request === request &&
        call.kind === 'write' &&
        call.reply!.rows !== 0 &&
        (table === undefined || includes(call.writes, table)) &&
        this.commitOf(call) >= 0,
    );
  }

  /** Each write of one request with each of the other. */
  pairsOfWrites(table?: string): readonly (readonly [TrialCall, TrialCall])[] {
    const others = this.writesOf(1, table);
    return this.writesOf(0, table).flatMap((one) => others.map((other) => [one, other] as const));
  }

  /** The position at which a write became visible; -1 if it never did. */
  commitOf(write: TrialCall): number {
    if (write.transaction === undefined) return this.#calls.indexOf(write);
    return this.#calls.findIndex(({ kind, transaction }) => kind === 'commit' && transaction === write.transaction);
  }

  /** The reads that led to a write, and came too early to see a write of the other request. */
  staleReads(own: TrialCall, missed: TrialCall): readonly TrialCall[] {
    return this.#calls
      .slice(0, Math.min(this.#calls.indexOf(own), this.commitOf(missed)))
      .filter(({ request, kind }) => request === own.request && kind === 'read')
      .filter(({ reads }) => missed.writes.some((table) => includes(reads, table)));
  }
}

function includes(tables: readonly string[], table: string): boolean {
  return tables.some((one) => one.toLowerCase() === table.toLowerCase());
}

/** The differing columns are as if the last writer had run alone, although the other one changes them. */
function lostUpdate(log: CallLog, differences: readonly Difference[], alone: readonly State[]): Diagnosis | undefined {
  for (const difference of differences)
    for (const last of [0, 1]) {
      const { table, actual, columns } = difference;
      const [own, other] = [last, 1 - last].map((i) => alone[i]!.rows.find((row) => isRowOf(difference, row)));
      const [write, missed] = [last, 1 - last].map((i) => {
        const writes = log.writesOf(i, table);
        return writes.findLast((call) => columns.some((column) => assigns(call, column))) ?? writes.at(-1);
      });
      if (own?.values === null || !other?.values || !write || !missed || log.commitOf(write) < log.commitOf(missed))
        continue;
      const read = log.staleReads(write, missed).at(-1);
      // A request that writes back what it has read changes nothing when it runs alone.
      const written = own === undefined ? other.change.before : rowAfter(own);
      const isLost = (column: string): boolean =>
        column in other.values! &&
        sameValue(actual![column], written?.[column]) &&
        (own !== undefined || assigns(write, column));
      if (read !== undefined && columns.some(isLost))
        return { kind: 'lost-update', table, calls: [read, missed, write] };
    }
  return undefined;
}

function assigns({ name }: TrialCall, column: string): boolean {
  const assignments = /^update .*? set (.*?)( where |$)/i.exec(name)?.[1] ?? '';
  return assignments.split(/\W+/).includes(column);
}

/** A new row is the same one if the service has chosen its key, as in an upsert. */
function isRowOf({ table, identity, key, actual }: Difference, row: MaskedChange): boolean {
  if (identity !== undefined) return row.identity === identity;
  const hasKey = key.length > 0 && key.every((column) => sameValue(row.change.after?.[column], actual?.[column]));
  return row.change.table === table && hasKey;
}

/** Both requests sent the same query, which found nothing. */
function duplicateInsert(log: CallLog, differences: readonly Difference[]): Diagnosis | undefined {
  for (const { table, identity, expected } of differences) {
    if (identity !== undefined || expected !== null) continue;
    for (const [one, other] of log.pairsOfWrites(table).filter((pair) => pair.every(isInsert)))
      for (const read of log.staleReads(one, other).toReversed()) {
        const twin = log.staleReads(other, one).find(({ text }) => text === read.text);
        if (
          read.reply!.rows === 0 &&
          twin?.reply!.rows === 0 &&
          (one.text === other.text || asksForRow(read, one, other))
        )
          return { kind: 'duplicate-insert', table, calls: [read, twin, one, other] };
      }
  }
  return undefined;
}

function isInsert({ name }: TrialCall): boolean {
  return /^insert/i.test(name);
}

/** Whether both inserts have each value of a query at the same position. A search for an overlap or a cycle does not. */
function asksForRow(read: TrialCall, one: TrialCall, other: TrialCall): boolean {
  const valuesOf = (text: string): readonly string[] =>
    [...text.matchAll(/'([^']*)'|\b\d+\b/g)].map(([number, quoted]) => quoted ?? number);
  const [ones, others] = [valuesOf(one.text), valuesOf(other.text)];
  const asked = valuesOf(/\bwhere\b(.*?)(\blimit\b|$)/i.exec(read.text)?.[1] ?? '');
  return asked.length > 0 && asked.every((value) => ones.some((own, i) => own === value && others[i] === value));
}

/** The requests change different rows, and neither saw the other's change. */
function writeSkew(
  log: CallLog,
  differences: readonly Difference[],
  [first, second]: readonly State[],
): Diagnosis | undefined {
  const shareRow = first!.rows.some(({ identity, text }) =>
    second!.rows.some((row) => row.text === text || (identity !== undefined && row.identity === identity)),
  );
  if (shareRow) return undefined;
  const changes = ({ writes }: TrialCall, { rows }: State): boolean =>
    rows.some(({ change }) => includes(writes, change.table));
  const countDiffering = (pair: readonly TrialCall[]): number =>
    pair.filter(({ writes }) => differences.some(({ table }) => includes(writes, table))).length;
  // Such a write reacts to the other request, and may well undo its change.
  const hasExtraWrite = [first!, second!].some((alone, request) =>
    log.writesOf(request).some((write) => countDiffering([write]) > 0 && !changes(write, alone)),
  );
  if (hasExtraWrite) return undefined;
  const pairs = log.pairsOfWrites().filter(([one, other]) => changes(one, first!) && changes(other, second!));
  for (const [one, other] of pairs.toSorted((a, b) => countDiffering(b) - countDiffering(a))) {
    const [read, twin] = [log.staleReads(one, other).at(-1), log.staleReads(other, one).at(-1)];
    if (read && twin) return { kind: 'write-skew', calls: [read, twin, one, other] };
  }
  return undefined;
}

function repeatedWrite(log: CallLog, calls: readonly TrialCall[]): Diagnosis | undefined {
  const lost = calls.find(({ fate }) => fate === 'reply-lost');
  if (lost === undefined) return undefined;
  const writes = log.writesOf(0);
  const first = writes.find((call) => log.commitOf(call) === log.commitOf(lost));
  const second = writes.find((call) => call.text === first?.text && log.commitOf(call) > log.commitOf(lost));
  return second && { kind: 'repeated-write', calls: [first!, second] };
}

function partialWrite(log: CallLog, calls: readonly TrialCall[]): Diagnosis | undefined {
  const at = calls.findIndex(({ fate }) => fate === 'lost');
  const kept = log.writesOf(0).filter((call) => calls.indexOf(call) < at);
  return kept.length === 0 ? undefined : { kind: 'partial-write', calls: [...kept, calls[at]!] };
}
