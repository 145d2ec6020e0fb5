import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  fingerprintOf,
  KERNEL_TICK_MILLIS,
  listingOf,
  statusOf,
  type TracedInput,
  VOLATILE,
} from '../../runs/traced-cache.ts';
import { compileCached } from '../../support/compile-c.ts';
import type { SocketEndpoint } from '../driver/sockets.ts';

/** Compile caches and npm logs, which don't affect the data. Runtimes validate cached code against its source. */
const DISPOSABLE = /\/(?:__pycache__|cache\/bootsnap|node-compile-cache|\.npm\/_logs)(?:\/|$)/;
/** Ignored as inputs, because every run with namespaces creates fresh copies of these files. */
const NAME_FILES = /^\/etc\/(?:hosts|resolv\.conf)$/;
/** The C library looks up names and writes logs through these sockets. */
const SYSTEM_SOCKET = /\/run\/(?:nscd|systemd)\/|^\/dev\/log$/;
const MAX_SENT_BYTES = 2 ** 28;
const DNS_PORT = 53;

/** The files and connections that the migrations of one host use. `trace.c` describes the records. */
export class MigrationTrace {
  /** The command prefix that runs a program under the tracer. */
  readonly prefix: readonly [program: string, records: string, sent: string];
  readonly #startMillis = Date.now() - KERNEL_TICK_MILLIS;

  /**
   * @param path the path prefix for the trace's files
   * @throws Error if this machine cannot trace programs
   */
  constructor(path: string) {
    if (process.platform !== 'linux') throw new Error('that requires Linux');
    this.prefix = [`${path}.tracer`, `${path}.records`, `${path}.sent`];
    const [program, ...files] = this.prefix;
    compileCached(['src/services/live/migrations/trace.c'], ['-O2'], program);
    for (const file of files) {
      writeFileSync(file, '');
      // A migration may run as `nobody`.
      chmodSync(file, 0o666);
    }
    if (
      spawnSync(program, [...files, '/bin/sh', '-c', ':'], { cwd: '/', env: {} }).status !== 0 ||
      !this.isComplete ||
      !existsSync('/proc/self')
    )
      throw new Error('that requires ptrace and /proc');
  }

  get isComplete(): boolean {
    return this.#records('?').length === 0;
  }

  /** All bytes that were written to sockets; undefined if there are too many to search. */
  get sent(): string | undefined {
    return statSync(this.prefix[2]).size > MAX_SENT_BYTES ? undefined : readFileSync(this.prefix[2], 'latin1');
  }

  /** Outgoing connections, excluding name lookups (which also connect to port 0 to sort their results). */
  get connections(): readonly SocketEndpoint[] {
    return this.#records('c')
      .map((text) => ({ port: Number.parseInt(text, 10), address: text.replace(/^\d+ (?:::ffff:)?/, '') }))
      .filter(({ port }) => port !== 0 && port !== DNS_PORT);
  }

  /** The Unix sockets of servers that are still running, such as Docker. We can't know what those servers read. */
  get unixSockets(): readonly string[] {
    return this.#records('u').filter((path) => existsSync(path) && !SYSTEM_SOCKET.test(path));
  }

  /** The files that were written, excluding logs. */
  get written(): readonly string[] {
    return this.#paths('w').filter((path) => !path.endsWith('.log'));
  }

  /**
   * The current state of every path used outside the run's folder. This includes written paths, so a cached result is
   * reused only while they are still as the migrations left them.
   *
   * @returns undefined if another process changed a path in the meantime, so either version may have been read
   */
  inputs(isOfRun: (path: string) => boolean): readonly TracedInput[] | undefined {
    const listed = new Set(this.#paths('l'));
    const existing = new Set(this.#paths('r'));
    const missing = new Set(this.#paths('m'));
    const written = new Set(this.#paths('w'));
    const inputs = this.#paths('lrmw')
      .filter((path) => !isOfRun(path) && !(written.has(path) && path.endsWith('.log')))
      .map((path): TracedInput => [path, listed.has(path), fingerprintOf(path, listed.has(path))]);
    const isOwn = (path: string): boolean =>
      DISPOSABLE.test(path) || written.has(path) || (path !== '/' && isOwn(join(path, '..')));
    const isNew = (path: string): boolean => (statusOf(path)?.ctimeMs ?? 0) >= this.#startMillis && !isOwn(path);
    const hasChanged = ([path, isListed]: TracedInput): boolean => {
      const status = statusOf(path);
      if ((status === undefined ? existing : missing).has(path)) return !isOwn(path);
      if (status?.isDirectory() !== true) return isNew(path);
      // A folder also changes when bytecode is written to it, so only new entries count.
      return (
        isListed &&
        isNew(path) &&
        listingOf(path).some((name) => this.#isNewEntry(join(path, name)) && !isOwn(join(path, name)))
      );
    };
    return inputs.some(hasChanged) ? undefined : inputs;
  }

  /**
   * Whether a path was created or moved here during the trace. Moving a folder updates only its ctime. If its mtime
   * matches its ctime, only its contents changed, so we go by its creation time.
   */
  #isNewEntry(path: string): boolean {
    const status = statusOf(path);
    if (status === undefined) return false;
    const isInPlace = status.isDirectory() && status.ctimeNs === status.mtimeNs && status.birthtimeMs > 0;
    return (isInPlace ? status.birthtimeMs : status.ctimeMs) >= this.#startMillis;
  }

  /** Returns the recorded paths of the given kinds. `..` is left unresolved, because it may follow a symbolic link. */
  #paths(kinds: string): readonly string[] {
    return this.#records(kinds)
      .map((path) => path.replaceAll(/\/\.?(?=\/|$)/g, ''))
      .filter(
        (path) => path.startsWith('/') && ![VOLATILE, DISPOSABLE, NAME_FILES].some((ignored) => ignored.test(path)),
      );
  }

  #records(kinds: string): readonly string[] {
    const records = readFileSync(this.prefix[1], 'utf8').split('\0').slice(0, -1);
    return [...new Set(records.filter((text) => kinds.includes(text[0]!)).map((text) => text.slice(1)))];
  }
}
