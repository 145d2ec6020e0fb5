// The names in a history of payments. Most are inside the values, where `--map` has to look for them.

/** The operations that move money, and the operation that lists each kind. */
export const LIST_OF = { charge: 'list-charges', refund: 'list-refunds' } as const;

/** The fields of a payment that only the server can state. */
export const REPLY_FIELDS: readonly string[] = ['id', 'status', 'replayed', 'refunded'];

/** The fields of a payment that have a meaning, and can be rename targets. */
export const PAYMENT_FIELDS: readonly string[] = [
  'idempotencyKey',
  'account',
  'amount',
  'currency',
  'order',
  'charge',
  ...REPLY_FIELDS,
];

/** The values of `status` that other words can be renamed to. */
export const STATUSES = ['succeeded', 'refunded', 'pending', 'failed'] as const;

export type Status = (typeof STATUSES)[number];

const WORDS: Readonly<Record<Status, string>> = {
  succeeded: 'succeeded success successful ok paid charged captured completed settled approved',
  refunded: 'refunded partially_refunded',
  pending: 'pending processing requires_confirmation',
  failed: 'failed declined rejected refused denied canceled cancelled void voided requires_payment_method',
};

const STATUS_OF_WORD: ReadonlyMap<string, Status> = new Map(
  STATUSES.flatMap((status) => WORDS[status].split(' ').map((word) => [word, status] as const)),
);

/** The status that a built-in word or an HTTP success stands for. */
export function statusOfWord(word: string): Status | undefined {
  const status = STATUS_OF_WORD.get(word) ?? STATUS_OF_WORD.get(word.toLowerCase().replaceAll(' ', '_'));
  return status ?? (/^2\d\d$/.test(word) ? 'succeeded' : undefined);
}

/** What a row of a table of payments can be: a charge that the service has stored, or a request that a client sent. */
export const PAYMENT_ROWS = ['charges', 'requests'] as const;

export type PaymentRows = (typeof PAYMENT_ROWS)[number];
