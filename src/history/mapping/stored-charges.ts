// A service's table of payments is a history too: each row was charged, and the table lists what was.
import { identityOf } from '../canonical.ts';
import { LIST_OF } from '../payment-names.ts';
import type { Fields } from '../text/values.ts';
import type { TimedEvent } from '../time-order.ts';

export class StoredCharges {
  /** The number of rows that were read as charges. */
  count = 0;

  /** Makes a row a call of `charge`, by a client of its own. A row with one time took no longer. */
  complete(row: Record<string, unknown>, line: number): void {
    this.count++;
    row['f'] = 'charge';
    row['process'] ??= `row ${line}`;
    row['call'] ??= row['time'] ?? row['return'] ?? line;
    row['return'] ??= row['call'];
    delete row['time'];
  }

  /**
   * A final list for each account. There is none if an id is in two rows, because the table is then a log of requests,
   * which doesn't show what was stored.
   *
   * @param events the invocation and the completion of each row
   */
  lists(events: readonly TimedEvent[]): readonly TimedEvent[] {
    if (this.count === 0) return [];
    const rows = events.flatMap(({ record, line }, i) => {
      if (record['type'] !== 'ok') return [];
      const payment: Fields = { ...(events[i - 1]!.record['value'] as Fields), ...(record['value'] as Fields) };
      return [{ payment, line }];
    });
    const ids = rows.flatMap(({ payment: { id } }) => (id === undefined ? [] : [identityOf(id)]));
    if (new Set(ids).size < ids.length) return [];
    const end = BigInt(events.reduce((latest, { at }) => (at > latest ? at : latest), events[0]!.at));
    return [...Map.groupBy(rows, ({ payment }) => identityOf(payment['account'])).values()].flatMap((own) => {
      const { payment, line } = own.at(-1)!;
      const list = { process: `list ${line}`, client: 'the table', f: LIST_OF.charge, 'final?': true };
      return [
        { record: { ...list, type: 'invoke', value: { account: payment['account'] } }, line, at: end + 1n },
        { record: { ...list, type: 'ok', value: own.map((row) => row.payment) }, line, at: end + 2n },
      ];
    });
  }
}
