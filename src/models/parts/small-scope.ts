import { buildTopology, type PlannedOperation, type PlannedServer, type Topology } from 'capcheck/unstable/simulation';

const LATER_MICROS = 30_000;

/** An operation: its name and argument. */
export type Action = readonly [f: string, value: unknown];

/** Tells `everySmallWorld` how to build the topology and operations for a system. */
export interface SmallRules {
  /**
   * Creates a topology with `servers` servers. Each entry of `homes` adds a client next to the server with that index.
   */
  topologyOf(servers: number, homes: readonly number[]): Topology;
  /** Start time of the first operation. */
  readonly startMicros: number;
  /** Returns a write for the client with the given index. Each client must write a different value. */
  write(client: number): Action;
  /** Returns a read of the object that `write` changes. */
  read(): Action;
}

/** One small test input for exhaustive testing: a topology and the operations to run on it. */
export interface SmallWorld {
  readonly topology: Topology;
  readonly operations: readonly PlannedOperation[];
}

/**
 * Creates servers in separate zones of one region. Each entry of `homes` adds a client next to the server with that
 * index.
 */
export function smallTopology(servers: number, homes: readonly number[]): Topology {
  const row = Array.from({ length: servers }, (_, i): PlannedServer => {
    return { name: `n${i + 1}`, votes: true, rack: `r${i + 1}`, zone: `z${i + 1}`, region: 'local' };
  });
  return buildTopology(row, { homes: homes.map((home) => row[home]!) });
}

/**
 * Enumerates all ways in which several clients can perform one operation each. Each operation:
 * - is a write or a read, with at least one write overall
 * - comes from a client next to one of the first servers
 * - runs either concurrently with the previous operation or well after it
 *
 * Every client also performs a final read.
 */
export function everySmallWorld(servers: number, operations: number, rules: SmallRules): readonly SmallWorld[] {
  const homes = Math.min(servers, operations);
  // One digit for each operation encodes its kind, its server and its time.
  const ways = 2 * homes * 2;
  const worlds: SmallWorld[] = [];
  for (let code = 0; code < ways ** operations; code++) {
    const digits = Array.from({ length: operations }, (_, i) => Math.floor(code / ways ** i) % ways);
    const isLater = digits.map((digit) => digit % 2 === 1);
    const isWrite = digits.map((digit) => Math.floor(digit / 2) % 2 === 0);
    if (isLater[0] === true || !isWrite.includes(true)) continue;
    const topology = rules.topologyOf(
      servers,
      digits.map((digit) => Math.floor(digit / 4)),
    );
    worlds.push({ topology, operations: operationsOf(topology, isWrite, isLater, rules) });
  }
  return worlds;
}

function operationsOf(
  { clients }: Topology,
  isWrite: readonly boolean[],
  isLater: readonly boolean[],
  rules: SmallRules,
): readonly PlannedOperation[] {
  let thinkMicros = rules.startMicros;
  const chaos = clients.map(({ name: client }, id): PlannedOperation => {
    if (isLater[id] === true) thinkMicros += LATER_MICROS;
    const [f, value] = isWrite[id] === true ? rules.write(id) : rules.read();
    return { id, client, phase: 'chaos', thinkMicros, f, value };
  });
  const final = clients.map(({ name: client }, i): PlannedOperation => {
    const [f, value] = rules.read();
    return { id: clients.length + i, client, phase: 'final', thinkMicros: i * LATER_MICROS, f, value };
  });
  return [...chaos, ...final];
}
