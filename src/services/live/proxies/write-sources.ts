// Tells the driver which source line of a Node service wrote which bytes. Before each socket write, the service appends
// the source location to a shared file, so the driver has it by the time the bytes arrive. Tracking is slow, so it is
// only active while that file exists.
import { createHook } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { chmodSync, closeSync, constants, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SourceTracker } from '../../support/source-tracker.ts';

const FILE = 'sources.jsonl';
/**
 * The async resources that inherit their creator's source location. Sockets don't, because they are used long after the
 * line that opened them.
 */
const CONTINUATIONS = new Set(['PROMISE', 'TickObject', 'Microtask', 'Immediate', 'Timeout']);

/** The ports of a connection, and the position of a write in its stream. */
type Write = readonly [from: number, to: number, offset: number, source: string | null];

/** Runs in a service, and records the source of each write to a socket. */
export function reportSources(folder: string, ownFile: string): void {
  const path = join(folder, FILE);
  const sources = new SourceTracker(
    (file) => /^(\/|file:)/.test(file) && file !== ownFile && !file.includes('/node_modules/'),
  );
  const hook = createHook({
    init: (_id, type, _trigger, resource) => CONTINUATIONS.has(type) && sources.record(resource),
  });
  let isRequested = false;
  const refresh = (): void => {
    if (existsSync(path) === isRequested) return;
    isRequested = !isRequested;
    hook[isRequested ? 'enable' : 'disable']();
  };
  const report = (socket: Socket): void => {
    const offset = socket.bytesWritten;
    const source = sources.current()?.replace(/^file:.*(?=:\d+:\d+$)/, (url) => fileURLToPath(url)) ?? null;
    const send = (): void => append(path, [socket.localPort!, socket.remotePort!, offset, source]);
    if (socket.connecting) socket.prependOnceListener('connect', send);
    else send();
  };
  subscribe('http.server.request.start', refresh);
  const write = Reflect.get(Socket.prototype, 'write') as (this: Socket, ...args: unknown[]) => boolean;
  Reflect.set(Socket.prototype, 'write', function reported(this: Socket, ...args: unknown[]) {
    refresh();
    if (isRequested) report(this);
    return write.apply(this, args);
  });
}

function append(path: string, write: Write): void {
  try {
    const file = openSync(path, constants.O_WRONLY | constants.O_APPEND);
    writeFileSync(file, `${JSON.stringify(write)}\n`);
    closeSync(file);
  } catch {
    // The driver has just removed the file.
  }
}

/** Runs in the driver, and reads the sources that the services have recorded. */
export class WriteSources {
  readonly #path: string;
  #isRequested = false;

  constructor(folder: string) {
    this.#path = join(folder, FILE);
  }

  request(isOn: boolean): void {
    this.#isRequested = isOn;
    if (!isOn) return rmSync(this.#path);
    writeFileSync(this.#path, '');
    chmodSync(this.#path, 0o666);
  }

  /**
   * Splits the bytes that a proxy received into the sender's original writes, each with its source location. `start` is
   * the offset of `bytes` in the stream.
   */
  split(
    socket: Socket,
    start: number,
    bytes: Buffer,
  ): readonly (readonly [bytes: Buffer, source?: string | undefined])[] {
    if (!this.#isRequested) return [[bytes]];
    const sources = new Map<number, string | undefined>([[0, undefined]]);
    const prefix = `[${socket.remotePort},${socket.localPort},`;
    for (const line of readFileSync(this.#path, 'utf8').split('\n').slice(0, -1)) {
      if (!line.startsWith(prefix)) continue;
      const [, , offset, source] = JSON.parse(line) as Write;
      if (offset >= start && offset < start + bytes.length) sources.set(offset - start, source ?? undefined);
    }
    const offsets = [...sources.keys()].sort((a, b) => a - b);
    return offsets.map((offset, i) => [bytes.subarray(offset, offsets[i + 1]), sources.get(offset)]);
  }
}
