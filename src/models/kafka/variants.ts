import type { Host, Message, Request, Task, VariantDefinition } from 'capcheck/unstable/simulation';
import type { Outgoing, TransactionalProducer } from './clients/producer.ts';
import { Worker } from './clients/worker.ts';
import { Broker } from './servers/broker.ts';
import type { Config } from './servers/config.ts';
import { Controller } from './servers/controller.ts';
import { Leadership } from './servers/leadership.ts';
import type { KafkaMessage } from './servers/messages.ts';
import { Metadata, type MetadataCommand, type MetadataImage, type PartitionState } from './servers/metadata.ts';
import { PartitionLog } from './servers/partition-log.ts';
import { ProducerStates, type StampVerdict } from './servers/producer-states.ts';
import { Replica } from './servers/replica.ts';
import { TransactionCoordinator, type TransactionState } from './servers/transaction-coordinator.ts';

interface PushImage extends Message<'push-image'> {
  readonly image: MetadataImage;
}

const ZOOKEEPER_MICROS = 2_000;

function pushImage({ host, metadata, members }: Controller): void {
  const image = { brokers: Object.fromEntries(metadata.brokers), partitions: Object.fromEntries(metadata.partitions) };
  for (const member of members)
    if (member !== host.name) (host as Host<KafkaMessage | PushImage>).send(member, { kind: 'push-image', image });
}

export const VARIANTS: readonly VariantDefinition<Partial<Config>>[] = [
  {
    name: 'acks-one',
    bug: 'A leader acknowledges a record as soon as its own log has it (acks=1).',
    anomaly: 'lost-write',
    guarantee: 'no-lost-record',
    preset: 'flapping',
    mechanisms: { acksAll: false },
  },
  {
    name: 'unclean-election',
    bug: 'When no in-sync replica is available, any replica may become leader (unclean.leader.election.enable=true).',
    anomaly: 'lost-write',
    guarantee: 'no-lost-record',
    preset: 'chaos-monkey',
    overrides: [
      class extends Metadata {
        protected override electLeader(state: PartitionState): string | null {
          return super.electLeader(state) ?? state.replicas.find((broker) => this.isUsable(broker)) ?? null;
        }
      },
    ],
  },
  {
    name: 'truncates-to-high-watermark',
    bug: 'A follower truncates its log to its own high watermark, and the leader never compares leader epochs.',
    anomaly: 'diverged-logs',
    guarantee: 'log-agreement',
    preset: 'partition+crash+power-loss+pause+failover-storm',
    overrides: [
      class extends Replica {
        protected override follow(leader: string, leaderEpoch: number): void {
          this.truncate(this.highWatermark);
          super.follow(leader, leaderEpoch);
        }
      },
      class extends PartitionLog {
        override findDivergence(): undefined {}
      },
    ],
  },
  {
    name: 'in-sync-from-high-watermark',
    bug: "A follower counts as in sync once it has reached its leader's high watermark, which lags after an election.",
    anomaly: 'incomplete replica: it can be elected although it lacks acknowledged records',
    guarantee: 'minimum-in-sync',
    preset: 'everything',
    overrides: [
      class extends Leadership {
        protected override hasCommitted(end: number, highWatermark: number): boolean {
          return end >= highWatermark;
        }
      },
    ],
  },
  {
    name: 'admission-unawaited',
    bug: 'A leader commits records without waiting for a replica that the controller has just added to the in-sync replicas.',
    anomaly: 'incomplete replica: it can be elected although it lacks acknowledged records',
    guarantee: 'minimum-in-sync',
    preset: 'partition+crash+power-loss+pause+failover-storm',
    overrides: [
      class extends Leadership {
        protected override maximalIsr(): readonly string[] {
          return this.state.isr;
        }
      },
    ],
  },
  {
    name: 'no-sequence-numbers',
    bug: 'A leader appends every batch that it receives, including retries.',
    anomaly: 'duplicate',
    guarantee: 'no-duplicate-record',
    preset: 'conformity',
    overrides: [
      class extends ProducerStates {
        override evaluate(): StampVerdict {
          return { is: 'next' };
        }
      },
    ],
  },
  {
    name: 'controller-without-epoch',
    bug: 'A controller needs neither a majority nor an epoch, so brokers also obey a controller that has been replaced.',
    anomaly: 'diverged-logs: two controllers, two leaders',
    guarantee: 'log-agreement',
    preset: 'doctor',
    overrides: [
      class extends Controller {
        override *decide(command: MetadataCommand): Task<boolean> {
          if (!this.isActive) return false;
          // ZooKeeper accepts the write from any controller with a session, even a replaced one.
          yield* this.host.sleep(ZOOKEEPER_MICROS);
          this.change(this.host.now(), command);
          pushImage(this);
          return true;
        }
        protected override fenceSilent(): void {
          super.fenceSilent();
          pushImage(this);
        }
      },
      class extends Broker {
        override receive(request: Request<KafkaMessage | PushImage>): void {
          if (request.kind !== 'push-image') return super.receive(request);
          this.metadata.adopt(request.message.image);
          this.metadataChanged();
        }
      },
    ],
  },
  {
    name: 'offset-before-processing',
    bug: 'A worker commits its offset before it has written the results.',
    anomaly: 'unprocessed: an order without a bill',
    guarantee: 'exactly-once-processing',
    preset: 'split-brain',
    overrides: [
      class extends Worker {
        protected override *commitOutput(
          producer: TransactionalProducer,
          output: readonly Outgoing[],
          progress: Outgoing,
          deadline: number,
        ) {
          const moved = yield* producer.run([progress], true, deadline);
          return moved.is === 'committed' ? yield* producer.run(output, true, deadline) : moved;
        }
      },
    ],
  },
  {
    name: 'no-producer-fencing',
    bug: 'A producer that takes over a transactional id does not fence off the previous holder.',
    anomaly: 'processed-twice: a zombie commits alongside its successor',
    guarantee: 'exactly-once-processing',
    preset: 'split-brain',
    overrides: [
      class extends TransactionCoordinator {
        protected override claim(transactionalId: string): TransactionState {
          return super.claim(transactionalId, undefined);
        }
      },
    ],
  },
  {
    name: 'lagging-follower-stays',
    bug: 'A leader never removes a lagging follower from the in-sync replicas, so one broken link blocks every send.',
    anomaly: 'majority-unavailable',
    guarantee: 'majority-serves',
    preset: 'bad-link',
    overrides: [
      class extends Leadership {
        protected override isInSync(broker: string, highWatermark: number): boolean {
          return this.state.isr.includes(broker) || super.isInSync(broker, highWatermark);
        }
      },
    ],
  },
];
