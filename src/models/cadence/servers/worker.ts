import { Component, LeaderSession } from 'capcheck/unstable/parts';
import type { Host, Program, Request, Task } from 'capcheck/unstable/simulation';
import {
  HOST_TIMEOUT_MICROS,
  HOST_TRY_MICROS,
  PING_MICROS,
  POLL_MICROS,
  PROVIDER,
  PROVIDER_TRY_MICROS,
} from './config.ts';
import type { ActivityTask, CadenceMessage, TaskOffer, WorkerMessage, WorkflowEvent } from './messages.ts';
import { replay, type WorkflowCode } from './replay.ts';
import { pass, trip } from './workflows.ts';

const WORKFLOWS: Readonly<Record<string, WorkflowCode>> = { trip, pass };
const DRIVERS = ['ann', 'bo', 'cy'] as const;
const SEARCH_STEPS = 3;
const SEARCH_STEP_MICROS = 20_000;
/** A healthy provider ignores some look-ups, and after an outage the activity's next attempt is many seconds away. */
const LOOK_UP_TRIES = 3;

/** A machine that runs workflow code and activities. It has no state: each decision replays the whole history. */
export class Worker extends Component<{ host: Host<CadenceMessage>; hosts: readonly string[] }> implements Program {
  /** The hosts that this worker is currently polling. */
  readonly #polled = new Set<string>();

  start(): void {
    for (const name of this.hosts) this.#startPolling(name);
  }

  /** Handles a `tasks-waiting` message by starting to poll the sender. */
  receive({ from }: Request): void {
    if (!this.#polled.has(from)) this.#startPolling(from);
  }

  #startPolling(name: string): void {
    this.#polled.add(name);
    this.host.spawn(`poll ${name}`, this.#poll(name)).onResolved(() => this.#polled.delete(name));
  }

  /** Takes tasks until a poll returns none. */
  *#poll(name: string): Task<void> {
    const message = { kind: 'poll-task', timeoutMicros: POLL_MICROS } as const;
    for (;;) {
      const offer = yield* this.host.call(name, message, POLL_MICROS + PING_MICROS);
      if (offer === undefined || offer === null) return;
      this.host.spawn(offer.kind, this.#work(offer, name));
    }
  }

  *#work(offer: TaskOffer, assigner: string): Task<void> {
    if (offer.kind === 'activity') return yield* this.#act(offer, assigner);
    const { workflow, run, events } = offer;
    this.#verifyDecisionTask(events, assigner);

    // Replay the code from its start. Only the commands beyond the history are new.
    const { decisions, commands } = replay(this.codeOf(events), events);
    if (decisions.length > 0) this.host.observe('replayed', { workflow, run, decisions });
    // The replay diverged, so the decision fails. It is retried until the workflow's code is fixed.
    if (commands === undefined) this.host.send(assigner, { kind: 'fail-decision', workflow });
    else yield* this.#sendResult({ kind: 'complete-decision', workflow, run, seen: events.length, commands });
  }

  protected codeOf([started]: readonly WorkflowEvent[]): WorkflowCode {
    const type = started?.type === 'workflow-started' ? started.workflowType : '';
    const code = WORKFLOWS[type];
    if (code === undefined) throw new RangeError(`unknown workflow type "${type}"`);
    return code;
  }

  *#act(offer: ActivityTask, assigner: string): Task<void> {
    const { workflow, run, number, activity } = offer;
    const result = activity === 'charge' ? yield* this.#charge(offer) : yield* this.#findDriver(offer, assigner);
    if (result !== undefined) yield* this.#sendResult({ kind: 'complete-activity', workflow, run, number, result });
  }

  /** Searches in steps, and sends a heartbeat after each one, so that another attempt can continue from there. */
  *#findDriver({ workflow, run, number, details }: ActivityTask, assigner: string): Task<string | undefined> {
    const begun = typeof details === 'number' ? details : 0;
    this.host.always(begun <= SEARCH_STEPS, 'a heartbeat reports a step of the search', () => ({ begun, workflow }));
    this.host.sometimes("cadence: an activity resumed from another worker's progress", begun > 0);
    for (let step = begun; step < SEARCH_STEPS; step++) {
      yield* this.host.sleep(1 + this.host.randomBelow(SEARCH_STEP_MICROS));
      this.host.send(assigner, { kind: 'heartbeat', workflow, run, number, details: step + 1 });
    }
    return DRIVERS[this.host.randomBelow(DRIVERS.length)];
  }

  /**
   * Returns the charge's idempotency token. All attempts must use the same token, because an earlier attempt may have
   * moved the money.
   */
  protected tokenOf({ workflow, run, number }: ActivityTask): string {
    return `${workflow}/${run}/${number}`;
  }

  protected *requestCharge(token: string, workflow: string): Task<string | undefined> {
    return yield* this.host.call(PROVIDER, { kind: 'charge', token, workflow }, PROVIDER_TRY_MICROS);
  }

  /** Charges the rider. Returns undefined if the outcome is unknown, in which case the activity is retried later. */
  *#charge(task: ActivityTask): Task<string | undefined> {
    const token = this.tokenOf(task);
    const answer = yield* this.requestCharge(token, task.workflow);
    if (answer === undefined || answer === 'paid' || answer === 'no funds') return answer;
    // The response is unrecognized. The provider's ledger shows whether money was moved.
    this.host.reachable('cadence: the provider returned an unrecognized response');
    for (let i = 0; i < LOOK_UP_TRIES; i++) {
      const isPaid = yield* this.host.call(PROVIDER, { kind: 'look-up-charge', token }, PROVIDER_TRY_MICROS);
      if (isPaid !== undefined) return isPaid ? 'paid' : 'no funds';
    }
    return undefined;
  }

  *#sendResult(message: WorkerMessage): Task<void> {
    const session = new LeaderSession(this.host, this.hosts);
    yield* session.ask(message, HOST_TRY_MICROS, HOST_TIMEOUT_MICROS);
  }

  #verifyDecisionTask(events: readonly WorkflowEvent[], assigner: string): void {
    const lastStart = events.findLastIndex(({ type }) => type === 'workflow-started');
    this.host.always(lastStart === 0, 'a decision task has the events of exactly one run', () => ({
      lastStart,
      assigner,
    }));
    const seen = events.findLast((event) => event.type === 'decision-completed')?.seen ?? 0;
    const hasNews = events.slice(seen).some(({ type }) => type !== 'decision-completed');
    this.host.always(hasNews, 'a decision task has an event that no decision has seen', () => ({
      events: events.length,
      seen,
    }));
  }
}
