import type { Outgoing, TransactionalProducer, TransactionEnd } from './producer.ts';
import { electClean, type ElectionRule } from './metadata.ts';
import { type ControllerProtocol, QUORUM_PROTOCOL } from './controller.ts';
import type { EpochEnd, PartitionLog } from './partition-log.ts';
import type { StampVerdict } from './producer-states.ts';
import type { PushImage } from './messages.ts';
import { claimFencing, type ClaimRule, newProducer } from './transaction-coordinator.ts';
import type { Variant } from '../system.ts';
import type { Task } from '../../simulation/task.ts';

/** The mechanisms that the claim depends on. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  /** The protocol by which metadata changes are decided and reach the brokers. */
  readonly controllerProtocol: ControllerProtocol;
  /** Elects the next leader of a partition. */
  readonly electLeader: ElectionRule;
  /** Whether a record is acknowledged by all in-sync replicas or by the leader alone. */
  readonly acks: 'all' | 'leader';
  /**
   * The least end offset at which a follower is in sync, given the leader's high watermark and the end of its log when its
   * epoch began.
   */
  inSyncFrom(highWatermark: number, startOffset: number): number;
  /** Whether a replica that the controller may have admitted must have a record before it is committed. */
  readonly isAdmissionAwaited: boolean;
  /** Number of records that a new follower keeps. */
  keptWhenFollowing(log: PartitionLog, highWatermark: number): number;
  /**
   * The point at which a follower's log diverges from the leader's, given its end offset and last epoch; undefined if
   * it does not.
   */
  divergence(log: PartitionLog, offset: number, lastEpoch: number): EpochEnd | undefined;
  /** Decides whether to follow the verdict on a record's sequence number. */
  heedStamp(verdict: StampVerdict): StampVerdict;
  /** Computes the new state when a transactional id is claimed, including the fencing of its previous holder. */
  readonly claimTransactionalId: ClaimRule;
  /** Commits a worker's output and its offset. */
  commitProcessed(
    producer: TransactionalProducer,
    output: readonly Outgoing[],
    progress: Outgoing,
    deadline: number,
  ): Task<TransactionEnd>;
}

/** The correct mechanisms. */
export const CORRECT: Mechanisms = {
  controllerProtocol: QUORUM_PROTOCOL,
  electLeader: electClean,
  acks: 'all',
  inSyncFrom: (highWatermark, startOffset) => Math.max(highWatermark, startOffset),
  isAdmissionAwaited: true,
  keptWhenFollowing: (log) => log.end,
  divergence(log, offset, lastEpoch) {
    const known = log.endOf(lastEpoch);
    return known.epoch === lastEpoch && known.end >= offset ? undefined : known;
  },
  heedStamp: (verdict) => verdict,
  claimTransactionalId: claimFencing,
  commitProcessed: (producer, output, progress, deadline) => producer.run([...output, progress], true, deadline),
};

interface KafkaVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const ZOOKEEPER_MICROS = 2_000;

/**
 * A protocol without controller epochs: a replaced controller continues to decide alone, and brokers accept any
 * metadata that they receive.
 */
const ZOOKEEPER_PROTOCOL: ControllerProtocol = {
  *decide(controller, command) {
    // ZooKeeper accepts the write from any controller with a session, even a replaced one.
    yield* controller.host.sleep(ZOOKEEPER_MICROS);
    controller.change(controller.host.now(), command);
    this.keepBrokersInformed(controller);
    return true;
  },
  receive(controller, image) {
    controller.metadata.adopt(image);
    controller.adopted();
  },
  keepBrokersInformed({ host, metadata, members }) {
    const message: PushImage = { kind: 'push-image', image: metadata.image() };
    for (const member of members) if (member !== host.name) host.send(member, message);
  },
};

const VARIANTS: readonly KafkaVariant[] = [
  {
    name: 'acks-one',
    mistake: 'A leader acknowledges a record as soon as its own log has it (acks=1).',
    anomaly: 'lost-write',
    guarantee: 'no-lost-record',
    preset: 'flapping',
    mechanisms: { acks: 'leader' },
  },
  {
    name: 'unclean-election',
    mistake:
      'When no in-sync replica is available, any replica may become leader (unclean.leader.election.enable=true).',
    anomaly: 'lost-write',
    guarantee: 'no-lost-record',
    preset: 'chaos-monkey',
    mechanisms: {
      electLeader: (state, isUsable) => CORRECT.electLeader(state, isUsable) ?? state.replicas.find(isUsable) ?? null,
    },
  },
  {
    name: 'truncates-to-high-watermark',
    mistake: 'A follower cuts its log at its own high watermark, and the leader never compares leader epochs.',
    anomaly: 'diverged-logs',
    guarantee: 'log-agreement',
    preset: 'everything',
    mechanisms: { keptWhenFollowing: (_log, highWatermark) => highWatermark, divergence: () => undefined },
  },
  {
    name: 'in-sync-from-high-watermark',
    mistake:
      'A follower counts as in sync once it has reached its leader’s high watermark, which lags behind after an election.',
    anomaly: 'incomplete replica: it may lead, and lacks acknowledged records',
    guarantee: 'minimum-in-sync',
    preset: 'everything',
    mechanisms: { inSyncFrom: (highWatermark) => highWatermark },
  },
  {
    name: 'admission-unawaited',
    mistake:
      'A leader commits records without a replica that the controller has just admitted to the in-sync replicas.',
    anomaly: 'incomplete replica: it may lead, and lacks acknowledged records',
    guarantee: 'minimum-in-sync',
    preset: 'everything',
    mechanisms: { isAdmissionAwaited: false },
  },
  {
    name: 'no-sequence-numbers',
    mistake: 'A leader appends every batch that it gets, also one that is sent again.',
    anomaly: 'duplicate',
    guarantee: 'no-duplicate-record',
    preset: 'conformity',
    mechanisms: { heedStamp: () => ({ is: 'next' }) },
  },
  {
    name: 'controller-without-epoch',
    mistake: 'A controller needs no majority and no epoch: brokers also obey one that has been replaced.',
    anomaly: 'diverged-logs: two controllers, two leaders',
    guarantee: 'log-agreement',
    preset: 'doctor',
    mechanisms: { controllerProtocol: ZOOKEEPER_PROTOCOL },
  },
  {
    name: 'offset-before-processing',
    mistake: 'A worker commits its offset before it has written the results.',
    anomaly: 'unprocessed: an order without a bill',
    guarantee: 'exactly-once-processing',
    preset: 'split-brain',
    mechanisms: {
      *commitProcessed(producer, output, progress, deadline) {
        const moved = yield* producer.run([progress], true, deadline);
        return moved.is === 'committed' ? yield* producer.run(output, true, deadline) : moved;
      },
    },
  },
  {
    name: 'no-producer-fencing',
    mistake: 'A producer that takes over a transactional id does not fence off the previous holder.',
    anomaly: 'processed-twice: a zombie commits beside its successor',
    guarantee: 'exactly-once-processing',
    preset: 'split-brain',
    mechanisms: { claimTransactionalId: (_known, freshId, name) => newProducer(freshId, name) },
  },
];

export const KAFKA_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
