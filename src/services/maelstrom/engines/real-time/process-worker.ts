// A worker thread that owns the real-time engine's child processes. Their streams need a running event loop, and the
// simulation blocks the event loop of its own thread.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { parentPort } from 'node:worker_threads';
import { attempt } from '../../../../support/attempt.ts';
import { inheritedEnvironment } from '../../../support/node-environment.ts';
import { Phase, type ProcessEvent, type StartRequest, type WorkerCommand } from './messages.ts';

const HAS_PROCESS_GROUPS = process.platform !== 'win32';

/**
 * A command prefix that waits for one line of input before starting the program. The line is sent once the cleanup
 * shell (see `guardGroup`) is running. It changes the folder itself, because entering a mount namespace resets that.
 */
const GATE: readonly string[] = HAS_PROCESS_GROUPS
  ? ['/bin/sh', '-c', 'read -r _ && cd "$CAPCHECK_DATA" && exec "$0" "$@"']
  : [];

function signalGroup(pid: number, signal: NodeJS.Signals): void {
  // The group may have ended already.
  if (HAS_PROCESS_GROUPS) attempt(() => process.kill(-pid, signal));
  else if (signal === 'SIGKILL') spawnSync('taskkill', ['/pid', String(pid), '/t', '/f']);
}

/**
 * Starts a shell that kills the process group as soon as its stdin closes, which happens no matter how this process
 * ends. Windows needs no guard, because Node uses a job object for the same purpose.
 */
function guardGroup(pid: number): ChildProcess | undefined {
  if (!HAS_PROCESS_GROUPS) return undefined;
  const script = 'read -r _; kill -s KILL -- "-$0"';
  return spawn('/bin/sh', ['-c', script, String(pid)], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
}

function start({ program, folder, port, phase }: StartRequest): void {
  const report = (event: ProcessEvent): void => port.postMessage(event);
  const enter = (next: number): void => {
    Atomics.store(phase, 0, next);
    Atomics.notify(phase, 0);
  };
  const fail = (error: unknown): void => {
    report({ kind: 'error', text: `cannot start ${program.path}: ${(error as Error).message}` });
    enter(Phase.ended);
  };

  const [file, ...args] = [...(program.prefix ?? []), ...GATE, program.path, ...program.args];
  let child;
  try {
    const env = { ...inheritedEnvironment(), ...program.env, CAPCHECK_DATA: folder };
    child = spawn(file!, args, { cwd: folder, env, detached: HAS_PROCESS_GROUPS, windowsHide: true });
  } catch (error) {
    return fail(error);
  }
  child.on('error', fail);
  const { pid, stdin, stdout, stderr } = child;
  if (pid === undefined) return;
  const guard = guardGroup(pid);
  guard?.on('error', fail);

  // Ignore write errors. A program is allowed to close its input, and an exit is reported separately.
  stdin.on('error', () => {});
  if (guard?.pid !== undefined) stdin.write('\n');
  stdout.setEncoding('utf8').on('data', (text: string) => report({ kind: 'stdout', text }));
  stderr.setEncoding('utf8').on('data', (text: string) => report({ kind: 'stderr', text }));
  child.on('exit', () => {
    if (HAS_PROCESS_GROUPS) signalGroup(pid, 'SIGKILL');
    guard?.kill('SIGKILL');
    enter(Phase.ended);
  });
  // Report the exit on `close`, which unlike `exit` fires only after all output has been read.
  child.on('close', (code, signal) => report({ kind: 'exit', exit: code ?? signal! }));

  port.on('message', (command: WorkerCommand) => {
    // The pid of an exited process may have been reused.
    if (Atomics.load(phase, 0) === Phase.ended) return;
    if (typeof command === 'object') stdin.write(command.stdin);
    else signalGroup(pid, ({ pause: 'SIGSTOP', resume: 'SIGCONT', kill: 'SIGKILL' } as const)[command]);
  });
  port.on('close', () => {
    for (const stream of [stdin, stdout, stderr]) stream.destroy();
  });
  enter(Phase.started);
}

parentPort!.on('message', start);
