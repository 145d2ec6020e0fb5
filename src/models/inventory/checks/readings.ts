import { arrayOf, type Operation, readFields } from 'capcheck/unstable/checkers';

const SHAPE = { item: 'string', stock: 'number', available: 'number', reserved: isUnits, sold: isUnits } as const;

/** The units of each reservation. */
export type Units = readonly (readonly [reservation: string, units: number])[];

/** The stock of an item at one moment, as a client read it or a server reported it. */
export interface StockReading {
  readonly item: string;
  readonly stock: number;
  readonly available: number;
  readonly reserved: Units;
  readonly sold: Units;
}

/** @throws HistoryError if the value has another shape */
export function readingOf(operation: Operation): StockReading {
  return readFields(operation, SHAPE);
}

/**
 * The stock of all items as a server reported it, in `{ levels: [reading, …] }`.
 *
 * @throws HistoryError if the value has another shape
 */
export function levelsOf(report: Operation): readonly StockReading[] {
  return readFields(report, { levels: arrayOf(SHAPE) }).levels;
}

export function totalOf(units: Units): number {
  return units.reduce((sum, [, each]) => sum + each, 0);
}

function isUnits(value: unknown): value is Units {
  return (
    Array.isArray(value) &&
    value.every((pair) => Array.isArray(pair) && typeof pair[0] === 'string' && typeof pair[1] === 'number')
  );
}
