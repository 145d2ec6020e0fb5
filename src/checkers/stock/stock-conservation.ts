import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { Findings } from '../findings.ts';
import { resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { levelsOf, type StockReading, totalOf, unitsOf } from './readings.ts';
import { readStockHistory } from './stock-history.ts';

export const STOCK_CONSERVATION: Guarantee = {
  name: 'stock-conservation',
  promise: 'Units are never created or lost: free, reserved and sold units always add up to the stock.',
  anomalies: {
    'negative-stock': 'Fewer than no units of an item are free.',
    'units-invented': 'Free, reserved and sold units are together more than the stock: units came from nowhere.',
    'units-lost': 'Free, reserved and sold units are together less than the stock: units are gone.',
  },
  check: checkStockConservation,
};

/**
 * Checks that units are neither created nor lost. In every client read and every final server report, available,
 * reserved and sold units add up to the initial stock, and none is negative. O(reads).
 */
export function checkStockConservation(history: History): Verdict {
  const { stock, readings } = history.view(readStockHistory);
  const statements = history.observations('stock-levels');
  const findings = new Findings();
  for (const { read, reading } of readings) checkReading(resultOf(read), reading, stock, findings);
  for (const statement of statements)
    for (const level of levelsOf(statement)) checkReading(statement, level, stock, findings);
  const moved = readings.filter(({ reading }) => reading.available < reading.stock).length;
  const exercised = { readings: readings.length, readingsOfMovedUnits: moved, statements: statements.length };
  return verdictOf(
    findings.all(),
    exercised,
    findings.all().length === 0 && (moved === 0 || stock.size === 0)
      ? 'no reading showed units reserved or sold, or none was stated'
      : undefined,
  );
}

function checkReading(
  { index, process }: Operation,
  { item, available, reserved, sold }: StockReading,
  stock: ReadonlyMap<string, number>,
  findings: Findings,
): void {
  const expected = stock.get(item);
  if (expected === undefined) return;
  const total = available + totalOf(reserved) + totalOf(sold);
  const seen = `${typeof process === 'string' ? process : `client ${process}`} (operation ${index}) has ${unitsOf(available, item)} free, ${totalOf(reserved)} reserved and ${totalOf(sold)} sold`;
  const add = (kind: string, message: string): void => findings.add(kind, () => ({ message, operations: [index] }));
  if (available < 0) add('negative-stock', `${seen}.`);
  if (total > expected) add('units-invented', `${seen}: ${total} in all, of ${expected}.`);
  if (total < expected) add('units-lost', `${seen}: ${total} in all, of ${expected}.`);
}
