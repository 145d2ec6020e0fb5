import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { asNobody } from './machine.ts';
import type { ServerCommand } from './store.ts';

/**
 * Prefix of the command line for a program that the kernel must signal when this process ends for any reason. If this
 * process has ended already, the program doesn't start.
 */
export function endWithThisProcess(signal: NodeJS.Signals = 'SIGKILL'): readonly string[] {
  return ['setpriv', '--pdeathsig', signal, 'sh', '-c', '[ "$PPID" = "$0" ] && exec "$@"', String(process.pid)];
}

/** Enough for a stack trace of Node. */
const MAX_LINES = 20;

/** A server process of a node, which can be restarted. Its output goes to a log file. */
export class ServerProcess {
  readonly node: string;
  readonly #command: ServerCommand;
  readonly #folder: string;
  readonly #logPath: string;
  readonly #prefix: readonly string[];
  #child: ChildProcess | undefined;
  #ended: Promise<void> = Promise.resolve();

  constructor(node: string, command: ServerCommand, folder: string, logPath: string, prefix: readonly string[]) {
    this.node = node;
    this.#command = command;
    this.#folder = folder;
    this.#logPath = logPath;
    this.#prefix = [...prefix, ...(command.refusesRoot === true ? asNobody() : []), ...endWithThisProcess()];
  }

  /** Name or path of its program. */
  get program(): string {
    return this.#command.run;
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** The last lines of its output. */
  lastOutput(): string {
    return readFileSync(this.#logPath, 'utf8').trim().split('\n').slice(-MAX_LINES).join('\n');
  }

  start(): void {
    const log = openSync(this.#logPath, 'a');
    const [program = '', ...args] = [...this.#prefix, this.#command.run, ...this.#command.args.map(String)];
    const child = spawn(program, args, {
      cwd: this.#folder,
      env: { ...process.env, ...this.#command.env },
      stdio: ['ignore', log, log],
      // Otherwise Ctrl-C would kill the server before this process can shut down gracefully.
      detached: true,
    });
    closeSync(log);
    this.#child = child;
    this.#ended = new Promise((resolve) => {
      const end = (): void => {
        if (this.#child === child) this.#child = undefined;
        resolve();
      };
      child.on('exit', end).on('error', end);
    });
  }

  /** Signals the program and all its descendants, since a stopped parent doesn't stop its children. */
  signal(signal: NodeJS.Signals): void {
    if (this.pid === undefined) return;
    for (const pid of treeOf(this.pid)) {
      try {
        process.kill(pid, signal);
      } catch {
        // The process has exited.
      }
    }
  }

  async kill(): Promise<void> {
    this.signal('SIGKILL');
    await this.#ended;
  }
}

/** The ids of a process and all its descendants. */
export function treeOf(pid: number): readonly number[] {
  try {
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
    return [pid, ...(children === '' ? [] : children.split(' ').flatMap((child) => treeOf(Number(child))))];
  } catch {
    return []; // The process has exited.
  }
}
