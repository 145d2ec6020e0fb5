import { expect, test } from 'vitest';
import { type Inbox, SessionRegistry } from '../../../../src/models/whatsapp/servers/delivery.ts';
import type { ChatMessage, Deliver } from '../../../../src/models/whatsapp/servers/messages.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';

// Sessions register again and again, and devices know messages that come twice: a run hardly ever shows the harm.

const SECOND = 1_000_000;
const MESSAGE: ChatMessage = {
  type: 'message',
  id: 'm1',
  from: 'bob',
  to: 'ann',
  conversation: 'c',
  text: 'hi',
  tag: 'hi',
  sequence: 1,
};
const ATTACHMENT = { server: 'n2', session: 'first', connection: 1 };

function* answer(host: Host<Message>, isYes: boolean): Task<boolean> {
  yield* host.sleep(1);
  return isYes;
}

/** An inbox with one message, whose tables are committed or not. */
function inboxOf(host: Host<Message>, isCommitted: boolean): Inbox {
  return {
    rows: () => [MESSAGE],
    settle: () => answer(host, isCommitted),
    acknowledge: () => answer(host, true),
  };
}

/** The sessions that got the message within a second. */
function deliveredTo(isCommitted: boolean, act: (registry: SessionRegistry) => void): readonly string[] {
  const sessions = new Set<string>();
  function* work(host: Host<Message>): Task<void> {
    act(new SessionRegistry({ host, inboxOf: () => inboxOf(host, isCommitted), left: () => undefined }));
    yield* host.sleep(SECOND);
  }
  const receive = ({ message }: Request): void => {
    if (message.kind === 'deliver') sessions.add((message as Deliver).session);
  };
  clusterWithTask(work, receive).kernel.runUntil(2 * SECOND);
  return [...sessions];
}

test('uncommitted items are not delivered', () => {
  expect(deliveredTo(true, (registry) => registry.attach('ann', ATTACHMENT))).toEqual(['first']);
  expect(deliveredTo(false, (registry) => registry.attach('ann', ATTACHMENT))).toEqual([]);
});

test('a late good-bye of an earlier session leaves the present one alone', () => {
  const presentAfter = (ending: string): string | undefined => {
    let present: string | undefined;
    function* work(host: Host<Message>): Task<void> {
      const registry = new SessionRegistry({ host, inboxOf: () => inboxOf(host, true), left: () => undefined });
      registry.attach('ann', ATTACHMENT);
      registry.attach('ann', { server: 'n3', session: 'second', connection: 2 });
      registry.detach('ann', ending);
      yield* host.sleep(10 * SECOND);
      present = registry.attachmentOf('ann')?.session;
    }
    clusterWithTask(work, (request) => request.reply('acknowledged')).kernel.runUntil(20 * SECOND);
    return present;
  };
  expect(presentAfter('first')).toBe('second');
  expect(presentAfter('second')).toBeUndefined();
});
