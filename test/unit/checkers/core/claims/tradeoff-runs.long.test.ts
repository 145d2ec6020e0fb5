import { expect, test } from 'vitest';
import { scoreRuns } from '../../../../../src/checkers/core/claims/scorecard.ts';
import { Cluster } from '../../../../../src/checkers/core/cluster/cluster.ts';
import { pairOf } from '../../../../../src/checkers/core/operations/values.ts';
import { placementOf, regionOf } from '../../../../../src/models/evcache/servers/placement.ts';
import { drawPlan, simulatePlan } from '../../../../helpers/bundled.ts';

test.each([
  ['netflix', ['stale-reads', 'degraded-answers']],
  ['open-connect', ['lower-quality', 'rebuffering', 'stale-reads']],
  ['twitter', ['stale-timelines', 'resurrected-tweets']],
])('partitions cost %s more %j than fault-free runs do', (system, names) => {
  const [faultFree, split] = (['none', 'split-brain'] as const).map((preset) => {
    const request = { system, variant: null, preset, outsideFaultModel: null, operations: 200 };
    const results = Array.from({ length: 10 }, (_, i) => simulatePlan(drawPlan({ ...request, seed: i + 1 })).result);
    return new Map(scoreRuns(results).tradeoffs.map(({ name, observed, of }) => [name, observed / of]));
  });
  for (const name of names) expect(split?.get(name), name).toBeGreaterThan(faultFree?.get(name) ?? Infinity);
});

// With two regions, the lag of the relays causes most stale hits, with or without faults.
test('evcache in one region has stale hits in partitions, and none without faults', () => {
  const [faultFree, split] = (['none', 'split-brain'] as const).map((preset) => {
    const request = { system: 'evcache', variant: null, preset, outsideFaultModel: null, operations: 200 };
    const results = Array.from({ length: 60 }, (_, i) => drawPlan({ ...request, seed: i + 1 }))
      .filter(({ topology }) => new Set(topology.servers.map(({ region }) => region)).size === 1)
      .map((plan) => simulatePlan(plan).result);
    return scoreRuns(results).tradeoffs.find(({ name }) => name === 'stale-hits')?.observed;
  });
  expect(faultFree).toBe(0);
  expect(split).toBeGreaterThan(0);
});

test('evcache resurrects entries without any fault, but only if it has two regions', () => {
  const regionCounts = Array.from({ length: 10 }, (_, i) =>
    drawPlan({
      system: 'evcache',
      variant: null,
      preset: 'none',
      outsideFaultModel: null,
      operations: 200,
      seed: i + 1,
    }),
  )
    .filter((plan) =>
      simulatePlan(plan).result.claimResult.tradeoffs.some(
        ({ name, observed }) => name === 'resurrected-entries' && observed > 0,
      ),
    )
    .map(({ topology }) => new Set(topology.servers.map(({ region }) => region)).size);
  expect(new Set(regionCounts)).toEqual(new Set([2]));
});

const PARTITIONS = { variant: null, preset: 'split-brain', outsideFaultModel: null, operations: 200 } as const;

test('dynamodb resurrects items in partitions, and has load to recover under afterwards', () => {
  const plans = Array.from({ length: 60 }, (_, i) => drawPlan({ ...PARTITIONS, system: 'dynamodb', seed: i + 1 }));
  const withDeletes = plans.filter(({ operations }) => operations.some(({ f }) => f === 'delete'));
  const results = withDeletes.slice(0, 10).map((plan) => simulatePlan(plan).result);
  expect(scoreRuns(results).tradeoffs.find(({ name }) => name === 'resurrected-entries')?.observed).toBeGreaterThan(0);
  for (const { claimResult } of results)
    expect(claimResult.guarantees.find(({ name }) => name === 'goodput-recovery')?.verdict.verdict).toBe('holds');
});

test('in partitions, evcache acknowledges every write that reaches the servers of its key in two zones', () => {
  const reached = Array.from({ length: 20 }, (_, i) => {
    const plan = drawPlan({ ...PARTITIONS, system: 'evcache', seed: i + 1 });
    const { history } = simulatePlan({ ...plan, faults: plan.faults.filter(({ kind }) => kind === 'partition') }).run;
    const { servers, clients } = plan.topology;
    const cluster = Cluster.of(history)!;
    const numberOf = (server: string): number => servers.findIndex(({ name }) => name === server);
    return history
      .of('put', 'delete')
      .filter(({ outcome }) => outcome !== 'ok')
      .map((write) => {
        const { home, region } = clients[cluster.clientOf(write)]!;
        const isLinked = (from: string, to: string): boolean =>
          cluster.statesDuring(write).every(({ links }) => links[numberOf(from) * servers.length + numberOf(to)] === 1);
        const owners = regionOf(placementOf(servers), region).ownersOf(String(pairOf(write.invoke)[0]));
        return owners.filter((owner) => isLinked(home, owner) && isLinked(owner, home)).length;
      });
  });
  expect(Math.max(...reached.flat())).toBe(1);
});
