import { setTimeout as sleep } from 'node:timers/promises';
import { declarationsFor } from '../claims/declare.ts';
import { withDeclarations } from '../history/declarations.ts';
import { History } from '../history/history.ts';
import type { Fault } from '../nemesis/faults/catalogue.ts';
import { Random } from '../workloads/random.ts';
import { isRejection, isClientBug, describeError } from './client-errors.ts';
import { closeQuietly, type LiveCluster } from './cluster.ts';
import { missingFor } from './doctor.ts';
import { type FaultValue, type LiveFault, resolveFault } from './faults.ts';
import { type Recorded, Recorder } from './recorder.ts';
import { type Store, type StoreClient, StoreError } from './store.ts';
import { type WorkloadCheck, type Driver, driverOf } from './driver.ts';

/** Options of a live run. */
export interface LiveOptions {
  readonly setting: string;
  /** Duration of the workload, including all faults. */
  readonly runMillis: number;
  readonly clients: number;
  /** Mean pause of a client between two operations. */
  readonly paceMillis: number;
  /** Determines the kinds and order of faults. The run itself is not reproducible. */
  readonly seed: number;
  readonly faults: readonly LiveFault[];
  /** A scenario's faults, which replace the random ones. */
  readonly script?: readonly Fault[];
  /** Called with progress messages. */
  readonly log: (line: string) => void;
  /** Stops the run early and gracefully. */
  readonly signal: AbortSignal;
}

/** The result of a live run. */
export interface LiveRun {
  readonly history: History;
  readonly checkOptions: WorkloadCheck;
  /** The reason why a passing verdict would prove little; undefined for a meaningful run. */
  readonly whyVacuous: string | undefined;
  /** Faults that this machine doesn't support, with reasons. */
  readonly skipped: readonly string[];
}

/** Number of operations before the first fault. */
const SMOKE_TEST_OPERATIONS = 20;
const TIMEOUT_MILLIS = 1_500;
/** Longer than during faults, since the cluster may still recover. */
const FINAL_TIMEOUT_MILLIS = 30_000;
/** Pause of a client after an error, so that a failed node doesn't fill the history with failed operations. */
const AFTER_ERROR_MILLIS = 100;
/** Minimum rate of operations per second for a meaningful run. */
const MIN_RATE = 10;

/** Runs clients under faults, heals, waits until every node responds, and then reads all data at each node. */
export async function runStore(store: Store, cluster: LiveCluster, options: LiveOptions): Promise<LiveRun> {
  return new StoreRun(store, cluster, options).run();
}

class StoreRun {
  readonly #store: Store;
  readonly #cluster: LiveCluster;
  readonly #options: LiveOptions;
  readonly #recorder = new Recorder();
  readonly #skipped: string[] = [];
  #begunFaults = 0;
  /** Number of client errors since the first fault, and number of faults that cause none. */
  #noticed = 0;

  constructor(store: Store, cluster: LiveCluster, options: LiveOptions) {
    this.#store = store;
    this.#cluster = cluster;
    this.#options = options;
  }

  async run(): Promise<LiveRun> {
    const { clients, runMillis, log, signal } = this.#options;
    const driver = await this.#smokeTest();
    log(`${clients} clients, ${driver.workload.name}, ${runMillis / 1000} s`);
    this.#recorder.observe('nemesis', 'topology', this.#cluster.topology);
    const begunAt = Date.now();
    const deadline = begunAt + runMillis;
    const isOver = (): boolean => Date.now() >= deadline || signal.aborted;
    const work = Array.from({ length: clients }, (_, i) => this.#work(driver, i, isOver));
    const { script } = this.#options;
    await Promise.all([script === undefined ? this.#injectFaults(deadline) : this.#follow(script), ...work]);
    this.#recorder.observe('nemesis', 'heal', null);
    const operations = this.#recorder.operations.filter(({ type }) => type === 'invoke').length;
    const rate = (operations * 1000) / (Date.now() - begunAt);
    log(`${operations} operations; all faults healed, waiting for every node to respond`);
    const reads = await this.#readEverything(driver);
    // Live runs are checked for strong consistency, so every operation requires a quorum.
    const declarations = declarationsFor({ cap: 'CP', operations: driver.workload.operations });
    return {
      history: new History(withDeclarations(this.#recorder.operations, declarations)),
      checkOptions: driver.checkOptions,
      skipped: this.#skipped,
      whyVacuous: this.#whyVacuous(rate, reads),
    };
  }

  /**
   * Chooses the workload by the methods of a client, and tests it without faults. Errors here are permanent, so they
   * end the run.
   */
  async #smokeTest(): Promise<Driver> {
    const { seed, setting } = this.#options;
    const [node] = this.#cluster.nodes;
    const client = await this.#cluster.connect(node!, FINAL_TIMEOUT_MILLIS);
    const random = new Random(`live/${this.#store.name}/${seed}/workload`);
    const driver = driverOf(client, this.#store, setting, random);
    const record = this.#recorder.client();
    const call = { timeoutMillis: FINAL_TIMEOUT_MILLIS, fields: { node: node!.name } };
    const outcomes = [...(await driver.readAll(client, record, call))];
    while (outcomes.length < SMOKE_TEST_OPERATIONS) outcomes.push(await driver.perform(client, record, call));
    await closeQuietly(client);
    const errors = outcomes.flatMap((outcome) => (outcome.type === 'ok' ? [] : [outcome.error]));
    const error = errors.find(isClientBug) ?? (errors.length === outcomes.length ? errors[0] : undefined);
    if (error !== undefined)
      throw new StoreError(`clients failed before any fault was injected: ${describeError(error)}`, {
        cause: error,
      });
    return driver;
  }

  /** Runs one client, which always uses the same node. Of two clients of a node, the second only reads registers. */
  async #work(driver: Driver, i: number, isOver: () => boolean): Promise<void> {
    const { paceMillis } = this.#options;
    const timeoutMillis = this.#store.timeoutMillis ?? TIMEOUT_MILLIS;
    const { nodes } = this.#cluster;
    const node = nodes[i % nodes.length]!;
    const pace = new Random(`live/pace/${i}`);
    const record = this.#recorder.client();
    const readsOnly = Math.floor(i / nodes.length) % 2 === 1;
    const call = { timeoutMillis, fields: { node: node.name }, readsOnly };
    let client: StoreClient | undefined;
    while (!isOver()) {
      client ??= await this.#cluster.connect(node, timeoutMillis).catch(() => undefined);
      const outcome = client === undefined ? undefined : await driver.perform(client, record, call);
      if (outcome?.type === 'ok' || (outcome?.type === 'fail' && isRejection(outcome.error))) {
        if (paceMillis > 0) await sleep(pace.below(2 * paceMillis));
        continue;
      }
      if (this.#begunFaults > 0) this.#noticed++;
      await closeQuietly(client);
      client = undefined;
      await sleep(AFTER_ERROR_MILLIS);
    }
    await closeQuietly(client);
  }

  /**
   * Injects faults one at a time. Each lasts long enough to be noticed, and follows a pause in which the cluster
   * recovers.
   */
  async #injectFaults(end: number): Promise<void> {
    const { seed, signal } = this.#options;
    const { electionMillis } = this.#store;
    const random = new Random(`live/faults/${seed}`);
    let possible = this.#possibleFaults();
    while (possible.length > 0) {
      const fault = random.pick(possible);
      const lastsMillis = fault.isBrief === true ? 0 : 2 * electionMillis;
      if (Date.now() + electionMillis + lastsMillis >= end) return;
      await sleep(electionMillis);
      if (signal.aborted) return;
      if (fault.isOnce === true) possible = possible.filter((other) => other !== fault);
      await this.#inflict(fault, await fault.draw(this.#cluster, random), lastsMillis);
    }
  }

  /** Runs each fault of a script at its time. They may overlap. */
  async #follow(script: readonly Fault[]): Promise<void> {
    const { signal } = this.#options;
    const possible = this.#possibleFaults();
    await Promise.all(
      script.map(async (planned) => {
        const fault = possible.find(({ kind }) => kind === planned.kind);
        if (fault === undefined) return;
        await sleep(planned.atMicros / 1000, undefined, { signal }).catch(() => undefined);
        if (signal.aborted) return;
        await this.#inflict(fault, await resolveFault(this.#cluster, planned), planned.durationMicros / 1000);
      }),
    );
  }

  async #inflict(fault: LiveFault, value: FaultValue, lastsMillis: number): Promise<void> {
    const { log, signal } = this.#options;
    const reported = { fault: this.#begunFaults++, ...value };
    if (fault.isSilent === true) this.#noticed++;
    this.#recorder.observe('nemesis', `start-${fault.kind}`, reported);
    log(`${fault.kind} ${JSON.stringify(value)}`);
    const heal = await fault.begin(this.#cluster, value);
    await sleep(lastsMillis, undefined, { signal }).catch(() => undefined);
    heal();
    this.#recorder.observe('nemesis', `stop-${fault.kind}`, reported);
  }

  #possibleFaults(): readonly LiveFault[] {
    return this.#options.faults.filter((fault) => {
      const { kind, whyNot } = fault;
      const missing = missingFor(fault);
      const reason = missing.length > 0 ? `requires ${missing.join(', ')}` : whyNot?.(this.#cluster);
      if (reason !== undefined) this.#skipped.push(`${kind}: ${reason}`);
      return reason === undefined;
    });
  }

  async #readEverything(driver: Driver): Promise<readonly Recorded<unknown>[]> {
    const clients = await this.#cluster.connectToAll();
    await sleep(this.#store.electionMillis);
    this.#recorder.observe('nemesis', 'final', null);
    const record = this.#recorder.client();
    const reads: Recorded<unknown>[] = [];
    for (const [i, client] of clients.entries()) {
      const call = { timeoutMillis: FINAL_TIMEOUT_MILLIS, fields: { node: this.#cluster.nodes[i]!.name } };
      reads.push(...(await driver.readAll(client, record, call)));
      await closeQuietly(client);
    }
    return reads;
  }

  #whyVacuous(operationsPerSecond: number, finalReads: readonly Recorded<unknown>[]): string | undefined {
    const failed = finalReads.flatMap((read) => (read.type === 'ok' ? [] : [String(read.error)]));
    if (failed.length === finalReads.length) return `all final reads failed: ${failed[0]}`;
    if (operationsPerSecond < MIN_RATE)
      return `clients issued only ${operationsPerSecond.toFixed(1)} operations per second`;
    if (this.#options.faults.length === 0) return undefined;
    if (this.#begunFaults === 0) return 'no fault was injected';
    return this.#noticed === 0 ? `no client was affected by any of the ${this.#begunFaults} faults` : undefined;
  }
}
