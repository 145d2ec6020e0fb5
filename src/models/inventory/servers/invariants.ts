import type { Host } from 'capcheck/unstable/simulation';
import { isHolding, type Reservation, type ReservationStatus, type StripeChange } from './messages.ts';
import type { StockTable } from './stock-table.ts';

const NEXT_STATUSES: Readonly<Record<ReservationStatus | 'absent', readonly ReservationStatus[]>> = {
  absent: ['held', 'refused'],
  held: ['closing', 'sold', 'cancelled', 'expired'],
  closing: ['cancelled', 'expired'],
  sold: [],
  cancelled: [],
  expired: [],
  refused: [],
};

/** Whether `after` is the same reservation as `before`, in the same state or a valid next state. */
export function isSuccessor(before: Reservation, after: Reservation | undefined): boolean {
  if (after === undefined || after.units !== before.units || after.item !== before.item) return false;
  return after.status === before.status || NEXT_STATUSES[before.status].includes(after.status);
}

/**
 * Captures the state before changes are applied. Returns a function that asserts the invariants, to be called if the
 * store accepts the changes.
 */
export function verifyChanges(host: Host, table: StockTable, changes: readonly StripeChange[]): () => void {
  const rows = changes.flatMap(({ stripe, reservations }) =>
    reservations.map((after) => [table.rowOf(stripe, after.reservation), after] as const),
  );
  return () => {
    for (const [before, after] of rows) {
      const { reservation, item, status, madeAt } = after;
      const details = (): object => ({ reservation, from: before?.status ?? 'absent', to: status });
      host.always(
        NEXT_STATUSES[before?.status ?? 'absent'].includes(status),
        'a reservation follows its life cycle',
        details,
      );
      host.always(
        before === undefined || isSuccessor(before, after),
        'a reservation keeps its item and units',
        details,
      );
      host.always(
        madeAt !== null && (before?.madeAt ?? madeAt) === madeAt,
        'a reservation keeps its creation time',
        () => ({ madeAt, beforeMadeAt: before?.madeAt }),
      );
      host.always(
        table.holding.has(reservation) === isHolding(after),
        'exactly the held reservations can expire',
        () => ({ reservation, after }),
      );
      const { stock, available, reserved, sold } = table.read(item);
      const total = [...reserved, ...sold].reduce((sum, [, units]) => sum + units, available);
      host.always(total === stock, 'a change conserves the units of its item', () => ({ item, total, stock }));
    }
    for (const { free } of changes)
      for (const [, units] of free) host.always(units >= 0, 'no counter is negative', () => ({ units }));
    for (const { stripe, token } of changes)
      host.always(token === table.tokenOf(stripe), 'a change holds the lock of each of its stripes', () => ({
        stripe,
        token,
      }));
    const stripes = new Set(changes.map(({ stripe }) => stripe));
    host.always(stripes.size === changes.length, 'a command changes each stripe once', () => ({
      stripesSize: stripes.size,
      changesLength: changes.length,
    }));
  };
}
