import {
  type Anomaly,
  type Call,
  checkLinearizability,
  countOf,
  fieldsOf,
  type Guarantee,
  History,
  type Invocation,
  type Operation,
  type Part,
  type Sentence,
  sentenceOf,
  type Spec,
  type Verdict,
} from 'capcheck/unstable/checkers';
import { earliestEndNanos, indexAtTime } from './hold-intervals.ts';
import { type Booking, readStockHistory, type StockHistory, type StockReading, type Units } from './stock-history.ts';

export const LINEARIZABLE_STOCK: Guarantee = {
  name: 'linearizable-stock',
  property: { name: 'linearizability', of: 'the stock of an item' },
  promise:
    'Each item behaves as if one server handled its requests one at a time, in an order that agrees with real time.',
  evidence: 'white-box',
  anomalies: {
    'non-linearizable': 'No order of the operations explains what they returned.',
  },
  check: checkLinearizableStock,
};

/** An operation with its position in the constructed history. */
interface Placed {
  readonly at: number;
  readonly operation: Operation;
}

/**
 * Checks that each item is linearizable, by running the generic linearizability checker on each item separately.
 * A reservation's expiry is modelled as an extra operation, which starts at the earliest possible expiry time and
 * completes when a server reports the expiry. If no server does, the expiry may take effect at any later time or never.
 */
export function checkLinearizableStock(history: History): Verdict {
  const read = history.view(readStockHistory);
  const names = ['reserve', 'confirm', 'cancel', 'stock'];
  const listed = new Set(
    read.readings.flatMap(({ reading }) => [...reading.reserved, ...reading.sold].map(([name]) => name)),
  );
  const bookings = [...read.bookings.values()];
  const needless = new Set(
    bookings
      .flatMap((booking) => needlessRequests(booking, listed))
      .flatMap(({ invoke, completion }) => [invoke, completion]),
  );
  const clients = history.operations
    .filter((operation) => !needless.has(operation))
    .filter(({ f, process }) => names.includes(f) && typeof process === 'number')
    .map((operation): Placed => ({ at: operation.index, operation: keyed(operation, read) }));
  const lastClient = clients.reduce((max, { operation }) => Math.max(max, Number(operation.process)), 0);
  let process = lastClient;
  const ends = bookings
    .filter((booking) => isObserved(booking, listed))
    .flatMap((booking) => placeExpiry(history, booking, ++process));
  const placed = [...clients, ...ends].toSorted((a, b) => a.at - b.at).map(({ operation }) => operation);
  const verdict = checkLinearizability(new History(placed, { approximateTime: true }), {
    spec: stockedItem,
    trustHints: true,
    independent: true,
    requireConcurrency: true,
  });
  if (verdict.verdict !== 'violated') return verdict;
  const [first, ...others] = verdict.anomalies;
  const reword = (anomaly: Anomaly): Anomaly => ({
    ...anomaly,
    ...withoutClient(anomaly, lastClient),
    ...(anomaly.steps && { steps: anomaly.steps.map((step) => withoutClient(step, lastClient)) }),
  });
  return { ...verdict, anomalies: [reword(first), ...others.map(reword)] };
}

/**
 * Whether any reply or server report proves that a reservation existed. `listed` contains the reservations seen in
 * stock reads.
 */
function isObserved(
  { reservation, attempts, confirms, cancels, expiries }: Booking,
  listed: ReadonlySet<string>,
): boolean {
  return (
    listed.has(reservation) ||
    expiries.length > 0 ||
    [...attempts, ...confirms, ...cancels].some(({ outcome }) => outcome === 'ok')
  );
}

/**
 * Returns requests with an unknown outcome that can safely be left out, since each would double the search space. A
 * reservation that nobody observed could only take units away from others. A reservation that is known to have ended
 * one way cannot also have ended in another.
 */
function needlessRequests(booking: Booking, listed: ReadonlySet<string>): readonly Invocation[] {
  const ends = [...booking.confirms, ...booking.cancels];
  const isUnknown = ({ outcome }: Invocation): boolean => outcome === 'info';
  if (!isObserved(booking, listed)) return [...booking.attempts, ...ends].filter(isUnknown);
  if (booking.expiries.length > 0) return ends.filter(isUnknown);
  const nameOf = ({ invoke }: Invocation): string =>
    `${invoke.f} ${String(fieldsOf(invoke, '{ request, … }')['request'])}`;
  const succeeded = ends.filter(({ outcome }) => outcome === 'ok').map(nameOf);
  return ends.filter((end) => isUnknown(end) && succeeded.length > 0 && !succeeded.includes(nameOf(end)));
}

/**
 * Removes the client name from expiry operations in a message. Expiries use made-up process numbers, which would
 * otherwise be displayed as clients.
 */
function withoutClient({ parts, operations }: Sentence, lastClient: number): Sentence {
  const reworded = parts.map((part): Part =>
    part.kind === 'operation' && Number(part.process) > lastClient
      ? { kind: 'text', text: `the ${part.description}` }
      : part,
  );
  return sentenceOf(reworded, operations);
}

/** Keys the operation by item and adds the arguments that the specification `stocked-item` needs. */
function keyed(operation: Operation, { stock }: StockHistory): Operation {
  const { item, request, reservation = request, units = 0 } = fieldsOf(operation, '{ item, … }');
  const { f, type, value } = operation;
  const max = stock.get(String(item)) ?? 0;
  if (f === 'stock') return { ...operation, value: [item, type === 'ok' ? value : null] };
  return { ...operation, value: [item, { reservation, request, units, stock: max }] };
}

function placeExpiry(history: History, booking: Booking, process: number): readonly Placed[] {
  const { reservation, item, attempts, confirms, cancels, expiries } = booking;
  const [report] = expiries;
  const isEnded = [...confirms, ...cancels].some(({ outcome }) => outcome === 'ok');
  const mayBeMade = attempts.some(({ outcome }) => outcome !== 'fail');
  if (!mayBeMade || (report === undefined && isEnded)) return [];
  const possible = indexAtTime(history, earliestEndNanos(booking));
  const from = Math.min(possible, report?.index ?? Infinity);
  const next = history.operations[from];
  if (next === undefined) return [];
  const event = { process, f: 'expire', value: [item, { reservation }] };
  const { index, time } = report ?? next;
  // Half a position earlier, so that the invocation precedes the report at the same index.
  const begun: Placed = { at: from - 0.5, operation: { ...event, index, time: next.time, type: 'invoke' } };
  if (report === undefined) return [begun];
  return [begun, { at: index, operation: { ...event, index, time, type: 'ok' } }];
}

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
const stockedItem: Spec<Rows> = {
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
