import type { Timer } from '../../../simulation/timer.ts';
import type { ConnectionErrorCode } from '../../definition/nodes/node-implementation.ts';
import type { TcpOptions } from './options.ts';

/** The defaults of Linux. */
export const RETRANSMIT_MICROS = 200_000;
const SYN_RETRANSMIT_MICROS = 1_000_000;
const MAX_RETRANSMIT_MICROS = 120_000_000;
const MAX_RETRIES = 15;

export type ProbeAnswer = 'alive' | 'reset' | 'silent';

interface TimedEndpoint {
  readonly options: TcpOptions;
  readonly isAborted: boolean;
  abort(code: ConnectionErrorCode): void;
}

interface Stack {
  readonly nowMicros: number;
  after(micros: number, action: () => void): Timer;
  probe(endpoint: TimedEndpoint): ProbeAnswer;
}

/** Decides, as Linux does, when an endpoint tries again to reach its peer, and when it gives up. */
export class EndpointTimers {
  readonly #stack: Stack;
  readonly #endpoint: TimedEndpoint;
  #retry: Timer | undefined = undefined;
  #keepAlive: Timer | undefined = undefined;
  #idleSinceMicros = 0;

  constructor(stack: Stack, endpoint: TimedEndpoint) {
    this.#stack = stack;
    this.#endpoint = endpoint;
  }

  get isRetrying(): boolean {
    return this.#retry !== undefined;
  }

  /** Repeats a retransmission or a window probe with doubling delays, until `onProgress`. */
  retry(isHandshake: boolean, attempt: () => ProbeAnswer): void {
    const stack = this.#stack;
    const endpoint = this.#endpoint;
    let delayMicros = isHandshake ? SYN_RETRANSMIT_MICROS : RETRANSMIT_MICROS;
    let unanswered = 0;
    // After the handshake, the user timeout counts from the first retry.
    const startMicros = stack.nowMicros + (isHandshake ? 0 : delayMicros);
    const fire = (): void => {
      const { userTimeoutMicros, maxSynRetries } = endpoint.options;
      const leftMicros = startMicros + (userTimeoutMicros || Infinity) - stack.nowMicros;
      const maxRetries = isHandshake ? maxSynRetries : userTimeoutMicros > 0 ? Infinity : MAX_RETRIES;
      if (leftMicros <= 0 || unanswered >= maxRetries) return endpoint.abort('ETIMEDOUT');
      const answer = attempt();
      if (answer === 'reset') return endpoint.abort('ECONNRESET');
      unanswered = answer === 'alive' ? 0 : unanswered + 1;
      delayMicros = Math.min(2 * delayMicros, MAX_RETRANSMIT_MICROS);
      this.#retry = stack.after(Math.min(delayMicros, leftMicros), fire);
    };
    this.#retry?.cancel();
    this.#retry = stack.after(delayMicros, fire);
  }

  /** The peer has acknowledged a segment. */
  onProgress(): void {
    this.#idleSinceMicros = this.#stack.nowMicros;
    this.#retry?.cancel();
    this.#retry = undefined;
  }

  restartKeepAlive(): void {
    const { options, isAborted } = this.#endpoint;
    this.#idleSinceMicros = this.#stack.nowMicros;
    this.#keepAlive?.cancel();
    if (options.keepAliveMicros > 0 && !isAborted) this.#probeAfter(options.keepAliveMicros, 0);
  }

  stop(): void {
    this.#retry?.cancel();
    this.#keepAlive?.cancel();
  }

  #probeAfter(micros: number, unanswered: number): void {
    this.#keepAlive = this.#stack.after(micros, () => {
      const { keepAliveMicros, probeIntervalMicros, maxProbes, userTimeoutMicros } = this.#endpoint.options;
      // Keep-alive doesn't apply while the connection has data to send.
      if (this.isRetrying) return this.#probeAfter(keepAliveMicros, 0);
      const idleMicros = this.#stack.nowMicros - this.#idleSinceMicros;
      if (idleMicros < keepAliveMicros) return this.#probeAfter(keepAliveMicros - idleMicros, 0);
      if (userTimeoutMicros > 0 ? unanswered > 0 && idleMicros >= userTimeoutMicros : unanswered >= maxProbes)
        return this.#endpoint.abort('ETIMEDOUT');
      const answer = this.#stack.probe(this.#endpoint);
      if (answer === 'alive') this.restartKeepAlive();
      else if (answer === 'reset') this.#endpoint.abort('ECONNRESET');
      else this.#probeAfter(probeIntervalMicros, unanswered + 1);
    });
  }
}
