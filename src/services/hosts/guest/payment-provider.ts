// Entry point of a `paymentProvider()` node: a part of Stripe's API, in memory. It follows
// https://docs.stripe.com/api/idempotent_requests and https://docs.stripe.com/error-low-level.
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Stripe } from 'stripe';
import { claimKey, type KeyedRequests, PROCESSING_MILLIS } from '../../support/idempotency-keys.ts';
import { recordEffect } from './record-effect.ts';

type Form = Readonly<Record<string, string>>;

interface Reply {
  readonly status: number;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

type Resource = Stripe.PaymentIntent | Stripe.Charge | Stripe.Refund;
type Kind = Resource['object'];

class ApiError extends Error {
  readonly reply: Reply;

  constructor(status: number, type: string, code: string | undefined, message: string, details: object = {}) {
    super(message);
    this.reply = { status, body: JSON.stringify({ error: { type, code, message, ...details } }) };
  }
}

/** Stripe's test cards that are declined, such as `pm_card_chargeDeclined` and `tok_visa_chargeDeclined`. */
const DECLINED = /chargeDeclined([A-Za-z]*)/;
/** The reasons for a decline that are error codes of their own. */
const CARD_ERRORS = ['expired_card', 'incorrect_cvc', 'processing_error'] as const;
const MAX_KEY_LENGTH = 255;
/** The fields that `expand` can replace with the object that they name. */
const LINKS: Readonly<Record<Kind, Readonly<Record<string, Kind>>>> = {
  payment_intent: { latest_charge: 'charge' },
  charge: { payment_intent: 'payment_intent' },
  refund: { charge: 'charge', payment_intent: 'payment_intent' },
};

let payments = new Map<string, Resource>();
let requests: KeyedRequests<Reply> = new Map();
/** Needs no snapshot, since an entry never changes and ids are never reused. */
const intentTerms = new Map<string, Terms>();
let ids = 0;
/** The snapshot that atomicity tests restore. The id counter is not restored, so ids are never reused. */
let saved = { payments, requests };

const invalid = (code: string | undefined, message: string, status = 400): ApiError =>
  new ApiError(status, 'invalid_request_error', code, message);

function amountOf(given: string | undefined): number {
  if (given === undefined) throw invalid('parameter_missing', 'Missing required param: amount.');
  if (!/^[1-9]\d{0,14}$/.test(given)) throw invalid('parameter_invalid_integer', `Invalid positive integer: ${given}`);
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

function find<K extends Kind>(object: K, id = ''): Extract<Resource, { object: K }> {
  const payment = payments.get(id);
  if (payment?.object !== object) throw invalid('resource_missing', `No such ${object}: '${id}'`, 404);
  return payment as Extract<Resource, { object: K }>;
}

function keep<T extends Resource>(payment: T): T {
  payments.set(payment.id, payment);
  return payment;
}

type Words<Text> = Text extends `${infer Word} ${infer Rest}` ? Word | Words<Rest> : Text & string;

/** Fields, named in a text with spaces, that have their value in `source` or else are null. */
function fields<Names extends string, Value = never>(names: Names, source: Readonly<Record<string, Value>> = {}) {
  const entries = names.split(' ').map((name) => [name, source[name] ?? null]);
  return Object.fromEntries(entries) as Record<Words<Names>, NoInfer<Value> | null>;
}

const now = (): number => Math.floor(Date.now() / 1000);

/** The fields that a charge shares with its payment intent. */
function termsOf(parameters: Form) {
  const { currency } = parameters;
  const amount = amountOf(parameters['amount']);
  if (currency === undefined) throw invalid('parameter_missing', 'Missing required param: currency.');
  if (parameters['capture_method'] === 'manual' || parameters['capture'] === 'false')
    throw invalid(undefined, 'paymentProvider() does not support a separate capture.');
  return {
    amount,
    currency,
    livemode: false,
    metadata: metadataOf(parameters),
    ...fields('customer description receipt_email statement_descriptor statement_descriptor_suffix', parameters),
    ...fields('on_behalf_of transfer_group', parameters),
    ...fields('application application_fee_amount review shipping source'),
  };
}

type Terms = ReturnType<typeof termsOf>;

function createIntent(parameters: Form): Stripe.PaymentIntent {
  const terms = termsOf(parameters);
  const { source = null, payment_method = source } = parameters;
  const id = `pi_${++ids}`;
  intentTerms.set(id, terms);
  return {
    id,
    object: 'payment_intent',
    ...terms,
    status: payment_method === null ? 'requires_payment_method' : 'requires_confirmation',
    created: now(),
    amount_capturable: 0,
    amount_received: 0,
    capture_method: 'automatic',
    confirmation_method: 'automatic',
    client_secret: `${id}_secret_fake`,
    payment_method,
    payment_method_types: ['card'],
    ...fields('latest_charge last_payment_error next_action processing canceled_at cancellation_reason'),
    ...fields('allowed_payment_method_types excluded_payment_method_types automatic_payment_methods'),
    ...fields('payment_method_configuration_details payment_method_options setup_future_usage'),
    ...fields('customer_account managed_payments payment_record'),
  };
}

/** Why a test card is declined: `insufficient_funds` for `pm_card_chargeDeclinedInsufficientFunds`. */
function declineOf(card: string | null) {
  const name = DECLINED.exec(card ?? '')?.[1];
  if (name === undefined) return undefined;
  const reason = name.replaceAll(/\B[A-Z]/g, '_$&').toLowerCase() || 'generic_decline';
  const code = CARD_ERRORS.find((known) => known === reason) ?? 'card_declined';
  return { type: 'card_error', code, decline_code: reason, message: 'Your card was declined.' } as const;
}

/** Tries to move the money. A declined attempt is a charge too. */
function attempt(terms: Terms, card: string | null, intent: string | null): Stripe.Charge {
  const { amount, currency, customer, description, metadata } = terms;
  if (card === null && (intent !== null || customer === null))
    throw invalid('parameter_missing', 'A payment needs a payment method, such as pm_card_visa or tok_visa.');
  const decline = declineOf(card);
  const paid = decline === undefined;
  const id = `ch_${++ids}`;
  if (paid) recordEffect('charge', { id: intent ?? id, amount, currency, customer, description, metadata });
  return keep({
    id,
    object: 'charge',
    ...terms,
    status: paid ? 'succeeded' : 'failed',
    created: now(),
    paid,
    captured: paid,
    amount_captured: paid ? amount : 0,
    amount_refunded: 0,
    refunded: false,
    disputed: false,
    failure_code: decline?.code ?? null,
    failure_message: decline?.message ?? null,
    payment_intent: intent,
    payment_method: card,
    billing_details: fields('address email name phone tax_id'),
    ...fields('application_fee balance_transaction failure_balance_transaction source_transfer transfer_data'),
    ...fields('calculated_statement_descriptor fraud_details outcome payment_method_details'),
    ...fields('receipt_number receipt_url'),
  });
}

function charge(parameters: Form): Stripe.Charge {
  const { source = null, payment_method: card = source } = parameters;
  const made = attempt(termsOf(parameters), card, null);
  const decline = declineOf(card);
  if (decline === undefined) return made;
  throw new ApiError(402, decline.type, decline.code, decline.message, { ...decline, charge: made.id });
}

/** After a decline, the intent waits for another payment method. */
function confirm(intent: Stripe.PaymentIntent, card = intent.payment_method as string | null): Stripe.PaymentIntent {
  if (intent.status === 'succeeded')
    throw invalid('payment_intent_unexpected_state', 'This PaymentIntent has already succeeded.');
  const { id, amount } = attempt(intentTerms.get(intent.id)!, card, intent.id);
  const tried = { ...intent, latest_charge: id, last_payment_error: null };
  const decline = declineOf(card);
  if (decline === undefined)
    return keep({ ...tried, status: 'succeeded', payment_method: card, amount_received: amount });
  const error = { ...decline, charge: id };
  const payment_intent = keep({
    ...tried,
    status: 'requires_payment_method',
    payment_method: null,
    last_payment_error: error,
  });
  throw new ApiError(402, error.type, error.code, error.message, { ...error, payment_intent });
}

function refund(parameters: Form): Stripe.Refund {
  const { payment_intent: intent, amount: given, reason = null } = parameters;
  const paid = find('charge', intent ? (find('payment_intent', intent).latest_charge as string) : parameters['charge']);
  if (!paid.paid) throw invalid(undefined, `Charge ${paid.id} has failed, so it cannot be refunded.`);
  const left = paid.amount - paid.amount_refunded;
  if (left === 0) throw invalid('charge_already_refunded', `Charge ${paid.id} has already been refunded.`);
  const amount = given === undefined ? left : amountOf(given);
  if (amount > left) throw invalid('amount_too_large', `Refund amount is greater than the unrefunded amount, ${left}.`);
  paid.amount_refunded += amount;
  paid.refunded = amount === left;
  const { currency, customer, payment_intent, payment_method } = paid;
  const made = { id: `re_${++ids}`, amount, currency, metadata: metadataOf(parameters) };
  recordEffect('refund', { ...made, payment: payment_intent ?? paid.id });
  return {
    ...made,
    object: 'refund',
    status: 'succeeded',
    created: now(),
    charge: paid.id,
    customer,
    payment_intent,
    payment_method,
    reason,
    ...fields('application balance_transaction customer_account receipt_number'),
    ...fields('source_transfer_reversal transfer_reversal'),
  };
}

const ROUTES: Readonly<Record<string, (parameters: Form, id: string | undefined) => Resource>> = {
  'POST /v1/payment_intents'(parameters) {
    const intent = createIntent(parameters);
    return parameters['confirm'] === 'true' ? confirm(intent) : keep(intent);
  },
  'POST /v1/payment_intents/:id/confirm': ({ payment_method }, id) =>
    confirm(find('payment_intent', id), payment_method),
  'GET /v1/payment_intents/:id': (_, id) => find('payment_intent', id),
  'POST /v1/charges': charge,
  'GET /v1/charges/:id': (_, id) => find('charge', id),
  'POST /v1/refunds': refund,
};

/** @throws ApiError unless each field of the path is a link */
function checkExpansion(kind: Kind, [field, ...rest]: readonly string[]): void {
  if (field === undefined) return;
  if (Object.hasOwn(LINKS[kind], field)) return checkExpansion(LINKS[kind][field]!, rest);
  const known = Object.keys(LINKS[kind]).join(' and ');
  throw invalid(undefined, `paymentProvider() cannot expand ${field} of a ${kind}, only ${known}.`);
}

function expand(resource: Resource, [field, ...rest]: readonly string[]): Resource {
  const link = field === undefined ? null : (Reflect.get(resource, field) as string | Resource | null);
  if (link === null) return resource;
  return { ...resource, [field!]: expand(typeof link === 'string' ? payments.get(link)! : link, rest) };
}

function execute(method: string, path: string, form: URLSearchParams): Reply {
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
    const expansions = [...form].filter(([name]) => /^expand(\[|$)/.test(name)).map(([, value]) => value.split('.'));
    // Check first, so that a refused request moves no money.
    for (const expansion of expansions) checkExpansion(parts[2]!.slice(0, -1) as Kind, expansion);
    return { status: 200, body: JSON.stringify(expansions.reduce(expand, route(Object.fromEntries(form), id))) };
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
  const [path, query = ''] = url.split('?');
  const form = new URLSearchParams(`${query}&${body}`);
  form.sort();
  const key = method === 'POST' ? headers['idempotency-key']?.toString() : undefined;
  if (key !== undefined && key.length > MAX_KEY_LENGTH)
    return invalid(undefined, `An idempotency key can have at most ${MAX_KEY_LENGTH} characters.`).reply;
  const fingerprint = `${url} ${form.toString()}`;
  const repeat = key === undefined ? undefined : claimKey(requests, key, fingerprint);
  if (repeat?.kind === 'replayed') return { ...repeat.reply, headers: { 'idempotent-replayed': 'true' } };
  if (repeat?.kind === 'other-parameters')
    return new ApiError(400, 'idempotency_error', undefined, repeat.message).reply;
  if (repeat !== undefined)
    return new ApiError(409, 'idempotency_error', 'idempotency_key_in_use', repeat.message).reply;
  await sleep(PROCESSING_MILLIS);
  const reply = execute(method, path!, form);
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
