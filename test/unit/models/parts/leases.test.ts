import { expect, test } from 'vitest';
import { FencedLease, type LeaseMessage } from '../../../../src/models/parts/fenced-lease.ts';
import type { Request } from '../../../../src/simulation/request.ts';
import type { Simulation } from '../../../../src/simulation/simulation.ts';
import { clusterOf } from '../../../helpers/cluster.ts';
import { LogCluster } from '../../../helpers/models/log-cluster.ts';

// A lease counts from the time it was requested: voters are bound when the request arrives, however late the holder
// learns of it. Full runs rarely show the difference, since the next holder is seldom elected immediately.

const LENGTH_MICROS = 600_000;
/** The moments of the cut, which fall between any two renewals. */
const CUTS_MICROS = Array.from({ length: 15 }, (_, i) => 2_000_000 + i * 40_000);

/** From now on, answers to the holder come late. Returns a function that cuts its own requests off. */
function delayAnswers({ kernel: { network } }: Simulation, holder: string, others: readonly string[]): () => void {
  const disturbed = { from: new Set(others), to: new Set([holder]), hitsRepliesOnly: true, delayMicros: 80_000 };
  network.beginDisturbance({ key: 1, ...disturbed });
  return () => others.forEach((other) => network.beginCut(holder, other));
}

test('the lease of a log’s leader is over a lease’s length after its last request', () => {
  for (const cutMicros of CUTS_MICROS) {
    const cluster = new LogCluster();
    expect(cluster.runUntilTrue(() => cluster.holders().length === 1)).toBe(true);
    const [leader = ''] = cluster.holders();
    const others = cluster.names.filter((name) => name !== leader);
    const cut = delayAnswers(cluster.simulation, leader, others);
    cluster.runUntil(cutMicros);
    expect(cluster.leaders()).toContain(leader);
    cut();
    cluster.runUntil(cutMicros + LENGTH_MICROS);
    expect(cluster.holders()).not.toContain(leader);
  }
});

test('a fenced lease is over its length after the last request for it', () => {
  const names = ['n1', 'n2', 'n3'];
  for (const cutMicros of CUTS_MICROS) {
    const leases = new Map<string, FencedLease>();
    const tokens = new Map<string, number>();
    const simulation = clusterOf(
      {
        start(host) {
          const owner = {
            elected: (token: number) => void tokens.set(host.name, token),
            deposed: () => undefined,
            nextWorkAt: () => 0,
          };
          const lengths = { lengthMicros: LENGTH_MICROS, marginMicros: 20_000 };
          const lease = new FencedLease({ host, group: 'g', members: names, ...lengths, owner });
          leases.set(host.name, lease);
          lease.start();
        },
        receive: (request: Request<LeaseMessage>, host) => leases.get(host.name)?.receive(request),
      },
      { names },
    );
    simulation.start();
    const isHeldBy = (name: string): boolean => leases.get(name)?.isHeld(tokens.get(name) ?? 0) === true;
    simulation.kernel.runUntil(1_000_000);
    const holder = names.find(isHeldBy) ?? '';
    const cut = delayAnswers(
      simulation,
      holder,
      names.filter((name) => name !== holder),
    );
    simulation.kernel.runUntil(cutMicros);
    expect(isHeldBy(holder)).toBe(true);
    cut();
    simulation.kernel.runUntil(cutMicros + LENGTH_MICROS);
    expect(isHeldBy(holder)).toBe(false);
  }
});
