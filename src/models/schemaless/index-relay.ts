import { backOffMicros } from 'capcheck/parts';
import type { Host, Task } from 'capcheck/simulation';
import type { ClusterLog } from './cluster-log.ts';
import { FIRST_BACK_OFF_MICROS, IDLE_WAIT_MICROS, MAX_BACK_OFF_MICROS } from './config.ts';
import { entryOf } from './index-entry.ts';
import type { Cell, LogRecord, PutCell } from './messages.ts';
import type { Router } from './router.ts';
import type { Mechanisms } from './variants.ts';

const CURSOR = 'indexed';
/**
 * Maintains a secondary index from the log. An index entry and its cell are on different shards, so no transaction
 * covers both. The relay writes entries once each cell is durable, and again after a crash or a move, which is
 * idempotent.
 */
export class IndexRelay {
  readonly #host: Host;
  readonly #router: Router;
  readonly #log: ClusterLog;
  readonly #mechanisms: Mechanisms;
  #cursor: number;

  constructor(host: Host, router: Router, log: ClusterLog, mechanisms: Mechanisms) {
    this.#host = host;
    this.#router = router;
    this.#log = log;
    this.#mechanisms = mechanisms;
    this.#cursor = Math.min(host.read<number>(CURSOR).at(-1) ?? 0, log.entries.length);
  }

  /** Number of log records that are not indexed yet. */
  get backlog(): number {
    return this.#mechanisms.isIndexRepaired ? this.#log.entries.length - this.#cursor : 0;
  }

  *run(): Task<void> {
    while (this.#mechanisms.isIndexRepaired) {
      const record = this.#cursor < this.#log.secured ? this.#log.entries[this.#cursor] : undefined;
      if (record === undefined) {
        yield* this.#log.progress.waitFor(() => this.#cursor < this.#log.secured, IDLE_WAIT_MICROS);
        continue;
      }
      for (const cell of cellsOf(record)) yield* this.#enter(cell);
      this.#cursor++;
      this.#host.append(CURSOR, this.#cursor);
    }
  }

  /**
   * Called after a cell was written. The relay finds it in the log; in the variant without the relay, the entry is
   * written here, without retries.
   */
  added(cell: Cell): void {
    const entry = this.#mechanisms.isIndexRepaired ? undefined : entryOf(cell);
    if (entry !== undefined) this.#host.spawn('index a cell', this.#put(entry));
  }

  *#enter(cell: Cell): Task<void> {
    const entry = entryOf(cell);
    for (let i = 0; entry !== undefined && !(yield* this.#put(entry)); i++)
      yield* this.#host.sleep(backOffMicros(this.#host, i, FIRST_BACK_OFF_MICROS, MAX_BACK_OFF_MICROS));
  }

  *#put(entry: Cell): Task<boolean> {
    const message: PutCell = { kind: 'put-cell', cell: entry };
    const reply = yield* this.#router.ask(this.#router.map.layout.shardOf(entry.row), message);
    return reply?.status === 'stored' || reply?.status === 'exists';
  }
}

function cellsOf(record: LogRecord): readonly Cell[] {
  if (record.type === 'cell') return [record.cell];
  return record.type === 'take' ? record.cells : [];
}
