// A row of a table of payments is a call of `charge` by a client of its own. Its times play no part in the check.
import { PAYMENT_FIELDS } from '../payment-names.ts';
import type { Fields } from '../text/values.ts';

/** The invocation and the completion of a row whose fields have been renamed. */
export function entriesOfRow(row: Fields, line: number): readonly Fields[] {
  const { f, type = 'ok', error, value, result } = row;
  const payment: Fields = { ...(value as Fields), ...(result as Fields) };
  const call = { process: `row ${line}`, f };
  const asked = Object.entries(payment).filter(([name]) => PAYMENT_FIELDS.includes(name) && name !== 'status');
  return [
    { ...call, type: 'invoke', value: Object.fromEntries(asked) },
    { ...call, type, value: payment, ...(type !== 'ok' && (error ?? null) !== null && { error }) },
  ];
}
