import type { Random } from '../linearizability/random.ts';
import type { Reply, Store } from './random-run.ts';

/** A charge, or a refund if it names one. Its amount is in tenths, whose sums are inexact as floating-point numbers. */
interface Asked {
  readonly idempotencyKey: string;
  readonly account: string;
  readonly tenths: number;
  readonly currency: string;
  readonly order?: string;
  readonly charge?: string;
}

interface Row {
  readonly asked: Asked;
  readonly id: string;
  readonly status: string;
}

/** A payment service with refunds, decimal amounts, orders, marked replays, and lists that include declined charges. */
export function shopStore(random: Random, bugs: number, keysPerAccount: boolean): Store {
  const rows: Row[] = [];
  let draws = 0;
  const varying = random.pick([0, 20]);
  const refundPercent = random.pick([0, 40, 70]);
  const refunds = random.pick([
    [1, 2],
    [2, 2],
    [3, 1],
  ]);
  const hasOrders = random.chance(40);
  const isBuggy = (): boolean => random.chance(bugs / 4);
  const spell = ({ tenths, ...rest }: Asked): object => ({
    ...rest,
    amount: random.pick([tenths / 10, `0.${tenths}`, `0.${tenths}0`]),
  });
  const paid = (): Row[] => rows.filter(({ status }) => status !== 'failed');
  const refundedOf = ({ account, idempotencyKey }: Asked): number =>
    paid()
      .filter(({ asked }) => asked.account === account && asked.charge === idempotencyKey)
      .reduce((sum, { asked }) => sum + asked.tenths, 0);

  function draw(): Asked {
    const key = random.below(2);
    const common = {
      account: random.chance(varying) ? 'b' : 'a',
      currency: random.chance(varying / 2) ? 'jpy' : 'usd',
    };
    if (!random.chance(draws++ < 2 ? refundPercent / 5 : refundPercent))
      return { ...common, idempotencyKey: `k${key}`, tenths: 3, ...(hasOrders && { order: 'o' }) };
    return { ...common, idempotencyKey: `r${key}`, tenths: random.chance(varying) ? 3 : refunds[key]!, charge: 'k0' };
  }
  function isAllowed({ account, currency, charge, order, tenths }: Asked): boolean {
    const alike = paid().filter(({ asked }) => asked.account === account && asked.currency === currency);
    if (charge !== undefined)
      return alike.some(({ asked }) => asked.idempotencyKey === charge && refundedOf(asked) + tenths <= asked.tenths);
    return order === undefined || alike.every(({ asked }) => asked.order !== order || refundedOf(asked) === 3);
  }
  function pay(asked: Asked): Reply {
    const earlier = rows.find(
      (row) =>
        row.asked.idempotencyKey === asked.idempotencyKey && (!keysPerAccount || row.asked.account === asked.account),
    );
    let row = isBuggy() ? undefined : earlier;
    if (row !== undefined && JSON.stringify(row.asked) !== JSON.stringify(asked)) return { error: 'key reused' };
    if (row === undefined && !isAllowed(asked) && !random.chance(bugs)) return { error: 'not allowed' };
    if (row === undefined)
      rows.push(
        (row = { asked, id: `p${isBuggy() ? 0 : rows.length}`, status: random.chance(15) ? 'failed' : 'paid' }),
      );
    if ((row.status === 'failed') !== isBuggy()) return { error: 'card declined' };
    return { value: { ...spell(row.asked), id: row.id, replayed: row === earlier } };
  }
  function list(account: string, ofRefunds: boolean): Reply {
    const own = rows.filter(({ asked }) => asked.account === account && 'charge' in asked === ofRefunds);
    const visible = own.flatMap((row) => (random.chance(10) ? [] : isBuggy() ? [row, row] : [row]));
    return {
      value: visible.map(({ asked, id, status }) => ({
        ...spell({ ...asked, ...(isBuggy() && random.pick([{ currency: 'jpy' }, { tenths: 4 }])) }),
        id: isBuggy() ? 'other' : id,
        status: isBuggy() ? random.pick(['paid', 'failed']) : status,
        updatedAt: random.below(2),
      })),
    };
  }
  return {
    reads: ['list-charges', 'list-refunds'],
    request(_, isLate) {
      const asked = draw();
      const { account } = asked;
      const isRefund = 'charge' in asked;
      return random.chance(isLate ? 30 : 85)
        ? [isRefund ? 'refund' : 'charge', spell(asked), () => pay(asked)]
        : [isRefund ? 'list-refunds' : 'list-charges', { account }, () => list(account, isRefund)];
    },
  };
}
