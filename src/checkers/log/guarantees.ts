import { checkOptions, is } from '../../support/options.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { ATOMIC_TRANSACTIONS } from './atomic-transactions.ts';
import { Log, type LogDialect } from './log.ts';
import { NO_LOST_RECORD } from './no-lost-record.ts';
import { NO_DUPLICATE_RECORD, NO_PHANTOM_RECORD, OFFSET_AGREEMENT } from './record-identity.ts';
import { RECORD_ORDER } from './record-order.ts';

/**
 * The guarantees for Jepsen's (jepsen/tests/kafka.clj) and Maelstrom's Kafka workload, whose operations are `send`,
 * `poll`, `txn`, `assign` and `subscribe`. The checks are black-box, unless the dialect's `floorOf` reads retention
 * limits from the servers.
 */
export function logGuarantees(dialect: LogDialect = {}): readonly Guarantee[] {
  checkOptions('logGuarantees()', dialect, {
    names: is.fields({ send: is.string, poll: is.string, txn: is.string, assign: is.string, subscribe: is.string }),
    transactions: is.strings,
    aborted: is.strings,
    batchedSends: is.boolean,
    generationOf: is.function,
    floorOf: is.function,
    allowUnreadWrites: is.boolean,
  });
  const all = [
    NO_LOST_RECORD,
    NO_DUPLICATE_RECORD,
    NO_PHANTOM_RECORD,
    OFFSET_AGREEMENT,
    RECORD_ORDER,
    ATOMIC_TRANSACTIONS,
  ];
  return all.map(({ usesRetention, check, ...described }) => ({
    ...described,
    evidence: usesRetention && dialect.floorOf !== undefined ? 'white-box' : 'black-box',
    fields: ['final?', 'seek-to-beginning?'],
    check: (history) => check(Log.of(history, dialect)),
  }));
}
