import { Admission } from './admission.ts';
import { CLOCK_ERROR_MICROS, DELETED_WITHIN_MICROS, OBJECTIVE } from './config.ts';
import { HostAgent } from './host-agent.ts';
import type { DynamodbMessage } from './messages.ts';
import { MetadataNode } from './metadata-service.ts';
import { FIRST_RANGES, indexedKeyOf, isInLedger, PARTITIONS } from './partition-map.ts';
import { PartitionReplica, type Regions, type StorageOptions } from './partition-replica.ts';
import { RequestRouter } from './request-router.ts';
import { LocalCopy } from './table.ts';
import type { LogMessage } from '../parts/replicated-log/messages.ts';
import type { ReplicatedLog } from '../parts/replicated-log/replicated-log.ts';
import type { Host } from '../../simulation/host.ts';
import type { Program } from '../../simulation/node.ts';
import type { Request } from '../../simulation/request.ts';

/**
 * A machine in one zone: a request router, a replica of every partition of its region, and a node of the metadata
 * service. The first machine of a region is also its global admission control.
 */
export class DynamodbServer implements Program {
  readonly #host: Host;
  readonly #regions: Regions;
  readonly #replicas: ReadonlyMap<string, PartitionReplica>;
  /** The logs of the replicas, by group. */
  readonly #logs: ReadonlyMap<string, ReplicatedLog>;
  readonly #copy: LocalCopy;
  readonly #router: RequestRouter;
  readonly #metadata: MetadataNode;
  readonly #agent: HostAgent;
  readonly #capacity: object;
  readonly #admission: Admission;
  #askedAt: number;

  constructor(host: Host, settings: Omit<StorageOptions, 'idleMicros'>) {
    const { regions, mechanisms, writesPerSecond, partitionWritesPerSecond } = settings;
    this.#host = host;
    this.#regions = regions;
    this.#askedAt = host.now();
    this.#copy = new LocalCopy(host);
    this.#metadata = new MetadataNode(host);
    this.#agent = new HostAgent(host);
    this.#capacity = { writesPerSecond, partitionWritesPerSecond, partitionsFrom: FIRST_RANGES.map(({ low }) => low) };
    this.#admission = new Admission(host, writesPerSecond, 'dynamodb: a write is throttled');
    const options = { ...settings, idleMicros: () => this.#host.now() - this.#askedAt };
    this.#replicas = new Map(PARTITIONS.map((name) => [name, new PartitionReplica(host, name, this.#copy, options)]));
    this.#logs = new Map([...this.#replicas.values()].map(({ log }) => [log.options.group, log]));
    this.#router = new RequestRouter(host, regions[host.region] ?? [], this.#copy, mechanisms);
  }

  start(): void {
    if (this.#host.restarts === 0) {
      this.#host.observe('capacity', this.#capacity);
      this.#host.observe('objective', OBJECTIVE);
      const expiry = { clockErrorMicros: CLOCK_ERROR_MICROS, deletedWithinMicros: DELETED_WITHIN_MICROS };
      this.#host.observe('time-to-live', expiry);
    }
    this.#agent.start();
    this.#router.start();
    for (const { log } of this.#replicas.values()) log.start();
  }

  receive(request: Request): void {
    const message = request.message as DynamodbMessage | LogMessage;
    switch (message.kind) {
      case 'publish':
        this.#metadata.map.learn(message.ranges);
        return;
      case 'locate':
        return this.#metadata.receive(request);
      case 'admit':
        // After a pause, requests wait here whose writes were done without an answer. They must not use up the capacity.
        if (this.#host.now() < message.expiresAt) request.reply(this.#admission.admits(message.id));
        return;
      case 'item':
        if (!this.#agent.isLeased) return;
        this.#wake();
        return this.#router.receive(request);
      case 'replicate':
        this.#wake();
        return this.#router.receive(request);
      case 'storage':
      case 'adopt':
        this.#wake();
        return this.#replicaOf(message.partition).receive(request);
      default:
        return this.#logs.get(message.group)?.receive(request);
    }
  }

  isPrimary(): boolean {
    return [...this.#replicas.values()].some(({ log }) => log.leadership !== undefined);
  }

  /** Reports the items. Every server of every region owns every item. */
  report(): void {
    const owners = Object.values(this.#regions).flat();
    const items = [...this.#copy.items].filter(([key]) => indexedKeyOf(key) === undefined && !isInLedger(key));
    const keys = items.map(([key, { value, stamp }]) => {
      return [key, { owners, siblings: [value], clock: `${stamp.at}@${stamp.region}` }] as const;
    });
    this.#host.observe('replica-state', { keys: Object.fromEntries(keys) });
  }

  #replicaOf(partition: string): PartitionReplica {
    const replica = this.#replicas.get(partition);
    if (replica === undefined) throw new RangeError(`${this.#host.name} has no partition ${partition}`);
    return replica;
  }

  /** Records a request. Leaders without work send heartbeats rarely. */
  #wake(): void {
    this.#askedAt = this.#host.now();
    for (const { log } of this.#replicas.values()) log.wanted.notify();
  }
}
