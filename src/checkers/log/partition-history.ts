import type { Invocation } from '../../history/history.ts';
import { identityOf } from '../../history/canonical.ts';
import { endOf } from '../core/operations/precedence.ts';
import type { PolledRun, SentStep } from './steps.ts';

/** The offset of a record, and the first operation that reported it. */
export interface ReportedOffset {
  readonly offset: number;
  readonly operation: Invocation;
}

/** A send of a record. The offset is known only if the send was acknowledged. */
export interface Sent {
  readonly offset: number | undefined;
  readonly operation: Invocation;
}

/** Everything that a history records about one record of a partition. Equal values are the same record. */
export interface RecordHistory {
  readonly value: unknown;
  /** The value as a map key. */
  readonly identity: unknown;
  readonly sends: readonly Sent[];
  /** Distinct offsets that successful sends and polls reported for the record. */
  readonly offsets: readonly ReportedOffset[];
  /** The poll with the earliest completion among those that returned the record. */
  readonly firstPoll: ReportedOffset | undefined;
}

interface OpenRecord extends RecordHistory {
  readonly sends: Sent[];
  readonly offsets: ReportedOffset[];
  firstPoll: ReportedOffset | undefined;
}

/** A record at an offset, and the first operation that reported it there. */
export interface RecordAt {
  readonly record: RecordHistory;
  readonly operation: Invocation;
}

/**
 * The history of one partition. Most polls return records that are already known, and those repeats are only counted.
 * Checkers can then iterate over the distinct records instead of over every poll.
 */
export class PartitionHistory {
  /** Distinct records, in the order of their first mention. */
  readonly records: OpenRecord[] = [];
  /** Distinct records at each known offset. */
  readonly at: Map<number, (RecordAt & { readonly record: OpenRecord })[]> = new Map();
  /** `polled` counts polled records, including repeats. `reports` counts the offsets that sends and polls reported. */
  polled = 0;
  reports = 0;
  /** The highest polled offset. */
  furthest: ReportedOffset | undefined = undefined;
  readonly #byIdentity = new Map<unknown, OpenRecord>();

  addSent({ value, offset }: SentStep, operation: Invocation): void {
    const record = this.#recordOf(value);
    record.sends.push({ offset, operation });
    if (operation.outcome === 'ok' && offset !== undefined) this.#report(record, offset, operation);
  }

  addPolled({ records }: PolledRun, operation: Invocation): void {
    const end = endOf(operation);
    for (const [offset, value] of records) {
      const known = this.at.get(offset)?.[0]?.record;
      const record = known !== undefined && known.value === value ? known : this.#recordOf(value);
      if (record === known) this.reports++;
      else this.#report(record, offset, operation);
      this.polled++;
      if (record.firstPoll === undefined || end < endOf(record.firstPoll.operation))
        record.firstPoll = { offset, operation };
      if (this.furthest === undefined || offset > this.furthest.offset) this.furthest = { offset, operation };
    }
  }

  /** The history of the record with this value; undefined if there is none. */
  recordOf(value: unknown): RecordHistory | undefined {
    return this.#byIdentity.get(identityOf(value));
  }

  #recordOf(value: unknown): OpenRecord {
    const identity = identityOf(value);
    let record = this.#byIdentity.get(identity);
    if (record !== undefined) return record;
    record = { value, identity, sends: [], offsets: [], firstPoll: undefined };
    this.#byIdentity.set(identity, record);
    this.records.push(record);
    return record;
  }

  #report(record: OpenRecord, offset: number, operation: Invocation): void {
    this.reports++;
    const others = this.at.get(offset);
    if (others === undefined) this.at.set(offset, [{ record, operation }]);
    else if (others.some((other) => other.record === record)) return;
    else others.push({ record, operation });
    record.offsets.push({ offset, operation });
  }
}
