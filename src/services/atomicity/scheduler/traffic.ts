import type { CallReply, ServiceCall } from '../../definition/calls/call.ts';
import type { HeldCall, HeldMessage, UnsentReply } from '../../definition/calls/interceptor.ts';
import { sessionOf } from '../../definition/calls/transactions.ts';
import { usesData } from '../experiments/data-call.ts';
import type { ServiceUnderTest } from '../experiments/service-under-test.ts';
import { STALL_MILLIS, TICK_MILLIS } from '../experiments/timing.ts';

export type Sending = 'forward' | 'loseReply' | 'lose';

/** A message that may hand work to a worker: a notification, or the reply to a call that waits for a queue. */
export interface WakeUp extends HeldMessage {
  /** The waiting call and the text of its reply. Both are undefined for a notification. */
  readonly answers?: ServiceCall;
  readonly text?: string;
}

/** Holds every data call and wake-up. Job queue bookkeeping and calls that touch no data pass straight through. */
export class Traffic {
  /** Calls and wake-ups that have arrived but are not assigned to an actor yet. */
  readonly calls: HeldCall[] = [];
  readonly wakeUps: WakeUp[] = [];
  /** The hosts where a worker went back to its queue after a job. A worker may sleep before going back. */
  readonly returns: string[] = [];
  /** The BEGINs, rollbacks and savepoints that passed through. Reports show them with their transactions. */
  readonly boundaries: (ServiceCall & { readonly turn: number })[] = [];
  /** Set by each call that may change data. */
  hasWritten = false;
  /** While this is set, nothing is held. */
  isFree = true;
  readonly #service: ServiceUnderTest;
  readonly #mayBeRequest: (held: HeldCall) => boolean;
  readonly #unanswered = new Set<ServiceCall>();
  /** The sessions whose open transactions have used data. */
  readonly #transactions = new Set<string>();
  /** Blocking queue calls that received a job and have not been sent again yet. */
  readonly #working: ServiceCall[] = [];
  /** The driver's automatic retry of these writes is dropped too, so that they fail as they would in an outage. */
  readonly #lostWrites = new Set<string | undefined>();
  #replyMillis = -Infinity;

  constructor(service: ServiceUnderTest, mayBeRequest: (held: HeldCall) => boolean) {
    this.#mayBeRequest = mayBeRequest;
    this.#service = service;
    service.environment.calls.onEarlierReply = (...end) => this.#wakeIfWork(...end);
    service.environment.calls.intercept(
      (held) => this.#receive(held),
      (message) => this.#wake(message),
    );
  }

  get hasArrivals(): boolean {
    return this.calls.length + this.wakeUps.length + this.returns.length > 0;
  }

  /** Starts holding calls. Waits for a lull first, so no job is cut in half. A busier service gets a shorter lull. */
  async takeControl(): Promise<void> {
    const { environment, waiter } = this.#service;
    for (let millis = STALL_MILLIS; millis > 1; millis *= 0.9) {
      await environment.settle();
      if (this.#unanswered.size === 0 && environment.nowMillis() - this.#replyMillis >= millis) break;
      await waiter.sleep(millis / 4);
    }
    await this.drain();
    this.isFree = false;
  }

  /** Waits for all replies and open transactions. A client can disconnect silently, so gives up after one tick. */
  async drain(): Promise<void> {
    await this.#service.waiter.until(() => this.#unanswered.size + this.#transactions.size === 0, TICK_MILLIS);
    this.#unanswered.clear();
    this.#transactions.clear();
  }

  send(held: HeldCall, sending: Sending, onEnd?: (reply?: CallReply, unsent?: UnsentReply) => void): void {
    const { call } = held;
    const { kind, transaction } = call;
    const end = (reply?: CallReply, unsent?: UnsentReply): void => {
      if (this.#unanswered.delete(call)) this.#replyMillis = this.#service.environment.nowMillis();
      const isOpen = sending === 'forward' && reply !== undefined && transaction !== undefined;
      if (!isOpen || kind === 'commit' || kind === 'rollback') this.#transactions.delete(sessionOf(call));
      onEnd?.(reply, unsent);
      this.#service.waiter.notify();
    };
    if (this.#isDataCall(held)) {
      this.#unanswered.add(call);
      if (transaction !== undefined) this.#transactions.add(sessionOf(call));
      this.hasWritten ||= kind === 'write' || this.#service.footprintOf(call).runsCode;
    }
    if (sending !== 'lose') return held[sending](end);
    if (call.retryId !== undefined) this.#lostWrites.add(call.retryId);
    held.lose();
    end();
  }

  #receive(held: HeldCall): void {
    const { call } = held;
    const { from: host, name } = call;
    if (this.#lostWrites.delete(call.retryId)) return held.lose();
    if (!this.isFree && this.#isDataCall(held)) {
      this.calls.push(held);
      return this.#service.waiter.notify();
    }
    if (!this.isFree && call.transaction !== undefined && !usesData(call))
      this.boundaries.push({ ...call, turn: held.turn });
    const earlier = this.#working.findIndex((one) => one.from === host && one.name === name);
    if (earlier >= 0) this.returns.push(this.#working.splice(earlier, 1)[0]!.from);
    this.#service.waiter.notify();
    this.send(held, 'forward', (reply, unsent) => this.#wakeIfWork(call, reply, unsent));
  }

  #wakeIfWork(call: ServiceCall, reply?: CallReply, unsent?: UnsentReply): void {
    const { kind, from: host, connection } = call;
    const takesWork = kind === 'wait' || this.#service.queues.classify(call)?.role === 'dequeue';
    if (takesWork && unsent && reply && reply.text !== 'nil' && reply.rows !== 0 && !reply.isError)
      this.#wake({ host, connection, answers: call, text: reply.text, deliver: unsent.stall() });
  }

  #wake(wakeUp: WakeUp): void {
    if (this.isFree) return wakeUp.deliver();
    if (wakeUp.answers?.kind === 'wait') this.#working.push(wakeUp.answers);
    this.wakeUps.push(wakeUp);
    this.#service.waiter.notify();
  }

  #isDataCall(held: HeldCall): boolean {
    const { call } = held;
    if (call.kind === 'commit') return call.spansConnections ?? this.#transactions.has(sessionOf(call));
    if (call.kind === 'other') return this.#service.footprintOf(call).runsCode;
    const role = this.#service.queues.classify(call)?.role ?? 'use';
    return usesData(call) && (role === 'use' || (role === 'lookup' && this.#mayBeRequest(held)));
  }
}
