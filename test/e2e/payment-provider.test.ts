import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { implementationOf } from '../../src/services/definition/nodes/node-definition.ts';
import { paymentProvider } from '../../src/services/definition/nodes/payment-provider.ts';
import { runHosts } from '../helpers/service-run.ts';

const directory = fileURLToPath(new URL('../fixtures/services/domain/', import.meta.url));

test("Stripe's SDK gets replays, conflicts, declines and refunds, and only moved money is an effect", async () => {
  const { output, simulation } = await runHosts(
    {
      stripe: await implementationOf(paymentProvider()).prepare!({ role: 'stripe', directory }),
      shop: { boot: (machine) => void machine.spawn({ entry: `${directory}stripe-calls.js`, cwd: directory }) },
    },
    { untilLine: 'done' },
  );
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
