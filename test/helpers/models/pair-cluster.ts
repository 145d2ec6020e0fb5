import { PrimaryBackupLog, type PrimaryBackupMessage } from '../../../src/models/parts/primary-backup-log.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import { Nemesis } from '../../../src/nemesis/nemesis.ts';
import type { Host } from '../../../src/simulation/host.ts';
import type { Program } from '../../../src/simulation/node.ts';
import type { Message, Request } from '../../../src/simulation/request.ts';
import { Simulation } from '../../../src/simulation/simulation.ts';
import type { Task } from '../../../src/simulation/task.ts';
import { topologyOf } from '../topology.ts';
import type { LogRecord } from '../../../src/models/parts/write-ahead-log.ts';

interface PairClusterOptions {
  readonly seed?: number;
  readonly servers?: number;
  readonly faults?: readonly Fault[];
  readonly isStandbySynchronous?: boolean;
}

const LEASE_MICROS = 600_000;

/** Servers s1, s2 and so on with a primary-backup log. The primary writes unique records sequentially. */
export class PairCluster {
  readonly simulation: Simulation;
  readonly nemesis: Nemesis;
  readonly names: readonly string[];
  /** Lines that their leader knows to be committed. */
  readonly acknowledged: Set<unknown> = new Set();
  /** Acknowledged lines that a later leader did not have when it began to serve. */
  readonly lost: Set<unknown> = new Set();
  /** How often a server began to serve. */
  terms = 0;
  readonly #logs = new Map<string, PrimaryBackupLog>();
  readonly #isStandbySynchronous: boolean;
  #lines = 0;

  constructor({ seed = 1, servers: count = 3, faults = [], isStandbySynchronous = true }: PairClusterOptions = {}) {
    this.#isStandbySynchronous = isStandbySynchronous;
    this.simulation = new Simulation(seed);
    const { servers } = topologyOf(count);
    this.names = servers.map(({ name }) => name);
    for (const { name, votes: _, ...place } of servers)
      this.simulation.addNode(name, place, 'server', (host) => this.#programOn(host));
    this.nemesis = new Nemesis(this.simulation, faults);
    this.simulation.start();
  }

  runUntil(micros: number): void {
    this.simulation.kernel.runUntil(micros);
  }

  /** Servers that serve now. */
  serving(): readonly string[] {
    return this.names.filter((name) => this.#isUp(name) && this.#logs.get(name)?.serving !== undefined);
  }

  /** The log of the present incarnation of a server. */
  logOf(name: string): PrimaryBackupLog {
    const log = this.#logs.get(name);
    if (log === undefined) throw new Error(`${name} never ran`);
    return log;
  }

  /** Cuts or heals all links of a server. */
  setReach(name: string, state: 'cut' | 'healed'): void {
    const { network } = this.simulation.kernel;
    for (const other of this.names.filter((server) => server !== name))
      for (const [from, to] of [
        [name, other],
        [other, name],
      ] as const) {
        if (state === 'cut') network.beginCut(from, to);
        else network.endCut(from, to);
      }
  }

  #isUp(name: string): boolean {
    const node = this.simulation.nodeNamed(name);
    return node.isRunning && node.activePauses === 0;
  }

  #programOn(host: Host<Message>): Program {
    const log: PrimaryBackupLog = new PrimaryBackupLog(
      host,
      {
        group: 'g',
        members: this.names,
        leaseMicros: LEASE_MICROS,
        clockMarginMicros: 20_000,
        replyMicros: 100_000,
        isStandbySynchronous: this.#isStandbySynchronous,
      },
      {
        elected: (records) => this.#elected(host, log, records),
        deposed: () => undefined,
        nextWorkAt: () => 0,
      },
    );
    this.#logs.set(host.name, log);
    return { start: () => log.start(), receive: (request: Request<PrimaryBackupMessage>) => log.receive(request) };
  }

  #elected(host: Host<Message>, log: PrimaryBackupLog, records: readonly LogRecord[]): void {
    this.terms++;
    const there = new Set(records.map(({ change }) => change));
    for (const line of this.acknowledged) if (!there.has(line)) this.lost.add(line);
    host.spawn('write', this.#write(host, log));
  }

  *#write(host: Host<Message>, log: PrimaryBackupLog): Task<void> {
    const { serving } = log;
    while (serving !== undefined && log.isCurrent(serving)) {
      if (log.serving === serving) {
        const line = `${host.name}/${++this.#lines}`;
        const position = serving.append('line', line);
        if (yield* serving.committed(position, LEASE_MICROS)) this.acknowledged.add(line);
      }
      yield* host.sleep(10_000);
    }
  }
}
