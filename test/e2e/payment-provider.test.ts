import { fileURLToPath } from 'node:url';
import type { Stripe } from 'stripe';
import { expect, test } from 'vitest';
import { implementationOf } from '../../src/services/definition/nodes/node-definition.ts';
import { paymentProvider } from '../../src/services/definition/nodes/payment-provider.ts';
import { runHosts } from '../helpers/service-run.ts';

const directory = fileURLToPath(new URL('../fixtures/services/domain/', import.meta.url));

async function runShop(file: string) {
  return runHosts(
    {
      stripe: await implementationOf(paymentProvider()).prepare!({ role: 'stripe', directory }),
      shop: { boot: (machine) => void machine.spawn({ entry: `${directory}${file}`, cwd: directory }) },
    },
    { untilLine: 'done' },
  );
}

test("Stripe's SDK gets replays, conflicts, declines and refunds, and only moved money is an effect", async () => {
  const { output, simulation } = await runShop('stripe-calls.js');
  expect(output['shop']).toEqual([
    'concurrent: succeeded, 409 idempotency_key_in_use',
    'replay: true',
    'other amount: 400 idempotency_error',
    'declined: 402 card_declined',
    'in two steps: requires_payment_method, succeeded, 400 payment_intent_unexpected_state',
    'refunds: succeeded, 400 amount_too_large, succeeded, 400 charge_already_refunded',
    'unsupported: 404 invalid_request_error',
    'done',
  ]);
  const effects = simulation.recorder.operations.map(({ f, value }) => [f, (value as { amount: number }).amount]);
  expect(effects).toEqual([
    ['effect:charge', 500],
    ['effect:charge', 700],
    ['effect:refund', 200],
    ['effect:refund', 300],
  ]);
});

// The provider's objects are declared with the SDK's types, so the compiler checks that no required field is missing.
test("Stripe's SDK gets whole objects and expansions, and can try a second card", async () => {
  const { output, simulation } = await runShop('stripe-objects.js');
  const replies = JSON.parse(output['shop']![0]!) as { paid: Stripe.PaymentIntent };
  const { id } = replies.paid;
  const waiting = {
    id,
    status: 'requires_payment_method',
    payment_method: null,
  } satisfies Partial<Stripe.PaymentIntent>;
  const failed = { status: 'failed', paid: false, amount_captured: 0 } satisfies Partial<Stripe.Charge>;
  const paid = { paid: true, amount_captured: 700, receipt_email: 'ada@example.com' } satisfies Partial<Stripe.Charge>;
  expect(replies).toMatchObject({
    decline: { statusCode: 402, code: 'card_declined', decline_code: 'insufficient_funds', payment_intent: waiting },
    declined: { ...waiting, last_payment_error: { decline_code: 'insufficient_funds' }, latest_charge: failed },
    refundOfDeclined: { statusCode: 400 },
    paid: { status: 'succeeded', amount_received: 700, last_payment_error: null, latest_charge: paid },
    refund: { created: expect.any(Number), charge: { refunded: true, payment_intent: { id } } },
    expired: { code: 'expired_card', charge: expect.stringMatching(/^ch_/) },
    unknownExpansion: { statusCode: 400, message: expect.stringContaining('cannot expand customer') },
    longKey: { statusCode: 400, message: expect.stringContaining('255') },
    longestKey: { status: 'succeeded', client_secret: expect.stringContaining('_secret_') },
  });
  expect(simulation.recorder.operations.map(({ f }) => f)).toEqual(['effect:charge', 'effect:refund', 'effect:charge']);
});
