import { expect, test } from 'vitest';
import { type Reentry, workloads } from '../../src/api/index.ts';
import { History, type Invocation } from '../../src/history/history.ts';
import { historyFrom, type OperationRecord } from '../../src/history/read.ts';
import { operationsOf } from '../helpers/declared-operations.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory, type Subject } from '../helpers/linearizability/random-history.ts';
import { scaled } from '../helpers/scale.ts';

const MILLI = 1e6;
const OPERATIONS = operationsOf('leased-lock').flatMap((f) => Array({ acquire: 3, release: 2 }[f] ?? 1).fill(f));

interface Server {
  readonly clock: number;
  readonly holder: string | null;
  readonly expiry: number;
  readonly holds: number;
  readonly token: number;
  readonly tokenOwner: string | null;
}

/** Runs a lock server in every possible way: at each millisecond it may serve any open request, or drop an expired lease. */
function isPossible(history: History, reentry: Reentry): boolean {
  const serve = (server: Server, { invoke, completion, outcome }: Invocation): Server | undefined => {
    const { owner, ttlMillis } = invoke.value as { owner: string; ttlMillis: number };
    const { holder, holds, clock } = server;
    if (invoke.f === 'release')
      return holder === owner ? { ...server, holder: holds > 1 ? owner : null, holds: holds - 1 } : server;
    const token = outcome === 'ok' && invoke.f === 'acquire' ? (completion!.value as number) : undefined;
    if (token !== undefined && token < server.token + (server.tokenOwner === owner ? 0 : 1)) return undefined;
    const next = { ...server, expiry: clock + ttlMillis, ...(token !== undefined && { token, tokenOwner: owner }) };
    if (holder === null && invoke.f === 'acquire') return { ...next, holder: owner, holds: 1 };
    if (holder !== owner) return undefined;
    if (invoke.f === 'renew') return next;
    return {
      renew: next,
      keep: { ...next, expiry: server.expiry },
      count: { ...next, holds: holds + 1 },
      refuse: undefined,
    }[reentry];
  };
  const seen = new Set<string>();
  const visit = (server: Server | undefined, left: readonly Invocation[]): boolean => {
    const key = JSON.stringify([server, left.map(({ invoke }) => invoke.index)]);
    if (server === undefined || seen.has(key)) return false;
    seen.add(key);
    const due = Math.min(...left.map(({ outcome, completion }) => (outcome === 'ok' ? completion!.index : Infinity)));
    if (due === Infinity) return true;
    if (server.clock * MILLI > history.operations[due]!.time) return false;
    const isOpen = ({ invoke }: Invocation) => invoke.index < due && invoke.time <= server.clock * MILLI;
    return (
      left.some((call, i) => isOpen(call) && visit(serve(server, call), left.toSpliced(i, 1))) ||
      (server.clock >= server.expiry && visit({ ...server, holder: null }, left)) ||
      visit({ ...server, clock: server.clock + 1 }, left)
    );
  };
  const calls = history.invocations.filter(({ outcome }) => outcome !== 'fail');
  return visit({ clock: 0, holder: null, expiry: 0, holds: 0, token: -Infinity, tokenOwner: null }, calls);
}

/** A server that grants every request, so that only the timing makes a history correct. */
const careless = (durations: readonly number[]): Subject<number> => ({
  initial: 1,
  request: (random) => ({
    f: random.pick(OPERATIONS),
    argument: { owner: random.pick(['a', 'a', 'b', 'b', 'c']), ttlMillis: random.pick(durations) },
  }),
  answer: (token) => ({ state: token + 1, result: token }),
  wrong: (random, _, token) => Number(token) - random.below(2),
});

test.each(['renew', 'keep', 'count', 'refuse'] as const)(
  'leases that %s on re-entry agree with brute force',
  (reentry) => {
    const { check } = workloads.leasedLock({ ttlMillis: 1, reentry }).guarantees[0]!;
    const outcomes = new Set<string>();
    for (let seed = 0; seed < scaled(5_000); seed++) {
      const { operations } = randomHistory(careless([[2], [4], [1, 5]][seed % 3]!), shapeOf(seed), seed);
      const history = new History(operations.map((entry) => ({ ...entry, time: entry.time * MILLI })));
      const verdict = check(history);
      expect(verdict.verdict !== 'violated', `seed ${seed}`).toBe(isPossible(history, reentry));
      outcomes.add(verdict.verdict === 'violated' ? verdict.anomalies[0].kind : verdict.verdict);
    }
    expect(outcomes).toEqual(
      new Set(['holds', 'vacuous', 'unknown', 'double-grant', 'stale-token', 'lost-lease-renewed']),
    );
  },
);

test('releases that timed out add little to the search, however many there are', () => {
  const records = Array.from({ length: 1_000 }, (_, process): OperationRecord[] => [
    { process, type: 'invoke', f: 'acquire', value: `owner ${process}` },
    { process, type: 'ok', f: 'acquire', value: process + 1 },
    { process, type: 'invoke', f: 'release', value: `owner ${process}` },
    { process, type: 'info', f: 'release', value: `owner ${process}` },
  ]);
  const history = historyFrom(records.flat().map((record, i) => ({ ...record, time: (i + 1) * MILLI })));
  const { check } = workloads.leasedLock({ ttlMillis: 10_000, stepBudget: 200_000 }).guarantees[0]!;
  expect(check(history).verdict).toBe('holds');
});
