import { compareCanonically } from '../../../history/canonical.ts';
import type { ServiceCall } from '../../definition/calls/call.ts';
import type { HeldCall, HeldMessage } from '../../definition/calls/interceptor.ts';
import { sessionOf } from '../../definition/calls/transactions.ts';
import { roleOf } from '../../definition/tests/test.ts';
import type { Experiment, Job } from '../checker/experiment.ts';
import type { RowChange } from '../checker/trial.ts';
import type { ServiceUnderTest } from '../experiments/service-under-test.ts';
import { PAUSE_MILLIS } from '../experiments/timing.ts';
import { ActiveActor, type ActiveCall, type ActorOrigin, type Event } from './active-actor.ts';
import { callerOfQueued, type Poller, senderOf } from './attribution.ts';
import { Behaviours } from './behaviour.ts';
import { type Sending, Traffic } from './traffic.ts';

/** Tracks the current actors. Releases events one at a time, and attributes whatever follows to the right actor. */
export class ActorTable {
  readonly traffic: Traffic;
  readonly behaviours: Behaviours = new Behaviours();
  readonly pollers: Map<string, Poller> = new Map();
  /** In order of appearance. */
  actors: ActiveActor[] = [];
  /** The trial's calls in execution order, and its effects. */
  readonly log: Set<ActiveCall> = new Set();
  readonly effects: RowChange[] = [];
  branches: Experiment['branches'] = undefined;
  readonly #service: ServiceUnderTest;
  /** The actor of each turn. */
  readonly #turns = new Map<number, ActiveActor | undefined>();
  readonly #latest = new Map<string, ActiveCall>();
  /** The stalled replies, in the order in which their connections must deliver them. */
  readonly #replies = new Set<HeldMessage>();
  /** The connections that get notifications even when no actor runs. */
  readonly #heartbeats = new Set<number>();

  constructor(service: ServiceUnderTest) {
    this.#service = service;
    this.traffic = new Traffic(service, ({ call, turn }) => {
      const cause = this.#turns.get(turn);
      return cause !== undefined && cause.awaitsReply && cause.mayRunOn(call.from);
    });
  }

  get turn(): number {
    return this.#service.environment.calls.turn;
  }

  get current(): ActiveActor | undefined {
    return this.#turns.get(this.turn);
  }

  /** Names a job after its first call. If one statement polls several named queues, each counts as its own poller. */
  jobOf(call: ServiceCall, isTimer = false): string {
    const { test, queues } = this.#service;
    const role = roleOf(test, call.from);
    const words = queues.classify(call)?.words;
    const poller = `${role} (${words}): ${call.name}`;
    return words && (isTimer || this.pollers.has(poller)) ? poller : `${role}: ${call.name}`;
  }

  isQueueCall(call: ServiceCall): boolean {
    return this.#service.queues.classify(call) !== undefined;
  }

  /** The latest call of the same session. */
  latestBefore(call: ServiceCall): ActiveCall | undefined {
    return this.#latest.get(sessionOf(call));
  }

  /** Forgets all actors that have ended. */
  clear(): void {
    this.actors = this.actors.filter(({ isSilent }) => !isSilent);
    for (const [session, { hasEnded }] of this.#latest) if (hasEnded) this.#latest.delete(session);
    this.#turns.clear();
    this.log.clear();
    this.effects.length = this.traffic.boundaries.length = 0;
  }

  /** Begins a turn. Calls sent from now on are attributed to `actor`, or to a timer if it is omitted. */
  beginTurn(actor?: ActiveActor): void {
    this.#turns.set(++this.#service.environment.calls.turn, actor);
  }

  add(origin: ActorOrigin, cause?: ActiveActor): ActiveActor {
    const actor = new ActiveActor(origin, this.#service.environment.nowMillis());
    actor.caller = (cause ?? this.actors.findLast((one) => one.origin === 'request'))?.caller ?? 0;
    if (cause !== undefined) {
      cause.consequences++;
      actor.readyTurn = cause.turns === undefined ? cause.readyTurn : this.turn;
    }
    this.actors.push(actor);
    return actor;
  }

  /** Releases one of an actor's events in a new turn. */
  perform(actor: ActiveActor, event: Event, sending: Sending = 'forward'): void {
    this.beginTurn(actor);
    actor.events.splice(actor.events.indexOf(event), 1);
    actor.consequences = 0;
    actor.eventMillis = this.#service.environment.nowMillis();
    if (event.kind !== 'wake-up') actor.markTurn(this.turn);
    if (event.kind === 'call') return this.#release(event.call, sending);
    this.#replies.delete(event.message);
    event.message.deliver();
  }

  /** Waits until the service is quiescent, then assigns all arrivals to actors. See `senderOf` for `isPrompt`. */
  async settle(isPrompt: boolean): Promise<void> {
    await this.#service.environment.settle();
    this.admitArrivals(isPrompt);
  }

  admitArrivals(isPrompt: boolean): void {
    const { current, traffic } = this;
    this.#dropAbandonedPolls();
    const effects = this.#service.takeEffects();
    this.effects.push(...effects);
    if (current !== undefined && effects.length > 0) {
      current.hasEffects = true;
      current.consequences++;
    }
    for (const host of traffic.returns.splice(0)) if (current?.hosts.has(host)) current.consequences++;
    if (current?.reply?.outcome === 'ok') this.#detach(current);
    // Arrival order is arbitrary, so sort. Possible polls go last, once we know which actors still owe a call.
    const keyOf = ({ call }: HeldCall): string => [this.pollers.has(this.jobOf(call)), call.from, call.text].join();
    for (const held of traffic.calls.splice(0).sort((a, b) => compareCanonically(keyOf(a), keyOf(b))))
      this.#admit(held, isPrompt);
    for (const message of traffic.wakeUps.splice(0).sort((a, b) => compareCanonically(a.host, b.host))) {
      if (current === undefined && message.answers === undefined) this.#heartbeats.add(message.connection);
      const cause = !isPrompt && this.#heartbeats.has(message.connection) ? undefined : current;
      const actor = this.add(message.answers === undefined ? 'notification' : 'queue', cause);
      actor.start = [roleOf(this.#service.test, message.host), message.answers?.name ?? cause?.kind].join();
      actor.hosts.add(message.host);
      actor.wakeUp = message;
      actor.events.push({ kind: 'wake-up', message });
      if (message.answers !== undefined) this.#replies.add(message);
    }
  }

  /** Finds another actor's event that blocks this actor because the two share a connection. */
  blockerOf(actor: ActiveActor): { readonly owner: ActiveActor; readonly event: Event } | undefined {
    const next = actor.nextEvent;
    if (next !== undefined && (next.kind === 'call' || !this.#replies.has(next.message))) return undefined;
    const first = [...this.#replies].find(({ connection }) => connection === next?.message.connection);
    const blocks = (event: Event): boolean => {
      if (event.kind !== 'call') return event.message === first && event !== next;
      const { held } = event.call;
      return !next && held.queuedTurns().some((turn) => turn !== held.turn && this.#turns.get(turn) === actor);
    };
    const owner = this.actors.find(({ events }) => events.some(blocks));
    return owner && { owner, event: owner.events.find(blocks)! };
  }

  /** Lets all calls through while `work` runs, for example while a service starts. */
  async runFreely(work: () => Promise<unknown>): Promise<void> {
    await this.settle(false);
    this.traffic.isFree = true;
    for (const actor of this.actors) {
      actor.ranOnTimer ||= actor.isParked;
      while (actor.events.length > 0) this.perform(actor, actor.events[0]!);
    }
    this.beginTurn();
    await work();
    await this.traffic.takeControl();
  }

  /** An abandoned poll would claim a job that no worker receives. New pollers are exempt until a round is observed. */
  #dropAbandonedPolls(): void {
    const polls = this.actors.filter(
      (one) => one.isPoll && !one.isListed && one.isAbandoned && this.pollers.get(one.kind!)!.calls.length > 0,
    );
    for (const { call } of polls.flatMap(({ events }) => events.splice(0))) call!.held.lose();
  }

  #release(call: ActiveCall, sending: Sending): void {
    const { owner, held } = call;
    call.occurrence = owner.pointOf(call).occurrence;
    call.turn = this.turn;
    // A poll that has not begun has no work to fail.
    const hasWork = !owner.isPoll || owner.calls.length > 0;
    owner.wasDelayed ||= hasWork && this.#service.environment.nowMillis() - call.arrivalMillis >= PAUSE_MILLIS;
    owner.calls.push(call);
    this.log.add(call);
    this.traffic.send(held, sending, (reply, unsent) => {
      call.reply = reply;
      call.hasEnded = true;
      if (call.fate === 'blocked' && this.log.delete(call)) this.log.add(call);
      // A reply that arrives in another actor's turn, such as after a lock wait, becomes a separate event.
      if (!unsent || this.traffic.isFree || (owner === this.current && !call.isHeld && !unsent.isQueued)) return;
      const message = { host: held.call.from, connection: held.call.connection, deliver: unsent.stall() };
      this.#replies.add(message);
      owner.events.push({ kind: 'reply', call, message });
    });
  }

  #admit(held: HeldCall, isPrompt: boolean): void {
    const { from, name } = held.call;
    const cause = this.#turns.get(held.turn);
    const sender = senderOf(held, cause, isPrompt, this);
    const owner =
      sender === 'timer' ? this.add(sender) : 'forkOf' in sender ? this.#forkOf(sender.forkOf, held) : sender.actor;
    const isGuessed = sender !== 'timer' && 'isGuessed' in sender && sender.isGuessed;
    const behaviour = this.behaviours.afterCall(owner);
    if (owner === cause && !isGuessed) behaviour.next.add(name);
    const arrivalMillis = this.#service.environment.nowMillis();
    const call = {
      held,
      owner,
      behaviour,
      isGuessed,
      arrivalMillis,
      turn: 0,
      occurrence: 0,
      hasEnded: false,
      isHeld: false,
    };
    this.#latest.set(sessionOf(held.call), call);
    // The newest calls come first, so that concurrent branches of an actor run one after the other.
    const siblings = owner.events.filter((event) => event.call?.held.turn === held.turn).length;
    const position =
      this.branches === 'interleaved' ? owner.events.length : this.branches === 'reversed' ? 0 : siblings;
    owner.events.splice(position, 0, { kind: 'call', call });
    if (owner.hosts.size === 0) owner.hosts.add(from);
    owner.identity ??= this.#identify(owner, this.jobOf(held.call, sender === 'timer'), sender === 'timer');
  }

  #forkOf(cause: ActiveActor, { call }: HeldCall): ActiveActor {
    if (cause.reply !== undefined) this.behaviours.afterCall(cause).afterReply.add(call.name);
    const isSame = (one: ActiveActor): boolean => one.origin === 'fork' && one.readyTurn === this.turn;
    return (
      this.actors.find((one) => isSame(one) && one.caller === cause.caller && one.hosts.has(call.from)) ??
      this.add('fork', cause)
    );
  }

  /** If a request succeeded while some of its calls were still held, it didn't wait for them, so they form a job. */
  #detach(request: ActiveActor): void {
    const calls = request.events.flatMap(({ kind, call }) => (kind === 'call' ? [call] : []));
    if (calls.length === 0 || [...calls, ...request.calls].some(({ fate }) => fate !== undefined)) return;
    for (const { behaviour, held } of calls) behaviour.forks.add(held.call.name);
    const job = this.add('fork', request);
    job.takeEvents(request);
    job.identity = this.#identify(job, this.jobOf(calls[0]!.held.call), false);
  }

  #identify(actor: ActiveActor, job: string, isTimer: boolean): Job {
    if (isTimer && this.pollers.has(job)) return { job, caller: actor.caller, isPoller: true };
    if (actor.origin === 'queue') actor.caller = callerOfQueued(job, actor.caller, this);
    const copy = this.actors.filter(({ kind, caller }) => kind === job && caller === actor.caller).length;
    return { job, caller: actor.caller, ...(copy > 0 && { copy }) };
  }
}
