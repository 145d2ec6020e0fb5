import type { HeldCall } from '../../definition/calls/interceptor.ts';
import type { Call, CallReply } from '../../history/call.ts';
import type { Environment, Waiter } from './environment.ts';

/** A client may close its connection within a transaction, which no call shows. */
const MAX_DRAIN_MILLIS = 500;

/**
 * Receives all calls, and separates background work from requests. A call is background work if its role also sends it while
 * no request runs. Such calls are held during an experiment, so that no poller changes the data by the luck of its timing.
 */
export class Traffic {
  /** Gets the calls that are not background work. Without it, they pass. */
  onCall: ((held: HeldCall) => void) | undefined = undefined;
  /** Set by each call that may change data. */
  hasWritten = false;
  readonly #waiter: Waiter;
  readonly #roleOf: (host: string) => string;
  readonly #background = new Set<string>();
  /** Those of its calls that requests need too. */
  readonly #shared = new Set<string>();
  #paused: HeldCall[] | undefined;
  readonly #unanswered = new Set<Call>();
  /** The connections whose transactions hold locks. */
  readonly #locking = new Set<number>();

  constructor({ calls }: Environment, waiter: Waiter, roleOf: (host: string) => string) {
    this.#waiter = waiter;
    this.#roleOf = roleOf;
    calls.intercept((held) => {
      this.#receive(held);
      waiter.notify();
    });
  }

  /** The calls of background work that are being held. */
  get paused(): readonly Call[] {
    return this.#paused?.map(({ call }) => call) ?? [];
  }

  /** Performs an action between the transactions of the service, which could otherwise deadlock with it. */
  async exclusively(action: () => Promise<void>): Promise<void> {
    this.pause();
    this.onCall = (held) => {
      if (held.call.kind === 'begin' || held.call.transaction === undefined) this.#paused!.push(held);
      else this.send(held, 'forward');
    };
    await this.drain();
    await action();
    this.onCall = undefined;
    this.resume();
  }

  /** Watches the idle service, and returns the calls of its background work. */
  async learnBackground(millis: number): Promise<readonly Call[]> {
    const calls: Call[] = [];
    this.onCall = (held) => {
      calls.push(held.call);
      this.send(held, 'forward');
    };
    await this.#waiter.sleep(millis);
    this.onCall = undefined;
    for (const call of calls) this.#background.add(this.#keyOf(call));
    return calls;
  }

  /** Whether the service also sends such a call when it is idle. */
  isRoutine(call: Call): boolean {
    return this.#background.has(this.#keyOf(call));
  }

  /** Whether both background work and requests send such a call. */
  isShared(call: Call): boolean {
    return this.#shared.has(this.#keyOf(call));
  }

  /** Stops or resumes to treat such calls as background work. */
  share(call: Call, isShared: boolean): void {
    this.#shared[isShared ? 'add' : 'delete'](this.#keyOf(call));
  }

  pause(): void {
    this.#paused ??= [];
  }

  resume(): void {
    const paused = this.#paused ?? [];
    this.#paused = undefined;
    for (const held of paused) this.send(held, 'forward');
  }

  /** Waits until each write has its reply, and each transaction with locks has ended. */
  async drain(): Promise<void> {
    if (await this.#waiter.until(() => this.#unanswered.size + this.#locking.size === 0, MAX_DRAIN_MILLIS)) return;
    this.#unanswered.clear();
    this.#locking.clear();
  }

  /** Calls a method of a held call. */
  send(held: HeldCall, method: 'forward' | 'loseReply' | 'lose', onEnd?: (reply: CallReply | undefined) => void): void {
    const { call } = held;
    const { kind, connection, transaction, locks } = call;
    const end = (reply?: CallReply): void => {
      this.#unanswered.delete(call);
      const isOpen = method === 'forward' && reply !== undefined && transaction !== undefined;
      if (!isOpen || kind === 'commit' || kind === 'rollback') this.#locking.delete(connection);
      onEnd?.(reply);
      this.#waiter.notify();
    };
    if (kind === 'write' || kind === 'commit') {
      this.hasWritten = true;
      this.#unanswered.add(call);
    }
    if (transaction !== undefined && (kind === 'write' || locks)) this.#locking.add(connection);
    if (method !== 'lose') return held[method](end);
    held.lose();
    end();
  }

  #receive(held: HeldCall): void {
    const { call } = held;
    const key = this.#keyOf(call);
    const isBackground =
      (call.kind === 'read' || call.kind === 'write') && this.#background.has(key) && !this.#shared.has(key);
    if (!isBackground && this.onCall !== undefined && call.kind !== 'wait') this.onCall(held);
    else if (isBackground && this.#paused !== undefined && !this.#locking.has(call.connection)) this.#paused.push(held);
    else this.send(held, 'forward');
  }

  #keyOf({ from, name }: Call): string {
    return `${this.#roleOf(from)} ${name}`;
  }
}
