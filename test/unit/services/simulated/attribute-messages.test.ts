import { expect, test } from 'vitest';
import { attributeMessages, type DecodedMessage } from '../../../../src/services/simulated/describe-traffic.ts';
import type { TracedCall } from '../../../../src/simulation/trace.ts';

/** The time of sending, the sender, the receiver, the call, and the kernel's operation. A call's second message is its reply. */
type Step = readonly [micros: number, from: string, to: string, call: string, operation: number];

/** The operation of each call to the database, with a question mark if it is guessed. Each message takes 1 µs. */
function attribute(...steps: readonly Step[]): readonly string[] {
  const calls = new Map<string, readonly TracedCall[]>();
  const messages = steps.map(([sentMicros, from, to, text, operation]): DecodedMessage => {
    const arrivals = [{ micros: sentMicros + 1, isLost: false }];
    const message = { sentMicros, from, to, text, operation, arrivals, copies: 1, connection: text };
    if (calls.has(text)) return { ...message, kind: 'response', answers: calls.get(text)! };
    calls.set(text, [{ text, kind: 'write', reads: [], writes: [] }]);
    return { ...message, kind: 'request', calls: calls.get(text)! };
  });
  return attributeMessages(messages, (host) => host === 'web')
    .filter(({ to }) => to === 'db')
    .map(({ text, operation, isGuessed }) => `${text} ${operation}${isGuessed ? '?' : ''}`);
}

const A: Step = [0, 'c1', 'web', 'A', 1];
const B: Step = [1, 'c2', 'web', 'B', 2];

test('a request that waited for a lock does not become part of the one that released it', () => {
  expect(
    attribute(
      A,
      B,
      [1, 'web', 'db', 'commit', 1],
      [2, 'web', 'db', 'lock', 2],
      [9, 'db', 'web', 'lock', 1],
      [10, 'web', 'db', 'update', 1],
    ),
  ).toEqual(['commit 1', 'lock 2', 'update 2']);
});

test('a call after a timer belongs to the reply to which it leads', () => {
  expect(
    attribute(A, B, [5, 'web', 'db', 'insert', 2], [6, 'db', 'web', 'insert', 2], [7, 'web', 'c1', 'A', 2]),
  ).toEqual(['insert 1']);
});

test('any other is a guess while one request is open, and belongs to none otherwise', () => {
  expect(
    attribute(
      A,
      B,
      [5, 'web', 'db', 'both', 1],
      [6, 'web', 'c1', 'A', 1],
      [7, 'web', 'db', 'one', 1],
      [8, 'web', 'c2', 'B', 1],
      [9, 'web', 'db', 'none', 1],
    ),
  ).toEqual(['both -1', 'one 2?', 'none -1']);
});
