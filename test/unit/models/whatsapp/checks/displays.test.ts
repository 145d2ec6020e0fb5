import { describe, expect, test } from 'vitest';
import {
  MESSAGE_ORDER,
  NO_DUPLICATE_MESSAGE,
  NO_MISDELIVERY,
  NO_PHANTOM_MESSAGE,
} from '../../../../../src/models/whatsapp/checks/exactly-once-messages.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { displayed, sent } from '../../../../helpers/delivery.ts';
import { Recording } from '../../../../helpers/recording.ts';

/** c1 writes a, b and c to c2, and x to c3; then devices show the messages listed as `user tag`. */
function show(...shown: readonly string[]): Recording {
  const recording = sent(sent(new Recording(), 0, 'c2', 'a', 'b', 'c'), 0, 'c3', 'x');
  for (const entry of shown) {
    const [user = '', tag = ''] = entry.split(' ');
    displayed(recording, user, 'c1', tag);
  }
  return recording;
}

describe('duplicates', () => {
  const check = (...shown: readonly string[]): string =>
    summaryOf(NO_DUPLICATE_MESSAGE.check(show(...shown).history()));

  test('the same tag is a duplicate on the same device, but not on another', () => {
    expect(check('c2 a', 'c3 a')).toBe('holds');
    expect(check('c2 a', 'c2 b', 'c2 a')).toBe('violated duplicate-message');
    expect(check()).toBe('vacuous');
  });
});

describe('misdelivery', () => {
  const check = (...shown: readonly string[]): string => summaryOf(NO_MISDELIVERY.check(show(...shown).history()));

  test('only the recipient may be shown it', () => {
    expect(check('c2 a', 'c3 x')).toBe('holds');
    expect(check('c3 a')).toBe('violated misdelivered-message');
    expect(check('c1 a')).toBe('violated misdelivered-message');
  });

  test('with a single recipient nothing is shown', () => {
    const recording = displayed(sent(new Recording(), 0, 'c2', 'a'), 'c2', 'c1', 'a');
    expect(summaryOf(NO_MISDELIVERY.check(recording.history()))).toBe('vacuous');
  });
});

describe('phantoms', () => {
  const check = (recording: Recording): string => summaryOf(NO_PHANTOM_MESSAGE.check(recording.history()));

  test('a message that was never written, or was shown before it was written', () => {
    expect(check(show('c2 a'))).toBe('holds');
    expect(check(show('c2 z'))).toBe('violated phantom-message');
    expect(check(sent(displayed(new Recording(), 'c2', 'c1', 'a'), 0, 'c2', 'a'))).toBe('violated phantom-message');
  });

  test('a message under another name', () => {
    expect(check(displayed(show(), 'c2', 'c3', 'a'))).toBe('violated forged-message');
  });

  test('a withdrawn message; one with an unknown outcome may or may not be shown', () => {
    const value = { from: 'c1', to: 'c2', tags: ['a'] };
    const failed = new Recording().invoke(0, 'send', value).complete(0, 'fail');
    expect(check(displayed(failed, 'c2', 'c1', 'a'))).toBe('violated failed-message');
    const unknown = new Recording().invoke(0, 'send', value).complete(0, 'info');
    expect(check(displayed(unknown, 'c2', 'c1', 'a'))).toBe('holds');
  });
});

describe('order', () => {
  const check = (...shown: readonly string[]): string => summaryOf(MESSAGE_ORDER.check(show(...shown).history()));

  test('of one sender, not of several chats', () => {
    expect(check('c2 a', 'c3 x', 'c2 b', 'c2 c')).toBe('holds');
    expect(check('c2 b', 'c2 a', 'c2 c')).toBe('violated reordered-message');
    expect(check('c3 x', 'c2 a')).toBe('vacuous');
  });

  test('shown again out of order is a duplicate, not a reordering', () => {
    expect(check('c2 a', 'c2 b', 'c2 a')).toBe('holds');
  });

  test('a gap; the last one missing is none', () => {
    const verdict = MESSAGE_ORDER.check(show('c2 a', 'c2 c').history());
    expect(summaryOf(verdict)).toBe('violated missing-message');
    expect(messageOf(verdict)).toMatch(/message b was never shown to c2, although the later message c was/);
    expect(check('c2 a', 'c2 b')).toBe('holds');
  });

  test('an unacknowledged message may be missing', () => {
    const recording = new Recording().invoke(0, 'send', { from: 'c1', to: 'c2', tags: ['a'] }).complete(0, 'info');
    sent(recording, 3, 'c2', 'b', 'c');
    for (const tag of ['b', 'c']) displayed(recording, 'c2', 'c4', tag);
    expect(summaryOf(MESSAGE_ORDER.check(recording.history()))).toBe('holds');
  });
});

test.each([
  ['ok', 'holds'],
  ['no', 'violated altered-message'],
])('of two messages with the text ok, the second is shown as %s: %s', (second, summary) => {
  const recording = new Recording().perform(0, 'send', { from: 'c1', to: 'c2', tags: ['a', 'b'], text: 'ok' });
  for (const [tag, text] of Object.entries({ a: 'ok', b: second }))
    recording.observe('c2', 'displayed', { user: 'c2', from: 'c1', tag, text, id: tag });
  expect(summaryOf(NO_PHANTOM_MESSAGE.check(recording.history()))).toBe(summary);
});
