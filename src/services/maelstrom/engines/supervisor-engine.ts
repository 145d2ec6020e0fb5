import { constants } from 'node:os';
import { describeLimit, limitNamed } from '../../definition/limits.ts';
import {
  type ClockReadings,
  type Engine,
  ProgramFailure,
  type ProgramProcess,
  type StepResult,
} from '../../hosts/engine.ts';
import { SupervisorError } from '../../hosts/linux/channel.ts';
import type { SessionReport } from '../../hosts/linux/messages.ts';
import { type Launch, SupervisorSession } from '../../hosts/linux/session.ts';
import type { ConfinedProgram } from './confine-program.ts';

/**
 * Variables that describe the terminal or launcher. The environment affects a program's memory addresses, and so its
 * hash table order. These are removed so that a replay from another shell behaves the same.
 */
const VOLATILE_VARIABLES =
  /^(_|PWD|OLDPWD|INIT_CWD|SHLVL|COLUMNS|LINES|COLOR|EDITOR|NODE|DISPLAY|WINDOWID|STY|LANGUAGE|(LC_|npm_|SSH_|TERM|TMUX|VSCODE_|XDG_SESSION_|DBUS_|GITHUB_|RUNNER_|VITEST|CAPCHECK_).*)$/;

function programEnvironment(folder: string): Launch['env'] {
  // Files left by one run would affect the next. For example, Java creates a file in /tmp named after its pid.
  const isolation = {
    TMPDIR: folder,
    PYTHONDONTWRITEBYTECODE: '1',
    JAVA_TOOL_OPTIONS: `-XX:-UsePerfData ${process.env['JAVA_TOOL_OPTIONS'] ?? ''}`.trim(),
  };
  const variables = Object.entries({ ...process.env, ...isolation, LANG: 'C.UTF-8', TZ: 'UTC' });
  return { ...Object.fromEntries(variables.filter(([name]) => !VOLATILE_VARIABLES.test(name))), CAPCHECK_DATA: folder };
}

function signalName(number: number): string {
  return Object.entries(constants.signals).find(([, value]) => value === number)?.[0] ?? `signal ${number}`;
}

class SupervisedProcess implements ProgramProcess {
  readonly #session: SupervisorSession;

  constructor(session: SupervisorSession) {
    this.#session = session;
  }

  step({ monotonicMicros, wallMicros }: ClockReadings, input: string): StepResult {
    const step: { stdout: string; stderr: string; exit?: number | string } = { stdout: '', stderr: '' };
    const limits: string[] = [];
    const onReport = ({ type, values: [code, signal], bytes }: SessionReport): void => {
      if (type === 'exit') step.exit = signal === 0 ? code : signalName(signal);
      if (type === 'limit') limits.push(bytes.toString());
      if (type === 'limit' && limitNamed(bytes.toString()).fails)
        step.stderr += `capcheck: ${describeLimit(bytes.toString(), ['the program'])}\n`;
    };
    this.#session.send({ type: 'input', bytes: Buffer.from(input) });
    try {
      const wakeMicros = this.#session.step(monotonicMicros, wallMicros, {
        onOutput: (stream, text) => (step[stream] += text),
        onReport,
      });
      return { ...step, wakeMicros, limits };
    } catch (error) {
      if (!(error instanceof SupervisorError)) throw error;
      throw new ProgramFailure(
        `${error.message}. To run it without the supervisor, use --engine real-time`,
        step.stderr,
      );
    }
  }

  kill(): void {
    this.#session.close();
  }
}

/** Runs an executable and its child processes under the supervisor. Call `whyNoSupervisor` first. */
export function openSupervisorEngine({ path, args, prefix }: ConfinedProgram): Engine {
  return {
    name: 'supervisor',
    isExact: true,
    start({ seed, folder }) {
      const session = new SupervisorSession({ prefix });
      session.send({ type: 'seed', values: [seed] });
      session.spawn(0, { argv: [path, ...args], cwd: folder(), env: programEnvironment(folder()) });
      return new SupervisedProcess(session);
    },
  };
}
