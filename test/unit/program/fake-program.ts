import type { ClockReadings, Engine, StartOptions, Step } from '../../../src/program/engines/engine.ts';
import { flagOf, readOptions } from '../../../src/program/options.ts';
import { programSystem } from '../../../src/program/program-system.ts';
import { workloadOf } from '../../../src/program/workload-of.ts';
import { drawPlan } from '../../../src/search/draw-plan.ts';
import { type CheckedRun, runPlan } from '../../../src/search/run-plan.ts';
import type { System } from '../../../src/system/system.ts';

export interface Received {
  readonly src: string;
  readonly dest: string;
  readonly body: { readonly type: string } & Readonly<Record<string, unknown>>;
}

/** One process of a fake program. It records what the harness does with it. */
export class FakeProcess {
  readonly options: StartOptions;
  readonly steps: { readonly clocks: ClockReadings; readonly messages: readonly Received[] }[] = [];
  id = '';
  isKilled = false;
  pauses = 0;
  /** The result of the current step. */
  result: { -readonly [Field in keyof Step]: Step[Field] } = { stdout: '', stderr: '', wakeMicros: Infinity };

  constructor(options: StartOptions) {
    this.options = options;
  }

  get received(): readonly Received[] {
    return this.steps.flatMap(({ messages }) => messages);
  }

  send(dest: string, body: object): void {
    this.result.stdout += `${JSON.stringify({ src: this.id, dest, body })}\n`;
  }

  /** Answers with success. An echo request gets its text back. */
  reply({ src, body }: Received, fields: object = { echo: body['echo'] }): void {
    this.send(src, { type: `${body.type}_ok`, in_reply_to: body['msg_id'], ...fields });
  }
}

export type Handler = (process: FakeProcess, message: Received) => void;

/** The system of a program that runs in this thread: by default, three nodes under `echo` for four seconds. */
export function fakeProgram(
  handle: Handler,
  flags: Readonly<Record<string, unknown>> = {},
  name: Engine['name'] = 'wasi',
): { system: System; processes: FakeProcess[]; run: (seed?: number) => CheckedRun } {
  const processes: FakeProcess[] = [];
  const engine: Engine = {
    name,
    isExact: name !== 'real-time',
    start(options) {
      const process = new FakeProcess(options);
      processes.push(process);
      return {
        step(clocks, input) {
          if (process.isKilled) throw new Error('stepped a killed process');
          const messages = input.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Received]));
          process.steps.push({ clocks, messages });
          process.result = { stdout: '', stderr: '', wakeMicros: Infinity };
          for (const message of messages) {
            process.id = message.dest;
            handle(process, message);
          }
          return process.result;
        },
        pause: () => void process.pauses++,
        kill: () => void (process.isKilled = true),
      };
    },
  };
  const options = readOptions({ workload: 'echo', nodes: 'n0,n1,n2', timeLimit: 4, rate: 10, ...flags }, flagOf);
  const programs = [{ engine, hash: '0123', reason: undefined, role: 'fake', nodes: options.nodes }];
  const system = programSystem({ name: 'fake', options, workload: workloadOf(options, flagOf), programs });
  const run = (seed = 1): CheckedRun =>
    runPlan(system, drawPlan(system, { ...system.defaults, seed }), { trace: true });
  return { system, processes, run };
}
