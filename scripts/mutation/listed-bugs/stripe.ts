import type { Bug } from './bug.ts';

export const STRIPE: readonly Bug[] = [
  {
    bug: 'a repeated step generates a new response',
    file: 'stripe/servers/keys.ts',
    right: 'if (row.answer !== null) return row;',
    wrong: '',
  },
  {
    bug: 'a repeated step moves the balances again',
    file: 'stripe/servers/keys.ts',
    right: 'if (row.answer !== null) return row;',
    wrong:
      'if (row.answer !== null) { yield* new Payments(this.tx).close(row, row.answer.error === null); return row; }',
  },
  {
    bug: 'a timeout counts as a decline',
    file: 'stripe/servers/payment-flow.ts',
    right: 'yield* this.moveMoney(row, isReversible)',
    wrong: "(yield* this.moveMoney(row, isReversible)) ?? { status: 'declined' }",
  },
  {
    bug: 'reads return uncommitted data',
    file: 'parts/row-store.ts',
    right: ': this.log.wal.length',
    wrong: ': 0',
  },
  {
    bug: 'a payment is answered before its commit',
    file: 'parts/row-store.ts',
    right: 'yield* term.committed(position, COMMIT_MICROS)',
    wrong: "type === 'finish-key' || (yield* term.committed(position, COMMIT_MICROS))",
  },
  {
    bug: 'fee and remainder are rounded separately',
    file: 'stripe/servers/ledger.ts',
    right: 'fee - amount',
    wrong: '-Math.floor((amount * (100 - FEE_PERCENT)) / 100)',
  },
  {
    bug: 'a merchant remembers events in memory only',
    file: 'stripe/servers/webhooks.ts',
    right: 'this.applied.entries',
    wrong: '[]',
  },
  {
    bug: 'the newest event is sent first',
    file: 'stripe/servers/webhooks.ts',
    right: 'this.#passOn(events)',
    wrong: 'this.#passOn(events.toReversed())',
  },
  {
    bug: 'the third server leads with its own log',
    file: 'parts/primary-backup-log.ts',
    right: 'isIn(pair, host.name)',
    wrong: 'true',
  },
  {
    bug: 'after a restart, a durable queue waits for the next item',
    file: 'stripe/servers/webhooks.ts',
    right: 'yield* this.add();\n    for (;;)',
    wrong: 'for (;;)',
  },
  {
    bug: 'an attempt continues after losing its key',
    file: 'stripe/servers/keys.ts',
    right: 'row?.attempt === attempt',
    wrong: 'true',
    invisible: 'All attempts have one token and one answer; conflicts are not promised.',
  },
  {
    bug: 'a key is never locked',
    file: 'stripe/servers/keys.ts',
    right: 'const isFree = ',
    wrong: 'const isFree = true || ',
  },
  {
    bug: 'a primary serves after its lease has expired',
    file: 'parts/fenced-lease.ts',
    right: ' && this.host.now() < this.#until;',
    wrong: ';',
  },
  {
    bug: 'a standby accepts records of a fenced primary',
    file: 'parts/primary-backup-log.ts',
    right:
      'if (token < voter.promised) return this.#refuse();\n    yield* voter.promise(token);\n    const isFenced = token < voter.promised;',
    wrong: 'yield* voter.promise(token); const isFenced = false;',
  },
  {
    bug: "a merchant refunds another merchant's charge",
    file: 'stripe/servers/payments.ts',
    right: 'charge?.merchant !== order.merchant',
    wrong: 'charge === undefined',
  },
  {
    bug: 'an expired authorization is captured',
    file: 'stripe/servers/payments.ts',
    right: "if (now >= authorization.expiresAt) return 'the authorization has expired';",
    wrong: '',
  },
  {
    bug: 'snapshots read the latest commit',
    file: 'stripe/servers/transactions.ts',
    right: 'if (commit === this.#commits) return undefined;',
    wrong: 'return undefined;',
  },
  {
    bug: 'the completer sweeps only every half hour',
    file: 'stripe/servers/api-server.ts',
    right: 'this.#sweepDue.wait(Infinity)',
    wrong: 'this.host.sleep(1_800_000_000)',
  },
  {
    bug: 'the rate limit admits every request',
    file: 'stripe/servers/api-server.ts',
    right: 'wait > 0 ? wait : undefined',
    wrong: 'undefined',
  },
  {
    bug: 'all merchants share one rate limit',
    file: 'stripe/servers/api-server.ts',
    right: 'admit(merchant, isReading, running)',
    wrong: "admit('', isReading, running)",
  },
  {
    bug: 'a reversal that timed out counts as done',
    set: 'recovery',
    file: 'stripe/servers/payment-flow.ts',
    right: '!== true) return false;',
    wrong: '=== false) return false;',
  },
  {
    bug: 'reconciliation looks for the payment id instead of the current token',
    set: 'recovery',
    file: 'stripe/servers/keys.ts',
    right: 'accepted.has(token)',
    wrong: 'accepted.has(id)',
  },
  {
    bug: 'retries stay on the local API server',
    preset: 'dead-node',
    file: 'stripe/clients/client.ts',
    right: 'this.#serversAt(attempt).map(',
    wrong: 'this.#serversAt(0).map(',
  },
];
