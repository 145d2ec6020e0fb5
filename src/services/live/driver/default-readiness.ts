import { namedPortsOf, PortWait } from '../../definition/nodes/named-ports.ts';
import { POLL_MILLIS } from '../../definition/nodes/role-life.ts';
import { describeNotListening, possibleWorkersOf, WORKER_IDLE_MILLIS } from '../../definition/nodes/workers.ts';
import type { Test } from '../../definition/tests/test.ts';
import { isBusy } from '../../support/processes.ts';
import type { Host } from './host.ts';
import type { Network } from './network.ts';

const IDLE_POLLS = WORKER_IDLE_MILLIS / POLL_MILLIS;

/** The readiness check for hosts without a `ready` hook: the host must be listening, or be an idle worker. */
export class DefaultReadiness {
  readonly #test: Test;
  readonly #network: Network;
  readonly #where: string;
  readonly #possibleWorkers: readonly string[];
  readonly #portWait: PortWait;
  readonly #haveListened = new Set<string>();
  /** The process ids of hosts that have opened their named ports. */
  readonly #started = new Set<string>();
  readonly #workers = new Set<string>();
  /** Keyed by the host's process ids, so that a restart resets the count. */
  readonly #idlePolls = new Map<string, number>();

  constructor(test: Test, network: Network, proxies: boolean) {
    this.#test = test;
    this.#network = network;
    this.#where = proxies
      ? ' that is known to be its own (see "fixedPorts" in docs/reference/proxies.md)'
      : ' of 0.0.0.0';
    this.#possibleWorkers = possibleWorkersOf(test);
    this.#portWait = new PortWait(namedPortsOf(test));
  }

  /** Call this every `POLL_MILLIS`. Returns undefined if the host is ready. */
  async whyNotReady(host: Host): Promise<string | undefined> {
    const { name, role, groups } = host;
    const polls = this.#idlePolls.get(groups.join()) ?? 0;
    // Return early, since every trial checks again and scanning for listening sockets is slow.
    if (polls >= IDLE_POLLS) return undefined;
    if (await this.#network.isListening(name)) return this.#whyNotStarted(host);
    const isServer = this.#haveListened.has(name);
    if (!isServer && this.#test.nodes[role]!.live!.mayNotListen && this.#network.hasSettled(host)) return undefined;
    if (isServer || !this.#possibleWorkers.includes(role)) return describeNotListening(false, this.#where);
    const isIdle = this.#network.hasConnected(name) && !host.pids.some(isBusy);
    this.#idlePolls.set(groups.join(), isIdle ? polls + 1 : Math.max(0, polls - 1));
    if (isIdle && !this.#workers.has(name) && polls + 1 === IDLE_POLLS) {
      this.#workers.add(name);
      await this.#network.holdConnections?.(name);
    }
    return describeNotListening(true);
  }

  /** For a host that listens on some port. */
  async #whyNotStarted(host: Host): Promise<string | undefined> {
    const { name, groups } = host;
    this.#haveListened.add(name);
    if (this.#started.has(groups.join())) return undefined;
    const open: number[] = [];
    for (const port of this.#portWait.expectedOf(name))
      if (await this.#network.isListening(name, port)) open.push(port);
    const reason = this.#portWait.whyNotReady(name, open, () => !host.pids.some(isBusy));
    if (reason === undefined) this.#started.add(groups.join());
    return reason;
  }
}
