import { describe, expect, test } from 'vitest';
import type { Plan } from '../../../src/definition/plan.ts';
import { faultIntervals } from '../../../src/history/fault-intervals.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import { faultText } from '../../../src/report/html/faults.ts';
import { electionMarks } from '../../../src/search/plans/depth.ts';
import { simulate } from '../../../src/search/plans/run-plan.ts';
import type { Trigger } from '../../../src/history/trigger.ts';
import { RELAY_RACE, relayPlan, STEP_MICROS } from '../../helpers/relay-race.ts';

const tick = (number: number, round = 0): Trigger => ({
  event: 'message',
  node: 'n1',
  to: 'n2',
  kind: 'tick',
  round,
  number,
});
const ELECTION: Trigger = { event: 'election', node: 'n1', kind: 'baton', round: 1, number: 1 };
const LONG = { id: 1, atMicros: 0, durationMicros: 1_000_000, targets: ['n1', 'n2'] };
const ALL = [1, 2, 3, 4, 5, 6];

const historyOf = (...faults: readonly Fault[]) => simulate(RELAY_RACE, relayPlan(faults)).history;

/** The steps of the messages that arrived, in order: ticks at n2, tocks at n2, and ticks at n3. */
function arrivals(...faults: readonly Fault[]): readonly unknown[][] {
  const history = historyOf(...faults);
  const stepsOf = (kind: string, node: string): unknown[] =>
    history.observations(kind).flatMap(({ process, value }) => (process === node ? [value] : []));
  return [stepsOf('tick', 'n2'), stepsOf('tock', 'n2'), stepsOf('tick', 'n3')];
}

function intervals(...faults: readonly Fault[]): readonly number[][] {
  return faultIntervals(historyOf(...faults)).map(({ fromNanos, toNanos }) => [fromNanos / 1000, toNanos / 1000]);
}

describe('a fault on messages hits only those that it names', () => {
  test('one lost message', () => {
    expect(arrivals({ ...LONG, kind: 'lost-message', when: tick(2), count: 1 })).toEqual([[1, 3, 4, 5, 6], ALL, ALL]);
  });

  test('numbers start again at an election', () => {
    expect(arrivals({ ...LONG, kind: 'lost-message', when: tick(2, 1), count: 1 })[0]).toEqual([1, 2, 3, 4, 6]);
  });

  test('a lost message still counts, so other faults keep their messages', () => {
    const lose = (id: number): Fault => ({ ...LONG, id, kind: 'lost-message', when: tick(id), count: 1 });
    expect(arrivals(lose(1), lose(3))[0]).toEqual([2, 4, 5, 6]);
  });

  test('without a count, all of its kind are lost until it ends', () => {
    const fault = { ...LONG, kind: 'lost-message', when: tick(2), until: tick(1, 1) } as const;
    expect(arrivals(fault)).toEqual([[1, 5, 6], ALL, ALL]);
    expect(arrivals({ ...fault, targets: ['n1'], isOnAllLinks: true })).toEqual([[1, 5, 6], ALL, [1, 5, 6]]);
  });

  test('a fault whose targets get no such message has missed', () => {
    const when = { ...tick(3, 1), to: 'n3' };
    const late = { ...LONG, kind: 'lost-message', when, targets: ['n2'], isOnAllLinks: true } as const;
    expect(simulate(RELAY_RACE, relayPlan([late])).misses).toMatchObject([
      { reason: expect.stringContaining('no "tick"') },
    ]);
  });

  test('a held message arrives when the fault ends', () => {
    const fault = {
      ...LONG,
      kind: 'held-message',
      when: tick(1),
      count: 1,
      durationMicros: 2.5 * STEP_MICROS,
    } as const;
    expect(arrivals(fault)).toEqual([[2, 3, 1, 4, 5, 6], ALL, ALL]);
  });

  test('a copy arrives at its event, even if the original was lost', () => {
    const copy = { ...LONG, id: 2, kind: 'copied-message', message: tick(2), when: ELECTION } as const;
    expect(arrivals(copy)).toEqual([[1, 2, 3, 2, 4, 5, 6], ALL, ALL]);
    expect(arrivals({ ...LONG, kind: 'lost-message', when: tick(2), count: 1 }, copy)[0]).toEqual([1, 3, 2, 4, 5, 6]);
  });

  test('a copy does not cross a partition', () => {
    const cut = { ...LONG, kind: 'server-partition', targets: ['n1'], others: ['n2'], when: tick(3) } as const;
    const copy = { ...LONG, id: 2, kind: 'copied-message', message: tick(1), when: ELECTION } as const;
    expect(arrivals(cut, copy)).toEqual([[1, 2], [1, 2], ALL]);
  });

  test('the trace shows every arrival', () => {
    const copy = { ...LONG, kind: 'copied-message', message: tick(1), when: ELECTION } as const;
    const [first] = simulate(RELAY_RACE, relayPlan([copy]), { trace: true }).trace!.messages;
    expect(first).toMatchObject({
      kind: 'tick',
      copies: 2,
      arrivals: [{ isLost: false }, { micros: 4 * STEP_MICROS }],
    });
  });
});

describe('any fault can wait for an event', () => {
  const write: Trigger = { event: 'write', node: 'n1', kind: 'steps step', round: 0, number: 2 };
  const pause = { kind: 'pause', id: 1, targets: ['n3'], when: write, atMicros: 7, durationMicros: 500_000 } as const;

  test('its times count from that event', () => {
    expect(intervals(pause)).toEqual([[2 * STEP_MICROS + 7, 2 * STEP_MICROS + 500_007]]);
  });

  test('another event may end it early, or cancel it', () => {
    expect(intervals({ ...pause, until: ELECTION })).toEqual([[2 * STEP_MICROS + 7, 4 * STEP_MICROS]]);
    expect(intervals({ ...pause, until: tick(1) })).toEqual([]);
  });

  test('it does not occur without its event', () => {
    expect(intervals({ ...pause, when: { ...write, number: 4 } })).toEqual([]);
  });

  test('a run in which its event does not occur has tested nothing', () => {
    const whyUntested = (when: Trigger) => simulate(RELAY_RACE, relayPlan([{ ...pause, when }])).whyUntested;
    expect(whyUntested(tick(1))).toBeUndefined();
    expect(whyUntested({ ...tick(1), kind: 'tikc' })).toMatch(/did not occur: the 1st "tikc" from n1 to n2$/);
  });

  test('a crash lets the handler finish', () => {
    expect(arrivals({ ...pause, kind: 'crash', targets: ['n1'], atMicros: 0 })).toEqual([
      [1, 2],
      [1, 2],
      [1, 2],
    ]);
  });

  test('its description names the event', () => {
    const lost = { ...LONG, id: 2, kind: 'lost-message', when: tick(2, 1), count: 1 } as const;
    expect(faultIntervals(historyOf(pause, lost)).map((fault) => faultText(fault))).toEqual([
      expect.stringMatching(/ This follows the 2nd write of "steps step" on n1\.$/),
      'The network loses the 2nd "tick" from n1 to n2 after the 1st election.',
    ]);
  });

  test.each([
    [{}, 'every "tick" message'],
    [{ count: 2 }, '2 of the "tick" messages'],
  ])('the description of a loss with %j names the kind of message', (limit, messages) => {
    const [lost] = faultIntervals(historyOf({ ...LONG, kind: 'lost-message', when: tick(2), ...limit }));
    expect(faultText(lost!)).toBe(`The network loses ${messages} from n1 to n2.`);
  });
});

test('an operation starts after its event, and is skipped without it', () => {
  const wave = { client: 'c1', phase: 'chaos', thinkMicros: 5, f: 'wave' } as const;
  const operations = [
    { ...wave, id: 1, value: 'at the election', when: ELECTION },
    { ...wave, id: 2, value: 'never', when: tick(9) },
  ];
  const { invocations } = simulate(RELAY_RACE, { ...relayPlan([]), operations }).history;
  expect(invocations.map(({ invoke }) => [invoke.value, invoke.time / 1000])).toEqual([
    ['at the election', 4 * STEP_MICROS + 5],
  ]);
});

test('an election is interrupted only by an early fault that hits its winner', () => {
  const interrupted = (target: string, atMicros: number): unknown =>
    electionMarks(historyOf({ ...LONG, kind: 'pause', targets: [target], when: ELECTION, atMicros }));
  expect(interrupted('n1', 1_000)).toEqual({ elections: 1, 'elections interrupted': 1 });
  for (const marks of [interrupted('n2', 1_000), interrupted('n1', 150_000)])
    expect(marks).toEqual({ elections: 1, 'elections interrupted': 0 });
});

test.each<[string, Partial<Fault>, Partial<Plan>?]>([
  ['requires "when"', { when: undefined! }],
  ['must name a message', { when: ELECTION }],
  ['a message must have "to"', { when: { ...ELECTION, event: 'message' } }],
  ['"atMicros" must be 0', { atMicros: 5 }],
  ['must be the servers that send or receive its message', { targets: ['n3'] }],
  ['cannot occur on ordered links', {}, { links: 'ordered' }],
])('an invalid fault is refused: %s', (message, changes, plan) => {
  const fault = { ...LONG, kind: 'lost-message', when: tick(1), ...changes } as Fault;
  expect(() => simulate(RELAY_RACE, { ...relayPlan([fault]), ...plan })).toThrow(message);
});
