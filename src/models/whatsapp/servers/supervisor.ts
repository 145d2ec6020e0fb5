import { Component } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';

/** An actor. Its state is lost when it ends; a restart creates a new one. */
export interface Actor {
  start?(): void;
  ended?(ending: ExitReason): void;
}

/** Exit reason of an actor: it finished, crashed, or was terminated by its supervisor. */
export type ExitReason = 'normal' | 'crashed' | 'terminated';

/** Thrown by an actor to crash. Its supervisor decides about a restart. */
export class ActorCrash extends Error {
  constructor(why: string) {
    super(why);
    this.name = 'ActorCrash';
  }
}

/** One run of an actor. All its code is executed through this class, so that an error ends only this actor. */
export class Child extends Component<{ host: Host; id: string; ended: (ending: ExitReason) => void }> {
  #isAlive = true;

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** Runs a procedure immediately, unless the actor has ended. */
  step(procedure: () => void): void {
    if (!this.#isAlive) return;
    try {
      procedure();
    } catch (cause) {
      this.#crash(cause);
    }
  }

  /** Starts a task. The task continues after the actor's end, so it must check `isAlive`. */
  spawn(name: string, task: Task<void>): void {
    this.host.spawn(name, this.#guard(task));
  }

  end(ending: ExitReason): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.ended(ending);
  }

  *#guard(task: Task<void>): Task<void> {
    try {
      yield* task;
    } catch (cause) {
      this.#crash(cause);
    }
  }

  #crash(cause: unknown): void {
    if (!(cause instanceof ActorCrash)) throw cause;
    this.end('crashed');
  }
}

/** When an actor is restarted: always, after a crash, or never. */
export type RestartRule = 'permanent' | 'transient' | 'temporary';

export interface SupervisorOptions {
  readonly host: Host;
  readonly name: string;
  /** Whether a crash restarts only the crashed actor or all of the supervisor's actors. */
  readonly strategy: 'one-for-one' | 'one-for-all';
  /** Number of restarts within `periodMicros` after which the supervisor gives up. */
  readonly intensity: number;
  readonly periodMicros: number;
  /** Called after the supervisor has terminated its actors because of too many crashes. */
  readonly gaveUp: () => void;
}

/** Child specification: how to create the actor, and when to restart it. */
export interface ChildSpec {
  readonly id: string;
  readonly rule: RestartRule;
  make(self: Child): Actor;
}

interface Entry {
  readonly spec: ChildSpec;
  readonly child: Child;
  readonly actor: Actor;
}

/**
 * An Erlang/OTP supervisor: restarts crashed actors by their restart rules. After too many restarts it terminates, so
 * that its own supervisor can restart it (Armstrong, "Making reliable distributed systems in the presence of software
 * errors", 2003, section 5).
 */
export class Supervisor extends Component<SupervisorOptions> {
  readonly #entries = new Map<string, Entry>();
  #restartedAt: number[] = [];

  has(id: string): boolean {
    return this.#entries.has(id);
  }

  start(spec: ChildSpec): void {
    this.host.always(!this.has(spec.id), 'a supervisor runs one actor for each id', () => ({ id: spec.id }));
    const child: Child = new Child({ host: this.host, id: spec.id, ended: (ending) => this.#ended(entry, ending) });
    const entry: Entry = { spec, child, actor: spec.make(child) };
    this.#entries.set(spec.id, entry);
    child.step(() => entry.actor.start?.());
  }

  /** Ends all actors without restarts. */
  terminate(): void {
    const entries = [...this.#entries.values()];
    this.#entries.clear();
    for (const { child } of entries) child.end('terminated');
  }

  #ended(entry: Entry, ending: ExitReason): void {
    const { spec, actor } = entry;
    if (this.#entries.get(spec.id) === entry) this.#entries.delete(spec.id);
    actor.ended?.(ending);
    if (ending === 'terminated') return;
    const name = this.name;
    if (!isRestarted(spec, ending))
      return this.host.reachable(`whatsapp: ${spec.rule} actor ${ending}, gone (${name})`);
    if (!this.#mayRestart()) {
      this.host.reachable(`whatsapp: supervisor gave up (${name})`);
      this.terminate();
      return this.gaveUp();
    }
    this.host.reachable(`whatsapp: ${spec.rule} actor restarted (${name})`);
    const others = this.strategy === 'one-for-all' ? [...this.#entries.values()] : [];
    for (const { child } of others) {
      this.#entries.delete(child.id);
      child.end('terminated');
    }
    for (const { spec: other } of [entry, ...others]) if (other.rule !== 'temporary') this.start(other);
  }

  #mayRestart(): boolean {
    const now = this.host.now();
    this.#restartedAt = this.#restartedAt.filter((at) => now - at < this.periodMicros);
    this.#restartedAt.push(now);
    return this.#restartedAt.length <= this.intensity;
  }
}

function isRestarted({ rule }: ChildSpec, ending: ExitReason): boolean {
  return rule === 'permanent' || (rule === 'transient' && ending === 'crashed');
}
