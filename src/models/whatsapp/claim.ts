import { type Claim, drainedQueues, LEASE_DISJOINTNESS, type Limitation, LIVENESS } from 'capcheck/unstable/checkers';
import { EVERYDAY_FAULTS } from 'capcheck/unstable/simulation';
import { connectionLimits } from './checks/connection-limits.ts';
import {
  MESSAGE_ORDER,
  NO_DUPLICATE_MESSAGE,
  NO_MISDELIVERY,
  NO_PHANTOM_MESSAGE,
} from './checks/exactly-once-messages.ts';
import { NO_LOST_MESSAGE, UNIQUE_MESSAGE_IDS } from './checks/message-delivery.ts';
import { SESSION_ISOLATION } from './checks/session-isolation.ts';
import { TRUTHFUL_TICKS } from './checks/truthful-ticks.ts';
import { UNREAD_MESSAGES } from './checks/unread-messages.ts';
import { VOCABULARY } from './operations.ts';

const FULL_SERVERS: Limitation = {
  description: 'a device cannot send while the chat server that it tries to move to is full',
  source: 'R. Reed, "Scaling to Millions of Simultaneous Connections", Erlang Factory 2012',
  covers: ({ invoke, completion }, { history }) =>
    history.observations('no-room').some(({ index, value }) => {
      const isOwn = (value as { user: string }).user === (invoke.value as { from: string }).from;
      return isOwn && invoke.index < index && index < (completion?.index ?? Infinity);
    }),
};

export const CLAIM: Claim = {
  cap: 'CP',
  scope: "Sends, within the sender's region. Between regions, messages wait in queues.",
  doesNotApply: {
    linearizability: 'no values that clients overwrite',
    'external-consistency': 'no transactions',
    'exactly-once-charging': 'no payments',
    convergence: 'all copies follow one primary',
  },
  statement:
    "A message that has its first tick is shown to its recipient exactly once, after its sender's earlier " +
    "messages in that chat. The second tick appears only after the recipient's device has the message. A user " +
    'who cannot reach a majority of their shard gets no tick. Regions are linked by store-and-forward.',
  caveats: [
    'this model is stronger than the real WhatsApp, whose replicas are asynchronous and keep running in a partition',
  ],
  ...VOCABULARY,
  guarantees: [
    NO_LOST_MESSAGE,
    NO_DUPLICATE_MESSAGE,
    NO_MISDELIVERY,
    NO_PHANTOM_MESSAGE,
    MESSAGE_ORDER,
    TRUTHFUL_TICKS,
    UNREAD_MESSAGES,
    UNIQUE_MESSAGE_IDS,
    { ...drainedQueues({ observation: 'backlog' }), name: 'no-stuck-message' },
    SESSION_ISOLATION,
    connectionLimits({ burst: 3 }),
    LEASE_DISJOINTNESS,
    LIVENESS,
  ],
  failoverMicros: 3_000_000,
  limitations: ['slow-leader', FULL_SERVERS],
  tradeoffs: [],
  faultModel: {
    faults: [...EVERYDAY_FAULTS, 'slow-dependency'],
    clockOffsetMicros: 3_000,
    clockDriftPpm: 80,
    disksLost: 0,
    settleMicros: 0,
    hasPermanentFaults: true,
  },
  outsideFaultModel: [
    {
      name: 'shard-disks-lost',
      description: 'The disks of all servers in all shards are lost at once.',
      breaks: 'no-lost-message',
      kind: 'disk-loss',
      amount: 9,
    },
  ],
  /**
   * Maximum time from the last fault, or from the return of a device, until all queues are empty: dead sessions time
   * out, devices reconnect, outboxes and relays drain.
   */
  recoveryMicros: 12_000_000,
};
