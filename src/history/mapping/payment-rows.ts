// A row of a table of payments is a call of `charge` by a client of its own. Its times play no part in the check.
import { isPlainObject } from '../canonical.ts';
import { PAYMENT_FIELDS, type PaymentRows } from '../payment-names.ts';
import type { Fields } from '../text/values.ts';

/** The error of a request whose row shows nothing of a reply. */
export const ONLY_SENT = 'no reply in this row';

/** An operation can be renamed to this, for rows that are neither charges nor refunds, such as payouts. */
export const SKIPPED_ROW = 'skip';

/** The name of the client that stands for a row. */
export function clientOfRow(line: number): string {
  return `line ${line}`;
}

/** The invocation and the completion of a row whose fields have been renamed. */
export function entriesOfRow(row: Fields, line: number, kind: PaymentRows | undefined): readonly Fields[] {
  const { f, type = 'ok', error, value, result } = row;
  const payment: Fields = { ...(isPlainObject(value) && value), ...(isPlainObject(result) && result) };
  const call = { process: clientOfRow(line), f };
  const asked = Object.entries(payment).filter(([name]) => PAYMENT_FIELDS.includes(name) && name !== 'status');
  const hasReply = (row['type'] ?? payment['status'] ?? payment['id'] ?? null) !== null;
  const isOnlySent = type === 'invoke' || (kind === 'requests' && !hasReply);
  const outcome = isOnlySent
    ? { type: 'info', error: ONLY_SENT }
    : { type, ...(type !== 'ok' && (error ?? null) !== null && { error }) };
  return [
    { ...call, type: 'invoke', value: Object.fromEntries(asked) },
    { ...call, ...outcome, value: payment },
  ];
}
