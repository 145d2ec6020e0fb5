import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import { SHIFT } from '../linearizability/with-large-integers.ts';

/** Odd, so that a product loses digits as a JavaScript number. */
const FACTOR = SHIFT + 1n;

/** Fields of a transfer that name accounts. */
const ACCOUNTS: readonly string[] = ['from', 'to'];

/** A history of a counter or a bank, with each amount and balance multiplied by more than 2^60. */
export function withLargeAmounts({ operations, hasRealTime }: History): History {
  return new History(
    operations.map((op) =>
      typeof op.process === 'string' || isRowCount(op) ? op : { ...op, value: scaled(op.value) },
    ),
    { approximateTime: true, hasRealTime },
  );
}

/** A counter update may return 1 as a row count, which is not an amount. */
function isRowCount({ type, f, value }: Operation): boolean {
  return type !== 'invoke' && ['add', 'increment', 'decrement'].includes(f) && value === 1;
}

function scaled(value: unknown): unknown {
  if (typeof value === 'bigint' || Number.isSafeInteger(value))
    return value === 0 ? 0 : BigInt(value as number) * FACTOR;
  if (Array.isArray(value)) return value.map(scaled);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, part]) => [name, ACCOUNTS.includes(name) ? part : scaled(part)]),
  );
}
