// A table of charges and refunds is violated exactly if its books show that more was returned than paid.
import { expect, test } from 'vitest';
import { checkContent } from '../helpers/check-content.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

test.for(['charges', 'requests'])('rows that are %s', async (kind) => {
  const codes = new Set<number>();
  for (const seed of seeds(scaled(100))) {
    const random = new Random(seed);
    const [namesCharges, sign] = [random.chance(50), random.pick(['', '-'])];
    const balances = [0, 1, 2].map(() => random.pick([10, 20, 30]));
    const rows = balances.map((cents, i) => `c${i},charge,o${i},${cents / 100},paid,`);
    for (const id of [0, 1, 2]) {
      const [i, cents, isMade] = [random.pick([0, 1, 2]), random.pick([10, 20]), random.chance(70)];
      const [order, charge] = namesCharges ? ['', `c${i}`] : [`o${i}`, ''];
      rows.splice(
        random.pick([0, 1, 2, 3]),
        0,
        `r${id},refund,${order},${sign}${cents / 100},${isMade ? 'paid' : 'failed'},${charge}`,
      );
      if (isMade) balances[i]! -= cents;
    }
    // A retry gets the same reply.
    const lines = ['id,f,order,amount,status,charge', ...rows, ...(kind === 'requests' ? rows : []), ''];
    const table = lines.join('\n');
    const { code, out, err } = await checkContent('h.csv', table, '-w', 'payments', '--rows', kind, '--map', 'id=id');
    expect(code, table + out + err).toBe(Number(balances.some((cents) => cents < 0)));
    codes.add(code);
  }
  expect(codes).toEqual(new Set([0, 1]));
});
