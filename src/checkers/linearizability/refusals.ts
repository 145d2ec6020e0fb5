// A history in which no `cas` happened to succeed has still tested it, if each one was refused for a reason.
import type { Columns } from '../../history/columns.ts';
import { errorName } from '../../history/error-names.ts';
import { FAIL, OK } from '../../history/operation.ts';
import { counterpartOf, fNameAt, processAt, typeAt } from './events.ts';
import type { RejectionOptions } from './rejections.ts';

const REFUSED = 'refused';

/** The errors that say that a condition was false. Jepsen's clients record none for that. */
const MISMATCHES: readonly string[] = ['mismatch', 'precondition-failed', 'conflict', '409', '412'].map(errorName);

/** Reads the errors that {@link withRefusals} has recorded. */
export const REFUSALS: RejectionOptions = { rejections: { [REFUSED]: 'mismatch' } };

/**
 * Gives the error of {@link REFUSALS} to the failed calls of `f` that the store may have refused for their value. If
 * its client's other operations are failing too, a call says nothing.
 */
export function withRefusals(columns: Columns, f: string): Columns {
  const errors = new Map<number, readonly string[]>();
  const cutOff = new Set<number>();
  /** Each client's failed calls since its last other operation, which succeeded. */
  const recent = new Map<number, number[]>();
  for (let position = 0; position < columns.length; position++) {
    const client = processAt(columns, position);
    const type = typeAt(columns, position);
    if (client < 0 || (type !== OK && type !== FAIL)) continue;
    if (fNameAt(columns, counterpartOf(columns, position)) !== f) {
      if (type === OK) cutOff.delete(client);
      else {
        cutOff.add(client);
        for (const call of recent.get(client) ?? []) errors.delete(call);
      }
      recent.delete(client);
      continue;
    }
    const isMismatch = columns.errors.get(position)?.some((label) => MISMATCHES.includes(errorName(label))) ?? true;
    if (cutOff.has(client) || !isMismatch) continue;
    errors.set(position, [REFUSED]);
    recent.getOrInsertComputed(client, () => []).push(position);
  }
  return { ...columns, errors };
}
