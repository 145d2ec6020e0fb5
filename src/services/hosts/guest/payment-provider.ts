// Entry point of a `paymentProvider()` node: a part of Stripe's API, in memory. It follows
// https://docs.stripe.com/api/idempotent_requests and https://docs.stripe.com/error-low-level.
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { recordEffect } from './record-effect.ts';

type Form = Readonly<Record<string, string>>;

interface Reply {
  readonly status: number;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** A payment intent or a charge. */
interface Payment {
  readonly id: string;
  readonly object: 'payment_intent' | 'charge';
  readonly amount: number;
  readonly currency: string;
  readonly customer: string | null;
  readonly description: string | null;
  readonly metadata: Form;
  status: 'requires_payment_method' | 'requires_confirmation' | 'succeeded';
  payment_method: string | null;
  latest_charge?: string;
  amount_refunded?: number;
}

class ApiError extends Error {
  readonly reply: Reply;

  constructor(status: number, type: string, code: string | undefined, message: string) {
    super(message);
    this.reply = { status, body: JSON.stringify({ error: { type, code, message } }) };
  }
}

/** A request takes this long, so that retries and faults can overlap it. */
const PROCESSING_MILLIS = 200;
/** Stripe's test cards that are declined, such as `pm_card_chargeDeclined` and `tok_visa_chargeDeclined`. */
const DECLINED = /chargeDeclined/;

let payments = new Map<string, Payment>();
let requests = new Map<string, { readonly fingerprint: string; reply?: Reply }>();
let ids = 0;
/** The snapshot that atomicity tests restore. The id counter is not restored, so ids are never reused. */
let saved = { payments, requests };

const invalid = (code: string | undefined, message: string, status = 400): ApiError =>
  new ApiError(status, 'invalid_request_error', code, message);

function amountOf(given: string | undefined): number {
  if (given === undefined) throw invalid('parameter_missing', 'Missing required param: amount.');
  if (!/^[1-9]\d*$/.test(given)) throw invalid('parameter_invalid_integer', `Invalid positive integer: ${given}`);
  return Number(given);
}

function metadataOf(parameters: Form): Form {
  return Object.fromEntries(
    Object.entries(parameters).flatMap(([name, value]) => {
      const key = /^metadata\[(.+)\]$/.exec(name)?.[1];
      return key === undefined ? [] : [[key, value]];
    }),
  );
}

function find(object: Payment['object'], id = ''): Payment {
  const payment = payments.get(id);
  if (payment?.object !== object) throw invalid('resource_missing', `No such ${object}: '${id}'`, 404);
  return payment;
}

function create(object: Payment['object'], parameters: Form): Payment {
  const { currency, customer = null, description = null, source = null, payment_method = source } = parameters;
  const amount = amountOf(parameters['amount']);
  if (currency === undefined) throw invalid('parameter_missing', 'Missing required param: currency.');
  if (parameters['capture_method'] === 'manual' || parameters['capture'] === 'false')
    throw invalid(undefined, 'paymentProvider() does not support a separate capture.');
  const id = `${object === 'charge' ? 'ch' : 'pi'}_${++ids}`;
  const status = payment_method === null ? 'requires_payment_method' : 'requires_confirmation';
  return {
    id,
    object,
    amount,
    currency,
    customer,
    description,
    metadata: metadataOf(parameters),
    status,
    payment_method,
  };
}

function keep(payment: Payment): Payment {
  payments.set(payment.id, payment);
  return payment;
}

/** Moves the money. */
function collect(payment: Payment): Payment {
  const { id, object, amount, currency, customer, description, metadata, payment_method } = payment;
  if (payment.status === 'succeeded')
    throw invalid('payment_intent_unexpected_state', 'This PaymentIntent has already succeeded.');
  if (payment_method === null && (object === 'payment_intent' || customer === null))
    throw invalid('parameter_missing', 'A payment needs a payment method, such as pm_card_visa or tok_visa.');
  if (DECLINED.test(payment_method ?? ''))
    throw new ApiError(402, 'card_error', 'card_declined', 'Your card was declined.');
  payment.status = 'succeeded';
  if (object === 'charge') payment.amount_refunded = 0;
  else payment.latest_charge = keep({ ...payment, id: `ch_${++ids}`, object: 'charge', amount_refunded: 0 }).id;
  recordEffect('charge', { id, amount, currency, customer, description, metadata });
  return keep(payment);
}

function refund(parameters: Form): object {
  const { payment_intent = null, amount: given } = parameters;
  const charge = find(
    'charge',
    payment_intent ? find('payment_intent', payment_intent).latest_charge : parameters['charge'],
  );
  const left = charge.amount - charge.amount_refunded!;
  if (left === 0) throw invalid('charge_already_refunded', `Charge ${charge.id} has already been refunded.`);
  const amount = given === undefined ? left : amountOf(given);
  if (amount > left) throw invalid('amount_too_large', `Refund amount is greater than the unrefunded amount, ${left}.`);
  charge.amount_refunded! += amount;
  const made = { id: `re_${++ids}`, amount, currency: charge.currency, metadata: metadataOf(parameters) };
  const intent = [...payments.values()].find(({ latest_charge }) => latest_charge === charge.id);
  recordEffect('refund', { ...made, payment: (intent ?? charge).id });
  return { ...made, object: 'refund', status: 'succeeded', charge: charge.id, payment_intent: intent?.id ?? null };
}

const ROUTES: Readonly<Record<string, (parameters: Form, id: string | undefined) => object>> = {
  'POST /v1/payment_intents'(parameters) {
    const intent = create('payment_intent', parameters);
    return parameters['confirm'] === 'true' ? collect(intent) : keep(intent);
  },
  'POST /v1/payment_intents/:id/confirm'(parameters, id) {
    const intent = find('payment_intent', id);
    return collect({ ...intent, payment_method: parameters['payment_method'] ?? intent.payment_method });
  },
  'GET /v1/payment_intents/:id': (_, id) => find('payment_intent', id),
  'POST /v1/charges': (parameters) => collect(create('charge', parameters)),
  'GET /v1/charges/:id': (_, id) => find('charge', id),
  'POST /v1/refunds': refund,
};

function execute(method: string, path: string, parameters: Form): Reply {
  const parts = path.split('/');
  const id = parts[3];
  const route = ROUTES[`${method} ${(id === undefined ? parts : parts.with(3, ':id')).join('/')}`];
  try {
    if (route === undefined)
      throw invalid(
        undefined,
        `paymentProvider() has no ${method} ${path}, only ${Object.keys(ROUTES).join(', ')}.`,
        404,
      );
    return { status: 200, body: JSON.stringify(route(parameters, id)) };
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    console.error(error.message);
    return error.reply;
  }
}

async function answer({ method = '', url = '', headers }: IncomingMessage, body: string): Promise<Reply> {
  if (url === '/capcheck/save') saved = structuredClone({ payments, requests });
  if (url === '/capcheck/restore') ({ payments, requests } = structuredClone(saved));
  if (url.startsWith('/capcheck/')) return { status: 200, body: '{}' };
  const form = new URLSearchParams(body);
  form.sort();
  const key = method === 'POST' ? headers['idempotency-key']?.toString() : undefined;
  const fingerprint = `${url} ${form.toString()}`;
  const earlier = key === undefined ? undefined : requests.get(key);
  if (earlier !== undefined) {
    if (earlier.fingerprint !== fingerprint)
      return new ApiError(400, 'idempotency_error', undefined, `The key ${key} was first used with other parameters.`)
        .reply;
    if (earlier.reply !== undefined) return { ...earlier.reply, headers: { 'idempotent-replayed': 'true' } };
    const message = `Another request with the key ${key} is in progress.`;
    return new ApiError(409, 'idempotency_error', 'idempotency_key_in_use', message).reply;
  }
  if (key !== undefined) requests.set(key, { fingerprint });
  await sleep(PROCESSING_MILLIS);
  const reply = execute(method, url.split('?')[0]!, Object.fromEntries(form));
  // An invalid request never starts executing, so it doesn't use up its idempotency key.
  if (key !== undefined && [200, 402].includes(reply.status)) requests.set(key, { fingerprint, reply });
  else if (key !== undefined) requests.delete(key);
  return reply;
}

createServer((request, response) => {
  text(request)
    .then((body) => answer(request, body))
    .then(({ status, body, headers }) =>
      response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(body),
    )
    .catch(() => response.destroy());
}).listen(80);
