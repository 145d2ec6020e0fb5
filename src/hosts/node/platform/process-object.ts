import type * as Fs from 'node:fs';
import { resolve } from 'node:path';
import realProcess from 'node:process';
import { Readable, Writable } from 'node:stream';
import util from 'node:util';
import type { OutputStream } from '../../../definition/nodes/node-implementation.ts';
import type { ProcessContext } from '../process/context.ts';
import { defineLazily, refusals } from './patch.ts';

const NANOS_PER_SECOND = 1_000_000_000;
const MEMORY = { rss: 2 ** 26, heapTotal: 2 ** 25, heapUsed: 2 ** 24, external: 0, arrayBuffers: 0 };
/** The exit code of a process that a signal kills is this plus the signal's number. */
const KILLED = 128;

/** The `process` of a simulated process. It inherits constants, such as `version` and `platform`, from the real one. */
export function createProcessObject(process: ProcessContext): object {
  const { entry, args = [], env } = process.options;
  const hrtime = ([seconds, nanos] = [0, 0]): number[] => {
    const elapsed = 1000 * process.uptimeMicros() - seconds * NANOS_PER_SECOND - nanos;
    return [Math.floor(elapsed / NANOS_PER_SECOND), elapsed % NANOS_PER_SECOND];
  };
  const fields = {
    _events: Object.create(null) as object,
    _eventsCount: 0,
    env: { NODE_ENV: 'production', HOSTNAME: process.machine.host.name, ...env },
    argv: [realProcess.execPath, ...(entry === undefined ? [] : [entry]), ...args],
    execArgv: [],
    // Frameworks then import their configuration, instead of transpiling it with a native add-on.
    features: Object.create(realProcess.features, { typescript: { value: 'transform' } }) as object,
    title: 'node',
    pid: process.pid,
    ppid: 1,
    exitCode: undefined,
    send: undefined,
    connected: undefined,
    cwd: () => process.cwd,
    chdir: (directory: string) => void (process.cwd = resolve(process.cwd, directory)),
    hrtime: Object.assign(hrtime, { bigint: () => 1000n * BigInt(process.uptimeMicros()) }),
    uptime: () => process.uptimeMicros() / 1_000_000,
    memoryUsage: Object.assign(() => ({ ...MEMORY }), { rss: () => MEMORY.rss }),
    cpuUsage: () => ({ user: 0, system: 0 }),
    getActiveResourcesInfo: () => [],
    getBuiltinModule: (name: string): unknown => process.builtin(name.replace(/^node:/, '')),
    emitWarning: (warning: unknown) => process.log('stderr', `Warning: ${String(warning)}\n`),
    loadEnvFile(path = '.env') {
      const text = process.builtin<typeof Fs>('fs').readFileSync(path, 'utf8');
      Object.assign(own.env, { ...util.parseEnv(text), ...own.env });
    },
    exit: (code?: number) => process.exit(Number(code ?? own.exitCode ?? 0)),
    abort: () => process.exit(KILLED + 6),
    kill(pid: number, signal = 'SIGTERM') {
      if (pid !== process.pid) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH', syscall: 'kill' });
      if (Number(signal) === 0) return true;
      if (signal === 'SIGKILL' || own.listenerCount(signal) === 0)
        process.exit(KILLED + (signal === 'SIGKILL' ? 9 : 15));
      process.after(0, () => own.emit(signal as NodeJS.Signals, signal as NodeJS.Signals));
      return true;
    },
    ...refusals(
      process,
      'process',
      ['dlopen'],
      'Give node() a JavaScript or WebAssembly module in its option replace; for Prisma, use a driver adapter',
    ),
  };
  const own = Object.create(realProcess, Object.getOwnPropertyDescriptors(fields)) as NodeJS.Process;
  defineLazily(own, 'stdout', () => createOutput(process, 'stdout', 1));
  defineLazily(own, 'stderr', () => createOutput(process, 'stderr', 2));
  defineLazily(own, 'stdin', () => Readable.from([]));
  return own;
}

function createOutput(process: ProcessContext, stream: OutputStream, fd: number): Writable {
  const output = new Writable({
    decodeStrings: false,
    write(chunk: string | Buffer, _encoding, done) {
      process.log(stream, chunk.toString());
      done();
    },
  });
  return Object.assign(output, { fd });
}
