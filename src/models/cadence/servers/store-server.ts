import { sameValue } from 'capcheck/unstable/checkers';
import { type PrimaryBackupMessage, ProcedureStore, type RowStore } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import { OVERDUE_MICROS } from './config.ts';
import type { AppendEvents, EventRow, ShardsOverdue, StoreMessage, StoreReply } from './messages.ts';

const RANGES = 'ranges';
const DEADLINES = 'deadlines';

/** The time by which the owner of a shard must write again, with the request that set it. */
type Deadline = Pick<AppendEvents, 'shard' | 'range' | 'serial'> & { readonly at: number | null };

function tableOf(shard: number): string {
  return `events of shard ${shard}`;
}

/**
 * A replica of the store that all hosts share. It stores range ids and histories, and rejects requests with an outdated
 * range id. It also tracks when each shard next has work, so that a failed owner is replaced even if no request
 * arrives.
 */
export class StoreServer extends ProcedureStore<StoreMessage> {
  readonly #host: Host<ShardsOverdue>;
  readonly #hosts: readonly string[];

  constructor(host: Host<PrimaryBackupMessage | ShardsOverdue>, members: readonly string[], hosts: readonly string[]) {
    const tables = new HistoryTables(host);
    super(host, {
      group: 'store',
      members,
      isStandbySynchronous: true,
      kinds: ['acquire-shard', 'append-events', 'probe-store'],
      takeover: 'cadence: store leader changed',
      run: (rows, message) => tables.run(rows, message),
    });
    this.#host = host;
    this.#hosts = hosts;
  }

  override nextWorkAt(): number {
    return Math.min(...this.rows.rows<Deadline>(DEADLINES).map(({ at }) => at ?? Infinity));
  }

  protected override opened(isAfterAnother: boolean): void {
    super.opened(isAfterAnother);
    const reminders = this.remindWhileDue(() => this.#remind());
    this.#host.spawn('remind hosts', reminders);
  }

  #remind(): void {
    const overdue = this.rows.rows<Deadline>(DEADLINES).filter(({ at }) => at !== null && at <= this.#host.now());
    const message: ShardsOverdue = { kind: 'shards-overdue', shards: overdue.map(({ shard }) => shard) };
    for (const name of this.#hosts) this.#host.send(name, message);
  }
}

/** The stored procedures. Each runs in one transaction. */
export class HistoryTables {
  readonly #host: Host;

  constructor(host: Host) {
    this.#host = host;
  }

  run(rows: RowStore, message: StoreMessage): StoreReply {
    if (message.kind === 'probe-store') return { status: 'reached' };
    if (message.kind === 'append-events') return this.appendFenced(rows, message);
    const range = (rows.get<number>(RANGES, String(message.shard)) ?? 0) + 1;
    rows.put(RANGES, String(message.shard), range);
    return { status: 'acquired', range, rows: rows.rows<EventRow>(tableOf(message.shard)) };
  }

  protected appendFenced(rows: RowStore, message: AppendEvents): StoreReply {
    const isStale = message.range !== rows.get(RANGES, String(message.shard));
    this.#host.sometimes('cadence: a host used a stale range id', isStale);
    return isStale ? { status: 'fenced' } : this.append(rows, message);
  }

  protected append(rows: RowStore, message: AppendEvents): StoreReply {
    const { shard, workflow, from, events } = message;
    setDeadline(rows, message);
    events.forEach((event, i) => {
      const row: EventRow = { workflow, position: from + i, event };
      const id = `${workflow}/${row.position}`;
      const stored = rows.get<EventRow>(tableOf(shard), id);
      const isKept = stored === undefined || sameValue(stored, row);
      this.#host.always(isKept, 'a stored event never changes', () => ({ stored, row }));
      rows.put(tableOf(shard), id, row);
    });
    return { status: 'appended' };
  }
}

function setDeadline(rows: RowStore, { shard, range, serial, nextWorkAt }: AppendEvents): void {
  const known = rows.get<Deadline>(DEADLINES, String(shard));
  if (nextWorkAt === undefined || (known?.range === range && known.serial > serial)) return;
  const at = nextWorkAt === null ? null : nextWorkAt + OVERDUE_MICROS;
  rows.put(DEADLINES, String(shard), { shard, range, serial, at } satisfies Deadline);
}
