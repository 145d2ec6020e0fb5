import { createHook, executionAsyncResource } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { setTimeout as sleep } from 'node:timers/promises';
import { Patience } from '../../runs/patience.ts';
import type { Cluster } from './cluster.ts';
import { ThreadWatch } from './thread-watch.ts';

/** A node that cannot be watched counts as quiescent after this time without traffic or output. */
const SILENCE_MILLIS = 20;
const MIN_SETTLE_MILLIS = 50;
const MAX_SETTLE_MILLIS = 5_000;
/** The pause between scans, as a fraction of the time waited so far. */
const PAUSE_SHARE = 0.2;

/** Implements `Environment.settle`. This process runs the proxies and the client, so it must be idle too. */
export class Quiescence {
  readonly #cluster: Cluster;
  readonly #threads = new ThreadWatch();
  readonly #patience = new Patience(MIN_SETTLE_MILLIS, MAX_SETTLE_MILLIS);
  #groups = '';
  /** Concurrent callers share one wait. Two separate waits would each see the other as activity in the event loop. */
  #settling: Promise<void> | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    avoidDelayedAcknowledgements();
  }

  settle(): Promise<void> {
    return (this.#settling ??= this.#wait()
      .then((hasRested) => this.#patience.learn(hasRested))
      .finally(() => (this.#settling = undefined)));
  }

  async #wait(): Promise<boolean> {
    const { hosts, test } = this.#cluster;
    const groups = hosts.flatMap((host) => host.groups).join();
    if (groups !== this.#groups) for (const pid of this.#cluster.daemons()) this.#threads.add(pid);
    this.#groups = groups;
    const hasRunningServer = Object.values(test.nodes).some(({ live }) => live?.server !== undefined);
    const start = performance.now();
    for (let millis = 0; millis < this.#patience.millis; millis = performance.now() - start) {
      if (!(await staysIdle(0))) continue;
      const state = this.#threads.scan();
      if (state === 'busy') await sleep(millis * PAUSE_SHARE);
      if (state !== 'still') continue;
      if ((this.#threads.seesAll && !hasRunningServer) || (await staysIdle(SILENCE_MILLIS))) return true;
    }
    return false;
  }
}

/**
 * Makes every `fetch` in this process open a new connection. On a reused connection the kernel delays ACKs, so a server
 * that uses Nagle's algorithm holds back part of its reply for 40 ms, and wrongly appears idle.
 */
function avoidDelayedAcknowledgements(): void {
  subscribe('undici:request:create', (message) => {
    const { request } = message as { request: { upgrade: unknown; addHeader(name: string, value: string): void } };
    if (!request.upgrade) request.addHeader('connection', 'close');
  });
}

/** Whether the event loop runs nothing but timers for `millis`, plus one more full turn. */
function staysIdle(millis: number): Promise<boolean> {
  return new Promise((resolve) => {
    let timer: NodeJS.Timeout | undefined;
    let turn: NodeJS.Immediate | undefined;
    const hook = createHook({
      before() {
        const resource = executionAsyncResource();
        if (resource instanceof Promise || resource.constructor.name === 'Timeout') return;
        hook.disable();
        clearTimeout(timer);
        resolve(resource === turn);
      },
    });
    const awaitTurn = (): void => void (turn = setImmediate(() => undefined));
    // Start from `setImmediate`, so that the event loop polls for I/O before the next immediate runs.
    setImmediate(() => {
      hook.enable();
      if (millis === 0) awaitTurn();
      else timer = setTimeout(awaitTurn, millis);
    });
  });
}
