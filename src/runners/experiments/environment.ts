import type { CallSource } from '../../definition/calls/interceptor.ts';
import type { Operation } from '../../history/operation.generated.ts';

/** All that experiments need from a runner, besides the timers and sockets of the process in which they run. */
export interface Environment {
  readonly calls: CallSource;
  /** Whether time is virtual, so that waiting costs almost nothing. */
  readonly isSimulated: boolean;
  /** A monotonic clock that also works in the callbacks of `calls`. */
  nowMillis(): number;
  /** The user's clock, for estimates. It must not influence the experiments. */
  realMillis(): number;
  /** Calls a function in the process of the experiments. In the simulation, the callbacks of `calls` run outside of it. */
  enter(action: () => void): void;
  record(
    process: number | string,
    type: Operation['type'],
    f: string,
    value: unknown,
    fields?: Readonly<Record<string, unknown>>,
  ): void;
  /** The effects that were recorded since the last call. */
  takeEffects(): readonly Pick<Operation, 'f' | 'value'>[];
  /** Waits for services that have exited, and are being restarted. */
  awaitReady(): Promise<void>;
  /**
   * Waits until all nodes and the test's own client have stopped reacting: every call that was sent has reached `calls`,
   * and every reply and effect has arrived. It does not wait for timers, held calls or locks. If a service never rests,
   * the wait ends after a bound, which shrinks each time.
   */
  settle(): Promise<void>;
  /**
   * Kills the hosts of all services, but not their dependencies, starts them with the same disks, and waits until they
   * are ready. The caller must let all calls pass meanwhile. The history gets no crash or exit.
   *
   * @throws ServiceError if a host does not become ready
   */
  restart(): Promise<void>;
  /** The hosts of services that have an SQLite file open, or have written one. It searches their files, so call it once. */
  sqliteHosts(): readonly string[];
  progress(message: string): void;
  /** Whether the user has interrupted the run. A runner that can end the process of the experiments does not need it. */
  isStopped?(): boolean;
}

/** Lets the one task of the experiments wait for a condition that callbacks make true. */
export class Waiter {
  readonly #environment: Environment;
  #check: (() => void) | undefined;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  /** Returns whether the condition holds, as soon as it does or the time is up. */
  async until(isMet: () => boolean, millis: number): Promise<boolean> {
    if (isMet()) return true;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      timer = setTimeout(resolve, Math.max(1, millis));
      this.#check = () => {
        if (!isMet()) return;
        this.#check = undefined;
        this.#environment.enter(resolve);
      };
    });
    clearTimeout(timer);
    this.#check = undefined;
    return isMet();
  }

  async sleep(millis: number): Promise<void> {
    await this.until(() => false, millis);
  }

  /** To be called after each change on which a condition may depend. */
  notify(): void {
    this.#check?.();
  }
}
