import { isIndexEntry } from './index-entry.ts';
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
export class ShardTable {
  readonly #layout: Layout;
  readonly #shards: Shard[];

  constructor(layout: Layout) {
    this.#layout = layout;
    this.#shards = Array.from({ length: layout.shards }, (_, shard) => emptyShard(layout.firstPlacement(shard)));
  }

  /** @param end length of the log including this record */
  apply(record: LogRecord, end: number): void {
    switch (record.type) {
      case 'lead':
      case 'buffered':
      case 'replayed':
        return;
      case 'cell':
        return this.#add(this.shard(record.shard), record.cell, end);
      case 'freeze':
        this.#shards[record.shard] = { ...this.shard(record.shard), movesTo: record.to };
        return;
      case 'give':
        // The shard may have come back before the confirmation of this move did.
        if (record.placement.epoch <= this.shard(record.placement.shard).placement.epoch) return;
        this.#shards[record.placement.shard] = {
          ...this.shard(record.placement.shard),
          placement: record.placement,
          movesTo: null,
        };
        return;
      case 'take': {
        const shard = emptyShard(record.placement);
        for (const cell of record.cells) this.#add(shard, cell, end);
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
    return this.shard(this.#layout.shardOf(row));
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
    const replaced = byName.has(name) ? row.findIndex((other) => nameOfCell(other) === name) : -1;
    if (replaced >= 0) row.splice(replaced, 1);
    row.push(cell);
    (isIndexEntry(cell) ? entries : cells).push(cell);
    byName.set(name, { cell, end });
    byRow.set(cell.row, row);
  }
}

function emptyShard(placement: Placement): Shard {
  return { placement, movesTo: null, cells: [], entries: [], byName: new Map(), byRow: new Map() };
}
