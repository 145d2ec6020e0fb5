import { describe, expect, test } from 'vitest';
import type { FaultOf } from '../../../../src/nemesis/faults/catalogue.ts';
import { fieldUnder } from '../../../helpers/nemesis.ts';

type MessageFault = FaultOf<
  | 'loss'
  | 'duplication'
  | 'reordering'
  | 'delay'
  | 'corruption'
  | 'duplicate-storm'
  | 'heavy-tail'
  | 'bandwidth'
  | 'malformed-response'
  | 'lost-reply'
  | 'slow-dependency'
  | 'retry-storm'
>;

const LABELS = Array.from({ length: 1_000 }, (_, label) => label);
const BEGIN_MICROS = 1_000;
const END_MICROS = 10_000;

function fault(kind: MessageFault['kind'], perMillion: number, micros: number): MessageFault {
  return { kind, id: 4, atMicros: BEGIN_MICROS, durationMicros: 9_000, targets: ['s1'], perMillion, micros };
}

type Way = readonly [from: string, to: string];

/** The fate of a thousand messages (by default from a client to the target) before, during and after the fault. */
function phases(what: MessageFault, isReply = false, way: Way = ['c1', 's1']): (readonly number[])[][] {
  const { simulation } = fieldUnder([what]);
  const [from, to] = [simulation.nodeNamed(way[0]), simulation.nodeNamed(way[1])];
  return [BEGIN_MICROS - 1, BEGIN_MICROS, END_MICROS].map((micros) => {
    simulation.kernel.runUntil(micros);
    return LABELS.map((label) => [...simulation.kernel.network.arrivals(from, to, label, micros, isReply)]);
  });
}

test('corruption: a share of the messages is dropped for its checksum', () => {
  const [before = [], during = [], after = []] = phases(fault('corruption', 300_000, 0));
  // 300 of 1,000, with a standard deviation of 14.5.
  expect(Math.abs(during.filter(({ length }) => length === 0).length - 300)).toBeLessThan(4 * 14.5);
  expect(after).toEqual(before);
});

test.each(['malformed-response', 'lost-reply'] as const)(
  "%s: drops only a fraction of the target's responses",
  (kind) => {
    const malformed = fault(kind, 300_000, 0);
    const [before = [], answers = [], after = []] = phases(malformed, true, ['s1', 'c1']);
    expect(Math.abs(answers.filter(({ length }) => length === 0).length - 300)).toBeLessThan(4 * 14.5);
    expect(after).toEqual(before);
    expect(onlyAnswersOf(malformed)).toBe(true);
  },
);

test('slow-dependency: the target responds late, although its work is done in time', () => {
  const slow = fault('slow-dependency', 1_000_000, 50_000);
  const [before = [], during = [], after = []] = phases(slow, true, ['s1', 'c1']);
  const extra = during.flat().reduce((sum, delay, label) => sum + delay - (before[label]?.[0] ?? 0), 0) / LABELS.length;
  // The standard deviation of the mean of 1,000 draws is 50,000 / 31.6 = 1,580.
  expect(Math.abs(extra - 50_000)).toBeLessThan(4 * 1_580);
  expect(after).toEqual(before);
  expect(onlyAnswersOf(slow)).toBe(true);
});

/** Whether the target's incoming and outgoing requests, and the responses that it receives, are unaffected. */
function onlyAnswersOf(what: MessageFault): boolean {
  const untouched: readonly (readonly [isReply: boolean, way: Way])[] = [
    [false, ['c1', 's1']],
    [false, ['s1', 'c1']],
    [true, ['c1', 's1']],
  ];
  return untouched.every(([isReply, way]) => {
    const [before, during] = phases(what, isReply, way);
    return JSON.stringify(before) === JSON.stringify(during);
  });
}

test.each([
  ['duplicate-storm', 9],
  ['retry-storm', 6],
] as const)('%s: about its share of the messages comes %i times', (kind, copies) => {
  const [before = [], during = [], after = []] = phases(fault(kind, 500_000, 20_000));
  const repeated = during.filter(({ length }) => length > 1);
  expect(Math.abs(repeated.length - 500)).toBeLessThan(4 * 16);
  for (const times of repeated) {
    expect(times).toHaveLength(copies);
    expect([...times].sort((a, b) => a - b)).toEqual(times);
  }
  expect(after).toEqual(before);
});

test('heavy-tail: a fraction of messages takes a hundred times as long', () => {
  const [before = [], during = [], after = []] = phases(fault('heavy-tail', 100_000, 0));
  const stretched = LABELS.filter((label) => during[label]?.[0] === 100 * (before[label]?.[0] ?? 0));
  expect(Math.abs(stretched.length - 100)).toBeLessThan(4 * 9.5);
  expect(during.flat().filter((delay, label) => delay !== before[label]?.[0])).toHaveLength(stretched.length);
  expect(after).toEqual(before);
});

test('bandwidth: each message occupies its link, and those behind it wait', () => {
  const [before = [], during = [], after = []] = phases(fault('bandwidth', 1_000_000, 2_000));
  const waits = during.flat().map((delay, label) => delay - (before[label]?.[0] ?? 0));
  expect(waits).toEqual(LABELS.map((label) => 2_000 * (label + 1)));
  expect(after).toEqual(before);
});

test.each([
  ['heavy-tail', 0],
  ['bandwidth', 2_000],
  ['delay', 1e12],
  ['reordering', 1e12],
  ['duplicate-storm', 1e12],
  ['retry-storm', 1e12],
] as const)('%s holds no message or copy beyond the heal, and speeds none up', (kind, micros) => {
  const leftMicros = 220;
  const { simulation } = fieldUnder([{ ...fault('delay', 1_000_000, micros), kind }], {
    healMicros: BEGIN_MICROS + leftMicros,
  });
  const { kernel } = simulation;
  const [from, to] = [simulation.nodeNamed('c1'), simulation.nodeNamed('s1')];
  const delays = (): number[] =>
    LABELS.map((label) => Math.max(...kernel.network.arrivals(from, to, label, kernel.nowMicros)));
  const undisturbed = delays();
  kernel.runUntil(BEGIN_MICROS);
  expect(delays()).toEqual(undisturbed.map((delay) => Math.max(delay, leftMicros)));
});

const LINKS = [
  ['from the target', 's1', 's4'],
  ['to the target', 's4', 's1'],
  ['from a client to the target', 'c1', 's1'],
] as const;

describe.each(LINKS)('%s', (_, from, to) => {
  test('loss loses about its share while it lasts', () => {
    const [before = [], during = [], after = []] = phases(fault('loss', 300_000, 0), false, [from, to]);
    const lost = during.filter(({ length }) => length === 0).length;
    // 300 of 1,000, with a standard deviation of 14.5.
    expect(Math.abs(lost - 300)).toBeLessThan(4 * 14.5);
    expect(before.every(({ length }) => length === 1)).toBe(true);
    expect(after).toEqual(before);
  });

  test('duplication doubles about its share while it lasts', () => {
    const [before = [], during = [], after = []] = phases(fault('duplication', 500_000, 0), false, [from, to]);
    const doubled = during.filter(({ length }) => length === 2).length;
    expect(Math.abs(doubled - 500)).toBeLessThan(4 * 16);
    expect(after).toEqual(before);
  });

  test('reordering lets later messages overtake its share while it lasts', () => {
    const [before = [], during = [], after = []] = phases(fault('reordering', 200_000, 20_000), false, [from, to]);
    const held = during.flat().filter((delay, label) => delay > (before[label]?.[0] ?? 0)).length;
    expect(Math.abs(held - 200)).toBeLessThan(4 * 13);
    expect(after).toEqual(before);
  });

  test('delay delays all while it lasts', () => {
    const [before = [], during = [], after = []] = phases(fault('delay', 1_000_000, 50_000), false, [from, to]);
    const extra =
      during.flat().reduce((sum, delay, label) => sum + delay - (before[label]?.[0] ?? 0), 0) / LABELS.length;
    // The standard deviation of the mean of 1,000 draws is 50,000 / 31.6 = 1,580.
    expect(Math.abs(extra - 50_000)).toBeLessThan(4 * 1_580);
    expect(after).toEqual(before);
  });
});

test('links between others stay as they are', () => {
  const [before, during] = phases(fault('loss', 1_000_000, 0), false, ['s2', 's3']);
  expect(during).toEqual(before);
});

test('describes itself', () => {
  const { simulation, faultLines } = fieldUnder([fault('reordering', 200_000, 20_000)]);
  simulation.kernel.runUntil(100_000);
  const value = { fault: 4, targets: ['s1'], perMillion: 200_000, micros: 20_000 };
  expect(faultLines()).toEqual([
    [1_000, 'start-reordering', value],
    [10_000, 'stop-reordering', value],
  ]);
});
