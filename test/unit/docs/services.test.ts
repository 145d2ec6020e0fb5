import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { init, nodeProject } from '../../helpers/init.ts';

// test/e2e/docs-run.long.test.ts runs the whole tutorial.
test('in the tutorial on services, `init` gives the shop its key, its schema and a fake of Stripe', () => {
  const { env, text } = init({
    ...nodeProject(['express', 'pg', 'stripe']),
    'server.js': readFileSync('examples/checkout/server.js', 'utf8'),
    '.env.example': readFileSync('examples/checkout/env.example', 'utf8'),
    'schema.sql': readFileSync('examples/checkout/schema.sql', 'utf8'),
  });
  expect(Object.keys(env)).toEqual(expect.arrayContaining(['DATABASE_URL', 'STRIPE_KEY']));
  expect(text).toContain("postgres({ schema: './schema.sql' })");
  expect(text).not.toContain('blank(');
  expect(text).toContain('paymentProvider()');
});
