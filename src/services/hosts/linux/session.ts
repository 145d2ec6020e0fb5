import { copyFileSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { InternalError } from '../../../support/errors.ts';
import { maxStepMillis } from '../../../support/step-limit.ts';
import type { PathListener } from '../../definition/nodes/node-implementation.ts';
import { buildPreload } from './build-supervisor.ts';
import { type Channel, openChannel, SupervisorError } from './channel.ts';
import { decodeBatch, encodeBatch, encodeStrings, type SessionReport, type SupervisorMessage } from './messages.ts';

/** The folder of an isolated host's own files, as in `c/mounts.h`. */
export const HOST_FOLDER = '/run/capcheck';
const PRELOAD = `${HOST_FOLDER}/preload.so`;

export interface SessionOptions {
  /** Interrupts the running thread at random moments in real time, to check that this doesn't affect the run. */
  readonly interrupt?: boolean;
  /** Reports each stop of a thread. */
  readonly reportStops?: boolean;
  readonly onPath?: PathListener | undefined;
  /** The command prefix under which the supervisor starts, for a session that will not be isolated. */
  readonly prefix?: readonly string[] | undefined;
}

/** The machine that an isolated session shows to its processes. See `c/isolation.c`. */
export interface Isolation {
  readonly name: string;
  /** IPv4, as a number. */
  readonly address: number;
  readonly diskMebibytes: number;
  /**
   * An absolute path without symlinks. The host can read the real files in this folder, but its changes are private.
   */
  readonly folder: string;
  /** Entries of the real temporary folders that are also visible in the host's temporary folders. */
  readonly visible: readonly string[];
  /** Additional folders that are treated like `folder`. */
  readonly stateFolders: readonly string[];
  /** Whether its programs talk on their standard streams. They then have no network. */
  readonly hasInput?: boolean | undefined;
}

export interface Launch {
  /** Begins with the path of the program. */
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The symbolic links that its host must have: the real file for each path. */
  readonly links?: Readonly<Record<string, string>>;
}

export interface StepListener {
  /** The text may end inside a line, but not inside a character. */
  onOutput(stream: 'stdout' | 'stderr', text: string): void;
  onReport(report: SessionReport): void;
}

/**
 * The processes of one host under the supervisor: they run only during `step`, in virtual time, and one thread at a time
 * in seeded order. `c/calls.h` explains how. All calls are synchronous, and throw SupervisorError or InternalError.
 */
export class SupervisorSession {
  /** How often its threads have stopped so far, mostly at system calls. */
  stops = 0;
  /** Whether the last step ended while some threads were still runnable. */
  isBusy = false;
  readonly #onPath: PathListener | undefined;
  readonly #pid: number;
  readonly #decoders = { stdout: new StringDecoder(), stderr: new StringDecoder() };
  readonly #unsent: SupervisorMessage[] = [];
  #channel: Channel | undefined;
  #isIsolated = false;

  constructor({ interrupt = false, reportStops = false, onPath, prefix = [] }: SessionOptions = {}) {
    ({ pid: this.#pid, channel: this.#channel } = openChannel(prefix));
    this.#onPath = onPath;
    this.send({
      type: 'configure',
      id: Number(onPath !== undefined),
      values: [maxStepMillis(), Number(interrupt), Number(reportStops)],
    });
  }

  /** The path at which this process can access the host's root folder. */
  get root(): string {
    return `/proc/${this.#pid}/root`;
  }

  get hasEnded(): boolean {
    return this.#channel === undefined;
  }

  /** Call this first. Returns `root`. */
  isolate({ name, address, diskMebibytes, folder, visible, stateFolders, hasInput = false }: Isolation): string {
    const bytes = encodeStrings([name, folder, ...visible, ...stateFolders]);
    this.send({ type: 'isolate', id: Number(hasInput), values: [address, diskMebibytes, visible.length], bytes });
    this.flush();
    this.#isIsolated = true;
    copyFileSync(buildPreload(), this.root + PRELOAD);
    return this.root;
  }

  /** Adds a message to the next `step` or `flush`. */
  send(message: SupervisorMessage): void {
    this.#unsent.push(message);
  }

  /** Starts a program in the next step. The report of its exit has this id. */
  spawn(id: number, { argv, cwd, env }: Launch): void {
    const preload = this.#isIsolated && { LD_PRELOAD: [env['LD_PRELOAD'] ?? [], PRELOAD].flat().join(':') };
    const variables = Object.entries({ ...env, ...preload }).flatMap(([name, value]) =>
      value === undefined ? [] : [`${name}=${value}`],
    );
    this.send({ type: 'spawn', id, values: [argv.length], bytes: encodeStrings([...argv, cwd, ...variables.sort()]) });
  }

  /** Runs until all threads wait. Returns the monotonic time of the next step if nothing arrives, or `Infinity`. */
  step(monotonicMicros: number, wallMicros: number, listener: StepListener): number {
    const bytes = Buffer.allocUnsafe(16);
    bytes.writeDoubleLE(wallMicros, bytes.writeDoubleLE(monotonicMicros));
    this.send({ type: 'step', bytes });
    let wakeMicros = Infinity;
    this.flush((report) => {
      const stream = report.id === 1 ? 'stdout' : 'stderr';
      if (report.type === 'output') listener.onOutput(stream, this.#decoders[stream].write(report.bytes));
      else if (report.type === 'idle') {
        wakeMicros = report.bytes.readDoubleLE();
        this.stops += report.values[0];
        this.isBusy = report.values[1] === 1;
      } else listener.onReport(report);
    });
    return wakeMicros;
  }

  /** Makes the session handle the messages so far. */
  flush(onReport?: (report: SessionReport) => void): void {
    const channel = this.#channel;
    if (channel === undefined) throw new Error('cannot use a session that has ended');
    for (const report of decodeBatch(channel.exchange(encodeBatch(this.#unsent.splice(0))))) {
      if (report.type === 'failure') {
        this.close();
        throw new SupervisorError(report.bytes.toString());
      }
      if (report.type === 'internal-error') {
        this.close();
        throw new InternalError(
          `internal error in the supervisor, which is a bug in capcheck: ${report.bytes.toString()}`,
        );
      }
      if (report.type === 'path') this.#onPath!(report.bytes.toString(), report.id === 1);
      else onReport?.(report);
    }
  }

  /** Kills all processes, and returns when they have ended. May be called more than once. */
  close(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }
}
