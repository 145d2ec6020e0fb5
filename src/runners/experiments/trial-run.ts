import type {
  Experiment,
  ExperimentRequest,
  Interruption,
  Race,
  RowChange,
  SerialOrder,
  Trial,
  TrialCall,
} from '../../checkers/atomicity/experiment.ts';
import type { HeldCall } from '../../definition/calls/interceptor.ts';
import type { Call } from '../../history/call.ts';
import { type ActiveRequest, countCalls, isWaiting, type LoggedCall, sendersOf } from './attribution.ts';
import { isSamePoint, type Profile, profileOf } from './profile.ts';
import type { ServiceUnderTest } from './service-under-test.ts';

/** A call without a reply for this long may be waiting for a lock, so its store is asked. */
const POLL_MILLIS = 15;
/** Time for calls and replies that are already on their way. */
const IN_FLIGHT_MILLIS = 3;
/** Time for two statements to reach their store, and to read. */
const OVERLAP_MILLIS = 25;
/** A request that takes this much longer than three times its usual duration waits for something, such as a mutex. */
const SLACK_MILLIS = 250;
/** Longer than PostgreSQL takes to detect a deadlock. */
const DEADLOCK_MILLIS = 1_500;
/** The silence after which the work of an unknown operation counts as finished. */
const UNKNOWN_TAIL_MILLIS = 500;
const MAX_TAIL_MILLIS = 5_000;
/** A pool may hand out the broken connection once more. */
const MAX_ATTEMPTS = 3;
const RETRY_MILLIS = 25;

export interface TrialResult {
  /** With all its calls. */
  readonly trial: Trial;
  readonly requests: readonly ActiveRequest[];
  /** That of its last request. */
  readonly profile: Profile;
  /** The background calls that were released, since the requests made no progress. */
  readonly released: readonly Call[];
  readonly durationMillis: number;
  /** Set if a request has waited for the other one without a call, and so inside of the service. */
  readonly queuedUntilMillis: number | undefined;
}

/** One execution of an experiment. It begins and ends with the saved data. */
export class TrialRun {
  readonly #service: ServiceUnderTest;
  readonly #profileOf: (request: ExperimentRequest) => Profile | undefined;
  /** In the order of their start. */
  readonly #requests: ActiveRequest[] = [];
  /** In the order of execution. */
  readonly #log = new Set<LoggedCall>();
  readonly #effects: RowChange[] = [];
  #released: readonly Call[] = [];
  #deferred: { readonly name: string; readonly calls: HeldCall[] } | undefined;
  #activeMillis = 0;
  #isSerial = true;
  #queuedUntilMillis: number | undefined;

  constructor(service: ServiceUnderTest, profiles: (request: ExperimentRequest) => Profile | undefined) {
    this.#service = service;
    this.#profileOf = profiles;
  }

  async run(experiment: Experiment): Promise<TrialResult> {
    const service = this.#service;
    const { traffic } = service;
    await service.reset();
    traffic.pause();
    await traffic.drain();
    if (traffic.hasWritten) await service.restore();
    service.takeEffects();
    traffic.onCall = (held) =>
      held.call.name === this.#deferred?.name ? this.#deferred.calls.push(held) : this.#admit(held);
    if (experiment.kind === 'serial') await this.#runInOrder(experiment);
    else if (experiment.kind === 'race') await this.#race(experiment);
    else await this.#interrupt(experiment);
    traffic.pause();
    await traffic.drain();
    traffic.onCall = undefined;
    const changes = [...(await service.restore()), ...this.#effects, ...service.takeEffects()];
    traffic.resume();
    service.assertValid();
    if (this.#requests.some(({ reply }) => reply!.outcome === 'error')) await service.environment.awaitReady();
    return this.#resultOf(experiment, changes);
  }

  async #runInOrder({ requests, gapsMillis, defers }: SerialOrder): Promise<void> {
    if (defers !== undefined) return this.#overtake(requests, defers);
    for (const [i, request] of requests.entries()) {
      if (gapsMillis?.[i]) this.#service.traffic.resume();
      const active = this.#start(request);
      await this.#finish();
      if (active.reply!.outcome === 'error') await this.#service.environment.awaitReady();
      if (gapsMillis?.[i]) await this.#service.waiter.sleep(gapsMillis[i]);
    }
  }

  async #overtake(requests: readonly ExperimentRequest[], name: string): Promise<void> {
    const calls: HeldCall[] = [];
    this.#deferred = { name, calls };
    for (const request of requests) {
      const active = this.#start(request);
      // The request itself may need such a call. Its own is then the latest.
      while (!(await this.#service.waiter.until(() => active.reply !== undefined, this.#slowMillis(active))))
        if (calls.length > 0) this.#admit(calls.pop()!);
        else this.#resumeIfStalled();
      await this.#finish();
    }
    this.#deferred = undefined;
    for (const held of calls) {
      this.#admit(held);
      await this.#finish();
    }
  }

  async #race({ requests, steps }: Race): Promise<void> {
    const activeOf = (request: ExperimentRequest): ActiveRequest =>
      this.#requests.find((active) => active.request === request) ?? this.#start(request);
    for (const { request, until, holdsReply } of steps) {
      const active = activeOf(requests[request]!);
      active.stop = until && { at: until, fate: holdsReply ? 'reply-held' : 'held' };
      active.release?.();
      await this.#awaitStop(active);
    }
    const resume = await this.#prepareOverlap();
    for (const active of requests.map(activeOf)) {
      active.stop = undefined;
      active.release?.();
    }
    if (resume) await this.#service.waiter.sleep(OVERLAP_MILLIS).then(resume);
    await this.#finish();
  }

  /** Two statements that commit by themselves would rarely overlap, so their store lets neither end before both have begun. */
  async #prepareOverlap(): Promise<(() => Promise<unknown>) | undefined> {
    const [one, other] = this.#requests.flatMap(({ calls, release }) => {
      const call = release && calls.findLast(({ fate }) => fate === 'held')?.call;
      return call?.kind === 'write' && call.transaction === undefined ? [call.to] : [];
    });
    return one !== undefined && one === other ? this.#service.stallWrites(one) : undefined;
  }

  async #interrupt({ requests: [request], at, loses, gapMillis }: Interruption): Promise<void> {
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      const active = this.#start(request!);
      if (attempt === 1) active.stop = { at, fate: loses === 'call' ? 'lost' : 'reply-lost' };
      await this.#finish();
      await this.#service.waiter.sleep(attempt * RETRY_MILLIS);
      await this.#service.environment.awaitReady();
      const { outcome } = active.reply!;
      // Some services answer with a status of 400 to any exception.
      if (outcome !== 'error' && !(outcome === 'refused' && attempt === 1)) break;
    }
    if (gapMillis === undefined) return;
    this.#service.traffic.resume();
    await this.#service.waiter.sleep(gapMillis);
  }

  #start(request: ExperimentRequest): ActiveRequest {
    const expected = this.#profileOf(request)?.calls.map(({ name }) => name) ?? [];
    const active: ActiveRequest = { request, expected, avoided: new Set(), calls: [], startMillis: this.#touch() };
    if (this.#requests.some(({ reply }) => reply === undefined)) this.#isSerial = false;
    this.#requests.push(active);
    void this.#service.perform(request, active.avoided).then((reply) => {
      this.#collectEffects();
      Object.assign(active, { reply, endMillis: this.#touch() });
      return this.#service.waiter.notify();
    });
    return active;
  }

  /** Waits until a request is held, has ended, or cannot continue without the other one. */
  async #awaitStop(active: ActiveRequest): Promise<void> {
    const { waiter } = this.#service;
    const isAlone = this.#requests.every((other) => other === active || (other.reply !== undefined && !other.release));
    const deadline = this.#now() + this.#slowMillis(active);
    while (!(await waiter.until(() => (active.reply ?? active.release) !== undefined, POLL_MILLIS))) {
      const slow = active.calls.find(({ hasEnded, atMillis }) => !hasEnded && this.#now() - atMillis >= POLL_MILLIS);
      if (isAlone) this.#resumeIfStalled();
      else if (this.#now() >= deadline || (slow && (await this.#service.hasLockWait(slow.call.to)))) {
        if (slow?.hasEnded === false) slow.fate ??= 'blocked';
        else if (this.#now() - (active.calls.at(-1)?.atMillis ?? active.startMillis) > SLACK_MILLIS / 2)
          this.#queuedUntilMillis ??= this.#now();
        return;
      }
    }
    // If a request answers although its call is held, the trial is a serial one with late work.
    const tailMillis = this.#tailMillis(active);
    if (tailMillis > 0)
      await waiter.until(() => active.reply !== undefined && active.release !== undefined, tailMillis);
    else if (active.reply === undefined) await waiter.sleep(IN_FLIGHT_MILLIS);
  }

  /** Waits for all replies, and for the work that follows them. */
  async #finish(): Promise<void> {
    const { waiter } = this.#service;
    while (!(await waiter.until(() => this.#requests.every(({ reply }) => reply !== undefined), SLACK_MILLIS / 4)))
      this.#resumeIfStalled();
    const silenceMillis = Math.max(IN_FLIGHT_MILLIS, ...this.#requests.map((active) => this.#tailMillis(active)));
    const deadline = this.#now() + MAX_TAIL_MILLIS;
    do {
      await waiter.sleep(Math.min(POLL_MILLIS, silenceMillis));
      this.#collectEffects();
      await waiter.until(() => !this.#requests.some(isWaiting), deadline - this.#now());
    } while (this.#now() < Math.min(deadline, this.#activeMillis + silenceMillis - 1));
  }

  /** A request may need a connection, a lock or a result of the background work. */
  #resumeIfStalled(): void {
    const { traffic } = this.#service;
    const millis = Math.max(
      ...this.#requests.map((active) => (isWaiting(active) ? DEADLOCK_MILLIS : this.#slowMillis(active))),
    );
    if (traffic.paused.length === 0 || this.#now() - this.#activeMillis < millis) return;
    this.#released = traffic.paused;
    traffic.resume();
  }

  #admit(held: HeldCall): void {
    const { call } = held;
    const { traffic } = this.#service;
    const [owner, other] = sendersOf(call, this.#requests) as [ActiveRequest, ActiveRequest?];
    const occurrence = countCalls(owner, call.name);
    const logged: LoggedCall = {
      call,
      owner,
      occurrence,
      isGuessed: other !== undefined,
      atMillis: this.#now(),
      hasEnded: false,
    };
    const send = (method: 'forward' | 'loseReply' | 'lose'): void => {
      this.#log.add(logged);
      traffic.send(held, method, (reply) => {
        // A worker that makes the same calls as a request is not doing its late work.
        const outlastsReply = owner.reply?.outcome === 'ok' && !traffic.isShared(call);
        Object.assign(logged, { reply, hasEnded: true, outlastsReply });
        if (logged.fate === 'blocked' && this.#log.delete(logged)) this.#log.add(logged);
        if (!traffic.isRoutine(call) && call.kind !== 'other') this.#touch();
      });
    };
    owner.calls.push(logged);
    const { stop } = owner;
    if (stop === undefined || !isSamePoint(stop.at, { name: call.name, occurrence })) return send('forward');
    logged.fate = stop.fate;
    if (stop.fate === 'lost' || stop.fate === 'reply-lost') {
      this.#isSerial = false;
      return send(stop.fate === 'lost' ? 'lose' : 'loseReply');
    }
    const release = stop.fate === 'held' ? () => send('forward') : held.holdReply();
    owner.release = () => {
      owner.release = undefined;
      this.#touch();
      release();
    };
    if (stop.fate === 'reply-held') send('forward');
  }

  #resultOf(experiment: Experiment, changes: readonly RowChange[]): TrialResult {
    const resolve = (tables: readonly string[]): readonly string[] => this.#service.resolve(tables);
    const position = ({ request }: ActiveRequest): number => experiment.requests.indexOf(request);
    const requests = this.#requests.toSorted((a, b) => position(a) - position(b));
    const log = [...this.#log];
    // The BEGIN of background work looks like any other.
    const used = new Set(
      log.map(({ call }) =>
        call.kind === 'read' || call.kind === 'write' || call.locks ? call.transaction : undefined,
      ),
    );
    const calls = log
      .filter(({ call }) => call.transaction === undefined || used.has(call.transaction))
      .map(({ call, owner, isGuessed, reply, fate }): TrialCall => ({
        ...{ ...call, request: requests.indexOf(owner) },
        ...(isGuessed && { isGuessed }),
        ...(reply && { reply }),
        ...(fate && { fate }),
      }));
    const tables = {
      reads: resolve(calls.flatMap(({ reads }) => reads)),
      writes: resolve(calls.flatMap(({ writes }) => writes)),
    };
    const observed = { changed: changes.map(({ table }) => table), activeMillis: this.#activeMillis };
    return {
      trial: {
        experiment,
        replies: requests.map(({ reply }) => reply!),
        changes,
        isSerial: this.#isSerial,
        ...tables,
        calls,
      },
      requests,
      profile: profileOf(requests.at(-1)!, observed, resolve),
      released: this.#released,
      queuedUntilMillis: this.#queuedUntilMillis,
      durationMillis: this.#now() - this.#requests[0]!.startMillis,
    };
  }

  #collectEffects(): void {
    const effects = this.#service.takeEffects();
    this.#effects.push(...effects);
    if (effects.length > 0) this.#touch();
  }

  #slowMillis({ request }: ActiveRequest): number {
    return 3 * (this.#profileOf(request)?.durationMillis ?? 0) + SLACK_MILLIS;
  }

  #tailMillis({ request }: ActiveRequest): number {
    const millis = this.#profileOf(request)?.tailMillis;
    return millis === undefined ? UNKNOWN_TAIL_MILLIS : millis > 0 ? 1.5 * millis + POLL_MILLIS : 0;
  }

  #touch(): number {
    return (this.#activeMillis = this.#now());
  }

  #now(): number {
    return this.#service.environment.nowMillis();
  }
}
