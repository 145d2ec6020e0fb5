import type { Bug } from './bug.ts';

export const KAFKA: readonly Bug[] = [
  {
    bug: 'only end offsets are compared after an election, not their epochs (KIP-279)',
    file: 'kafka/servers/partition-log.ts',
    right: 'known.epoch === lastEpoch && ',
    wrong: '',
  },
  {
    bug: "a follower is in sync before it has reached the start of the leader's epoch (KAFKA-7128)",
    variant: 'in-sync-from-high-watermark',
  },
  {
    bug: 'a leader commits without a replica that the controller has admitted (KIP-497)',
    variant: 'admission-unawaited',
  },
  {
    bug: 'replicas stay eligible as leaders when enough others are in sync again (KIP-966)',
    file: 'kafka/servers/metadata.ts',
    right: 'isr, eligible: [], ',
    wrong: 'isr, ',
  },
  {
    bug: 'the high watermark moves below the minimum of in-sync replicas (KIP-966)',
    file: 'kafka/servers/leadership.ts',
    right: 'if (!this.hasEnoughInsyncReplicas()) return present;',
    wrong: '',
  },
  {
    bug: 'a restart after a power loss counts as a clean one (KIP-966)',
    file: 'kafka/servers/metadata.ts',
    right: 'withoutMemoryOf(state, broker, ',
    wrong: "withIsr(state, state.isr.filter((member) => member !== broker), 'clean', ",
  },
  {
    bug: 'a transaction writes after its marker (KIP-890)',
    file: 'kafka/servers/producer-states.ts',
    right: "{ is: 'fenced' };",
    wrong: "{ is: epoch === state.epoch - 1 ? 'next' : 'fenced' };",
  },
  {
    bug: 'a sequence number is used again after a timeout',
    file: 'kafka/clients/producer.ts',
    right: "if (answer.status === 'unsure') this.#id = undefined;",
    wrong: '',
  },
  {
    bug: 'consumers read records of open transactions',
    file: 'kafka/servers/leader-requests.ts',
    right: 'Math.min(lastStableOffset,',
    wrong: 'Math.min(highWatermark,',
  },
  {
    bug: 'a transaction is complete before its markers',
    file: 'kafka/servers/transaction-coordinator.ts',
    right: 'const done of pending',
    wrong: 'const done of []',
  },
  {
    bug: 'a coordinator loads only what is below the high watermark',
    file: 'kafka/servers/coordinator-state.ts',
    right: 'if (!(yield* this.write(null)) || this.replica.leadership !== leadership) return false;',
    wrong: 'this.restore(this.replica.log.slice(0, this.replica.highWatermark)); this.#loadedUnder = leadership;',
  },
  {
    bug: 'offsets are returned while a transaction changes them (KIP-447)',
    file: 'kafka/servers/group-coordinator.ts',
    right: 'if (i >= stable)',
    wrong: 'if (i >= stable) continue; if (false)',
  },
  {
    bug: 'the commit of a transaction that has timed out is taken for a retry',
    set: 'recovery',
    file: 'kafka/servers/transaction-coordinator.ts',
    right: ' && state.wasCommitted === isCommit',
    wrong: '',
  },
];
