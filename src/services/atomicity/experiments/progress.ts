import { countOf, roughDuration } from '../../../history/text/plain-text.ts';
import { EXPERIMENTER, type Position, POSITION } from '../checker/trial.ts';
import type { Environment } from './environment.ts';

const MILLIS_BETWEEN_LINES = 5_000;

/** One step of a phase, such as the races of one pair. */
export interface PhaseStep {
  readonly name: string;
  /** The approximate number of trials, used to estimate the remaining time. */
  readonly size: number;
  readonly run: () => Promise<unknown>;
}

interface Phase {
  readonly name: string;
  readonly tasks: readonly PhaseStep[];
  readonly startMillis: number;
  done: number;
}

/** Prints the experiments' progress, and records it in the history in case they are stopped. */
export class ExperimentProgress {
  readonly #environment: Environment;
  readonly #startMillis: number;
  #phase: Phase | undefined;
  #trials = 0;
  #printedMillis = 0;

  constructor(environment: Environment) {
    this.#environment = environment;
    this.#startMillis = environment.realMillis();
  }

  /** Runs the tasks of a phase in order. @param name completes "the test was stopped while …" */
  async perform(name: string, tasks: readonly PhaseStep[]): Promise<void> {
    const phase = (this.#phase = { name, tasks, startMillis: this.#environment.realMillis(), done: 0 });
    for (const task of tasks) {
      const position: Position = { phase: name, done: phase.done, total: tasks.length };
      this.#environment.record(EXPERIMENTER, 'info', POSITION, position);
      if (phase.done === 0) this.#print(phase);
      await task.run();
      phase.done++;
    }
    this.#phase = undefined;
  }

  /** Call this after each trial. */
  countTrial(): void {
    this.#trials++;
    if (this.#phase && this.#environment.realMillis() - this.#printedMillis >= MILLIS_BETWEEN_LINES)
      this.#print(this.#phase);
  }

  #print({ name, tasks, startMillis, done }: Phase): void {
    const now = (this.#printedMillis = this.#environment.realMillis());
    const sizeOf = (some: readonly PhaseStep[]): number => some.reduce((sum, { size }) => sum + size, 0);
    // Until this phase's first task finishes, estimate the pace from earlier trials.
    const pace =
      done > 0 ? (now - startMillis) / sizeOf(tasks.slice(0, done)) : (now - this.#startMillis) / this.#trials;
    const estimate = `; ${countOf(this.#trials, 'trial')} so far, about ${roughDuration(pace * sizeOf(tasks.slice(done)))} left in this phase`;
    this.#environment.progress(
      `${name}: ${done + 1} of ${tasks.length} (${tasks[done]!.name})${Number.isFinite(pace) ? estimate : ''}`,
    );
  }
}
