import { beforeAll, expect, test } from 'vitest';
import type { Plan } from '../../../../src/definition/plan.ts';
import { probe, type ProbeTask } from '../../../../src/search/shrink/probe.ts';
import type { Prober } from '../../../../src/search/shrink/prober.ts';
import { planKey, type ShrinkOptions, shrinkPlan } from '../../../../src/search/shrink/shrink-plan.ts';
import type { Shrunk } from '../../../../src/search/shrink/shrunk-from.ts';
import { findAnomaly, type Signature } from '../../../../src/search/shrink/signature.ts';
import { drawPlan, simulatePlan, systemNamed } from '../../../helpers/bundled.ts';

const SIGNATURE: Signature = { guarantee: 'total-availability', kind: 'refused' };
const UNLIMITED = 2000;

let original: Plan;
let minimal: Shrunk | undefined;

function search(plan: Plan, options: Partial<ShrinkOptions> = {}): Promise<Shrunk | undefined> {
  return shrinkPlan(systemNamed(plan.system), plan, { signature: SIGNATURE, budget: UNLIMITED, ...options });
}

beforeAll(async () => {
  const request = {
    system: 'dynamo',
    variant: 'strict-quorum',
    preset: 'split-brain',
    outsideFaultModel: null,
  } as const;
  original = drawPlan({ ...request, seed: 2, operations: 200 });
  minimal = await search(original);
});

test('reduces hundreds of faults and operations to one of each, with the same failure', () => {
  expect(original.operations.length).toBeGreaterThan(200);
  expect(minimal?.end).toBe('minimal');
  const plan = minimal?.plan ?? original;
  expect(plan.faults.length).toBeLessThanOrEqual(1);
  expect(plan.operations.length).toBeLessThanOrEqual(2);
  expect(findAnomaly(simulatePlan(plan).result.claimResult, SIGNATURE)).toBeDefined();
  const correct = simulatePlan({ ...plan, variant: null }).result.claimResult;
  expect(correct.verdict).toBe('holds');
});

test("drops the clients' habit of staying at home, unless the failure needs it", async () => {
  const system = systemNamed('dynamo');
  const plan = { ...minimal!.plan, staysAtHome: true } as const;
  expect((await search(plan))!.plan).not.toHaveProperty('staysAtHome');
  const prober: Prober = {
    workers: 1,
    close: () => Promise.resolve(),
    probe: (task) => (task.plan.staysAtHome ? probe(system, task) : Promise.resolve({ evidence: undefined })),
  };
  expect((await search(plan, { prober }))!.plan.staysAtHome).toBe(true);
});

test('is minimal: removing any fault or operation removes the failure', async () => {
  const { plan } = minimal ?? { plan: original };
  const smaller: readonly Plan[] = [
    ...plan.faults.map((_, i) => ({ ...plan, faults: plan.faults.toSpliced(i, 1) })),
    ...plan.operations.map((_, i) => ({ ...plan, operations: plan.operations.toSpliced(i, 1) })),
  ];
  for (const candidate of smaller)
    expect(
      (await probe(systemNamed(candidate.system), { plan: candidate, signature: SIGNATURE, isControlled: true }))
        .evidence,
    ).toBeUndefined();
});

/** Answers several probes at once, in an order unrelated to that of the requests. */
function outOfOrder(workers: number): Prober & { readonly requested: readonly ProbeTask[] } {
  const requested: ProbeTask[] = [];
  return {
    requested,
    workers,
    probe: async (task) => {
      requested.push(task);
      for (let turns = (requested.length * 7) % 5; turns > 0; turns--) await Promise.resolve();
      return probe(systemNamed(task.plan.system), task);
    },
    close: () => Promise.resolve(),
  };
}

test('gives the same result for any number of workers and any budget', async () => {
  for (const budget of [7, UNLIMITED]) {
    const alone = await search(original, { budget });
    const together = await search(original, { budget, prober: outOfOrder(3) });
    expect(together).toEqual(alone);
    expect(alone?.end).toBe(budget === UNLIMITED ? 'minimal' : 'budget');
  }
});

test('resumes from the journal with the same result, without repeating its runs', async () => {
  const failures = new Set<string>();
  await search(original, { budget: 15, onFailure: (key) => failures.add(key) });
  expect(failures.size).toBeGreaterThan(0);
  const prober = outOfOrder(1);
  expect(await search(original, { prober, failures })).toEqual(minimal);
  expect(prober.requested.filter(({ plan }) => failures.has(planKey(plan)))).toEqual([]);
});

test('stops early on abort, with the best plan so far', async () => {
  const controller = new AbortController();
  const shrunk = await search(original, {
    signal: controller.signal,
    onDecision: (_, isSmaller) => {
      if (isSmaller) controller.abort();
    },
  });
  expect(shrunk?.end).toBe('interrupted');
  expect(planKey(shrunk?.plan ?? original)).not.toBe(planKey(original));
});

test('returns undefined for a plan without the anomaly', async () => {
  expect(await search({ ...original, variant: null })).toBeUndefined();
  expect(await search({ ...original, faults: [] })).toBeUndefined();
});

test('keeps a server without which the cluster would fail by itself', async () => {
  const request = { system: 'spanner', variant: null, preset: 'split-brain', outsideFaultModel: null } as const;
  const plan = drawPlan({ ...request, seed: 2, operations: 5 });
  expect(plan.faults.length).toBeGreaterThan(0);
  const masters = ({ topology }: Plan): number => topology.servers.filter(({ votes }) => !votes).length;
  // A cluster that never recovers from a fault, nor starts without a time master.
  const prober: Prober = {
    workers: 1,
    probe: ({ plan: tried }) => {
      const fails = tried.faults.length > 0 || masters(tried) === 0;
      return Promise.resolve({
        evidence: fails
          ? {
              timing: new Map(),
              witness: [],
              prerequisites: [],
              citedSpans: [],
              digest: '',
              observedFaults: [],
              winners: [],
              lostChanges: [],
              isSimulated: true,
            }
          : undefined,
      });
    },
    close: () => Promise.resolve(),
  };
  const signature = { guarantee: 'liveness', kind: 'not-recovered' };
  const shrunk = await shrinkPlan(systemNamed(plan.system), plan, { signature, budget: UNLIMITED, prober });
  expect(shrunk?.end).toBe('minimal');
  expect(shrunk?.plan.faults).toHaveLength(1);
  expect(masters(shrunk?.plan ?? plan)).toBe(1);
});
