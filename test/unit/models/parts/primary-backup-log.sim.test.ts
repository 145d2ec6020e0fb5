import { expect, test } from 'vitest';
import { checkLeaseDisjointness } from '../../../../src/checkers/leases/lease-disjointness.ts';
import { History } from '../../../../src/history/history.ts';
import { drawLogFaults } from '../../../helpers/models/draw-log-faults.ts';
import { PairCluster } from '../../../helpers/models/pair-cluster.ts';
import type { PrimaryBackupMessage } from '../../../../src/models/parts/primary-backup-log.ts';

const SECOND = 1_000_000;

test('one server serves, and lines are committed', () => {
  const cluster = new PairCluster();
  cluster.runUntil(2 * SECOND);
  expect(cluster.serving()).toHaveLength(1);
  expect(cluster.acknowledged.size).toBeGreaterThan(50);
});

test('a leader that is cut off stops before another serves, and nothing acknowledged is lost', () => {
  const cluster = new PairCluster();
  cluster.runUntil(2 * SECOND);
  const [first = ''] = cluster.serving();
  cluster.setReach(first, 'cut');
  for (let at = 2 * SECOND; at < 4 * SECOND; at += 5_000) {
    cluster.runUntil(at);
    expect(cluster.serving().length).toBeLessThan(2);
  }
  const [second = ''] = cluster.serving();
  expect(second).not.toBe(first);
  cluster.setReach(first, 'healed');
  const before = cluster.acknowledged.size;
  cluster.runUntil(6 * SECOND);
  expect(cluster.acknowledged.size).toBeGreaterThan(before);
  expect([...cluster.lost]).toEqual([]);
});

test('the third server takes the place of a dead standby', () => {
  const cluster = new PairCluster();
  cluster.runUntil(2 * SECOND);
  const [leader = ''] = cluster.serving();
  for (const dead of cluster.names.filter((name) => name !== leader)) {
    const node = cluster.simulation.nodeNamed(dead);
    cluster.simulation.crash(node);
    const before = cluster.acknowledged.size;
    cluster.runUntil(cluster.simulation.kernel.nowMicros + 2 * SECOND);
    expect(cluster.acknowledged.size).toBeGreaterThan(before);
    cluster.simulation.restart(node);
    cluster.runUntil(cluster.simulation.kernel.nowMicros + SECOND);
  }
  expect(cluster.serving()).toEqual([leader]);
});

test('alone, a server acknowledges nothing and soon serves nothing', () => {
  const cluster = new PairCluster();
  cluster.runUntil(2 * SECOND);
  const [leader = ''] = cluster.serving();
  for (const name of cluster.names) if (name !== leader) cluster.simulation.crash(cluster.simulation.nodeNamed(name));
  const before = cluster.acknowledged.size;
  cluster.runUntil(4 * SECOND);
  expect(cluster.acknowledged.size - before).toBeLessThan(2);
  expect(cluster.serving()).toEqual([]);
});

/** A cluster in which a primary serves, with its standby and the third server. */
function paired(): { cluster: PairCluster; primary: string; standby: string; third: string } {
  const cluster = new PairCluster();
  cluster.runUntil(2 * SECOND);
  const [primary = ''] = cluster.serving();
  const [standby = '', third = ''] = cluster.names
    .filter((name) => name !== primary)
    .toSorted((a, b) => cluster.logOf(b).wal.length - cluster.logOf(a).wal.length);
  return { cluster, primary, standby, third };
}

/** Above the token of any primary in these tests. */
const LATER_TOKEN = 6_400;

test('a record that a standby has not synced is not committed when the standby refuses and names it', () => {
  const { cluster, primary, standby } = paired();
  const log = cluster.logOf(standby);
  const { disk } = cluster.simulation.nodeNamed(primary);
  cluster.simulation.nodeNamed(standby).disk.beginStall();
  disk.beginStall();
  cluster.runUntil(2 * SECOND + 30_000);
  const line = log.wal.records.at(-1)?.change;
  expect(cluster.acknowledged).not.toContain(line);
  log.host.spawn('promise', log.lease.voter.promise(LATER_TOKEN));
  // The primary's first request times out after 100 ms, and the second one is refused.
  cluster.runUntil(2 * SECOND + 135_000);
  disk.endStall();
  cluster.runUntil(2 * SECOND + 140_000);
  expect(cluster.acknowledged).not.toContain(line);
});

test.each<PrimaryBackupMessage>([
  { kind: 'lease-renewal', token: LATER_TOKEN, round: 1 },
  { kind: 'fetch-tail', token: LATER_TOKEN, ends: [] },
  { kind: 'replicate', token: LATER_TOKEN, from: 0, previousToken: 0, records: [] },
])('a voter that has answered $kind still refuses lower tokens after a power loss', (message) => {
  const { cluster, standby, third } = paired();
  const node = cluster.simulation.nodeNamed(standby);
  const log = cluster.logOf(standby);
  node.disk.slowMicros = SECOND;
  log.host.spawn('promise', log.lease.voter.promise(LATER_TOKEN));
  node.disk.slowMicros = 0;
  const answer = cluster.logOf(third).host.ask(standby, message);
  cluster.runUntil(2 * SECOND + 50_000);
  expect(answer.value).toMatchObject({ isOk: true });
  cluster.simulation.crash(node);
  node.disk.loseUnsynced();
  cluster.simulation.restart(node);
  expect(cluster.logOf(standby).lease.voter.promised).toBe(LATER_TOKEN);
});

test('a late log for a former primary does not replace the records that it has since received as a standby', () => {
  const { cluster, primary, standby, third } = paired();
  const log = cluster.logOf(third);
  log.elected(LATER_TOKEN, { token: 1, version: 1, value: { leader: primary, standby } });
  const record = { type: 'line', token: LATER_TOKEN + 1, change: 'of the successor' };
  log.host.send(third, {
    kind: 'replicate',
    token: record.token,
    from: 0,
    previousToken: 0,
    records: [record],
  });
  cluster.runUntil(2 * SECOND + 50_000);
  expect(log.wal.records).toEqual([record]);
});

/** Lines lost and terms served over seeds, under a swarm of faults. */
function runSeeds(seeds: number, isStandbySynchronous: boolean): { lost: number; terms: number; overlaps: number } {
  const found = { lost: 0, terms: 0, overlaps: 0 };
  for (let seed = 1; seed <= seeds; seed++) {
    const faults = drawLogFaults(seed, 3, 8 * SECOND);
    const cluster = new PairCluster({ seed, faults, isStandbySynchronous });
    cluster.runUntil(8 * SECOND);
    cluster.nemesis.heal();
    cluster.runUntil(12 * SECOND);
    found.lost += cluster.lost.size;
    found.terms += cluster.terms;
    const leases = checkLeaseDisjointness(new History(cluster.simulation.recorder.operations));
    if (leases.verdict === 'violated') found.overlaps++;
    expect({ seed, serving: cluster.serving().length }).toEqual({ seed, serving: 1 });
  }
  return found;
}

test('under faults, no acknowledged record is lost, leases never overlap, and a server eventually serves', () => {
  const { lost, terms, overlaps } = runSeeds(25, true);
  expect({ lost, overlaps }).toEqual({ lost: 0, overlaps: 0 });
  expect(terms).toBeGreaterThan(50);
});

test('with an asynchronous standby acknowledged lines are lost', () => {
  expect(runSeeds(25, false).lost).toBeGreaterThan(0);
});
