import type { Mistake } from './mistake.ts';

export const STRIPE: readonly Mistake[] = [
  {
    mistake: 'a repeated step makes a new answer',
    file: 'stripe/keys.ts',
    right: 'if (row.answer !== null) return row;',
    wrong: '',
  },
  {
    mistake: 'a repeated step moves the balances again',
    file: 'stripe/keys.ts',
    right: 'if (row.answer !== null) return row;',
    wrong:
      'if (row.answer !== null) { yield* closePayment(tx, row, row.answer.error === null, mechanisms); return row; }',
  },
  {
    mistake: 'a timeout counts as a decline',
    file: 'stripe/payment-flow.ts',
    right: 'yield* this.#moveMoney(row, isReversible)',
    wrong: "(yield* this.#moveMoney(row, isReversible)) ?? { status: 'declined' }",
  },
  {
    mistake: 'reads return what is not committed',
    file: 'parts/row-store.ts',
    right: ': this.log.wal.length',
    wrong: ': 0',
  },
  {
    mistake: 'a payment is answered before its commit',
    file: 'parts/row-store.ts',
    right: 'yield* term.committed(position, this.#commitMicros)',
    wrong: "type === 'finish-key' || (yield* term.committed(position, this.#commitMicros))",
  },
  {
    mistake: 'fee and remainder are rounded separately',
    file: 'stripe/ledger.ts',
    right: 'fee - amount',
    wrong: '-Math.floor((amount * (100 - FEE_PERCENT)) / 100)',
  },
  {
    mistake: 'a merchant remembers events in memory only',
    file: 'stripe/webhooks.ts',
    right: 'this.#applied.entries',
    wrong: '[]',
  },
  {
    mistake: 'the newest event is sent first',
    file: 'stripe/webhooks.ts',
    right: 'this.#passOn(events)',
    wrong: 'this.#passOn(events.toReversed())',
  },
  {
    mistake: 'the third server leads with its own log',
    file: 'parts/primary-backup-log.ts',
    right: 'isIn(pair, host.name)',
    wrong: 'true',
  },
  {
    mistake: 'after a restart, a durable queue waits for the next item',
    file: 'parts/durable-queue.ts',
    right: 'yield* this.#settle();\n    for (;;)',
    wrong: 'for (;;)',
  },
  {
    mistake: 'an attempt goes on after it lost its key',
    file: 'stripe/keys.ts',
    right: 'row?.attempt === attempt',
    wrong: 'true',
    invisible: 'All attempts have one token and one answer; conflicts are not promised.',
  },
  {
    mistake: 'a key is never locked',
    file: 'stripe/keys.ts',
    right: 'const isFree = ',
    wrong: 'const isFree = true || ',
    invisible: 'All attempts have one token and one answer; conflicts are not promised.',
  },
];
