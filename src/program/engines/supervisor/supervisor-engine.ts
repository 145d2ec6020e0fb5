import { constants } from 'node:os';
import { StringDecoder } from 'node:string_decoder';
import {
  type ClockReadings,
  type Engine,
  ProgramFailure,
  type ProgramProcess,
  type ProgramSpec,
  type Step,
} from '../engine.ts';
import { type Channel, openSession } from './channel.ts';

export interface SupervisorOptions {
  /** The CPU time after which a step counts as an endless loop. Default: 10,000. */
  readonly maxStepCpuMillis?: number;
}

/** The sizes of `Step` and `Result` in `session.c`. */
const STEP_BYTES = 24;
const RESULT_BYTES = 32;

/**
 * Variables that describe the terminal or the launcher. The environment shifts a program's addresses, and thereby the
 * order of its hash tables, so a replay from another shell must not see other values.
 */
const VOLATILE_VARIABLES =
  /^(_|PWD|OLDPWD|INIT_CWD|SHLVL|COLUMNS|LINES|COLOR|EDITOR|NODE|DISPLAY|WINDOWID|STY|(npm_|SSH_|TERM|TMUX|VSCODE_|XDG_SESSION_|DBUS_|GITHUB_|RUNNER_|VITEST|CAPCHECK_).*)$/;

function programEnvironment(folder: string): string[] {
  // Files that one run leaves behind would change the next. Java names one in /tmp after its process id.
  const isolation = {
    TMPDIR: folder,
    PYTHONDONTWRITEBYTECODE: '1',
    JAVA_TOOL_OPTIONS: `-XX:-UsePerfData ${process.env['JAVA_TOOL_OPTIONS'] ?? ''}`.trim(),
  };
  return Object.entries({ ...process.env, ...isolation })
    .filter(([name]) => !VOLATILE_VARIABLES.test(name))
    .map(([name, value]) => `${name}=${value}`)
    .sort();
}

function signalName(number: number): string {
  return Object.entries(constants.signals).find(([, value]) => value === number)?.[0] ?? `signal ${number}`;
}

class SupervisedProcess implements ProgramProcess {
  readonly #stdout = new StringDecoder();
  readonly #stderr = new StringDecoder();
  #session: Channel | undefined;

  constructor(session: Channel) {
    this.#session = session;
  }

  step({ monotonicMicros, wallMicros }: ClockReadings, input: string): Step {
    const session = this.#session;
    if (session === undefined) throw new Error('cannot step a process that has been killed');
    const request = Buffer.allocUnsafe(STEP_BYTES + Buffer.byteLength(input));
    request.writeDoubleLE(monotonicMicros, 0);
    request.writeDoubleLE(wallMicros, 8);
    request.writeBigUInt64LE(BigInt(request.write(input, STEP_BYTES)), 16);
    session.write(request);

    const result = session.read(RESULT_BYTES);
    const stdout = this.#stdout.write(session.read(result.readUInt32LE(16)));
    const stderr = this.#stderr.write(session.read(result.readUInt32LE(20)));
    const failure = session.read(result.readUInt32LE(24)).toString();
    if (failure !== '') throw new ProgramFailure(failure, stderr);
    const step = { stdout, stderr, wakeMicros: result.readDoubleLE(0) };
    const [code, signal] = [result.readInt32LE(8), result.readInt32LE(12)];
    if (signal !== 0) return { ...step, exit: signalName(signal) };
    return code < 0 ? step : { ...step, exit: code };
  }

  kill(): void {
    this.#session?.close();
    this.#session = undefined;
  }
}

/**
 * Runs an executable and its child processes in virtual time, one thread at a time in seeded order. `c/supervisor.h`
 * explains how. Call `whyNoSupervisor` first.
 */
export function openSupervisorEngine(
  { path, args }: ProgramSpec,
  { maxStepCpuMillis = 10_000 }: SupervisorOptions = {},
): Engine {
  return {
    name: 'supervisor',
    isExact: true,
    start(options) {
      const folder = options.folder();
      const request = [options.seed, maxStepCpuMillis, folder, 1 + args.length, path, ...args].map(String);
      return new SupervisedProcess(openSession([...request, ...programEnvironment(folder)]));
    },
  };
}

function tryShell(): void {
  const shell = new SupervisedProcess(openSession(['0', '10000', '/', '3', '/bin/sh', '-c', 'read a; echo "$a"']));
  try {
    if (shell.step({ monotonicMicros: 0, wallMicros: 0 }, 'ready\n').stdout !== 'ready\n')
      throw new ProgramFailure('it cannot run /bin/sh');
  } finally {
    shell.kill();
  }
}

/** The reason why the supervisor cannot run on this machine; undefined if it can. Compiles it if necessary. */
export function whyNoSupervisor(): string | undefined {
  if (process.platform !== 'linux' || process.arch !== 'x64')
    return `the supervisor needs Linux on x86-64, and this is ${process.platform} on ${process.arch}`;
  try {
    tryShell();
    return undefined;
  } catch (error) {
    const { message } = error as Error;
    const isForbidden = message.endsWith('Operation not permitted');
    return `the supervisor is not available: ${message}${isForbidden ? ' (in Docker, add --cap-add SYS_PTRACE --security-opt seccomp=unconfined)' : ''}`;
  }
}
