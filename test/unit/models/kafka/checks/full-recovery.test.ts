import { expect, test } from 'vitest';
import { fullRecovery } from '../../../../../src/models/kafka/checks/full-recovery.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const ALL = ['s1', 's2', 's3'];
const { check } = fullRecovery({ inputs: ['p'], segmentRecords: 4 });
const verdictOf = (recording: Recording): string => summaryOf(check(recording.history()));

const led = (recording: Recording, leader: string, inSync: readonly string[], epoch = 2): Recording =>
  recording.observe(leader, 'in-sync-replicas', { partition: 'p', epoch, replicas: ALL, inSync });
const healthy = (): Recording => led(new Recording(), 's1', ALL);
const polled = (...offsets: number[]): unknown => [['poll', { p: offsets.map((offset) => [offset, offset]) }]];

test('a partition must become complete under its preferred leader after the heal', () => {
  const degraded = (): Recording => led(healthy(), 's2', ['s2', 's3']).heal();
  expect(verdictOf(healthy().heal().final())).toBe('holds');
  expect(verdictOf(led(healthy(), 's2', ALL, 1).heal().final())).toBe('holds');
  expect(verdictOf(degraded().final())).toBe('violated under-replicated');
  expect(verdictOf(led(degraded(), 's2', ALL).final())).toBe('violated leader-not-preferred');
  expect(verdictOf(led(degraded().final(), 's1', ALL))).toBe('violated under-replicated');
  expect(verdictOf(led(led(degraded(), 's1', ALL), 's1', ['s1', 's2']).final())).toBe('holds');
  expect(verdictOf(led(healthy(), 's2', ['s2', 's3']).heal(['s2', 's3']).final())).toBe('vacuous');
});

test('a partition that was complete at the heal may fall out of sync late, but not at once', () => {
  const fallsOut = (before: number, after: number): string =>
    verdictOf(led(healthy().heal().wait(before), 's1', ['s1', 's2']).wait(after).final());
  expect(fallsOut(8_000, 2)).toBe('holds');
  expect(fallsOut(2, 8_000)).toBe('violated under-replicated');
});

test('workers that have final rounds must reach every acknowledged record', () => {
  const sent = (): Recording => healthy().perform(0, 'send', [['send', 'p', 1]], [['send', 'p', [1, 1]]]);
  const lastRound = (result: unknown): Recording =>
    sent()
      .heal()
      .final()
      .perform(1, 'process', [['poll']], result);
  expect(verdictOf(lastRound(polled(0, 1)))).toBe('holds');
  expect(verdictOf(lastRound(polled(0)))).toBe('violated stalled-processing');
  expect(
    verdictOf(
      sent()
        .perform(1, 'process', [['poll']], polled(0))
        .heal()
        .final(),
    ),
  ).toBe('holds');
});

test('a log exceeds its planned limit by less than a segment', () => {
  const finalPoll = (result: unknown): Recording =>
    healthy()
      .planned({ retainedRecords: 6 })
      .heal()
      .final()
      .perform(0, 'poll', [['poll']], result);
  expect(verdictOf(finalPoll(polled(4, 12)))).toBe('holds');
  expect(verdictOf(finalPoll(polled(4, 13)))).toBe('violated retained-too-long');
});
