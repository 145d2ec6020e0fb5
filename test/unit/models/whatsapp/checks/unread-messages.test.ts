import { expect, test } from 'vitest';
import { checkUnreadMessages } from '../../../../../src/models/whatsapp/checks/unread-messages.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const shown = (recording: Recording, from: string, tag: string): Recording =>
  recording.observe('c1', 'displayed', { user: 'c1', from, tag, id: tag });
const opened = (recording: Recording, other: string, ...tags: string[]): Recording =>
  recording.perform(0, 'open', { user: 'c1' }, { user: 'c1', with: other, tags });
const three = (): Recording => shown(shown(shown(new Recording(), 'c2', 'a'), 'c3', 'b'), 'c2', 'c');
const verdictOf = (recording: Recording): string => summaryOf(checkUnreadMessages(recording.history()));

test('a chat returns the messages of its sender once, in order', () => {
  expect(verdictOf(opened(opened(opened(three(), 'c2', 'a', 'c'), 'c2'), 'c3', 'b'))).toBe('holds');
  for (const tags of [['a'], ['c', 'a'], ['a', 'b', 'c']])
    expect(verdictOf(opened(three(), 'c2', ...tags))).toBe('violated wrong-unread-messages');
  expect(verdictOf(opened(opened(three(), 'c3', 'b'), 'c3', 'b'))).toBe('violated wrong-unread-messages');
});

test('the inbox counts the messages of all senders', () => {
  const looked = (count: number): Recording => three().perform(0, 'look', { user: 'c1' }, { shown: count });
  expect(verdictOf(looked(3))).not.toMatch('violated');
  expect(verdictOf(looked(2))).toBe('violated wrong-message-count');
});
