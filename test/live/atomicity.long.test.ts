import { expect, test } from 'vitest';
import { runVariant, serverOf } from '../helpers/run-variant.ts';

const SERVICES = 'bench/atomicity/services/tests.ts';

test.for(['postgres-polling', 'postgres-waiting', 'mariadb-polling', 'redis-polling', 'redis-waiting'])(
  'the service %s holds',
  async (variant, context) => {
    const output = await runVariant(context, SERVICES, variant, { command: 'live', needs: [serverOf(variant)] });
    expect(output).toMatch(/atomicity +holds.*exit 0$/s);
  },
);

test('a missing lock is found on MariaDB, beside a busy worker', async (context) => {
  const env = { WITHOUT: 'wallet-lock', OPERATIONS: 'withdraw' };
  const output = await runVariant(context, SERVICES, 'mariadb-polling', { command: 'live', needs: ['mariadbd'], env });
  expect(output).toMatch(/withdraw \+ withdraw in wallets.*exit 1$/s);
});
