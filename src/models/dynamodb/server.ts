import type { ReplicatedLog } from 'capcheck/parts';
import type { Host, Program, Request } from 'capcheck/simulation';
import { Admission } from './admission.ts';
import type { Regions } from './config.ts';
import { HostAgent } from './host-agent.ts';
import type { DynamodbMessage, ServerMessage } from './messages.ts';
import { MetadataNode } from './metadata-service.ts';
import { FIRST_RANGES, indexedKeyOf, isInLedger, PARTITIONS } from './partition-map.ts';
import { PartitionReplica, type StorageOptions } from './partition-replica.ts';
import { RequestRouter } from './request-router.ts';
import { LocalCopy } from './table.ts';

/**
 * A machine in one zone: a request router, a replica of every partition of its region, and a node of the metadata
 * service. The first machine of a region is also its global admission control.
 */
export class DynamodbServer implements Program {
  readonly #host: Host<DynamodbMessage>;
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
  #lastRequestAt: number;

  constructor(host: Host<DynamodbMessage>, settings: Omit<StorageOptions, 'idleMicros'>) {
    const { regions, mechanisms, writesPerSecond, partitionWritesPerSecond } = settings;
    this.#host = host;
    this.#regions = regions;
    this.#lastRequestAt = host.now();
    this.#copy = new LocalCopy(host);
    this.#metadata = new MetadataNode(host);
    this.#agent = new HostAgent(host);
    this.#capacity = { writesPerSecond, partitionWritesPerSecond, partitionsFrom: FIRST_RANGES.map(({ low }) => low) };
    this.#admission = new Admission(host, writesPerSecond, 'dynamodb: a write is throttled');
    const options = { ...settings, idleMicros: () => this.#host.now() - this.#lastRequestAt };
    this.#replicas = new Map(PARTITIONS.map((name) => [name, new PartitionReplica(host, name, this.#copy, options)]));
    this.#logs = new Map([...this.#replicas.values()].map(({ log }) => [log.options.group, log]));
    this.#router = new RequestRouter(host, regions[host.region] ?? [], this.#copy, mechanisms);
  }

  start(): void {
    if (this.#host.restarts === 0) this.#host.observe('capacity', this.#capacity);
    this.#agent.start();
    this.#router.start();
    for (const { log } of this.#replicas.values()) log.start();
  }

  receive(request: Request<ServerMessage>): void {
    const { kind, message } = request;
    switch (kind) {
      case 'publish':
        this.#metadata.map.learn(message.ranges);
        return;
      case 'locate':
        return this.#metadata.receive(request);
      case 'admit':
        // After a pause, the queue holds requests whose writes were already applied. They must not consume capacity.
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
    this.#lastRequestAt = this.#host.now();
    for (const { log } of this.#replicas.values()) log.wanted.notify();
  }
}
