import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { timelyEvacuation } from '../../src/checkers/availability/timely-evacuation.ts';
import type { History } from '../../src/history/history.ts';
import { freshLocations } from '../../src/models/geo/checks/fresh-locations.ts';
import { LOCAL_QUORUM } from '../../src/models/netflix/checks/local-quorum.ts';
import { freshTimelines } from '../../src/models/twitter/checks/stale-timelines.ts';
import { summaryOf } from '../helpers/anomalies.ts';
import { expectSameAnomaly } from '../helpers/expect-agreement.ts';
import { Recording } from '../helpers/recording.ts';

const FRESH_LOCATIONS = freshLocations({ staleMicros: 1_500_000, repeatMicros: 1_000_000 });
const FRESH_TIMELINES = freshTimelines({ staleMicros: 1_500_000, idBoundMicros: 0 });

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
  );
}

function recordStory(
  story: readonly Step[],
  act: (it: Recording, step: Step, i: number) => unknown,
  recording = twoRegions(),
): History {
  story.forEach((step, i) => {
    recording.wait(1000);
    if (step.does === 'fault') recording.start('delay', i, {}).stop('delay', i);
    else act(recording, step, i);
  });
  return recording.history();
}

/** Whether a read that follows no fault is wrong about a step that is older than the bound. */
function someDue(
  story: readonly Step[],
  isWrong: (read: Step, step: Step, i: number, before: readonly Step[]) => boolean,
): boolean {
  return story.some(
    (read, at) =>
      read.does === 'read' &&
      story[at - 1]?.does !== 'fault' &&
      story.some((step, i) => i < at - 1 && isWrong(read, step, i, story.slice(0, at))),
  );
}

test('fresh-locations agrees with its definition', async () => {
  const act = (it: Recording, { does, pick }: Step, version: number): Recording =>
    does === 'read'
      ? it.perform(1, 'nearby', { cell: 'x' }, { cell: 'x', drivers: pick === 0 ? [] : [['d', pick]] })
      : it.perform(0, 'locate', { driver: 'd', version, cell: does === 'write' ? 'x' : null });
  const isReport = ({ does }: Step): boolean => does === 'write' || does === 'remove';
  await expectSameAnomaly(
    'late-location',
    STORIES,
    (story) => FRESH_LOCATIONS.check(recordStory(story, act)),
    (story) =>
      someDue(story, ({ pick }, step, i, before) =>
        pick === 0 ? step.does === 'write' && before.findLastIndex(isReport) === i : isReport(step) && pick < i,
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
      .start(fault, 1, {})
      .perform(0, 'locate', { driver: 'd', version: 1, cell: 'x' })
      .wait(millis)
      .perform(1, 'nearby', { cell: 'x' }, { cell: 'x', drivers: [], isStale })
      .history();
    expect(summaryOf(freshLocations({ staleMicros: 2_000_000, repeatMicros: 1_000_000 }).check(history))).toBe(
      expected,
    );
  },
);

test.each(['late-tweet', 'late-deletion'])('fresh-timelines agrees with the definition of %s', async (kind) => {
  const act = (it: Recording, { does, pick }: Step, i: number): Recording => {
    if (does === 'write') return it.perform(0, 'tweet', { user: 'bo', tag: `t${i}`, id: `${i}` });
    if (does === 'remove') return it.perform(0, 'delete-tweet', { user: 'bo', tag: `t${pick}` });
    return it.perform(1, 'timeline', { user: 'al', device: 1, tweets: [[`t${pick}`, `${pick}`]] });
  };
  const following = (): Recording =>
    twoRegions().planned({ timelineLength: 1 }).perform(1, 'follow', { user: 'al', author: 'bo' });
  await expectSameAnomaly(
    kind,
    STORIES,
    (story) => FRESH_TIMELINES.check(recordStory(story, act, following())),
    (story) =>
      someDue(story, (read, step, i, before) => {
        if (kind === 'late-deletion') return step.does === 'remove' && step.pick === read.pick;
        const isDeleted = before.some(({ does, pick }) => does === 'remove' && pick === i);
        return before.findLastIndex(({ does }) => does === 'write') === i && !isDeleted && read.pick !== i;
      }),
  );
});

test('local-quorum agrees with its definition', async () => {
  const act = (it: Recording, { does, pick, node }: Step): Recording =>
    it.perform(0, does === 'read' ? 'get-user' : 'set-user', { user: 'al' }, { user: 'al', version: pick }, { node });
  await expectSameAnomaly(
    'stale-in-region',
    STORIES,
    (story) => LOCAL_QUORUM.check(recordStory(story, act)),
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
  const recording = twoRegions().start('crash', 1, { targets }).invoke(0, 'get', ['x', null]);
  expect(
    summaryOf(
      timelyEvacuation({ withinMicros: 100_000 }).check(
        recording
          .wait(millis - 1)
          .complete(0, 'ok')
          .history(),
      ),
    ),
  ).toBe(expected);
});

test.each([
  ['loss', 'inner', 'violated late-evacuation'],
  ['loss', 'west', 'vacuous'],
  ['loss', 'east', 'violated late-evacuation'],
  ['retry-storm', 'inner', 'vacuous'],
])('timely-evacuation: a late answer with the east down, and %s at %s: %s', (kind, target, expected) => {
  const servers = ['east', 'west', 'inner'].map((name) => ({ name, region: name, votes: name !== 'inner' }));
  const recording = new Recording([], ['east'], servers)
    .start('crash', 1, { targets: ['east'] })
    .start(kind, 2, { targets: [target] })
    .invoke(0, 'get', ['x', null]);
  const history = recording.wait(200).complete(0, 'ok').history();
  expect(summaryOf(timelyEvacuation({ withinMicros: 100_000 }).check(history))).toBe(expected);
});
