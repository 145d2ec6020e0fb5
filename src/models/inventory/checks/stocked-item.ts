import { type Call, countOf, type Spec } from 'capcheck/unstable/checkers';
import type { StockReading, Units } from './readings.ts';

/** The state of a reservation, and the request that ended it. */
interface Row {
  readonly units: number;
  readonly status: 'held' | 'sold' | 'cancelled' | 'expired';
  readonly by: unknown;
}

type Rows = Readonly<Record<string, Row>>;

/** The argument of a call; `stock` is the item's total number of units. */
interface Argument {
  readonly reservation: string;
  readonly request: unknown;
  readonly units: number;
  readonly stock: number;
}

const ENDINGS: Readonly<Record<string, string>> = { confirm: 'confirmation', cancel: 'cancellation', expire: 'expiry' };

/**
 * Sequential specification of one item. `reserve` takes units if enough are available, `confirm` sells them, `cancel`
 * and `expire` return them, and `stock` lists the reservations. A repeated request gets the same reply.
 */
export const stockedItem: Spec<Rows> = {
  name: 'stocked-item',
  operations: ['reserve', 'confirm', 'cancel', 'expire', 'stock'],
  readOnly: ['stock'],
  initial: {},
  key: (rows: Rows) =>
    Object.keys(rows)
      .sort()
      .map((name) => `${name} ${rows[name]?.units} ${rows[name]?.status} ${String(rows[name]?.by)}`)
      .join(),
  describeCall({ f, argument, result, known }: Call): string {
    if (f === 'stock')
      return known
        ? `stock check with ${countOf((result as StockReading).available, 'unit')} available`
        : 'stock check';
    const { reservation, units } = argument as Argument;
    return f === 'reserve'
      ? `reservation ${reservation} of ${countOf(units, 'unit')}`
      : `${ENDINGS[f]} of ${reservation}`;
  },
  describeState: (rows: Rows) =>
    `(${
      Object.entries(rows)
        .map(([name, { units, status }]) => `${name}: ${units} ${status}`)
        .join(', ') || 'no reservations'
    })`,
  step(rows: Rows, { f, argument, result }: Call): readonly Rows[] {
    if (f === 'stock') return isShown(rows, result as StockReading) ? [rows] : [];
    const request = argument as Argument;
    const row = rows[request.reservation];
    if (f === 'reserve') return row === undefined ? reserve(rows, request) : [rows];
    if (row === undefined) return [];
    if (row.status === 'held') return [{ ...rows, [request.reservation]: { ...row, ...endingBy(f, request) } }];
    const { status, by } = endingBy(f, request);
    return f !== 'expire' && row.status === status && row.by === by ? [rows] : [];
  },
};

function reserve(rows: Rows, { reservation, units, stock }: Argument): readonly Rows[] {
  if (takenOf(rows) + units > stock) return [];
  return [{ ...rows, [reservation]: { units, status: 'held', by: null } }];
}

function endingBy(f: string, { request }: Argument): Pick<Row, 'status' | 'by'> {
  if (f === 'expire') return { status: 'expired', by: null };
  return { status: f === 'confirm' ? 'sold' : 'cancelled', by: request };
}

function takenOf(rows: Rows): number {
  let taken = 0;
  for (const { status, units } of Object.values(rows)) if (status === 'held' || status === 'sold') taken += units;
  return taken;
}

/** Whether a stock read matches exactly this state. */
function isShown(rows: Rows, { stock, available, reserved, sold }: StockReading): boolean {
  return available === stock - takenOf(rows) && isListed(rows, 'held', reserved) && isListed(rows, 'sold', sold);
}

function isListed(rows: Rows, status: Row['status'], listed: Units): boolean {
  const those = Object.values(rows).filter((row) => row.status === status).length;
  return (
    those === listed.length &&
    listed.every(([name, units]) => {
      const row = rows[name];
      return row?.status === status && row.units === units;
    })
  );
}
