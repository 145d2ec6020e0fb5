import { buildTopology, type PlannedOperation, type PlannedServer, type Topology } from 'capcheck/unstable/simulation';

const LATER_MICROS = 30_000;

/** An operation: its name and argument. */
export type Action = readonly [f: string, value: unknown];

/** Parameters of the enumerated small worlds. */
export interface SmallRules {
  /**
   * Creates this number of servers, and for each entry of `homes` a client that is local to the server with that
   * number, from 0.
   */
  topologyOf(servers: number, homes: readonly number[]): Topology;
  /** Start time of the first operation. */
  readonly startMicros: number;
  /** A write by the client with this number, from 0. Its value is unique. */
  write(client: number): Action;
  /** A read of the written object. */
  read(): Action;
}

/** One of the enumerated worlds. */
export interface SmallWorld {
  readonly topology: Topology;
  readonly operations: readonly PlannedOperation[];
}

/**
 * Creates servers in separate zones of one region, and for each entry of `homes` a client that is local to the server
 * with that number.
 */
export function smallTopology(servers: number, homes: readonly number[]): Topology {
  const row = Array.from({ length: servers }, (_, i): PlannedServer => {
    return { name: `n${i + 1}`, votes: true, rack: `r${i + 1}`, zone: `z${i + 1}`, region: 'local' };
  });
  return buildTopology(row, { homes: homes.map((home) => row[home]!) });
}

/**
 * Enumerates all ways in which several clients perform one operation each: a write or a read, local to one of the first
 * servers, and concurrent with the previous operation or well after it. At least one operation is a write. At the end,
 * each client reads.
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
