import type { Variant } from '../system.ts';
import type { SupervisorOptions } from './supervisor.ts';
import type { Host } from '../../simulation/host.ts';

/** The mechanisms that deliver a message exactly once. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  /** Whether a good-bye ends only the session that it names. */
  readonly isByeMatched: boolean;
  /** Generator of message ids. */
  readonly messageIds: (host: Host) => MessageIds;
  /** The moment at which a session acknowledges a message to the device. */
  readonly acceptedWhen: 'stored' | 'received';
  /** Whether a change is committed only once the standby has it on disk. */
  readonly isBackupSynchronous: boolean;
  /** Whether a shard checks a user's connection after it queues an item, or before, which is a race. */
  readonly registryIsAsked: 'after-queueing' | 'before-queueing';
  /** Whether a crashing session ends all others. */
  readonly sessionStrategy: SupervisorOptions['strategy'];
  /** Whether only committed items are delivered. */
  readonly isDeliveryCommitted: boolean;
  /** The moment at which a message is removed from its recipient's queue. */
  readonly dequeuedWhen: 'acknowledged' | 'handed-over';
  /** The moment at which a receipt is removed from the queue of its recipient. */
  readonly receiptDequeuedWhen: 'acknowledged' | 'handed-over';
  /** The moment at which a session reports to the shard that the device has an item. */
  readonly acknowledgedWhen: 'shown' | 'written-to-socket';
  /** Whether a device ignores messages that it has already displayed. */
  readonly isDeviceDeduplicating: boolean;
}

/** Generates message ids, which must be unique among all devices. */
export interface MessageIds {
  next(): string;
}

const CORRECT: Mechanisms = {
  isByeMatched: true,
  messageIds: countedIds,
  acceptedWhen: 'stored',
  isBackupSynchronous: true,
  registryIsAsked: 'after-queueing',
  sessionStrategy: 'one-for-one',
  isDeliveryCommitted: true,
  dequeuedWhen: 'acknowledged',
  receiptDequeuedWhen: 'acknowledged',
  acknowledgedWhen: 'shown',
  isDeviceDeduplicating: true,
};

/** Ids from the device's name and a counter. */
function countedIds(host: Host): MessageIds {
  let made = 0;
  return { next: () => `${host.name}.${++made}` };
}

interface WhatsappVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly WhatsappVariant[] = [
  {
    name: 'colliding-ids',
    mistake: 'The id of a message is the time in milliseconds and four random digits.',
    anomaly: 'lost message: its recipient takes it for one that he has',
    guarantee: 'no-lost-message',
    preset: 'none',
    mechanisms: { messageIds: timedIds },
  },
  {
    name: 'delivered-when-written',
    mistake: 'A message counts as delivered when it was written to the socket.',
    anomaly: 'lost message: what the device never got is taken out of its queue',
    guarantee: 'no-lost-message',
    preset: 'none',
    mechanisms: { acknowledgedWhen: 'written-to-socket' },
  },
  {
    name: 'resend-without-dedupe',
    mistake: 'A message that is sent again, because its acknowledgement was lost, is shown again.',
    anomaly: 'duplicate: a message whose acknowledgement was lost is shown twice',
    guarantee: 'no-duplicate-message',
    preset: 'everything',
    mechanisms: { isDeviceDeduplicating: false },
  },
  {
    name: 'acknowledged-before-stored',
    mistake: 'A chat server gives the first tick before the message is stored.',
    anomaly: 'lost message: its shard could not be reached, or the server went down',
    guarantee: 'no-lost-message',
    preset: 'chaos-monkey',
    mechanisms: { acceptedWhen: 'received' },
  },
  {
    name: 'looked-up-before-queueing',
    mistake:
      'A server looks up whether the recipient is connected before it queues the message, and not again afterwards.',
    anomaly: 'stuck message: he connected in between, and nobody tells his session',
    guarantee: 'no-stuck-message',
    preset: 'none',
    mechanisms: { registryIsAsked: 'before-queueing' },
  },
  {
    name: 'sessions-share-fate',
    mistake: 'The supervisor of sessions restarts all of them when one crashes.',
    anomaly: 'disturbed session: a malformed frame of one device disturbs the others',
    guarantee: 'session-isolation',
    preset: 'none',
    mechanisms: { sessionStrategy: 'one-for-all' },
  },
  {
    name: 'delivered-before-committed',
    mistake: 'A message is delivered as soon as the primary has it, before it is committed.',
    anomaly: 'lost message: a fail-over forgets the delivered one, and the next gets its sequence number',
    guarantee: 'no-lost-message',
    preset: 'flapping',
    mechanisms: { isDeliveryCommitted: false },
  },
  {
    name: 'drained-before-acknowledged',
    mistake: 'Messages are deleted from their queue when they are sent to the device, before it has acknowledged them.',
    anomaly: 'lost message: the device was gone before it had them all',
    guarantee: 'no-lost-message',
    preset: 'none',
    mechanisms: { dequeuedWhen: 'handed-over', receiptDequeuedWhen: 'handed-over' },
  },
  {
    name: 'receipts-drained-early',
    mistake: 'A receipt is deleted from its queue when it is sent to the device, before it has acknowledged it.',
    anomaly: 'missing tick: the device was gone before it had the receipt, and nobody sends it again',
    guarantee: 'truthful-ticks',
    preset: 'none',
    mechanisms: { receiptDequeuedWhen: 'handed-over' },
  },
  {
    name: 'asynchronous-backup',
    mistake: 'A message is acknowledged before the backup has it.',
    anomaly: 'lost message: a fail-over forgets what was acknowledged',
    guarantee: 'no-lost-message',
    preset: 'flapping',
    mechanisms: { isBackupSynchronous: false },
  },
  {
    name: 'late-good-bye',
    mistake: 'A good-bye closes whatever session its user has, also one that was opened after it was sent.',
    anomaly: 'a device loses its new connection',
    guarantee: 'session-isolation',
    preset: 'everything',
    mechanisms: { isByeMatched: false },
  },
];

export const WHATSAPP_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}

const RANDOM_NUMBERS = 10_000;

/** Ids from the time in milliseconds and four random digits. */
function timedIds(host: Host): MessageIds {
  return {
    next() {
      const digits = String(host.randomBelow(RANDOM_NUMBERS)).padStart(4, '0');
      return `${Math.floor(host.now() / 1000)}${digits}`;
    },
  };
}
