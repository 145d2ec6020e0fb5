import { expect, test } from 'vitest';
import { faultIntervals } from '../../../src/history/fault-intervals.ts';
import { historyFrom } from '../../../src/history/read.ts';

/** The faults as `kind start-stop`, by the positions of their entries. */
function faultsOf(names: string, process = 'nemesis'): string {
  const history = historyFrom(names.split(' ').map((f) => ({ process, type: 'info', f })));
  return faultIntervals(history)
    .map(({ kind, start, stop }) => `${kind} ${start.index}-${stop?.index ?? ''}`)
    .join(', ');
}

test.each([
  ['start start stop stop start start', 'fault 0-2, fault 4-'],
  ['stop start stop', 'fault 1-2'],
  ['start-partition pause resume stop-partition', 'partition 0-3, pause 1-2'],
  ['start-partition bump-clock strobe-clock reset-clock', 'partition 0-, bump-clock 1-3, strobe-clock 2-3'],
  ['start-partition resume reset-clock restart check-clock-offsets', 'partition 0-'],
  ['start-partition kill start stop-partition', 'partition 0-3, kill 1-2'],
  ['start-packet start-partition stop-packet stop-partition', 'packet 0-2, partition 1-3'],
  ['kill-pd kill-kv start-kv start-pd', 'kill-pd 0-3, kill-kv 1-2'],
  ['pause-pd pause-kv resume-pd resume', 'pause-pd 0-2, pause-kv 1-3'],
  ['stop-tserver start-tserver', 'stop-tserver 0-1'],
  ['kill-primary restart-node', 'kill-primary 0-1'],
  ['partition-one stop-partition partition-ring heal', 'partition-one 0-1, partition-ring 2-3'],
  ['isolate crash heal', 'isolate 0-2, crash 1-2'],
  ['isolate crash heal restart', 'isolate 0-2, crash 1-3'],
  ['slow partition fast heal-network', 'slow 0-2, partition 1-3'],
  ['partition_start partition_end startPause stopPause', 'partition 0-1, pause 2-3'],
  ['start-disk-stall start-flood stop-disk-stall', 'disk-stall 0-2, flood 1-'],
  ['network-partition proxy-latency reconnect', 'network-partition 0-2'],
  ['topology grow final', ''],
])('%s', (names, expected) => {
  expect(faultsOf(names)).toBe(expected);
});

test('the nemesis may have another name', () => {
  expect(faultsOf('pause resume', 'chaos-monkey')).toBe('pause 0-1');
  expect(faultsOf('pause resume', 'default-1')).toBe('');
});
