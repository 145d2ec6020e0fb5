import type { TrialCall } from './trial.ts';

/** The successful calls of a trial whose senders are certain. Only these can prove an anomaly. */
export class CallLog {
  readonly #calls: readonly TrialCall[];

  constructor(calls: readonly TrialCall[]) {
    this.#calls = calls.filter(({ isGuessed, reply }) => isGuessed !== true && reply !== undefined && !reply.isError);
  }

  /** The committed writes of an actor. MySQL counts no row for an update that sets the value which is there. */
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

  /** The reads that led to a write, and came too early to see a write of the other actor. */
  staleReads(own: TrialCall, missed: TrialCall): readonly TrialCall[] {
    return this.#calls
      .slice(0, Math.min(this.#calls.indexOf(own), this.commitOf(missed)))
      .filter(({ actor, kind }) => actor === own.actor && kind === 'read')
      .filter(({ reads }) => missed.writes.some((table) => includes(reads, table)));
  }
}

/** Whether a list has a table, in any case. */
export function includes(tables: readonly string[], table: string): boolean {
  return tables.some((one) => one.toLowerCase() === table.toLowerCase());
}
