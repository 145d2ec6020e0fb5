import type { Operation } from '../../../history/operation.generated.ts';
import type { CallLayer } from '../../definition/calls/call-layer.ts';

/** Everything that experiments need from a runner, apart from their own process's timers and sockets. */
export interface Environment {
  readonly calls: CallLayer;
  /** Whether time is virtual, so that waiting costs almost nothing. */
  readonly isSimulated: boolean;
  /** A monotonic clock that also works in the callbacks of `calls`. */
  nowMillis(): number;
  /** Real time, for progress estimates only. It must not influence the experiments. */
  realMillis(): number;
  /** Runs a function in the experiments' process. In the simulation, `calls` callbacks run outside that process. */
  enter(action: () => void): void;
  record(
    process: number | string,
    type: Operation['type'],
    f: string,
    value: unknown,
    fields?: Readonly<Record<string, unknown>>,
  ): void;
  /** The effects that were recorded since the last call. */
  takeEffects(): readonly Pick<Operation, 'process' | 'f' | 'value'>[];
  /** Waits for any services that exited to finish restarting. */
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
  /** The service hosts that have an SQLite file open, or wrote one. This scans their files, so call it only once. */
  sqliteHosts(): readonly string[];
  progress(message: string): void;
  /** Whether the user interrupted the run. Not needed if the runner can kill the experiments' process. */
  isStopped?(): boolean;
}

/** Lets the experiments wait for a condition that callbacks make true. Supports one waiting task at a time. */
export class Waiter {
  readonly #environment: Environment;
  #check: (() => void) | undefined;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  /** Waits until the condition holds or the time is up, and returns whether it holds. */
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

  /** Call this after every change that could affect the condition. */
  notify(): void {
    this.#check?.();
  }
}
