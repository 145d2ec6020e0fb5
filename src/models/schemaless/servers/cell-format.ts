import type { Cell, CellRecord } from './messages.ts';

/** Version 1 stores the body of a cell as one opaque value, and ignores fields that it does not know. */
export class CellFormatV1 {
  encode(shard: number, cell: Cell): CellRecord {
    return { type: 'cell', shard, cell };
  }

  decode({ cell }: CellRecord): Cell {
    return cell;
  }
}

/**
 * Version 2 stores the driver in a separate column. As the first half of an "expand and contract" migration, it also
 * keeps writing the old body, which version 1 needs on followers and after a rollback. Only a later version may drop
 * the old body.
 */
export class CellFormatV2 extends CellFormatV1 {
  override encode(shard: number, cell: Cell): CellRecord {
    const record = super.encode(shard, cell);
    if (!Array.isArray(cell.body)) return record;
    const [driver, ...details] = cell.body as readonly unknown[];
    return { ...record, columns: { driver, details } };
  }

  /** Decodes both formats, because old records are never rewritten. */
  override decode(record: CellRecord): Cell {
    const { cell, columns } = record;
    return columns === undefined ? super.decode(record) : { ...cell, body: [columns.driver, ...columns.details] };
  }
}
