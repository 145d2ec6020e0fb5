import {
  type Display,
  keyOf,
  readDeadlines,
  readDisplays,
  readFirstDisplays,
  readLastLooks,
  readMessages,
  type SentMessage,
} from './messages.ts';
import { describeInvocation, describeOutcome, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import type { History } from '../../history/history.ts';

export const NO_LOST_MESSAGE: Guarantee = {
  name: 'no-lost-message',
  promise: 'A message with its first tick is shown to its recipient once their device can be reached.',
  anomalies: {
    'lost-message': 'A message that a server had acknowledged was never shown to its recipient.',
    'late-message':
      'A message that a server had acknowledged was shown only long after its recipient’s device could be reached.',
  },
  check: checkNoLostMessage,
};

/**
 * Checks that every acknowledged message is displayed to its recipient within the delivery time, if there was no fault
 * and the device was reachable meanwhile. O(messages).
 */
export function checkNoLostMessage(history: History): Verdict {
  const messages = history.view(readMessages);
  const looks = readLastLooks(history);
  const deadlineOf = readDeadlines(history);
  const shown = readFirstDisplays(history);
  const findings = new Findings();
  let owed = 0;
  for (const { body, from, to, operation, acknowledged } of messages.values()) {
    const look = looks.get(to)?.look;
    if (acknowledged === undefined || look === undefined) continue;
    const deadline = deadlineOf(to, acknowledged);
    if (deadline > look.invoke.time) continue;
    owed++;
    const display = shown.get(keyOf(to, body));
    const sending = `${body} from ${from} to ${to} was acknowledged (operation ${acknowledged.index})`;
    const operations = (...others: readonly number[]): readonly number[] => [
      ...new Set([...indicesOf(operation), acknowledged.index, ...others]),
    ];
    if (display === undefined || display.index > (look.completion?.index ?? Infinity))
      findings.add('lost-message', () => ({
        message: `${sending}, but ${to} had not been shown it by the time of ${describeInvocation(look)}.`,
        operations: operations(...indicesOf(look)),
      }));
    else if (display.time > deadline)
      findings.add('late-message', () => ({
        message: `${sending}, but ${to} was shown it (observation ${display.index}) only ${secondsOf(display.time - deadline)} s after it was due, though the device was in reach.`,
        operations: operations(display.index),
      }));
  }
  const exercised = { messages: messages.size, owed, shown: shown.size };
  return verdictOf(findings.all(), exercised, owed === 0 ? 'no acknowledged message had the time to come' : undefined);
}

function secondsOf(nanos: number): string {
  return (nanos / 1_000_000_000).toFixed(1);
}

export const NO_DUPLICATE_MESSAGE: Guarantee = {
  name: 'no-duplicate-message',
  promise: 'No device shows a message twice, however often it had to be sent.',
  anomalies: {
    'duplicate-message': 'A device showed the same message twice.',
  },
  check: checkNoDuplicateMessage,
};

/** Checks that no device displays a message twice. O(messages). */
export function checkNoDuplicateMessage(history: History): Verdict {
  const displays = readDisplays(history);
  const findings = new Findings();
  const first = new Map<string, Display>();
  for (const display of displays) {
    const { user, body, from, stated } = display;
    const key = `${user} ${body}`;
    const before = first.get(key);
    if (before === undefined) first.set(key, display);
    else
      findings.add('duplicate-message', () => ({
        message: `${user} was shown ${body} from ${from} twice (observations ${before.stated.index} and ${stated.index}).`,
        operations: [before.stated.index, stated.index],
      }));
  }
  const exercised = { shown: displays.length };
  return verdictOf(findings.all(), exercised, displays.length === 0 ? 'no message was shown' : undefined);
}

export const NO_MISDELIVERY: Guarantee = {
  name: 'no-misdelivery',
  promise: 'A message is shown only to the user to whom it was written.',
  anomalies: {
    'misdelivered-message': 'A user was shown a message that was written to somebody else.',
  },
  check: checkNoMisdelivery,
};

/** Checks that no message is displayed to a user other than its recipient. O(messages). */
export function checkNoMisdelivery(history: History): Verdict {
  const messages = history.view(readMessages);
  const displays = readDisplays(history);
  const findings = new Findings();
  for (const { user, body, stated } of displays) {
    const sent = messages.get(body);
    if (sent === undefined || sent.to === user) continue;
    findings.add('misdelivered-message', () => ({
      message: `${user} was shown ${body} (observation ${stated.index}), which ${sent.from} had written to ${sent.to} (operation ${sent.operation.invoke.index}).`,
      operations: [...indicesOf(sent.operation), stated.index],
    }));
  }
  const users = new Set([...messages.values()].map(({ to }) => to));
  const exercised = { shown: displays.length, recipients: users.size };
  return verdictOf(
    findings.all(),
    exercised,
    displays.length === 0 || users.size < 2 ? 'no message was shown that could have been for somebody else' : undefined,
  );
}

export const NO_PHANTOM_MESSAGE: Guarantee = {
  name: 'no-phantom-message',
  promise: 'Every message that is shown was written by the user named as its sender, and its sending did not fail.',
  anomalies: {
    'phantom-message': 'A user was shown a message that nobody had written.',
    'forged-message': 'A user was shown a message under the name of somebody who had not written it.',
    'failed-message': 'A message was shown that its sender had been told was never sent.',
  },
  check: checkNoPhantomMessage,
};

/**
 * Checks that every displayed message was sent before, by the user who is named as its sender. An operation that failed
 * has sent nothing. O(messages).
 */
export function checkNoPhantomMessage(history: History): Verdict {
  const messages = history.view(readMessages);
  const displays = readDisplays(history);
  const findings = new Findings();
  for (const display of displays) checkDisplay(display, messages.get(display.body), findings);
  const takenBack = [...messages.values()].filter(({ operation }) => operation.outcome === 'fail').length;
  const exercised = { shown: displays.length, takenBack };
  return verdictOf(findings.all(), exercised, displays.length === 0 ? 'no message was shown' : undefined);
}

function checkDisplay({ user, from, body, stated }: Display, sent: SentMessage | undefined, findings: Findings): void {
  const shown = `${user} was shown ${body} from ${from} (observation ${stated.index})`;
  if (sent === undefined || sent.operation.invoke.index > stated.index)
    findings.add('phantom-message', () => ({
      message: `${shown}, which nobody had written.`,
      operations: [stated.index],
    }));
  else if (sent.from !== from)
    findings.add('forged-message', () => ({
      message: `${shown}, but it was written by ${sent.from} (operation ${sent.operation.invoke.index}).`,
      operations: [...indicesOf(sent.operation), stated.index],
    }));
  else if (sent.operation.outcome === 'fail')
    findings.add('failed-message', () => ({
      message: `${shown}, but ${describeInvocation(sent.operation)} ${describeOutcome(sent.operation)}.`,
      operations: [...indicesOf(sent.operation), stated.index],
    }));
}

export const UNIQUE_MESSAGE_IDS: Guarantee = {
  name: 'unique-message-ids',
  promise: 'No two messages have the same id.',
  anomalies: {
    'duplicate-id': 'Two messages have the same id.',
  },
  check: checkUniqueMessageIds,
};

/** Checks that no two messages have the same id, whoever sent them. O(messages). */
export function checkUniqueMessageIds(history: History): Verdict {
  const byId = new Map<string, SentMessage>();
  const findings = new Findings();
  for (const message of history.view(readMessages).values()) {
    if (message.id === undefined) continue;
    const other = byId.get(message.id);
    if (other === undefined) byId.set(message.id, message);
    else
      findings.add('duplicate-id', () => ({
        message: `${other.body} of ${other.from} and ${message.body} of ${message.from} both have the id ${message.id}.`,
        operations: [...new Set(indicesOf(other.operation, message.operation))],
      }));
  }
  const exercised = { ids: byId.size };
  return verdictOf(
    findings.all(),
    exercised,
    byId.size + findings.all().length < 2 ? 'there were no two messages' : undefined,
  );
}
