/** A record in the controllers' log. */
export type MetadataCommand =
  /**
   * A broker has started. A restarted broker may have lost unsynced records, so it is removed from every in-sync set.
   */
  | { readonly type: 'register'; readonly broker: string; readonly incarnation: number }
  /** `fence`: a broker's session has expired. `unfence`: the broker is sending heartbeats again. */
  | { readonly type: 'fence' | 'unfence'; readonly broker: string; readonly epoch: number }
  /** A leader changes the in-sync set. Each replica is listed with the broker epoch in which it caught up. */
  | {
      readonly type: 'alter-isr';
      readonly partition: string;
      readonly leaderEpoch: number;
      readonly version: number;
      readonly isr: readonly InsyncReplica[];
    }
  /** Moves the leadership of a partition. */
  | { readonly type: 'elect'; readonly partition: string; readonly version: number; readonly leader: string }
  /** Assigns a producer id: the number of this command's slot. */
  | { readonly type: 'producer-id'; readonly request: string };

export interface InsyncReplica {
  readonly broker: string;
  readonly epoch: number;
}

/** Metadata of a partition. Plain data. */
export interface PartitionState {
  /** All replicas; the first is the preferred leader. */
  readonly replicas: readonly string[];
  readonly leader: string | null;
  /** Number of leaders so far. Every record contains the epoch of the leader that wrote it. */
  readonly leaderEpoch: number;
  /** Increases with every change. A requested change is ignored unless it specifies the current version. */
  readonly version: number;
  /** In-sync replicas: each has every committed record. */
  readonly isr: readonly string[];
  /**
   * Replicas that left the in-sync set when it became too small to commit anything. They still have every committed
   * record.
   */
  readonly eligible: readonly string[];
  /** Replicas that would be `eligible` but have restarted, and so may have lost records that were only in memory. */
  readonly uncertain: readonly string[];
}

/**
 * Returns the state with a new in-sync set. If the set falls below the minimum, the replicas that left remain
 * candidates for leader (KIP-966).
 */
function withIsr(
  state: PartitionState,
  isr: readonly string[],
  leaving: 'clean' | 'unclean',
  minInsyncReplicas: number,
): PartitionState {
  if (isr.length >= minInsyncReplicas) return { ...state, isr, eligible: [], uncertain: [] };
  const left = state.isr.filter((broker) => !isr.includes(broker));
  const isOutside = (broker: string): boolean => !isr.includes(broker);
  const others = { eligible: state.eligible.filter(isOutside), uncertain: state.uncertain.filter(isOutside) };
  if (leaving === 'clean') return { ...state, isr, ...others, eligible: [...others.eligible, ...left] };
  return { ...state, isr, ...others, uncertain: [...others.uncertain, ...left] };
}

/** Returns the partition's state after `broker` restarts and possibly loses its unsynced records. */
function withoutMemoryOf(state: PartitionState, broker: string, minInsyncReplicas: number): PartitionState {
  const isr = state.isr.filter((member) => member !== broker);
  const changed = withIsr(state, isr, 'unclean', minInsyncReplicas);
  if (!changed.eligible.includes(broker)) return changed;
  const eligible = changed.eligible.filter((member) => member !== broker);
  return { ...changed, eligible, uncertain: [...changed.uncertain, broker] };
}

/** Metadata of a broker. Plain data. */
interface BrokerState {
  /** Restart count of the registered process. */
  readonly incarnation: number;
  /**
   * The broker epoch, which changes with every registration. Replication progress from earlier epochs does not count
   * (KIP-903).
   */
  readonly epoch: number;
  /** A fenced broker can neither lead a partition nor join an in-sync set. */
  readonly isFenced: boolean;
}

/** The metadata as plain data. */
export interface MetadataImage {
  readonly brokers: Readonly<Record<string, BrokerState>>;
  readonly partitions: Readonly<Record<string, PartitionState>>;
}

/**
 * The replicated state machine of the controllers: every controller and broker applies the same records in the same order
 * (KRaft, with eligible leader replicas: KIP-500, KIP-903, KIP-966).
 */
export class Metadata {
  readonly #minInsyncReplicas: number;
  readonly #brokers = new Map<string, BrokerState>();
  readonly #partitions = new Map<string, PartitionState>();
  readonly #producerIds = new Map<string, number>();

  constructor(image: MetadataImage, minInsyncReplicas: number) {
    this.#minInsyncReplicas = minInsyncReplicas;
    this.adopt(image);
  }

  /** Loads a snapshot. */
  adopt(image: MetadataImage): void {
    for (const [name, state] of Object.entries(image.brokers)) this.#brokers.set(name, state);
    for (const [name, state] of Object.entries(image.partitions)) this.#partitions.set(name, state);
  }

  broker(name: string): BrokerState | undefined {
    return this.#brokers.get(name);
  }

  get brokers(): ReadonlyMap<string, BrokerState> {
    return this.#brokers;
  }

  /** @throws RangeError if there is no such partition */
  partition(name: string): PartitionState {
    const state = this.#partitions.get(name);
    if (state === undefined) throw new RangeError(`unknown partition ${name}`);
    return state;
  }

  get partitions(): ReadonlyMap<string, PartitionState> {
    return this.#partitions;
  }

  /** The producer id that was assigned to a request. */
  producerIdFor(request: string): number | undefined {
    return this.#producerIds.get(request);
  }

  isUsable(broker: string): boolean {
    return this.#brokers.get(broker)?.isFenced === false;
  }

  apply(slot: number, command: MetadataCommand): void {
    switch (command.type) {
      case 'register':
        return this.#register(slot, command.broker, command.incarnation);
      case 'fence':
        return this.#fence(command.broker, command.epoch);
      case 'unfence':
        return this.#unfence(command.broker, command.epoch);
      case 'alter-isr':
        return this.#alterIsr(command);
      case 'elect':
        return this.#elect(command);
      case 'producer-id':
        if (!this.#producerIds.has(command.request)) this.#producerIds.set(command.request, slot);
    }
  }

  /**
   * Registers a broker. A restarted broker leaves all in-sync sets, but a brand-new broker stays because it had no
   * records to lose.
   */
  #register(slot: number, broker: string, incarnation: number): void {
    const known = this.#brokers.get(broker);
    if (known !== undefined && known.incarnation >= incarnation) return;
    this.#brokers.set(broker, { incarnation, epoch: slot, isFenced: false });
    this.#changeAll((state) => (known === undefined ? state : withoutMemoryOf(state, broker, this.#minInsyncReplicas)));
  }

  #fence(broker: string, epoch: number): void {
    const known = this.#brokers.get(broker);
    if (known?.epoch !== epoch || known.isFenced) return;
    this.#brokers.set(broker, { ...known, isFenced: true });
    this.#changeAll((state) => {
      if (!state.isr.includes(broker)) return state;
      const isr = state.isr.filter((member) => member !== broker);
      return withIsr(state, isr, 'clean', this.#minInsyncReplicas);
    });
  }

  #unfence(broker: string, epoch: number): void {
    const known = this.#brokers.get(broker);
    if (known?.epoch !== epoch) return;
    this.#brokers.set(broker, { ...known, isFenced: false });
    this.#changeAll((state) => state);
  }

  #alterIsr({ partition, leaderEpoch, version, isr }: MetadataCommand & { type: 'alter-isr' }): void {
    const state = this.partition(partition);
    if (state.leaderEpoch !== leaderEpoch || state.version !== version) return;
    const isCurrent = isr.every(({ broker, epoch }) => this.isUsable(broker) && this.broker(broker)?.epoch === epoch);
    if (!isCurrent) return;
    const members = isr.map(({ broker }) => broker);
    this.#change(partition, withIsr(state, members, 'clean', this.#minInsyncReplicas));
  }

  /**
   * Makes a replica the leader. An in-sync replica can always be elected. A restarted (`uncertain`) replica can be
   * elected only as a last resort, after the controller has compared the logs.
   */
  #elect({ partition, version, leader }: MetadataCommand & { type: 'elect' }): void {
    const state = this.partition(partition);
    if (state.version !== version || !this.isUsable(leader)) return;
    if (state.isr.includes(leader)) return this.#change(partition, state, leader);
    if (state.isr.length + state.eligible.length > 0 || !state.uncertain.includes(leader)) return;
    this.#change(partition, state, leader);
  }

  #changeAll(change: (state: PartitionState) => PartitionState): void {
    for (const [name, state] of this.#partitions) this.#change(name, change(state));
  }

  /**
   * Stores a partition's new state. Also changes the leader if `wanted` is set or the current leader can't continue.
   */
  #change(name: string, changed: PartitionState, wanted?: string): void {
    const before = this.partition(name);
    const { leader: present } = changed;
    const canStay = present !== null && changed.isr.includes(present) && this.isUsable(present);
    const leader = wanted ?? (canStay ? present : this.electLeader(changed));
    const isSame = leader === present;
    if (isSame && changed === before) return;
    const isr = leader === null || changed.isr.includes(leader) ? changed.isr : [...changed.isr, leader];
    const isOutside = (broker: string): boolean => broker !== leader;
    this.#partitions.set(name, {
      ...changed,
      leader,
      leaderEpoch: isSame ? before.leaderEpoch : before.leaderEpoch + 1,
      version: before.version + 1,
      isr,
      eligible: changed.eligible.filter(isOutside),
      uncertain: changed.uncertain.filter(isOutside),
    });
  }

  /** Elects the first usable in-sync replica, or else the first usable eligible one. */
  protected electLeader({ replicas, isr, eligible }: PartitionState): string | null {
    const usable = replicas.filter((broker) => this.isUsable(broker));
    return usable.find((broker) => isr.includes(broker)) ?? usable.find((broker) => eligible.includes(broker)) ?? null;
  }
}
