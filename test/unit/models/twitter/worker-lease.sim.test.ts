import { expect, test } from 'vitest';
import { LEASE_MICROS } from '../../../../src/models/twitter/servers/config.ts';
import { WorkerLease } from '../../../../src/models/twitter/servers/id-worker.ts';
import { drawPlan, simulatePlan } from '../../../helpers/bundled.ts';
import { clusterOf } from '../../../helpers/cluster.ts';

// Servers compete for worker ids only after a lease has expired, which takes longer than the faults of most runs.

test('a server remembers after a restart to whom it gave a number', () => {
  const answers: boolean[] = [];
  const simulation = clusterOf({
    start(host) {
      if (host.name !== 'n1') return;
      const lease = new WorkerLease(host, ['n1'], LEASE_MICROS);
      const asking = host.restarts === 0 ? 'n2' : 'n3';
      const granted = host.spawn('grant', lease.grant({ kind: 'claim', number: 1, renews: {} }, asking));
      granted.onResolved(({ isGranted }) => answers.push(isGranted));
    },
  });
  simulation.start();
  simulation.kernel.runUntil(100_000);
  const node = simulation.nodeNamed('n1');
  simulation.losePower(node);
  simulation.restart(node);
  simulation.kernel.runUntil(200_000);
  expect(answers).toEqual([true, false]);
});

test('lost-lease-2010: only servers that watch their leases give no id twice', () => {
  const verdictsOf = (variant: string | null): readonly string[] =>
    [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => {
      const request = {
        system: 'twitter',
        preset: 'lost-lease-2010',
        outsideFaultModel: null,
        operations: 200,
      } as const;
      return simulatePlan(drawPlan({ ...request, variant, seed })).result.claimResult.verdict;
    });
  expect(verdictsOf('unwatched-lease')).toContain('violated');
  expect(verdictsOf(null)).not.toContain('violated');
});
