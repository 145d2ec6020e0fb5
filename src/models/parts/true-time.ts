import type { Host, Message, Program, Request, Task } from 'capcheck/unstable/simulation';
import { Component } from './component.ts';

/** An interval that contains the true time, in microseconds. */
export interface TimeInterval {
  readonly earliest: number;
  readonly latest: number;
}

/** A clock that reports its uncertainty. */
export interface IntervalClock {
  now(): TimeInterval;
}

/** An interval clock for servers whose clock error has a known bound. */
export function boundedClock(host: Host, errorMicros: number): IntervalClock {
  return { now: () => ({ earliest: host.now() - errorMicros, latest: host.now() + errorMicros }) };
}

/** Waits until `time` has definitely passed, allowing for clock uncertainty. */
export function* waitUntilAfter(host: Host, clock: IntervalClock, time: number): Task<void> {
  while (clock.now().earliest <= time) yield* host.sleep(time + 1 - clock.now().earliest);
}

const MILLION = 1_000_000;
const POLL_TIMEOUT_MICROS = 50_000;

/** Settings of TrueTime. `driftPpm` is the assumed bound on clock drift, in parts per million. */
interface TrueTimeOptions {
  readonly host: Host<TimeRequest>;
  readonly masters: readonly string[];
  readonly pollMicros: number;
  readonly driftPpm: number;
  /** Uncertainty that is added to every interval. Default: 0. */
  readonly marginMicros?: number | undefined;
  /**
   * If set, the clock reports this exact time instead of an estimate. The time masters are still polled, so that the
   * run stays comparable to a normal run.
   */
  readonly exactTime?: (() => number) | undefined;
}

/**
 * TrueTime: an interval that contains the true time, computed from polls of time masters and a bound on clock drift.
 * The uncertainty is a sawtooth: small after a poll, growing until the next one (Corbett et al., OSDI 2012, section 3).
 */
export class TrueTime extends Component<TrueTimeOptions> implements IntervalClock {
  /** Result of the last poll, at local time `at`. */
  #synced: (TimeInterval & { readonly at: number }) | undefined = undefined;

  get isReady(): boolean {
    return this.#synced !== undefined;
  }

  /** @throws Error before the first successful poll */
  now(): TimeInterval {
    const exact = this.exactTime?.();
    return exact === undefined ? this.#estimate() : { earliest: exact, latest: exact };
  }

  /** Estimates the time on the masters' clocks, which differs from the exact time while they smear a leap second. */
  #estimate(): TimeInterval {
    if (this.#synced === undefined) throw new Error('TrueTime was read before its first poll');
    const { earliest, latest, at } = this.#synced;
    const elapsed = Math.max(0, this.host.now() - at);
    const error = this.#driftIn(elapsed) + (this.marginMicros ?? 0);
    return this.#reported(widen({ earliest: earliest + elapsed, latest: latest + elapsed }, error));
  }

  /** Polls the masters periodically. Never returns. */
  *keepSynced(): Task<void> {
    for (;;) {
      yield* this.sync();
      yield* this.host.sleep(this.pollMicros);
    }
  }

  /** Polls all masters once, and adopts the interval that most of them agree on. */
  *sync(): Task<void> {
    const sentAt = this.host.now();
    const polls = this.masters.map((master) => this.host.spawn(`poll ${master}`, this.#poll(master)));
    const offsets: TimeInterval[] = [];
    for (const poll of polls) {
      const offset = yield* this.host.wait(poll, Infinity, 'time masters to answer');
      if (offset !== undefined) offsets.push(offset);
    }
    const at = this.host.now();
    const drift = this.#driftIn(at - sentAt);
    const agreed = agreeOnInterval(offsets.map((offset) => widen(offset, drift)));
    if (agreed === undefined) return;
    const polled = { earliest: at + agreed.earliest, latest: at + agreed.latest };
    this.host.always(
      !this.isReady || !isApart(polled, this.#estimate()),
      'a poll agrees with the interval before it',
      () => ({ polled, now: this.#estimate() }),
    );
    this.#synced = { ...polled, at };
    this.host.annotate('clock', () => agreed);
    this.host.sometimes(
      'true time: a master was outvoted',
      offsets.some((offset) => isApart(offset, agreed)),
    );
  }

  /**
   * Asks one time master how far the true time is from the local clock. Returns undefined if the master does not
   * answer.
   */
  *#poll(master: string): Task<TimeInterval | undefined> {
    const sentAt = this.host.now();
    const reply = yield* this.host.call(master, { kind: 'time' }, POLL_TIMEOUT_MICROS);
    if (reply === undefined) return undefined;
    const answeredAt = this.host.now();
    const { time, error } = reply;
    return { earliest: time - error - answeredAt, latest: time + error - sentAt };
  }

  /** The interval that the clock reports. A fault may make it too narrow, around the same midpoint. */
  #reported({ earliest, latest }: TimeInterval): TimeInterval {
    const error = (latest - earliest) >> 1;
    const kept = error - this.host.reportedClockUncertainty(error);
    return { earliest: earliest + kept, latest: latest - kept };
  }

  #driftIn(elapsedMicros: number): number {
    return Math.ceil((elapsedMicros * this.driftPpm) / MILLION);
  }
}

/**
 * Returns the smallest interval that most sources agree on, so that faulty sources are outvoted (Marzullo, "Maintaining
 * the time in a distributed system", 1984). Returns undefined if there are several sources and no two agree.
 */
export function agreeOnInterval(sources: readonly TimeInterval[]): TimeInterval | undefined {
  let best: TimeInterval | undefined;
  let max = sources.length > 1 ? 1 : 0;
  for (const { earliest } of sources) {
    const agreeing = sources.filter((source) => source.earliest <= earliest && earliest <= source.latest);
    if (agreeing.length <= max) continue;
    max = agreeing.length;
    best = { earliest, latest: Math.min(...agreeing.map((source) => source.latest)) };
  }
  return best;
}

function widen({ earliest, latest }: TimeInterval, micros: number): TimeInterval {
  return { earliest: earliest - micros, latest: latest + micros };
}

function isApart(a: TimeInterval, b: TimeInterval): boolean {
  return a.latest < b.earliest || b.latest < a.earliest;
}

/** A time master's reply: its clock and the error bound, in microseconds. */
interface MasterTime {
  readonly time: number;
  readonly error: number;
}

/** Client → time master. */
export type TimeRequest = Message<'time', MasterTime>;

/** Error bound of a master's GPS receiver or atomic clock. */
export const MASTER_ERROR_MICROS = 500;

/** A machine with a GPS receiver or an atomic clock, which others poll. */
export class TimeMaster implements Program {
  readonly #host: Host;

  constructor(host: Host) {
    this.#host = host;
  }

  receive(request: Request<TimeRequest>): void {
    request.reply({ time: this.#host.now(), error: MASTER_ERROR_MICROS });
  }
}
