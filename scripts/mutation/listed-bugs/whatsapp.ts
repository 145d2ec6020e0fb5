import type { Bug } from './bug.ts';

export const WHATSAPP: readonly Bug[] = [
  {
    bug: 'a late disconnect closes the new session',
    variant: 'late-good-bye',
  },
  {
    bug: 'messages are delivered before they are committed',
    variant: 'delivered-before-committed',
  },
  {
    bug: 'read receipts are also sent for messages that are held back',
    file: 'whatsapp/clients/device.ts',
    right: 'const ids = unread',
    wrong: 'const ids = [...unread, ...this.#screen.heldBack.filter(({ from }) => from === other)]',
  },
  {
    bug: 'no notification is sent for pending messages when a session ends',
    file: 'whatsapp/servers/delivery.ts',
    right: 'this.left(user);',
    wrong: '',
  },
  {
    bug: 'a push notification is sent only once',
    file: 'whatsapp/servers/delivery.ts',
    right: 'while (this.isNeeded(user) && !this.absent.has(user))',
    wrong: 'while (false)',
  },
  {
    bug: 'a device remembers only four ids',
    file: 'whatsapp/clients/screen.ts',
    right: 'this.ids.has(id)',
    wrong: '[...this.ids].slice(-4).includes(id)',
  },
  {
    bug: 'each attempt has a new id',
    file: 'whatsapp/clients/link.ts',
    right: 'item: first.item',
    wrong:
      "item: attempt > 0 && 'id' in first.item ? { ...first.item, id: first.item.id + '/' + attempt } : first.item",
  },
  {
    bug: 'a message is withdrawn after it was sent',
    file: 'whatsapp/clients/device.ts',
    right: 'const isUntouched = ',
    wrong: 'const isUntouched = true || ',
  },
  {
    bug: 'a forwarded message is removed before it is accepted',
    file: 'parts/outbox-relay.ts',
    right: 'if (yield* this.publish(rows)) yield* this.remove(rows);',
    wrong: 'if (yield* this.remove(rows)) yield* this.publish(rows);',
  },
  {
    bug: 'the pair of servers is not recorded',
    file: 'parts/primary-backup-log.ts',
    right: '!(yield* this.#storePair(standby)) || ',
    wrong: '',
  },
  {
    bug: 'a shard is not notified that a session has ended',
    file: 'whatsapp/servers/session.ts',
    right: 'of this.shard.servers',
    wrong: 'of []',
    invisible: 'The next delivery finds it gone.',
  },
  {
    bug: 'a device drops a message that repeats the text of the last unread one',
    file: 'whatsapp/clients/screen.ts',
    right: 'if (isKnown) return;',
    wrong: 'if (isKnown || this.#unread.get(conversation)?.at(-1)?.text === text) return;',
  },
  {
    bug: 'the connection rate is not limited',
    file: 'whatsapp/servers/chat-server.ts',
    right: 'return waitMicros;',
    wrong: 'return 0;',
  },
  {
    bug: 'a supervisor does not see the crash of its child',
    file: 'whatsapp/servers/supervisor.ts',
    right: "this.end('crashed');",
    wrong: 'this.#isAlive = false;',
  },
  {
    bug: 'a new primary does not resume push notifications',
    set: 'recovery',
    file: 'whatsapp/servers/shard-server.ts',
    right: 'for (const user of this.directory.usersOf(this.shard)) this.#callIfAwaited(user);',
    wrong: '',
  },
  {
    bug: "a new standby inherits the old standby's replicated length",
    set: 'recovery',
    file: 'parts/primary-backup-log.ts',
    right: 'this.#replicated = 0;',
    wrong: '',
  },
];
