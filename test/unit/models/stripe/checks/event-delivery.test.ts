import { expect, test } from 'vitest';
import { checkEventDelivery } from '../../../../../src/models/stripe/checks/event-delivery.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { applied, entry, order, refund, refundEntry } from '../../../../helpers/charges.ts';
import { Recording } from '../../../../helpers/recording.ts';

/** Events as `[number, key, sequence]`, then a reading of the ledger. */
function verdictFor(events: readonly (readonly [number, string, number])[], ...keys: readonly string[]): string {
  return summaryOf(checkEventDelivery(recordingOf(events, ...keys).history()));
}

function recordingOf(events: readonly (readonly [number, string, number])[], ...keys: readonly string[]): Recording {
  const recording = new Recording();
  for (const [number, key, sequence] of events) applied(recording, number, key, sequence);
  return recording.perform(0, 'journal', null, { entries: keys.map((key) => entry(key)) });
}

test('each event once, in the order of its charge; charges may interleave', () => {
  const events = [
    [0, 'a', 1],
    [1, 'b', 1],
    [2, 'b', 2],
    [3, 'a', 2],
  ] as const;
  const verdict = checkEventDelivery(recordingOf(events, 'a', 'b').history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ events: 4, appliedAgain: 0, charges: 2 });
});

test('a statement that is repeated under its number is one application', () => {
  expect(verdictFor([[0, 'a', 1], [1, 'a', 2], [1, 'a', 2]], 'a')).toBe('holds'); // prettier-ignore
});

test('an event after the recovery is late, unless its payment was requested again or only a core healed', () => {
  const verdictWith = (isRepeated: boolean, core?: readonly string[]): string => {
    const recording = new Recording().invoke(1, 'charge', order('a')).complete(1, 'info');
    applied(recording, 0, 'a', 1).heal(core).final();
    if (isRepeated) recording.perform(2, 'charge', order('a'));
    applied(recording, 1, 'a', 2).perform(0, 'journal', null, { entries: [entry('a')] });
    return summaryOf(checkEventDelivery(recording.history()));
  };
  expect(verdictWith(false)).toBe('violated late-event');
  expect(verdictWith(false, ['s1', 's2'])).toBe('holds');
  expect(verdictWith(true)).toBe('holds');
});

test('a lost event', () => {
  const verdict = checkEventDelivery(recordingOf([[0, 'a', 1]], 'a').history());
  expect(summaryOf(verdict)).toBe('violated lost-event');
  expect(messageOf(verdict)).toMatch(/no charge.succeeded event for its charge ch_a was ever applied/);
});

test('an event applied twice, and one out of order', () => {
  expect(verdictFor([[0, 'a', 1], [1, 'a', 2], [2, 'a', 2]], 'a')).toBe('violated duplicate-event'); // prettier-ignore
  expect(verdictFor([[0, 'a', 2], [1, 'a', 1]], 'a')).toBe('violated reordered-event'); // prettier-ignore
});

test('a success that the ledger does not know; a charge that was only created is none', () => {
  const events = [
    [0, 'a', 1],
    [1, 'a', 2],
    [2, 'b', 1],
  ] as const;
  expect(verdictFor(events, 'a')).toBe('holds');
  expect(verdictFor([...events, [3, 'b', 2]], 'a')).toBe('violated phantom-event');
});

test('an event that says something else of a charge than the ledger', () => {
  const recording = applied(new Recording(), 0, 'a', 1);
  const failed = { event: 'ch_a/2', charge: 'ch_a', reference: 'a', sequence: 2, type: 'charge.failed' };
  recording.observe('merchant', 'event-applied', { entry: 1, ...failed });
  const verdict = checkEventDelivery(recording.perform(0, 'journal', null, { entries: [entry('a')] }).history());
  expect(summaryOf(verdict)).toBe('violated wrong-event');
  expect(messageOf(verdict)).toMatch(/ch_a\/2 reports charge.failed for it/);
});

test('a declined charge has its events, too', () => {
  const declined = (...types: readonly string[]): string => {
    const recording = applied(applied(new Recording(), 0, 'a', 1), 1, 'a', 2).invoke(1, 'charge', order('b'));
    recording.complete(1, 'fail', undefined, { error: 'card declined' });
    types.forEach((type, i) => {
      const event = { event: `ch_b/${i + 1}`, charge: 'ch_b', reference: 'b', sequence: i + 1, type };
      recording.observe('merchant', 'event-applied', { entry: i + 2, ...event });
    });
    recording.perform(0, 'journal', null, { entries: [entry('a')] });
    return summaryOf(checkEventDelivery(recording.history()));
  };
  expect(declined('charge.created', 'charge.failed')).toBe('holds');
  expect(declined('charge.created')).toBe('violated lost-event');
  expect(declined()).toBe('violated lost-event');
});

test('a refund has its event, too', () => {
  const reported = (...keys: readonly string[]): string => {
    const recording = applied(applied(new Recording(), 0, 'a', 1), 1, 'a', 2).perform(1, 'refund', refund('r'));
    keys.forEach((reference, i) => {
      const event = { event: `ch_a/${i + 3}`, charge: 'ch_a', reference, sequence: i + 3, type: 'charge.refunded' };
      recording.observe('merchant', 'event-applied', { entry: i + 2, ...event });
    });
    recording.perform(0, 'journal', null, { entries: [entry('a'), refundEntry('r')] });
    return summaryOf(checkEventDelivery(recording.history()));
  };
  expect(reported('r')).toBe('holds');
  expect(reported()).toBe('violated lost-event');
  expect(reported('r', 's')).toBe('violated phantom-event');
});

test('an empty ledger shows nothing', () => {
  expect(verdictFor([])).toBe('vacuous');
});
