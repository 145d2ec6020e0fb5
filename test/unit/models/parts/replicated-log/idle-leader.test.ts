import { expect, test } from 'vitest';
import { LogCluster } from '../../../../helpers/models/log-cluster.ts';

const SECOND = 1_000_000;
const IDLE_HEARTBEAT_MICROS = 4 * SECOND;

/** A cluster whose leader proposed once and has nothing to do since; and a switch that gives it work again. */
function idleCluster(): { cluster: LogCluster; leader: string; wake: () => void } {
  let isIdle = true;
  const idle = { heartbeatMicros: IDLE_HEARTBEAT_MICROS, idleMicros: () => (isIdle ? 1_000 * SECOND : 0) };
  const cluster = new LogCluster({ thinkMicros: 1_000 * SECOND, idle });
  expect(cluster.runUntilTrue(() => cluster.acknowledged.size > 0)).toBe(true);
  const [leader = ''] = cluster.leaders();
  const wake = (): void => {
    isIdle = false;
    cluster.logOf(leader).wanted.notify();
  };
  return { cluster, leader, wake };
}

test('an idle leader stays leader with a small part of the events, though its lease runs out', () => {
  const { cluster, leader, wake } = idleCluster();
  const { digest } = cluster.simulation.kernel;
  const before = digest.events;
  cluster.runUntil(100 * SECOND);
  const idle = digest.events - before;
  expect(cluster.leaders()).toEqual([leader]);
  expect(cluster.holders()).toEqual([]);
  wake();
  expect(cluster.runUntilTrue(() => cluster.holders().length === 1, SECOND)).toBe(true);
  cluster.runUntil(200 * SECOND);
  expect(cluster.leaders()).toEqual([leader]);
  expect(digest.events - before - idle).toBeGreaterThan(10 * idle);
});

test('an idle leader that dies is replaced once its next heartbeat is overdue', () => {
  const { cluster, leader } = idleCluster();
  cluster.runUntil(10 * SECOND);
  cluster.losePower(leader);
  expect(cluster.runUntilTrue(() => cluster.leaders().length === 1, IDLE_HEARTBEAT_MICROS + 3 * SECOND)).toBe(true);
  expect(cluster.leaders()).not.toEqual([leader]);
  expect(cluster.conflicts).toEqual([]);
});

test('a new leader keeps its lease, although it got no requests as a follower', () => {
  const { cluster, leader } = idleCluster();
  cluster.runUntil(cluster.simulation.kernel.nowMicros + 1.5 * cluster.logOf(leader).options.leaseMicros);
  expect(cluster.holders()).toEqual([leader]);
});
