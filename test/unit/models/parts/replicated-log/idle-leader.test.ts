import { expect, test } from 'vitest';
import { CLOCK_START_MICROS } from '../../../../../src/simulation/clock.ts';
import { LogCluster } from '../../../../helpers/models/log-cluster.ts';

const SECOND = 1_000_000;
const TIMER_MICROS = 500 * SECOND;

/** A cluster whose leader proposed once, and has nothing to do until a timer is due. */
function idleCluster(): { cluster: LogCluster; leader: string } {
  const cluster = new LogCluster({
    thinkMicros: 1_000_000 * SECOND,
    nextWorkAt: () => CLOCK_START_MICROS + TIMER_MICROS,
  });
  cluster.runUntil(10 * SECOND);
  expect(cluster.acknowledged.size).toBeGreaterThan(0);
  return { cluster, leader: cluster.leaders()[0]! };
}

test('an idle group does nothing, and its leader renews its lease when it is woken', () => {
  const { cluster, leader } = idleCluster();
  const { digest } = cluster.simulation.kernel;
  const before = digest.events;
  cluster.runUntil(100 * SECOND);
  expect(digest.events).toBe(before);
  expect(cluster.holders()).toEqual([]);
  cluster.logOf(leader).quiescence.wake();
  cluster.runUntil(100.1 * SECOND);
  expect(cluster.holders()).toEqual([leader]);
});

test.each(['a request', 'a timer'])('%s replaces a leader that has died while idle', (cause) => {
  const { cluster, leader } = idleCluster();
  cluster.losePower(leader);
  cluster.runUntil(cause === 'a timer' ? TIMER_MICROS : 100 * SECOND);
  expect(cluster.leaders()).toEqual([]);
  if (cause === 'a request') cluster.logOf(cluster.names.find((name) => name !== leader)!).quiescence.wake();
  expect(cluster.runUntilTrue(() => cluster.holders().length === 1, SECOND)).toBe(true);
  expect(cluster.conflicts).toEqual([]);
});
