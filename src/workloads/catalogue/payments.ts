import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { type CallRules, validated } from '../../checkers/core/operations/validated.ts';
import { required } from '../../checkers/core/untested.ts';
import { exactlyOnce } from '../../checkers/exactly-once/exactly-once.ts';
import { idempotentReplies } from '../../checkers/exactly-once/idempotent-replies.ts';
import type { ExactlyOnceOptions } from '../../checkers/exactly-once/options.ts';
import { effectF } from '../../history/effects.ts';
import { found, isFields, phrase, plainValue } from '../../history/text/values.ts';
import { checkOptions } from '../../support/unknown-name-error.ts';
import { sorted } from '../copies.ts';
import type { Workload } from '../workload.ts';

/** The value of a `charge`. */
export interface Charge {
  readonly idempotencyKey: string;
  readonly account: string;
  /** A positive integer, in cents. */
  readonly amount: number;
}

export interface PaymentsOptions {
  /** The number of accounts. Default: 3. */
  readonly accounts?: number;
  /** The percentage of charges that repeat a recent one, often from another client and concurrently. Default: 40. */
  readonly retryPercent?: number;
  /** The percentage of retries with a different amount, which must fail with `idempotency key reused`. Default: 0. */
  readonly conflictPercent?: number;
  /**
   * Set this if the service forwards each amount to `paymentProvider()`. Every charge then gets a unique amount, which
   * is used to check it at the provider too. Default: false.
   */
  readonly provider?: boolean;
}

export interface PaymentCalls {
  charge(charge: Charge): unknown;
  listCharges(query: Pick<Charge, 'account'>): readonly Pick<Charge, 'idempotencyKey' | 'amount'>[];
}

const DECLINED = 'card declined';
const MAX_CENTS = 10_000;
/** Providers refuse very small amounts. */
const MIN_PROVIDER_CENTS = 100;

/** Retries repeat one of this many latest charges. */
const RETRY_WINDOW = 4;

const isNumber = (value: unknown): boolean => typeof value === 'number' || typeof value === 'bigint';
const isName = (value: unknown): boolean => typeof value === 'string' || isNumber(value);

const RULES: CallRules = {
  insteadOfKey: 'a payment specifies its account in the value',
  readOnly: ['list-charges'],
  shapes: {
    charge: {
      argument: {
        expected: '{"idempotencyKey": string or number, "account": string or number, "amount": number}',
        fits: (value) =>
          isFields(value) && isName(value['idempotencyKey']) && isName(value['account']) && isNumber(value['amount']),
      },
    },
    'list-charges': {
      argument: {
        expected: '{"account": string or number}, without other fields',
        fits: (value) => isFields(value) && isName(value['account']) && Object.keys(value).length === 1,
      },
      result: {
        expected: 'a list of charges, each with "idempotencyKey" and "amount"',
        fits: (value) =>
          value === null ||
          (Array.isArray(value) &&
            value.every((charge) => isFields(charge) && 'idempotencyKey' in charge && 'amount' in charge)),
      },
    },
  },
};

/** For the guarantees that do not read the listed charges. */
const CHARGE_RULES: CallRules = { ...RULES, shapes: { charge: RULES.shapes!['charge']! } };

/**
 * Exactly-once charging with idempotency keys. `charge` takes a {@link Charge}, and returns the same reply for every
 * retry, or fails permanently with `card declined`. `list-charges` takes `{ account }`, and returns a list with the
 * `idempotencyKey` and `amount` of each charge. It may lag, unless it is a final read.
 *
 * @example
 * ```ts
 * import { type Charge, defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.payments(),
 *   client: () => ({
 *     charge: (charge) => http.post('http://api/charges', charge, { refusals: { 402: 'card declined' } }),
 *     listCharges: ({ account }) => http.get<Charge[]>(`http://api/accounts/${account}/charges`),
 *   }),
 * });
 * ```
 */
export function payments(options: PaymentsOptions = {}): Workload<PaymentCalls> {
  checkOptions('payments', options, {
    accounts: undefined,
    retryPercent: undefined,
    conflictPercent: undefined,
    provider: undefined,
  });
  const { accounts = 3, retryPercent = 40, conflictPercent = 0, provider = false } = options;
  const names = Array.from({ length: accounts }, (_, i) => `account-${i}`);
  const fields = { id: 'idempotencyKey', content: 'amount', scope: 'account' };
  const charging = { f: 'charge', finalErrors: [DECLINED] };
  return {
    name: 'payments',
    operations: {
      charge: {
        access: 'write',
        idempotencyKey: fields.id,
        rejections: [DECLINED, 'idempotency key reused'],
        keyFields: [fields.scope],
        describe: ({ idempotencyKey, account, amount }: Charge) =>
          phrase`charge ${idempotencyKey} of ${amount} ${amount === 1 ? 'cent' : 'cents'} to ${account}`,
        describeResult: describeReply,
      },
      'list-charges': {
        access: 'read',
        keyFields: [fields.scope],
        describe: ({ account }: Charge) => phrase`read of the charges to ${account}`,
        describeResult: (charges: readonly Charge[]) => found(charges.map(({ idempotencyKey }) => idempotencyKey)),
      },
    },
    guarantees: [
      required(chargedOnce({ requests: { ...charging, ...fields }, reads: { f: 'list-charges', ...fields } })),
      idempotentReplies({ ...charging, key: fields.id }),
      ...(provider
        ? [
            chargedOnce({
              name: 'charged-once',
              requests: { ...charging, id: 'amount' },
              deliveries: { f: effectF('charge'), observed: true, id: 'amount' },
            }),
          ]
        : []),
    ].map((guarantee) => validated(guarantee, guarantee.isRequired ? RULES : CHARGE_RULES)),
    copies: {
      'list-charges': (charges, list) => {
        const listed = Array.isArray(charges) ? charges.map((one) => [one?.idempotencyKey, one?.amount]) : charges;
        return [{ key: (list as Charge).account, value: sorted(listed) }];
      },
    },
    generator(random) {
      const charges: Charge[] = [];
      return {
        next(id) {
          if (charges.length > 0 && random.percent(retryPercent)) {
            const charge = random.pick(charges.slice(-RETRY_WINDOW));
            return ['charge', random.percent(conflictPercent) ? { ...charge, amount: charge.amount + 1 } : charge];
          }
          const charge = {
            idempotencyKey: `key-${id}`,
            account: random.pick(names),
            // Leave gaps between amounts for conflicting retries to use.
            amount: provider ? MIN_PROVIDER_CENTS + 2 * id : random.between(1, MAX_CENTS),
          };
          charges.push(charge);
          return ['charge', charge];
        },
        final: () => names.map((account) => ['list-charges', { account }]),
      };
    },
  };
}

/** A reply without the fields that repeat the request. */
function describeReply(reply: unknown): string {
  if (!isFields(reply)) return found(reply);
  return plainValue({ ...reply, idempotencyKey: null, account: null, amount: null }) || 'the charge';
}

function chargedOnce(options: ExactlyOnceOptions): Guarantee {
  const guarantee = exactlyOnce(options);
  const anomalies = { ...guarantee.anomalies, duplicate: 'A payment was charged more than once.' };
  return { ...guarantee, anomalies, property: { name: 'exactly-once-charging', of: 'charges' } };
}
