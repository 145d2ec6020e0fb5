import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { exactlyOnce } from '../../../../src/checkers/exactly-once/exactly-once.ts';
import type { ExactlyOnceOptions } from '../../../../src/checkers/exactly-once/options.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const charge = (key: string, amount = 100): object => ({ key, amount });
const CHARGES = {
  requests: { f: 'charge', id: 'key', content: 'amount' },
  reads: { f: 'listCharges', id: 'key', content: 'amount' },
} satisfies ExactlyOnceOptions;

function listing(recording: Recording, ...charges: readonly object[]): Verdict {
  return exactlyOnce({ ...CHARGES, lastReadsFinal: true }).check(
    recording.perform(9, 'listCharges', null, charges).history(),
  );
}

describe('reads', () => {
  const timedOut = (): Recording => new Recording().invoke(0, 'charge', charge('a')).complete(0, 'info');
  const retried = (): Recording => timedOut().perform(1, 'charge', charge('a'));

  test('a retry after a timeout charges once', () => {
    expect(listing(retried(), charge('a'))).toMatchObject({
      verdict: 'holds',
      exercised: { requests: 1, retried: 1, acknowledged: 1, effects: 1, expected: 1, unchecked: 0 },
    });
  });

  test('a retry that charges again is a duplicate, with both attempts as evidence', () => {
    const verdict = listing(retried(), charge('a'), charge('a'));
    expect(verdict).toMatchObject({ anomalies: [{ kind: 'duplicate', operations: [5, 6, 1, 2, 3, 4] }] });
    expect(messageOf(verdict)).toMatch(/lists item a twice\. It was requested by .*1\) and retried by .*3\)\.$/);
  });

  test('an acknowledged charge must be in the last read, with its amount', () => {
    expect(summaryOf(listing(retried()))).toBe('violated lost');
    expect(messageOf(listing(retried(), charge('a', 7)))).toMatch(/lists item a with 7, but .* specified 100\.$/);
  });

  describe('after many retries', () => {
    const RETRIES = 200;

    /** Each retry times out, and is followed by a list. */
    function storm(): Recording {
      const recording = new Recording();
      for (let process = 10; process < 10 + RETRIES; process++)
        recording
          .invoke(process, 'charge', charge('a'))
          .complete(process, 'info')
          .perform(9, 'listCharges', null, [charge('a')]);
      return recording;
    }

    test('a list is compared with a few attempts, not with each', () => {
      let comparisons = 0;
      const matches = (requested: unknown, found: unknown): boolean => {
        comparisons++;
        return requested === found;
      };
      // No attempt matches these lists, so none ends the comparison early.
      const recording = storm();
      for (let i = 0; i < RETRIES; i++) recording.perform(9, 'listCharges', null, [charge('a', 8)]);
      expect(summaryOf(exactlyOnce({ ...CHARGES, matches }).check(recording.history()))).toMatch(
        /^violated( altered)+$/,
      );
      expect(comparisons).toBeLessThan(20 * RETRIES);
    });

    test('an attempt with another outcome or content still counts', () => {
      expect(summaryOf(listing(storm().perform(1, 'charge', charge('a')), charge('a')))).toBe('holds');
      expect(summaryOf(listing(storm().perform(1, 'charge', charge('a', 7)), charge('a')))).toMatch(
        /^violated( altered)+$/,
      );
    });
  });

  test('a key that is never sent twice tests nothing, unless no repeat is required', () => {
    const once = new Recording()
      .perform(1, 'charge', charge('a'))
      .perform(9, 'listCharges', null, [charge('a')])
      .history();
    expect(exactlyOnce(CHARGES).check(once)).toHaveProperty(
      'reason',
      expect.stringContaining('no request was repeated'),
    );
    expect(exactlyOnce({ ...CHARGES, requireRepeat: false }).check(once).verdict).toBe('holds');
  });

  test('a charge of unknown outcome may be absent, but not disappear', () => {
    const paid = (): Recording => timedOut().perform(1, 'charge', charge('b')).perform(1, 'charge', charge('b'));
    expect(summaryOf(listing(paid(), charge('b')))).toBe('holds');
    const listed = paid().perform(2, 'listCharges', null, [charge('a'), charge('b')]);
    expect(messageOf(listing(listed, charge('b')))).toMatch(
      /lists item a, but .*, which began later, does not list item a\.$/,
    );
  });

  test('failed and unrequested charges must be absent', () => {
    const declined = new Recording().invoke(0, 'charge', charge('a')).complete(0, 'fail');
    expect(summaryOf(listing(declined, charge('a'), charge('b')))).toBe('violated failed phantom');
  });

  test('a history that tests nothing is vacuous', () => {
    expect(listing(timedOut())).toMatchObject({ verdict: 'vacuous', reason: 'no request was acknowledged' });
    const early = new Recording().perform(1, 'listCharges', null, null).perform(0, 'charge', charge('a'));
    expect(summaryOf(exactlyOnce(CHARGES).check(early.history()))).toBe('vacuous');
  });

  test('a request after the last read was not tested', () => {
    const recording = retried()
      .perform(2, 'listCharges', null, [charge('a')])
      .perform(1, 'charge', charge('b'));
    expect(exactlyOnce(CHARGES).check(recording.history())).toMatchObject({
      verdict: 'vacuous',
      reason: expect.stringContaining('could confirm 1 acknowledged request'),
    });
  });

  test('misspelled names and fields never pass', () => {
    const history = retried()
      .perform(2, 'listCharges', null, [charge('a')])
      .history();
    const reading = (reads: object): Verdict =>
      exactlyOnce({ ...CHARGES, reads: { ...CHARGES.reads, ...reads } }).check(history);
    expect(reading({ f: 'list' })).toMatchObject({
      verdict: 'vacuous',
      reason: 'the history has no client operation named list; it has charge and listCharges',
    });
    expect(() => reading({ id: 'kye' })).toThrow(/reads\.id is "kye", which is not a field of/);
    expect(() => reading({ items: () => 3 })).toThrow(/3 in "listCharges" is not an array/);
    expect(() => reading({ complete: 'all' })).toThrow(
      'unknown reads.complete of exactlyOnce() "all". Available: final, last, every',
    );
    expect(() => reading({ content: undefined })).toThrow(/`content` for the requests and for their effects/);
    expect(() => exactlyOnce({ requests: { f: 'charge' } })).toThrow(/needs `reads` or `deliveries`/);
  });
});

describe('deliveries', () => {
  const QUEUE = { requests: { f: 'enqueue' }, deliveries: { f: 'dequeue' } };
  const queue = (...dequeued: readonly (number | null)[]): Recording =>
    dequeued.reduce(
      (recording, item) => recording.perform(1, 'dequeue', null, item),
      new Recording().perform(0, 'enqueue', 1).perform(0, 'enqueue', 2),
    );
  const summary = (recording: Recording, options: Partial<ExactlyOnceOptions> = {}): string =>
    summaryOf(exactlyOnce({ ...QUEUE, ...options }).check(recording.history()));

  test('at least once allows redelivery, but no loss', () => {
    expect(summary(queue(1, 2, 1))).toBe('violated duplicate');
    expect(summary(queue(1, 2, 1), { atLeastOnce: true, order: 'per-sender' })).toBe('holds');
    expect(summary(queue(1, 1), { atLeastOnce: true })).toBe('violated lost');
  });

  test('order is checked only if requested', () => {
    expect(summary(queue(2, 1))).toBe('holds');
    expect(summary(queue(2, 1), { order: 'real-time' })).toBe('violated reordered');
  });

  test('a dequeue of unknown outcome may have taken one item', () => {
    const crashed = (recording: Recording): Recording => recording.invoke(2, 'dequeue', null).complete(2, 'info');
    expect(summary(crashed(queue(1)))).toBe('holds');
    expect(summary(crashed(queue()))).toBe('violated lost lost');
    expect(summary(crashed(queue(1)), { atLeastOnce: true })).toBe('violated lost');
  });

  test('an item is due once the queue is drained or a later item arrives', () => {
    const deliveries: ExactlyOnceOptions['deliveries'] = { f: 'dequeue', due: ({ value }) => value === null };
    expect(summary(queue(2), { deliveries })).toBe('vacuous');
    expect(summary(queue(2, 1), { deliveries })).toBe('holds');
    expect(summary(queue(2, null), { deliveries })).toBe('violated lost');
    expect(summary(queue(2), { deliveries, order: 'per-sender' })).toBe('violated lost');
  });

  test('a batch without a scope is expected, in order, by every subscriber', () => {
    const broadcast = exactlyOnce({
      requests: { f: 'publish', items: 'messages' },
      deliveries: { f: 'received', observed: true, scope: (_, { process }) => process },
      order: 'per-sender',
    });
    const recording = new Recording().perform(0, 'publish', { messages: [1, 2] });
    recording.observe('s1', 'received', 2).observe('s1', 'received', 1).observe('s2', 'received', 1);
    expect(broadcast.evidence).toBe('white-box');
    expect(broadcast.check(recording.history())).toMatchObject({
      anomalies: [
        {
          kind: 'reordered',
          message: expect.stringMatching(/^item 2 was delivered to s1 \(observation 3\) before item 1 /),
        },
        { kind: 'lost', message: expect.stringMatching(/but item 2 was never delivered to s2\.$/) },
      ],
    });
  });
});
