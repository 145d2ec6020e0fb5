import fc from 'fast-check';
import { expect, test } from 'vitest';
import { TIMELY_EVACUATION } from '../../src/checkers/availability/regional-availability.ts';
import { FRESH_LOCATIONS } from '../../src/checkers/locations/steady-index.ts';
import { LOCAL_QUORUM } from '../../src/checkers/staleness/local-quorum.ts';
import { isAcknowledgedBefore, mayPrecede, STALE_READS } from '../../src/checkers/staleness/stale-reads.ts';
import { FRESH_TIMELINES } from '../../src/checkers/timelines/stale-timelines.ts';
import { pairOf, resultOf } from '../../src/checkers/values.ts';
import type { History } from '../../src/history/history.ts';
import { summaryOf } from '../helpers/anomalies.ts';
import { expectSameAnomaly } from '../helpers/expect-agreement.ts';
import { Recording } from '../helpers/recording.ts';

/** Steps are a second apart. `pick` is what a read returns: the number of a step. */
interface Step {
  readonly does: 'write' | 'remove' | 'read' | 'fault';
  readonly pick: number;
  readonly node: string;
}

const STORIES = fc.array(
  fc.record<Step>({
    does: fc.constantFrom('write', 'write', 'write', 'remove', 'remove', 'read', 'read', 'read', 'fault'),
    pick: fc.nat({ max: 2 }),
    node: fc.constantFrom('east', 'west'),
  }),
  { minLength: 6, maxLength: 12 },
);

function twoRegions(): Recording {
  const names = ['east', 'west'];
  return new Recording(
    names,
    names,
    names.map((name) => ({ name, region: name, votes: true })),
  ).observe('east', 'objective', { staleMicros: 1_500_000, evacuationMicros: 100_000 });
}

function tell(
  story: readonly Step[],
  act: (it: Recording, step: Step, nth: number) => unknown,
  recording = twoRegions(),
): History {
  story.forEach((step, nth) => {
    recording.wait(1000);
    if (step.does === 'fault') recording.start('delay', nth, {}).stop('delay', nth);
    else act(recording, step, nth);
  });
  return recording.history();
}

/** Whether a read that follows no fault is wrong about a step that is older than the bound. */
function someDue(
  story: readonly Step[],
  isWrong: (read: Step, step: Step, nth: number, before: readonly Step[]) => boolean,
): boolean {
  return story.some(
    (read, at) =>
      read.does === 'read' &&
      story[at - 1]?.does !== 'fault' &&
      story.some((step, nth) => nth < at - 1 && isWrong(read, step, nth, story.slice(0, at))),
  );
}

test('fresh-locations agrees with its definition', () => {
  const act = (it: Recording, { does, pick }: Step, version: number): Recording =>
    does === 'read'
      ? it.perform(1, 'nearby', { cell: 'x' }, { cell: 'x', index: 'i', drivers: pick === 0 ? [] : [['d', pick]] })
      : it.perform(0, 'locate', { driver: 'd', version, cell: does === 'write' ? 'x' : null });
  const isReport = ({ does }: Step): boolean => does === 'write' || does === 'remove';
  expectSameAnomaly(
    'late-location',
    STORIES,
    (story) => FRESH_LOCATIONS.check(tell(story, act)),
    (story) =>
      someDue(story, ({ pick }, step, nth, before) =>
        pick === 0 ? step.does === 'write' && before.findLastIndex(isReport) === nth : isReport(step) && pick < nth,
      ),
  );
});

test.each([
  [false, 1_900, 'hot-key', 'vacuous'],
  [false, 2_100, 'hot-key', 'violated late-location'],
  [true, 2_900, 'hot-key', 'vacuous'],
  [true, 3_100, 'hot-key', 'violated late-location'],
  [true, 3_100, 'delay', 'vacuous'],
])(
  'fresh-locations: an answer (repeated: %s) lacks a report after %d ms under %s: %s',
  (isStale, millis, fault, expected) => {
    const history = new Recording()
      .observe('s1', 'objective', { staleMicros: 2_000_000, repeatMicros: 1_000_000 })
      .start(fault, 1, {})
      .perform(0, 'locate', { driver: 'd', version: 1, cell: 'x' })
      .wait(millis)
      .perform(1, 'nearby', { cell: 'x' }, { cell: 'x', index: 'i', drivers: [], isStale })
      .history();
    expect(summaryOf(FRESH_LOCATIONS.check(history))).toBe(expected);
  },
);

test.each(['late-tweet', 'late-deletion'])('fresh-timelines agrees with the definition of %s', (kind) => {
  const act = (it: Recording, { does, pick }: Step, nth: number): Recording => {
    if (does === 'write') return it.perform(0, 'tweet', { user: 'bo', text: `t${nth}`, id: `${nth}` });
    if (does === 'remove') return it.perform(0, 'delete-tweet', { user: 'bo', text: `t${pick}` });
    return it.perform(1, 'timeline', { user: 'al', device: 1, tweets: [[`t${pick}`, `${pick}`]] });
  };
  const following = (): Recording =>
    twoRegions()
      .observe('east', 'timeline-terms', { length: 1, idBoundMicros: 0 })
      .perform(1, 'follow', { user: 'al', author: 'bo' });
  expectSameAnomaly(
    kind,
    STORIES,
    (story) => FRESH_TIMELINES.check(tell(story, act, following())),
    (story) =>
      someDue(story, (read, step, nth, before) => {
        if (kind === 'late-deletion') return step.does === 'remove' && step.pick === read.pick;
        const isDeleted = before.some(({ does, pick }) => does === 'remove' && pick === nth);
        return before.findLastIndex(({ does }) => does === 'write') === nth && !isDeleted && read.pick !== nth;
      }),
  );
});

test('local-quorum agrees with its definition', () => {
  const act = (it: Recording, { does, pick, node }: Step): Recording =>
    it.perform(0, does === 'read' ? 'get-user' : 'set-user', { user: 'al' }, { user: 'al', version: pick }, { node });
  expectSameAnomaly(
    'stale-in-region',
    STORIES,
    (story) => LOCAL_QUORUM.check(tell(story, act)),
    (story) =>
      story.some(
        (read, at) =>
          read.does === 'read' &&
          story
            .slice(0, at)
            .some(
              ({ does, pick, node }) => ['write', 'remove'].includes(does) && node === read.node && pick > read.pick,
            ),
      ),
  );
  const final = act(twoRegions(), { does: 'write', pick: 2, node: 'east' }).heal().final();
  const verdict = LOCAL_QUORUM.check(act(final, { does: 'read', pick: 1, node: 'west' }).history());
  expect(summaryOf(verdict)).toBe('violated not-replicated');
});

test.each([
  [['east'], 100, 'holds'],
  [['east'], 101, 'violated late-evacuation'],
  [['west'], 101, 'vacuous'],
  [['east', 'west'], 101, 'vacuous'],
])('timely-evacuation: %j down, a client of the east served after %d ms: %s', (targets, millis, expected) => {
  const recording = twoRegions().start('crash', 1, { targets }).invoke(0, 'browse', { profile: 'al' });
  expect(
    summaryOf(
      TIMELY_EVACUATION.check(
        recording
          .wait(millis - 1)
          .complete(0, 'ok')
          .history(),
      ),
    ),
  ).toBe(expected);
});

test('stale-reads agrees with a comparison of every read with all pairs of writes', () => {
  const events = fc.array(fc.tuple(fc.nat({ max: 2 }), fc.nat({ max: 1 })), { minLength: 20, maxLength: 40 });
  let stale = 0;
  fc.assert(
    fc.property(events, (all) => {
      const recording = new Recording();
      const open = new Set<number>();
      for (const [process, value] of all) {
        if (open.delete(process)) recording.complete(process, 'ok');
        else {
          open.add(process);
          recording.invoke(process, process === 0 ? 'read' : 'write', ['x', value]);
        }
      }
      const history = recording.history();
      const writes = history.of('write');
      const misses = history
        .of('read')
        .filter(({ outcome }) => outcome === 'ok')
        .flatMap((read) =>
          writes
            .filter(
              (last) =>
                isAcknowledgedBefore(last, read) &&
                writes.every(
                  (other) => other === last || !mayPrecede(other, read) || isAcknowledgedBefore(other, last),
                ),
            )
            .map((last) => pairOf(last.invoke)[1] !== pairOf(resultOf(read))[1]),
        );
      const observed = misses.filter(Boolean).length;
      stale += observed;
      expect(STALE_READS.measure(history)).toMatchObject({ observed, of: misses.length });
    }),
    { numRuns: 1000 },
  );
  expect(stale).toBeGreaterThan(0);
});
