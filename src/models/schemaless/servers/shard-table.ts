import { Component } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import { INDEX, indexRowOf } from '../operations.ts';
import type { Layout } from './layout.ts';
import { type Cell, type LogRecord, nameOfCell, type Placement } from './messages.ts';

/** A stored cell; `end` is the length of the log up to its record. */
interface Stored {
  readonly cell: Cell;
  readonly end: number;
}

/** The state of a shard, as its log determines it. */
interface Shard {
  readonly placement: Placement;
  /** The target cluster while the shard is being moved. */
  readonly movesTo: number | null;
  /** Cells in insertion order, which is the same on all replicas and preserved by moves. */
  readonly cells: Cell[];
  /** Cells of the index, for which no triggers run. */
  readonly entries: Cell[];
  readonly byName: Map<string, Stored>;
  readonly byRow: Map<string, Cell[]>;
}

/** The shards of a cluster: the state machine of its log. */
export class ShardTable extends Component<{ host: Pick<Host, 'always'>; layout: Layout }> {
  readonly #shards = Array.from({ length: this.layout.shards }, (_, i) => emptyShard(this.layout.firstPlacement(i)));

  /** @param end length of the log including this record */
  apply(record: LogRecord, end: number): void {
    switch (record.type) {
      case 'lead':
      case 'buffered':
      case 'replayed':
        return;
      case 'cell': {
        const shard = this.shard(record.shard);
        this.host.always(shard === this.shardOf(record.cell.row), 'a cell is in the shard of its row', () => record);
        this.host.always(shard.movesTo === null, 'a frozen shard accepts no cells', () => record);
        return this.#add(shard, record.cell, end);
      }
      case 'freeze':
        this.host.always(this.shard(record.shard).movesTo === null, 'a shard has one move at a time', () => record);
        this.#shards[record.shard] = { ...this.shard(record.shard), movesTo: record.to };
        return;
      case 'give':
        // Ignore an outdated record. The shard may have moved back to this cluster before the original move was
        // confirmed.
        if (record.placement.epoch <= this.shard(record.placement.shard).placement.epoch) return;
        this.host.always(
          this.shard(record.placement.shard).movesTo === record.placement.cluster,
          'a shard is given to the cluster for which it was frozen',
          () => record,
        );
        this.#shards[record.placement.shard] = {
          ...this.shard(record.placement.shard),
          placement: record.placement,
          movesTo: null,
        };
        return;
      case 'take': {
        const shard = emptyShard(record.placement);
        for (const cell of record.cells) this.#add(shard, cell, end);
        const { placement, cells, entries } = this.shard(record.placement.shard);
        const details = (): object => ({ before: placement, after: record.placement });
        this.host.always(record.placement.epoch > placement.epoch, 'the epoch of a shard increases', details);
        this.host.always(
          startsWith(shard.cells, cells) && startsWith(shard.entries, entries),
          'a shard returns with all its earlier cells in their order',
          details,
        );
        this.#shards[record.placement.shard] = shard;
      }
    }
  }

  /** @throws RangeError if there is no such shard */
  shard(number: number): Shard {
    const shard = this.#shards[number];
    if (shard === undefined) throw new RangeError(`unknown shard ${number}`);
    return shard;
  }

  shardOf(row: string): Shard {
    return this.shard(this.layout.shardOf(row));
  }

  /** Shards that belong to a cluster. */
  shardsOf(cluster: number): readonly Shard[] {
    return this.#shards.filter(({ placement }) => placement.cluster === cluster);
  }

  find(cell: Cell): Stored | undefined {
    return this.shardOf(cell.row).byName.get(nameOfCell(cell));
  }

  /**
   * Reads a row's cells, or the cell with the highest ref key of a column, which is not always the last one written.
   */
  read(row: string, latestOf: string | null): readonly Cell[] {
    const cells = this.shardOf(row).byRow.get(row) ?? [];
    if (latestOf === null) return [...cells];
    let latest: Cell | undefined;
    for (const cell of cells) if (cell.column === latestOf && cell.ref > (latest?.ref ?? -Infinity)) latest = cell;
    return latest === undefined ? [] : [latest];
  }

  #add({ cells, entries, byName, byRow }: Shard, cell: Cell, end: number): void {
    const row = byRow.get(cell.row) ?? [];
    const name = nameOfCell(cell);
    this.host.always(!byName.has(name), 'a shard stores each cell once', () => cell);
    row.push(cell);
    (isIndexEntry(cell) ? entries : cells).push(cell);
    byName.set(name, { cell, end });
    byRow.set(cell.row, row);
  }
}

function startsWith(cells: readonly Cell[], prefix: readonly Cell[]): boolean {
  return prefix.every(({ request }, i) => cells[i]?.request === request);
}

function emptyShard(placement: Placement): Shard {
  return { placement, movesTo: null, cells: [], entries: [], byName: new Map(), byRow: new Map() };
}

function isIndexEntry({ row }: Cell): boolean {
  return row.startsWith(`${INDEX} `);
}

/**
 * Returns a cell's index entry. The entry is itself a cell, stored in the shard of the indexed value. Returns undefined
 * for cells without a driver, including index entries.
 */
export function entryOf({ row, column, ref, body, request }: Cell): Cell | undefined {
  const [driver] = (body ?? []) as readonly (string | null)[];
  if (driver === undefined || driver === null) return undefined;
  return { row: indexRowOf(driver), column: `${row}/${column}`, ref, body: null, request: `${INDEX} ${request}` };
}
