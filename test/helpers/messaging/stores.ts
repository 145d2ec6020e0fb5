import type { Charge } from '../../../src/workloads/catalogue/payments.ts';
import type { Random } from '../linearizability/random.ts';
import type { Reply, Store } from './random-run.ts';

// `bugs` is the percentage of results that a store corrupts. Queues and ledgers may also lag in their final reads.

function corrupt<Item>(items: readonly Item[], random: Random, other: () => Item): readonly Item[] {
  const position = random.below(items.length + 1);
  return random.pick([
    () => items.toSpliced(random.below(Math.max(1, items.length)), 1),
    () => items.toSpliced(position, 0, other()),
    () => items.toSpliced(position, 1, other()),
    () => items.toReversed(),
    () => [],
  ])();
}

export function streamStore(random: Random, bugs: number, atLeastOnce: boolean): Store {
  const log: number[] = [];
  const ranks = new Map<unknown, number>();
  const positions = new Map<number, number>();
  const resuming = random.pick([0, 40, 90]);
  /** Such a store returns arbitrary items of its log, so that only their order can be wrong. */
  const isArbitrary = bugs > 0 && random.chance(40);
  let published = 0;
  const recent = (): number => Math.max(1, published - random.below(5));
  function fetch(process: number, seek: { after?: number; from?: string } | null): Reply {
    if (seek?.after !== undefined && !ranks.has(seek.after) && !random.chance(bugs / 4))
      return { error: 'unknown item' };
    if (isArbitrary) {
      const others = log.filter((item) => item !== seek?.after && random.chance(35));
      return { value: random.chance(50) ? others : others.toReversed() };
    }
    const sought = seek?.from === 'end' ? log.length : (ranks.get(seek?.after) ?? 0);
    let start = seek === null ? (positions.get(process) ?? 0) : sought;
    if (random.chance(bugs / 2)) start = random.below(log.length + 1);
    let items: readonly number[] = log.slice(start, start + 1 + random.below(3));
    positions.set(process, start + items.length);
    while (atLeastOnce && start > 0 && random.chance(30))
      items = items.toSpliced(random.below(items.length + 1), 0, log[Math.max(0, start - 1 - random.below(4))]!);
    return { value: random.chance(bugs) ? corrupt(items, random, recent) : items };
  }
  return {
    reads: ['fetch'],
    request(process, isLate) {
      if (random.chance(isLate ? 10 : 70)) {
        const item = random.chance(10) ? Math.max(1, published) : ++published;
        return ['publish', item, () => ({ value: ranks.get(item) ?? ranks.set(item, log.push(item)).size })];
      }
      const seeks = [{ after: recent() }, { after: recent() }, { after: recent() }, { from: 'end' }];
      const seek = random.chance(resuming) ? random.pick(seeks) : random.chance(5) ? { from: 'start' } : null;
      return ['fetch', seek, () => fetch(process, seek)];
    },
  };
}

export function queueStore(random: Random, bugs: number, mode: 'exactly once' | 'at least once' | 'acks'): Store {
  let ready: number[] = [];
  let leased: number[] = [];
  /** The items that clients have received, and so can answer. */
  const received: number[] = [];
  const isBatched = random.chance(40);
  const values = mode === 'acks' ? Infinity : random.pick([2, 3, Infinity]);
  let enqueued = 0;
  const any = (): number => random.below(Math.min(values, enqueued) + 1);
  function remove(count: number): readonly number[] {
    if (random.chance(40)) ready.push(...leased.splice(0));
    const items = ready.splice(0, count);
    if (mode === 'acks' || (mode === 'at least once' && random.chance(30))) leased.push(...items);
    return random.chance(bugs) ? corrupt(items, random, any) : items;
  }
  function dequeue(): Reply {
    const items = remove(isBatched ? 1 + random.below(3) : 1);
    if (items.length === 0 && random.chance(30)) return { error: 'empty' };
    return { value: isBatched ? items : (items[0] ?? null) };
  }
  function answer(f: string, items: readonly number[]): Reply {
    if (random.chance(bugs)) return { value: null };
    if (f === 'nack') ready.push(...leased.filter((item) => items.includes(item)));
    else ready = ready.filter((item) => !items.includes(item));
    leased = leased.filter((item) => !items.includes(item));
    return { value: null };
  }
  return {
    reads: ['dequeue', 'drain'],
    recorded({ type, f, value }) {
      if (type === 'ok' && f === 'dequeue') received.push(...[(value ?? []) as number[]].flat());
    },
    request(_, isLate) {
      if (mode === 'acks' && received.length > 0 && random.chance(isLate ? 30 : 60)) {
        const f = random.pick(['ack', 'nack']);
        const items = [random.pick(received), ...(isBatched && random.chance(50) ? [random.pick(received)] : [])];
        return [f, items.length === 1 ? items[0] : items, () => answer(f, items)];
      }
      if (enqueued === 0 || random.chance(isLate ? 10 : mode === 'acks' ? 35 : 60)) {
        const item = enqueued++ % values;
        return ['enqueue', item, () => ({ value: random.chance(bugs / 2) || ready.push(item) })];
      }
      return random.chance(isLate ? 40 : 5)
        ? ['drain', null, () => ({ value: remove(Infinity) })]
        : ['dequeue', null, dequeue];
    },
  };
}

export function paymentStore(random: Random, bugs: number): Store {
  const ledger: Charge[] = [];
  const declined = new Set<string>();
  const varying = random.pick([0, 30]);
  const keys = 1 + random.below(3);
  function draw(): Charge {
    const key = random.below(keys);
    const account = (key === 2) === random.chance(varying) ? 'a' : 'b';
    return { idempotencyKey: `k${key}`, account, amount: random.chance(varying) ? 2 : 1 };
  }
  function charge(asked: Charge): Reply {
    const id = random.chance(bugs / 2) ? -1 : ledger.findIndex((one) => one.idempotencyKey === asked.idempotencyKey);
    const text = JSON.stringify(asked);
    if (id >= 0 && JSON.stringify(ledger[id]) !== text && !random.chance(bugs))
      return { error: 'idempotency key reused' };
    if (id < 0 && random.chance(10)) declined.add(text);
    if (declined.has(text) !== random.chance(bugs / 4)) return { error: 'card declined' };
    return { value: { id: id < 0 ? ledger.push(asked) - 1 : id, amount: (ledger[id] ?? asked).amount } };
  }
  function list(account: string): Reply {
    const visible = ledger.filter((one) => one.account === account && !random.chance(10));
    const charges = random.chance(bugs) ? corrupt(visible, random, draw) : visible;
    return {
      value: charges.map((one) =>
        random.chance(50) ? one : { idempotencyKey: one.idempotencyKey, amount: one.amount },
      ),
    };
  }
  return {
    reads: ['list-charges'],
    request(_, isLate) {
      const asked = draw();
      const { account } = asked;
      return random.chance(isLate ? 15 : 70)
        ? ['charge', asked, () => charge(asked)]
        : ['list-charges', { account }, () => list(account)];
    },
  };
}
