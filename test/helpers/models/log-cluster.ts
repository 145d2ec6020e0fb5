import { BROKEN_INVARIANT } from '../../../src/history/observations.ts';
import type { LogMessage } from '../../../src/models/parts/replicated-log/messages.ts';
import type { LogOwner } from '../../../src/models/parts/replicated-log/options.ts';
import { ReplicatedLog } from '../../../src/models/parts/replicated-log/replicated-log.ts';
import type { IntervalClock } from '../../../src/models/parts/true-time.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import { Nemesis } from '../../../src/nemesis/nemesis.ts';
import type { Host } from '../../../src/simulation/host.ts';
import type { Program } from '../../../src/simulation/node.ts';
import type { Message, Request } from '../../../src/simulation/request.ts';
import { Simulation } from '../../../src/simulation/simulation.ts';
import type { Task } from '../../../src/simulation/task.ts';
import { topologyOf } from '../topology.ts';

interface LogClusterOptions {
  readonly seed?: number;
  readonly servers?: number;
  readonly faults?: readonly Fault[];
  /** How long a leader waits between two commands. */
  readonly thinkMicros?: number;
  /** Whether leaders propose only the commands that the test supplies. */
  readonly isScripted?: boolean;
  /** After how many commands a snapshot takes their place. */
  readonly snapshotEvery?: number;
  /** Whether only three servers vote, and leaders now and then hand the log to any three. */
  readonly isMoving?: boolean;
  /** Lets the group quiesce. */
  readonly nextWorkAt?: () => number;
}

/** How wrong each server's clock may be, and at most is. */
const UNCERTAINTY_MICROS = 4_000;
const LEASE_MICROS = 600_000;

/** Servers s1 … that replicate one log. The leader proposes unique commands sequentially. */
export class LogCluster {
  readonly simulation: Simulation;
  readonly nemesis: Nemesis;
  readonly names: readonly string[];
  /** Which commands were applied in a slot, by any incarnation of any server: one, if all agree. */
  readonly applied: Map<number, Set<string>> = new Map();
  /** Commands that their leader knows to be chosen. */
  readonly acknowledged: Set<string> = new Set();
  /** Commands that a server applied although it knew that their timestamps were closed. */
  readonly belowClosed: Set<string> = new Set();
  /** Decides which requests never arrive. */
  isLost: (from: string, to: string, message: LogMessage) => boolean = () => false;
  readonly #timestamps = new Map<unknown, number>();
  readonly #logs = new Map<string, ReplicatedLog>();
  readonly #options: LogClusterOptions;
  #proposals = 0;

  constructor(options: LogClusterOptions = {}) {
    const { seed = 1, servers = 3, faults = [] } = options;
    this.#options = options;
    this.simulation = new Simulation(seed);
    const topology = topologyOf(servers);
    this.names = topology.servers.map(({ name }) => name);
    topology.servers.forEach(({ name, votes: _, ...place }, i) => {
      const node = this.simulation.addNode(name, place, 'server', (host) => this.#programOn(host));
      node.clock.shift((i % 2 === 0 ? 1 : -1) * UNCERTAINTY_MICROS);
    });
    this.nemesis = new Nemesis(this.simulation, faults);
    this.simulation.start();
  }

  runUntil(micros: number): void {
    this.simulation.kernel.runUntil(micros);
  }

  /** Runs on to the first of the next milliseconds at which the condition is true, and says whether there was one. */
  runUntilTrue(condition: () => boolean, withinMicros = 5_000_000): boolean {
    const { kernel } = this.simulation;
    for (const end = kernel.nowMicros + withinMicros; kernel.nowMicros < end; kernel.runUntil(kernel.nowMicros + 1_000))
      if (condition()) return true;
    return condition();
  }

  /** Lets a server propose a command, with the present timestamp. */
  propose(name: string, command: string): void {
    const log = this.logOf(name);
    log.host.spawn('propose', this.#proposeOne(log, command));
  }

  /** Servers whose lease runs at this moment of true time. */
  holders(): readonly string[] {
    return this.names.filter((name) => this.#isUp(name) && this.logOf(name).holdsLease);
  }

  /** Servers that believe they lead, with or without a lease. */
  leaders(): readonly string[] {
    return this.names.filter((name) => this.#isUp(name) && this.logOf(name).leadership !== undefined);
  }

  /** The log of the present incarnation of a server. */
  logOf(name: string): ReplicatedLog {
    const log = this.#logs.get(name);
    if (log === undefined) throw new Error(`${name} never ran`);
    return log;
  }

  /** Slots in which different commands were applied. */
  get conflicts(): readonly number[] {
    return [...this.applied].filter(([, commands]) => commands.size > 1).map(([slot]) => slot);
  }

  get brokenInvariants(): readonly unknown[] {
    return this.simulation.recorder.operations.filter(({ f }) => f === BROKEN_INVARIANT).map(({ value }) => value);
  }

  /** Cuts or heals both directions between two servers. */
  setLink(a: string, b: string, state: 'cut' | 'healed'): void {
    const { network } = this.simulation.kernel;
    for (const [from, to] of [
      [a, b],
      [b, a],
    ] as const) {
      if (state === 'cut') network.beginCut(from, to);
      else network.endCut(from, to);
    }
  }

  losePower(name: string): void {
    this.simulation.losePower(this.simulation.nodeNamed(name));
  }

  restart(name: string): void {
    this.simulation.restart(this.simulation.nodeNamed(name));
  }

  #isUp(name: string): boolean {
    return this.simulation.nodeNamed(name).isRunning;
  }

  #programOn(host: Host<Message>): Program {
    const { nextWorkAt, snapshotEvery } = this.#options;
    const clock: IntervalClock = {
      now: () => ({ earliest: host.now() - UNCERTAINTY_MICROS, latest: host.now() + UNCERTAINTY_MICROS }),
    };
    let state: readonly (readonly [slot: number, command: unknown])[] = [];
    let closed = -Infinity;
    const owner: LogOwner = {
      apply: (slot, command) => {
        state = [...state, [slot, command]];
        this.#note(slot, command);
        if ((this.#timestamps.get(command) ?? Infinity) <= closed) this.belowClosed.add(String(command));
      },
      closeTimestamp: () => clock.now().earliest,
      timestampClosed: (timestamp) => void (closed = Math.max(closed, timestamp)),
      takeSnapshot: () => state,
      installSnapshot: (installed) => {
        state = installed as typeof state;
        for (const [slot, command] of state) this.#note(slot, command);
      },
      elected: () => void host.spawn('propose', this.#propose(host)),
      deposed: () => undefined,
    };
    const options = {
      group: 'g',
      members: this.names,
      firstVoters: this.#options.isMoving === true ? this.names.slice(0, 3) : undefined,
      leaseMicros: LEASE_MICROS,
      heartbeatMicros: 150_000,
      electionMicros: 350_000,
      ...(nextWorkAt === undefined ? {} : { nextWorkAt }),
      ...(snapshotEvery === undefined ? {} : { snapshotEvery }),
    };
    const log = new ReplicatedLog(host, clock, options, owner);
    this.#logs.set(host.name, log);
    const receive = (request: Request<LogMessage>): void => {
      if (!this.isLost(request.from, host.name, request.message)) log.receive(request);
    };
    return { start: () => log.start(), receive };
  }

  #note(slot: number, command: unknown): void {
    const commands = this.applied.get(slot) ?? new Set();
    this.applied.set(slot, commands.add(String(command)));
  }

  *#propose(host: Host<Message>): Task<void> {
    const { thinkMicros = 20_000, isScripted = false } = this.#options;
    if (isScripted) return;
    const log = this.logOf(host.name);
    const { leadership } = log;
    while (log.leadership === leadership) {
      const command = `${host.name}/${++this.#proposals}`;
      if (this.#options.isMoving === true && leadership !== undefined && host.randomBelow(8) === 0) {
        const first = host.randomBelow(this.names.length);
        host.spawn('move', leadership.reconfigure([...this.names, ...this.names].slice(first, first + 3)));
      }
      yield* this.#proposeOne(log, command);
      yield* host.sleep(thinkMicros);
    }
  }

  *#proposeOne(log: ReplicatedLog, command: string): Task<void> {
    this.#timestamps.set(command, log.clock.now().latest);
    if (yield* log.propose(command)) this.acknowledged.add(command);
  }
}
