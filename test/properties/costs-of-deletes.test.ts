import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Tradeoff } from '../../src/checkers/core/guarantee.ts';
import { REGISTER_OPERATIONS } from '../../src/checkers/core/operations/accesses.ts';
import { STALE_HITS } from '../../src/models/evcache/checks/stale-entries.ts';
import { resurrectedEntries } from '../../src/models/parts/checks/last-writer-wins.ts';
import { RESURRECTED_TWEETS } from '../../src/models/twitter/checks/stale-timelines.ts';
import { Recording } from '../helpers/recording.ts';
import { scaled } from '../helpers/scale.ts';

const RESURRECTED_ENTRIES = resurrectedEntries(REGISTER_OPERATIONS);

/** An operation on an item, from one step of a story to another. A read finds `value`, or nothing if that is negative. */
interface Access {
  readonly does: 'write' | 'delete' | 'read';
  readonly item: string;
  readonly value: number;
  readonly from: number;
  until: number;
  isOk: boolean;
}

/** Each step begins an operation of a client, or ends it. Reads find values that were written to their item. */
const STORIES = fc
  .array(
    fc.tuple(
      fc.nat(2),
      fc.constantFrom<Access['does']>('write', 'delete', 'read', 'read'),
      fc.constantFrom('x', 'y'),
      fc.nat(5),
    ),
    { minLength: 20, maxLength: 50 },
  )
  .map((steps) => {
    const story: Access[] = [];
    const open = new Map<number, Access>();
    steps.forEach(([client, does, item, pick], i) => {
      const begun = open.get(client);
      if (open.delete(client)) return void Object.assign(begun!, { until: i, isOk: pick > 0 });
      const found = story.filter((it) => it.does === 'write' && it.item === item)[pick >> 1]?.value ?? -1;
      story.push({ does, item, value: does === 'read' ? found : i, from: i, until: Infinity, isOk: false });
      open.set(client, story.at(-1)!);
    });
    return story;
  });

const isBefore = (a: Access, b: Access): boolean => a.isOk && a.item === b.item && a.until < b.from;
const isHit = ({ does, isOk, value }: Access): boolean => does === 'read' && isOk && value >= 0;
const isDeletion = ({ does, isOk }: Access): boolean => does === 'delete' && isOk;

/** Whether a read returns what was written before an update that was acknowledged before the read. */
function undoes(story: readonly Access[], read: Access, update: Access): boolean {
  const write = story.find(({ from }) => from === read.value);
  return isHit(read) && update.does !== 'read' && isBefore(write!, update) && isBefore(update, read);
}

async function expectSameMeasure(
  tradeoff: Tradeoff,
  lineOf: (reported: Access) => readonly [f: string, value: unknown],
  count: (story: readonly Access[]) => readonly boolean[],
): Promise<void> {
  let total = 0;
  await fc.assert(
    fc.property(STORIES, (story) => {
      const recording = new Recording();
      for (let step = 0; step < 50; step++)
        for (const reported of story) {
          if (reported.from === step) recording.invoke(step, ...lineOf(reported));
          if (reported.until === step) recording.complete(reported.from, reported.isOk ? 'ok' : 'info');
        }
      const cases = count(story);
      const observed = cases.filter(Boolean).length;
      total += observed;
      expect(tradeoff.measure(recording.history())).toMatchObject({ observed, of: cases.length });
    }),
    { numRuns: scaled(1_000) },
  );
  expect(total).toBeGreaterThan(scaled(20));
}

function cacheLineOf({ does, item, value }: Access): readonly [string, unknown] {
  if (does === 'read') return ['get', [item, value < 0 ? [] : [value]]];
  if (does === 'delete') return ['delete', [item, null]];
  return ['put', [item, value]];
}

test('stale-hits agrees with a comparison of all triples of operations', async () => {
  await expectSameMeasure(STALE_HITS, cacheLineOf, (story) =>
    story.filter(isHit).map((read) => story.some((update) => undoes(story, read, update))),
  );
});

test('resurrected-entries agrees with a comparison of all triples of operations', async () => {
  await expectSameMeasure(RESURRECTED_ENTRIES, cacheLineOf, (story) =>
    story.filter(isDeletion).map((deletion) => story.some((read) => undoes(story, read, deletion))),
  );
});

test('resurrected-tweets agrees with a comparison of all pairs of operations', async () => {
  await expectSameMeasure(
    RESURRECTED_TWEETS,
    ({ does, item, value }) =>
      does === 'read'
        ? ['timeline', { user: 'al', device: 1, tweets: value < 0 ? [] : [[item, '1']] }]
        : [does === 'write' ? 'tweet' : 'delete-tweet', { user: 'bo', tag: item, id: '1' }],
    (story) =>
      [...new Set(story.filter(isDeletion).map(({ item }) => item))].map((item) =>
        story.some(
          (it) => isDeletion(it) && it.item === item && story.some((read) => isHit(read) && isBefore(it, read)),
        ),
      ),
  );
});
