import type { System } from '../../../../src/definition/systems/system.ts';
import { flagOf } from '../../../../src/history/text/plain-text.ts';
import type { CheckedRun } from '../../../../src/search/plans/check-run.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { simulatePlan } from '../../../../src/search/plans/run-plan.ts';
import { maelstromNode } from '../../../../src/services/definition/nodes/maelstrom-node.ts';
import { contentOf } from '../../../../src/services/definition/tests/define-test.ts';
import { completeTest } from '../../../../src/services/definition/tests/load-test.ts';
import type { MaelstromSettings } from '../../../../src/services/definition/tests/test-definition.ts';
import type { ClockReadings, Engine, StartOptions, StepResult } from '../../../../src/services/hosts/engine.ts';
import { maelstromSystem } from '../../../../src/services/maelstrom/maelstrom-system.ts';
import { openProgramTest } from '../../../../src/services/maelstrom/program-test.ts';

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
  result: { -readonly [Field in keyof StepResult]: StepResult[Field] } = {
    stdout: '',
    stderr: '',
    wakeMicros: Infinity,
  };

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

/** The flags of `capcheck maelstrom`. Lists have commas, and times are in seconds. */
interface FakeFlags extends MaelstromSettings {
  readonly workload?: string;
  readonly nodes?: string;
  readonly nemesis?: string;
  readonly timeLimit?: number;
  readonly recovery?: number;
}

interface FakeProgram {
  readonly system: System;
  readonly processes: readonly FakeProcess[];
  readonly run: (seed?: number) => CheckedRun;
  readonly tryOut: () => void;
}

/** The system of a program that runs in this thread: by default, three nodes under `echo` for four seconds. */
export function fakeProgram(handle: Handler, flags: FakeFlags = {}, name: Engine['name'] = 'wasi'): FakeProgram {
  const processes: FakeProcess[] = [];
  const engine: Engine = {
    name,
    isExact: name !== 'real-time',
    hasDisk: name === 'wasi' || name === 'node',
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
  const { workload = 'echo', nodes = 'n0,n1,n2', nemesis, timeLimit = 4, recovery = 10, ...settings } = flags;
  const definition = {
    nodes: { fake: maelstromNode('fake', { ids: nodes.split(',') }) },
    workload,
    faults: nemesis?.split(',') ?? [],
    timeLimitMillis: timeLimit * 1000,
    recoveryMillis: recovery * 1000,
    maelstrom: { rate: 10, ...settings },
  };
  const test = completeTest(contentOf({ definition }), { file: 'fake.ts', exportName: 'default', overrides: {} });
  const system = maelstromSystem(openProgramTest(test, flagOf, () => ({ engine, hash: '0123', reason: undefined })));
  const run = (seed = 1): CheckedRun =>
    simulatePlan(system, drawPlan(system, { ...system.defaults, seed }), { trace: true });
  const tryOut = (): void =>
    system.runner.tryOut!(drawPlan(system, { ...system.defaults, preset: 'none', seed: 0 }), { system });
  return { system, processes, run, tryOut };
}
