import { readFileSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import type { Engine, HostedPlace, ProgramDisk, ProgramProcess, StepResult } from '../../src/services/hosts/engine.ts';
import { SupervisorSession } from '../../src/services/hosts/linux/session.ts';
import { temporaryFolder } from './temporary-folder.ts';

const START_MICROS = 1e9;
/** 2030-01-01. */
export const START_WALL_SECONDS = 1_893_456_000;

/** Drives one process of a native engine, as the simulation does. It is killed when the test ends. */
export class SteppedProcess {
  readonly folder: string = temporaryFolder();
  readonly process: ProgramProcess;
  stdout = '';
  stderr = '';
  readonly limits: string[] = [];
  exit: StepResult['exit'];
  elapsedMicros = 0;
  #wakeMicros = START_MICROS;

  constructor(engine: Engine, seed = 1) {
    // The files of the host are real, so its disk has nothing to do.
    const openHost: HostedPlace['openHost'] = (launchIn) => {
      const session = new SupervisorSession();
      onTestFinished(() => session.close());
      const disk = { beginBoot: () => undefined, beforeStep: () => undefined, handle: () => false };
      return { session, disk, launch: launchIn(this.folder) };
    };
    const place = { openHost } as HostedPlace;
    this.process = engine.start({ seed, folder: () => this.folder, disk: {} as ProgramDisk, place });
    onTestFinished(() => this.process.kill());
  }

  step(input = ''): this {
    const { elapsedMicros } = this;
    const clocks = {
      monotonicMicros: START_MICROS + elapsedMicros,
      wallMicros: START_WALL_SECONDS * 1e6 + elapsedMicros,
    };
    const step = this.process.step(clocks, input);
    this.stdout += step.stdout;
    this.stderr += step.stderr;
    this.limits.push(...(step.limits ?? []));
    this.exit = step.exit;
    this.#wakeMicros = step.wakeMicros;
    return this;
  }

  /** Steps until the process has ended, waits only for input, or meets the condition. */
  run(isDone: (process: this) => boolean = () => false): this {
    while (this.exit === undefined && this.#wakeMicros !== Infinity && !isDone(this)) {
      this.elapsedMicros = Math.max(this.elapsedMicros, this.#wakeMicros - START_MICROS);
      this.step();
    }
    return this;
  }
}

/** The state of a process as a letter of `ps`; undefined if it has ended. Linux only. */
export function stateOf(pid: number): string | undefined {
  try {
    return /\) ([^ZX]) /.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1];
  } catch {
    return undefined;
  }
}
