import * as checkers from 'capcheck/unstable/checkers';
import * as search from 'capcheck/unstable/search';
import { defineSystem } from 'capcheck/unstable/simulation';
import { describe, expect, test } from 'vitest';
import { checkClaim } from '../../../../../src/checkers/core/claims/check-claim.ts';
import type { ClaimResult } from '../../../../../src/checkers/core/claims/claim-result.ts';
import { declarationsOf } from '../../../../../src/history/declarations.ts';
import { History } from '../../../../../src/history/history.ts';
import { BROKEN_INVARIANT } from '../../../../../src/history/observations.ts';
import { DIALECT } from '../../../../../src/models/kafka/checks/log-guarantees.ts';
import { hashText } from '../../../../../src/simulation/hash.ts';
import { ALL_SYSTEMS, drawPlan, readCase, simulate } from '../../../../helpers/bundled.ts';
import { IS_FULL, scaled } from '../../../../helpers/scale.ts';

/** The guarantees that apply to any operation, and so are configured by declarations instead of by options. */
const DECLARATIVE = [
  'liveness',
  'minority-refuses',
  'total-availability',
  'available-reads',
  'regional-availability',
  'timely-evacuation',
  'goodput-recovery',
  'lease-disjointness',
];

/** Observations that capcheck itself defines. */
const STANDARD_OBSERVATIONS = ['lease', 'voters', BROKEN_INVARIANT];

const alias = (name: unknown): string => `w${(hashText(String(name)) >>> 0).toString(36)}`;

/** Replaces the names of operations and observations, and all error strings, in the entries and in the header. */
function renamed(history: History, kept: readonly string[] = []): History {
  const declarations = Object.fromEntries(
    Object.entries(declarationsOf(history)!).map(([f, declared]) => [
      alias(f),
      { ...declared, rejections: declared.rejections?.map(alias) },
    ]),
  );
  return new History(
    history.operations.map((entry) => ({
      ...entry,
      f:
        entry.process === 'nemesis' || [...STANDARD_OBSERVATIONS, ...kept].includes(entry.f) ? entry.f : alias(entry.f),
      ...('error' in entry && { error: alias(entry.error) }),
      ...('declarations' in entry && { declarations }),
    })),
  );
}

function withoutWording({ guarantees, availabilityCost }: ClaimResult): unknown {
  const verdicts = guarantees.map(({ name, verdict }) => ({
    name,
    verdict: verdict.verdict,
    exercised: verdict.exercised,
    anomalies:
      verdict.verdict === 'violated' && verdict.anomalies.map(({ kind, operations }) => ({ kind, operations })),
  }));
  const outcomes = availabilityCost.outcomes?.map(({ f: _name, error: _text, ...counted }) => counted);
  return { verdicts, availabilityCost: { ...availabilityCost, outcomes } };
}

describe.each(ALL_SYSTEMS)('with random names, $name keeps its verdicts, counts and availability', (system) => {
  const claim = { guarantees: system.claim.guarantees.filter(({ name }) => DECLARATIVE.includes(name)), tradeoffs: [] };
  const settings = [
    { variant: null, preset: 'split-brain' },
    ...system.variants
      .filter(({ guarantee }) => DECLARATIVE.includes(guarantee))
      .slice(0, IS_FULL ? undefined : 1)
      .map(({ name, preset = 'everything' }) => ({ variant: name, preset })),
  ];

  test.each(settings)('variant $variant under $preset', (setting) => {
    for (let seed = 1; seed <= scaled(5); seed++) {
      const { history } = simulate(drawPlan({ system: system.name, seed, operations: 60, ...setting }));
      const original = checkClaim(history, claim);
      expect(original.availabilityCost.answered).toBeGreaterThan(0);
      expect(withoutWording(checkClaim(renamed(history), claim))).toEqual(withoutWording(original));
    }
  });
});

type Name = (name: string) => string;
const { entry } = checkers;

function cacheOperations(name: Name): checkers.KeyOperations {
  const reads = { [name('get')]: entry.optional };
  return { reads, writes: { [name('put')]: entry.plain, [name('delete')]: entry.deletion } };
}

/** The general guarantees that take names as options, each with a system whose recorded cases exercise it. */
const CONFIGURED: Readonly<Record<string, (name: Name) => readonly checkers.Guarantee[]>> = {
  spanner(name) {
    const [txn, read, write] = [name('txn'), name('read'), name('write')];
    const ignore = ['txn', 'snapshot', 'transfer', 'balances', 'split', 'merge', 'move'].map(name);
    return [
      checkers.externalConsistency({ read, write, staleReads: [name('snapshot')] }),
      checkers.strictSerializability({ txn }),
      checkers.noLostCommit({ txn, read, write }),
      checkers.linearizableRegisters({ read, write, ignore }),
    ];
  },
  kafka: (name) =>
    checkers.logGuarantees({
      ...DIALECT,
      names: { send: name('send'), poll: name('poll'), txn: name('txn'), assign: name('assign') },
      transactions: [name('process')],
      aborted: [name('abort')],
    }),
  stripe: (name) => [
    checkers.idempotentReplies({ f: name('charge'), key: 'key', finalErrors: [name('card declined')] }),
    checkers.drainedQueues({ observation: name('backlog') }),
    checkers.exactlyOnce({
      requests: { f: name('charge'), id: 'key' },
      deliveries: { f: name('network-entry'), observed: true, id: 'reference' },
    }),
  ],
  evcache: (name) => [
    checkers.noPhantomValues(cacheOperations(name)),
    checkers.convergence({ operations: cacheOperations(name), allowUnreadWrites: true }),
    checkers.boundedStaleness({ operations: cacheOperations(name), bound: { micros: 1000 } }),
    checkers.linearizableRegions(cacheOperations(name)),
  ],
};

test.each(Object.entries(CONFIGURED))(
  'given the random names of %s, general guarantees decide the same',
  (system, claim) => {
    const variants = ALL_SYSTEMS.find(({ name }) => name === system)!.variants;
    const plans = [
      drawPlan({ system, seed: 1, operations: 100 }),
      ...variants.map(({ name }) => readCase(`histories/${system}/${name}.case.json`).plan),
    ];
    const seen = plans.flatMap((plan) => {
      const { history } = simulate(plan);
      const original = checkClaim(history, { guarantees: claim((name) => name), tradeoffs: [] });
      // The dialect's own `floorOf` reads `log-start`.
      const result = checkClaim(renamed(history, ['log-start']), { guarantees: claim(alias), tradeoffs: [] });
      expect(withoutWording(result)).toEqual(withoutWording(original));
      return original.guarantees.filter(({ verdict }) => verdict.verdict !== 'vacuous');
    });
    // A variant may also break an invariant, which adds a guarantee.
    expect(seen.map(({ name }) => name)).toEqual(expect.arrayContaining(claim(alias).map(({ name }) => name)));
    expect(seen.map(({ verdict }) => verdict.verdict)).toContain('violated');
  },
);

test('a name that the history does not declare is an error, and a name of Jepsen means nothing by itself', () => {
  const { history } = simulate(drawPlan({ system: 'spanner', seed: 1, operations: 60 }));
  expect(() => checkers.strictSerializability({ txn: 'tx' }).check(history)).toThrow(/operation "tx"/);
  expect(checkers.noLostCommit({ txn: 'txn' }).check(history).exercised['registers']).toBe(0);
  expect(checkers.noLostCommit({ read: 'read', write: 'write' }).check(history).exercised['registers']).toBeGreaterThan(
    0,
  );
});

/** Claims CP, but each server acknowledges updates alone. Only reads need a majority. */
function loneWriter(update: string) {
  return defineSystem({
    name: 'lone-writer',
    claim: {
      cap: 'CP',
      guarantees: [{ ...checkers.minorityRefuses(), property: { name: 'consistency', of: 'updates' } }],
      operations: { fetch: { access: 'read' }, [update]: { access: 'write' } },
    },
    generate: (random, id) => (random.percent(50) ? ['fetch', null] : [update, id]),
    server: () => ({ receive: (request) => request.reply(true) }),
    client: (host, { servers }) => ({
      *perform({ f, value }) {
        const [asked, needed] = f === update ? [servers, 1] : [servers, 2];
        const { isReached } = yield* host.quorum(asked, { kind: 'ping' }, needed, 100_000, () => true);
        return isReached ? { type: 'ok', value } : { type: 'info', value, error: 'timeout' };
      },
    }),
  });
}

test('a CP store that acknowledges updates on a minority side is violated under any name for them', () => {
  const [first, ...others] = ['write', 'put', 'read', 'open', 'look', alias('update')].map((update) => {
    const system = loneWriter(update);
    const plan = search.drawPlan(system, { seed: 1, preset: 'split-brain' });
    return search.simulatePlan(system, plan).result.claimResult;
  });
  expect(first!.verdict).toBe('violated');
  for (const other of others) expect(withoutWording(other)).toEqual(withoutWording(first!));
});
