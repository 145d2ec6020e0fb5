import type { TrialCall } from './trial.ts';

/** A trial's successful calls whose sender is known for certain. Only these can prove an anomaly. */
export class CallLog {
  readonly #calls: readonly TrialCall[];

  constructor(calls: readonly TrialCall[]) {
    this.#calls = calls.filter(({ isGuessed, reply }) => isGuessed !== true && reply !== undefined && !reply.isError);
  }

  /** An actor's committed writes. Note that MySQL reports 0 rows for an update that leaves the value unchanged. */
  writesOf(actor: number, table?: string): readonly TrialCall[] {
    const writes = this.#calls.filter(
      (call) =>
        call.kind === 'write' && (table === undefined || includes(call.writes, table)) && this.commitOf(call) >= 0,
    );
    const hasRows = ({ reply }: TrialCall): boolean => reply!.rows !== 0;
    return writes.filter(
      (call) => call.actor === actor && (hasRows(call) || writes.some((one) => one.text === call.text && hasRows(one))),
    );
  }

  /** The position at which a write became visible; -1 if it never did. */
  commitOf(write: TrialCall): number {
    if (write.transaction === undefined) return this.#calls.indexOf(write);
    return this.#calls.findIndex(({ kind, transaction }) => kind === 'commit' && transaction === write.transaction);
  }

  /** The reads that preceded `own` and ran too early to see the other actor's write, `missed`. */
  staleReads(own: TrialCall, missed: TrialCall): readonly TrialCall[] {
    return this.#calls
      .slice(0, Math.min(this.#calls.indexOf(own), this.commitOf(missed)))
      .filter(({ actor, kind }) => actor === own.actor && kind === 'read')
      .filter(({ reads }) => missed.writes.some((table) => includes(reads, table)));
  }
}

/** Whether a store turned down a conditional write or a request for a lock, as it does to the loser of a race. */
export function isDenied({ kind, locks, reply }: Pick<TrialCall, 'kind' | 'locks' | 'reply'>): boolean {
  if (reply === undefined) return false;
  if (locks) return reply.isError ?? (reply.rows === 0 || /: \((f|false|0)\)$/.test(reply.text));
  return kind === 'write' && (reply.rows === 0 || ['nil', '0'].includes(reply.text));
}

/** Whether an update filters by a column that it sets, as a version check or a change of status does. */
export function checksOldValue({
  name,
  assigns = [],
  inserts,
}: Pick<TrialCall, 'name' | 'assigns' | 'inserts'>): boolean {
  // MongoDB has the filter before the update.
  const filter = /\bwhere\b(.*?)(\breturning\b|$)/is.exec(name)?.[1] ?? /^[^{]*(\{.*?\}) \{/.exec(name)?.[1] ?? '';
  const words: readonly string[] = filter.toLowerCase().match(/\w+/g) ?? [];
  return !inserts && assigns.some((column) => words.includes(column.toLowerCase()));
}

/** Whether the list contains a table, ignoring case. */
export function includes(tables: readonly string[], table: string): boolean {
  return tables.some((one) => one.toLowerCase() === table.toLowerCase());
}
