import {
  arrayOf,
  type History,
  type Invocation,
  type Operation,
  readFields,
  resultOf,
} from 'capcheck/unstable/checkers';

const RESERVE = { request: 'string', item: 'string', lifeMicros: 'number' } as const;
const END = { reservation: 'string', item: 'string' } as const;

const READING = { item: 'string', stock: 'number', available: 'number', reserved: isUnits, sold: isUnits } as const;

/** All operations on one reservation. The reservation's name is the id of the request that created it. */
export interface Booking {
  readonly reservation: string;
  readonly item: string;
  /**
   * The number of units granted. If no grant was acknowledged, this is the smallest number that may have been granted.
   */
  readonly units: number;
  readonly lifeMicros: number;
  /** The `reserve` requests for this reservation, in invocation order. May be empty. */
  readonly attempts: readonly Invocation[];
  readonly confirms: readonly Invocation[];
  readonly cancels: readonly Invocation[];
  /** The server observations which say that the reservation expired and its units were returned. */
  readonly expiries: readonly Operation[];
}

/** The parsed history of an inventory. */
export interface StockHistory {
  /** Initial units of each item, as the planned requests state them. */
  readonly stock: ReadonlyMap<string, number>;
  readonly bookings: ReadonlyMap<string, Booking>;
  /** Successful client reads, in the order of their completions. */
  readonly readings: readonly { readonly read: Invocation; readonly reading: StockReading }[];
}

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

/** @throws HistoryError if values have another shape */
export function readStockHistory(history: History): StockHistory {
  const attempts = Map.groupBy(history.of('reserve'), ({ invoke }) => readFields(invoke, RESERVE).request);
  const endsOf = (f: string) => Map.groupBy(history.of(f), ({ invoke }) => readFields(invoke, END).reservation);
  const confirms = endsOf('confirm');
  const cancels = endsOf('cancel');
  const expiries = Map.groupBy(history.observations('expired'), (report) => readFields(report, END).reservation);
  const bookings = new Map<string, Booking>();
  for (const reservation of new Set([attempts, confirms, cancels, expiries].flatMap((all) => [...all.keys()]))) {
    const own = <T>(all: ReadonlyMap<string, readonly T[]>): readonly T[] => all.get(reservation) ?? [];
    const parts = { attempts: own(attempts), confirms: own(confirms), cancels: own(cancels), expiries: own(expiries) };
    const first = (parts.attempts[0] ?? parts.confirms[0] ?? parts.cancels[0])?.invoke ?? parts.expiries[0]!;
    const { item, lifeMicros = 0 } = first.value as { item: string; lifeMicros?: number };
    bookings.set(reservation, { reservation, item, lifeMicros, units: grantedUnits(parts.attempts), ...parts });
  }
  const reads = history.of('stock').filter(({ outcome }) => outcome === 'ok');
  return {
    stock: readStock(history),
    bookings,
    readings: reads
      .map((read) => ({ read, reading: readingOf(resultOf(read)) }))
      .toSorted((a, b) => resultOf(a.read).index - resultOf(b.read).index),
  };
}

function grantedUnits(attempts: readonly Invocation[]): number {
  const granted = attempts.find(({ outcome }) => outcome === 'ok');
  const possible = granted === undefined ? attempts.filter(({ outcome }) => outcome === 'info') : [granted];
  const units = (possible.length > 0 ? possible : attempts.slice(-1)).map(
    (it) => readFields(resultOf(it), { units: 'number' }).units,
  );
  return units.length === 0 ? 0 : Math.min(...units);
}

function readStock(history: History): ReadonlyMap<string, number> {
  const stocks = new Map<string, number>();
  for (const { invoke } of history.of('reserve', 'stock')) {
    const { item, stock } = readFields(invoke, { item: 'string', stock: 'unknown' });
    if (typeof stock === 'number') stocks.set(item, stock);
  }
  return stocks;
}

/** @throws HistoryError if the value has another shape */
export function readingOf(operation: Operation): StockReading {
  return readFields(operation, READING);
}

/**
 * The stock of all items as a server reported it, in `{ levels: [reading, …] }`.
 *
 * @throws HistoryError if the value has another shape
 */
export function levelsOf(report: Operation): readonly StockReading[] {
  return readFields(report, { levels: arrayOf(READING) }).levels;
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
