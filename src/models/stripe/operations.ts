import {
  countOf,
  type Fields,
  listText,
  type OperationDeclaration,
  phrase,
  type Vocabulary,
} from 'capcheck/unstable/checkers';
import { BACKLOG, LEASE, LEASE_UNITS } from 'capcheck/unstable/parts';

/** Events are delivered later, so no request waits for the broker, the webhooks or the merchant. */
const DATABASE = { needs: () => ['voters'] };

export const VOCABULARY: Vocabulary = {
  units: {
    ...LEASE_UNITS,
    at: 'timestamp',
    issuedAt: 'timestamp',
    createdAt: 'timestamp',
    lockedUntil: 'timestamp',
    afterLockedUntil: 'timestamp',
    beforeLockedUntil: 'timestamp',
  },
  operations: {
    charge: {
      access: 'write',
      rejections: ['card declined', 'key reused with different parameters'],
      idempotencyKey: 'key',
      ...payment('charge'),
    },
    authorize: {
      access: 'write',
      rejections: ['card declined', 'key reused with different parameters'],
      idempotencyKey: 'key',
      ...payment('authorization'),
    },
    capture: {
      access: 'write',
      rejections: [
        'no open authorization',
        'the authorization has expired',
        'capture exceeds the authorized amount',
        'key reused with different parameters',
      ],
      idempotencyKey: 'key',
      ...payment('capture'),
    },
    void: {
      access: 'write',
      rejections: ['no open authorization', 'key reused with different parameters'],
      idempotencyKey: 'key',
      ...payment('void'),
    },
    refund: {
      access: 'write',
      rejections: ['no such charge', 'refund exceeds the remaining amount', 'key reused with different parameters'],
      idempotencyKey: 'key',
      ...payment('refund'),
    },
    balances: {
      access: 'read',
      ...DATABASE,
      describe: () => 'read of all balances',
      describeResult: (balances: Fields) =>
        listText(Object.entries(balances).map(([account, amount]) => `${cents(amount)} for ${account}`)),
    },
    journal: {
      access: 'read',
      ...DATABASE,
      describe: () => 'read of the ledger',
      describeResult: ({ entries }: { entries: readonly Fields[] }) =>
        entries.length === 0 ? 'no entries' : phrase`entries for ${entries.map(({ reference }) => reference)}`,
    },
    read: { access: 'read', ...DATABASE },
    write: { access: 'write', ...DATABASE },
    txn: { access: 'write', readSteps: ['r'], ...DATABASE },
  },
  messages: { transact: { describe: ({ procedure }: Fields) => String(procedure) } },
  observations: {
    lease: LEASE,
    backlog: BACKLOG,
    admission: {
      describe: ({ merchant, isAdmitted }: Fields) =>
        `${isAdmitted === true ? 'admits' : 'rejects'} ${phrase`a request of ${merchant}`}`,
    },
    'network-entry': { describe: describeNetworkEntry },
    'event-applied': {
      describe: ({ type, reference, sequence }: Fields) => phrase`applies event ${sequence} (${type}) of ${reference}`,
    },
  },
};

function payment(noun: string): Pick<OperationDeclaration, 'needs' | 'describe' | 'keyFields'> {
  return {
    needs: () => ['voters', 'card-network'],
    describe: ({ key, order, amount, card = 'good' }: Fields) =>
      [
        noun,
        amount === undefined ? '' : ` of ${cents(amount)}`,
        order === undefined ? '' : phrase` for ${order}`,
        phrase` with key ${key}`,
        card === 'good' ? '' : phrase` (${card} card)`,
      ].join(''),
    keyFields: ['key', 'order'],
  };
}

function cents(amount: unknown): string {
  return countOf(Number(amount), 'cent');
}

function describeNetworkEntry({ type, amount, reference, order, merchant }: Fields): string {
  const purpose = phrase`for ${reference} of merchant ${merchant}`;
  if (type === 'authorization') return `places a hold of ${cents(amount)} on the card ${purpose}`;
  if (type === 'void' || type === 'reversal') return `releases the hold on the card ${purpose}`;
  if (type === 'refund') return `refunds ${cents(amount)} of ${String(order)} to the card ${purpose}`;
  return `charges ${cents(amount)} to the card ${purpose}`;
}
