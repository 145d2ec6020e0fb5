import CRC32 from 'crc-32';
import { groupBy } from '../../../support/group-by.ts';
import type { Cell } from './masks.ts';
import type { MaskedRow } from './outcome.ts';
import { DAY } from './times.ts';

/** The longest chain of references to follow. */
const MAX_DEPTH = 3;

/**
 * Extends each cell's shape with the other places where its generated values occur, and then with their neighbours
 * (colour refinement). As a result, it doesn't matter which request got the lower id, but it does matter which row a
 * child refers to. Rows without generated values are dropped.
 */
export function withReferences(all: readonly MaskedRow[]): readonly MaskedRow[] {
  let rows: readonly MaskedRow[] = all.filter((row) => cellsOf(row).some(([, { generated }]) => generated.length > 0));
  for (let depth = 0; depth < MAX_DEPTH; depth++) {
    const places = groupBy(rows.flatMap(placesIn), ({ value }) => value);
    const colours = new Map(
      [...places].map(([value, own]) => [value, CRC32.str(String(own.map(({ place }) => place).sort()))]),
    );
    const refine = (cell: Cell): Cell => {
      const own = cell.generated.map(({ value, slot }) => `${slot} ${colours.get(value)}`);
      return { ...cell, shape: cell.shape + String(own.sort()) };
    };
    rows = rows.map((row) => ({
      ...row,
      cells: new Map(cellsOf(row).map(([column, cell]) => [column, refine(cell)])),
    }));
    if (new Set(colours.values()).size === colours.size) break;
  }
  return rows;
}

function placesIn(row: MaskedRow): readonly { readonly value: string; readonly place: string }[] {
  const content = cellsOf(row).map(([column, cell]) => `${column} ${cell.shape} ${fixedTimesIn(cell).join()}`);
  const name = row.identity ?? CRC32.str(row.change.table + String(content.sort()));
  return cellsOf(row).flatMap(([column, { generated }]) =>
    generated.map(({ value, slot }) => ({ value, place: `${name} ${column} ${slot}` })),
  );
}

/** Dates may be all that tells two rows apart. Skips times within a day, which another trial may read as "now". */
function fixedTimesIn({ measures }: Cell): readonly string[] {
  return measures
    .filter(({ tolerance, low }) => tolerance === undefined && Math.abs(low) > DAY)
    .map(({ text }) => text);
}

function cellsOf({ cells }: MaskedRow): readonly (readonly [string, Cell])[] {
  return [...(cells ?? [])];
}
