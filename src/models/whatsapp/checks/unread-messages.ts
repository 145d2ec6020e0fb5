import {
  arrayOf,
  cite,
  Findings,
  type Guarantee,
  type History,
  readFields,
  resultOf,
  sameValue,
  sentence,
  type Verdict,
} from 'capcheck/unstable/checkers';
import { readDisplays } from './messages.ts';

export const UNREAD_MESSAGES: Guarantee = {
  name: 'unread-messages',
  promise: 'Opening a chat returns exactly its unread messages, in order, and the inbox counts every message once.',
  evidence: 'black-box',
  anomalies: {
    'wrong-unread-messages': 'Opening a chat did not return exactly the messages shown since it was last open.',
    'wrong-message-count': 'The inbox counted more or fewer messages than the device had shown.',
  },
  check: checkUnreadMessages,
};

/** Compares the results of `open` and `look` with the messages that the device had displayed. O(operations · messages). */
export function checkUnreadMessages(history: History): Verdict {
  const displays = Map.groupBy(history.view(readDisplays), ({ user }) => user);
  const findings = new Findings();
  const lastOpened = new Map<string, number>();
  let read = 0;
  for (const operation of history.of('open', 'look')) {
    if (operation.outcome !== 'ok') continue;
    const result = resultOf(operation);
    const { user } = readFields(operation.invoke, { user: 'string' });
    const before = (displays.get(user) ?? []).filter(({ report }) => report.index < result.index);
    if (operation.invoke.f === 'look') {
      if (readFields(result, { shown: 'number' }).shown !== before.length)
        findings.add(
          'wrong-message-count',
          () => sentence`${operation} is wrong: the device had shown ${cite.count(before.length, 'message')}.`,
        );
      continue;
    }
    const { with: other, tags } = readFields(result, { with: 'string', tags: arrayOf('string') });
    const since = lastOpened.get(`${user} ${other}`) ?? -1;
    lastOpened.set(`${user} ${other}`, result.index);
    const unread = before.filter(({ from, report }) => from === other && report.index > since).map(({ tag }) => tag);
    read += unread.length;
    if (!sameValue(tags, unread))
      findings.add(
        'wrong-unread-messages',
        () => sentence`${operation} is wrong: the unread messages from ${other} were ${cite.value(unread)}.`,
      );
  }
  return findings.verdict({ read }, read === 0 ? 'no chat had unread messages when it was opened' : undefined);
}
