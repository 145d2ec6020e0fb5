import type { Mistake } from './mistake.ts';

export const WHATSAPP: readonly Mistake[] = [
  {
    mistake: 'a late good-bye closes the new session',
    variant: 'late-good-bye',
  },
  {
    mistake: 'messages are delivered before they are committed',
    variant: 'delivered-before-committed',
  },
  {
    mistake: 'read receipts also for messages that are held back',
    file: 'whatsapp/device.ts',
    right: 'const ids = unread',
    wrong: 'const ids = [...unread, ...this.#screen.heldBack.filter(({ from }) => from === other)]',
  },
  {
    mistake: 'nobody is notified of what waits when a session ends',
    file: 'whatsapp/delivery.ts',
    right: 'this.#left(user);',
    wrong: '',
  },
  {
    mistake: 'a push notification is sent only once',
    file: 'whatsapp/delivery.ts',
    right: 'while (this.#isNeeded(user))',
    wrong: 'while (false)',
  },
  {
    mistake: 'a device remembers only four ids',
    file: 'whatsapp/screen.ts',
    right: 'this.#ids.has(id)',
    wrong: '[...this.#ids].slice(-4).includes(id)',
  },
  {
    mistake: 'each attempt has a new id',
    file: 'whatsapp/link.ts',
    right: 'item: first.item',
    wrong:
      "item: attempt > 0 && 'id' in first.item ? { ...first.item, id: first.item.id + '/' + attempt } : first.item",
  },
  {
    mistake: 'a message is taken back after it was sent',
    file: 'whatsapp/device.ts',
    right: 'const isUntouched = ',
    wrong: 'const isUntouched = true || ',
  },
  {
    mistake: 'a forwarded message is removed before it was taken',
    file: 'whatsapp/shard-server.ts',
    right: 'relay.run(true',
    wrong: 'relay.run(false',
  },
  {
    mistake: 'the pair of servers is not recorded',
    file: 'parts/primary-backup-log.ts',
    right: 'yield* this.#log.lease.store(this.token, pair)',
    wrong: 'true',
  },
  {
    mistake: 'a shard is not told that a session has ended',
    file: 'whatsapp/session.ts',
    right: 'of this.#shard.servers',
    wrong: 'of []',
    invisible: 'The next delivery finds it gone.',
  },
];
