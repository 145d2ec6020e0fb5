import { expect, test } from 'vitest';
import { boundedStaleness, checkStaleness, entry, historyFrom, ignoringMisses } from '../../../../src/api/index.ts';
import { visibility } from '../../../../src/api/unstable/checkers.ts';
import type { KeyOperations } from '../../../../src/api/unstable/checkers.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const operations = {
  reads: { fetch: entry.fields('id', 'doc') },
  writes: { store: entry.fields('id', 'doc'), drop: entry.fields('id') },
};
const halfSecond = boundedStaleness({ operations, bound: { micros: 500_000 } });

/** Writes 1, 2 and 3, and reads `doc` some milliseconds after the last acknowledgement. */
function readAfter(millis: number, doc: unknown): Recording {
  const recording = new Recording();
  for (const written of [1, 2, 3]) recording.perform(0, 'store', { id: 'a', doc: written });
  return recording.wait(millis - 1).perform(1, 'fetch', { id: 'a' }, { id: 'a', doc });
}

test.each([
  [400, 2, 'vacuous'],
  [500, 2, 'holds'],
  [501, 2, 'violated stale-beyond-bound'],
  [501, 3, 'holds'],
  [501, null, 'violated stale-beyond-bound'],
])('a read after %i ms returns %s: %s', (millis, doc, expected) => {
  expect(summaryOf(halfSecond.check(readAfter(millis, doc).history()))).toBe(expected);
});

test('the witness has the source of the value, the first write that replaced it, the age and the bound', () => {
  const verdict = halfSecond.check(readAfter(600, 1).history());
  expect(halfSecond.parameters).toEqual({ maxStalenessMicros: 500_000 });
  expect(verdict).toMatchObject({ anomalies: [{ operations: [1, 2, 3, 4, 7, 8] }] });
  expect(messageOf(verdict)).toMatch(
    /returned 1, although .*\(operation 3\) had taken effect 602 ms before the read began; the bound is 500 ms\.$/,
  );
});

test('a bound in versions', () => {
  const check = (doc: number) => checkStaleness(readAfter(1, doc).history(), { operations, bound: { versions: 1 } });
  expect(summaryOf(check(2))).toBe('holds');
  expect(messageOf(check(1))).toMatch(/at least 2 versions behind, and the bound is 1\.$/);
});

test('a miss of a cache is not checked', () => {
  const options = { operations: ignoringMisses(operations), bound: { versions: 0 } };
  expect(summaryOf(checkStaleness(readAfter(1, null).history(), options))).toBe('vacuous');
});

test('a feed must show each post once the bound has passed', () => {
  const history = new Recording().perform(0, 'post', 'hi').wait(1000).perform(1, 'feed', null, []).history();
  const feeds: KeyOperations = {
    writes: { post: (_, post) => visibility(post) },
    reads: {
      feed: ({ value }) =>
        history.of('post').map((post) => visibility(post, [value].flat().includes(post.invoke.value))),
    },
  };
  const within = (micros: number) =>
    summaryOf(checkStaleness(history, { operations: feeds, versioned: true, bound: { micros } }));
  expect([within(500_000), within(2_000_000)]).toEqual(['violated stale-beyond-bound', 'vacuous']);
});

test('what cannot be checked is an error', () => {
  const history = readAfter(1, 'new').history();
  const bound = { versions: 0 };
  expect(() => checkStaleness(history, { bound })).toThrow(/unknown operation "store"/);
  expect(() => checkStaleness(history, { bound, operations, versioned: true })).toThrow(/expected a version/);
  expect(() => checkStaleness(history, { bound: { versions: 0.5 } })).toThrow(TypeError);
  expect(() => checkStaleness(history, { bound: { micros: NaN } })).toThrow(TypeError);
  const untimed = historyFrom([{ process: 0, type: 'invoke', f: 'read', value: null }]);
  expect(() => checkStaleness(untimed, { bound: { micros: 1 } })).toThrow(/the history has no times/);
});
