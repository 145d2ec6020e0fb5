import { type History, type Invocation, type Operation, readFields, resultOf } from 'capcheck/unstable/checkers';
import { readingOf, type StockReading } from './readings.ts';

const END = { reservation: 'string', item: 'string' } as const;

/** The operations on one reservation, which is named after the request for it. */
export interface Booking {
  readonly reservation: string;
  readonly item: string;
  /** Granted units; if no grant was acknowledged, the smallest number that may have been granted. */
  readonly units: number;
  readonly lifeMicros: number;
  /** Requests for it, in the order of their invocations; empty if there are none. */
  readonly attempts: readonly Invocation[];
  readonly confirms: readonly Invocation[];
  readonly cancels: readonly Invocation[];
  /** Server reports that it expired and its units were returned. */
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

type Mutable = {
  item: string;
  units: number;
  lifeMicros: number;
  attempts: Invocation[];
  confirms: Invocation[];
  cancels: Invocation[];
  expiries: Operation[];
};

/** @throws HistoryError if values have another shape */
export function readStockHistory(history: History): StockHistory {
  const drafts = new Map<string, Mutable>();
  const draftOf = (reservation: string, item: string): Mutable => {
    const known = drafts.get(reservation);
    if (known !== undefined) return known;
    const none = { attempts: [], confirms: [], cancels: [], expiries: [] };
    const draft: Mutable = { item, units: 0, lifeMicros: 0, ...none };
    drafts.set(reservation, draft);
    return draft;
  };
  for (const attempt of history.of('reserve')) addAttempt(attempt, draftOf);
  for (const end of history.of('confirm', 'cancel')) {
    const { reservation, item } = readFields(end.invoke, END);
    draftOf(reservation, item)[end.invoke.f === 'confirm' ? 'confirms' : 'cancels'].push(end);
  }
  for (const expired of history.observations('expired')) {
    const { reservation, item } = readFields(expired, END);
    draftOf(reservation, item).expiries.push(expired);
  }
  const reads = history.of('stock').filter(({ outcome }) => outcome === 'ok');
  const bookings = new Map([...drafts].map(([reservation, draft]) => [reservation, { reservation, ...draft }]));
  return {
    stock: readStock(history),
    bookings,
    readings: reads
      .map((read) => ({ read, reading: readingOf(resultOf(read)) }))
      .toSorted((a, b) => resultOf(a.read).index - resultOf(b.read).index),
  };
}

function addAttempt(attempt: Invocation, draftOf: (reservation: string, item: string) => Mutable): void {
  const { request, item, lifeMicros } = readFields(attempt.invoke, {
    request: 'string',
    item: 'string',
    lifeMicros: 'number',
  });
  const draft = draftOf(request, item);
  const { units } = readFields(resultOf(attempt), { units: 'number' });
  const isGranted = draft.attempts.some(({ outcome }) => outcome === 'ok');
  const mayBe = draft.attempts.filter(({ outcome }) => outcome !== 'fail').length > 0;
  const isFewer = attempt.outcome === 'info' && units < draft.units;
  if (draft.attempts.length === 0) draft.lifeMicros = lifeMicros;
  if (!isGranted && (attempt.outcome === 'ok' || !mayBe || isFewer)) draft.units = units;
  draft.attempts.push(attempt);
}

function readStock(history: History): ReadonlyMap<string, number> {
  const stocks = new Map<string, number>();
  for (const { invoke } of history.of('reserve', 'stock')) {
    const { item, stock } = readFields(invoke, { item: 'string', stock: 'unknown' });
    if (typeof stock === 'number') stocks.set(item, stock);
  }
  return stocks;
}
