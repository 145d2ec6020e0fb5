import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';

/** More than a JavaScript number can hold exactly, once something is added. */
export const SHIFT: bigint = 2n ** 60n;

/** The history with 2^60 added to each integer of its values, of all operations or only of some. */
export function withLargeIntegers(
  history: History,
  isShifted: (operation: Operation) => boolean = () => true,
): History {
  const options = { approximateTime: true, hasRealTime: history.hasRealTime };
  return new History(
    history.operations.map((op) => (isShifted(op) ? { ...op, value: shifted(op.value) } : op)),
    options,
  );
}

/** Digits in a string, too: a register may be called 1 or "1". */
function shifted(value: unknown): unknown {
  if (typeof value === 'number' || typeof value === 'bigint') return BigInt(value) + SHIFT;
  if (typeof value === 'string' && /^\d+$/.test(value)) return String(BigInt(value) + SHIFT);
  return Array.isArray(value) ? value.map(shifted) : value;
}
