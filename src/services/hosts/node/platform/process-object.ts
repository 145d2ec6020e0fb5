import type { EventEmitter } from 'node:events';
import type * as Fs from 'node:fs';
import { isBuiltin } from 'node:module';
import { constants } from 'node:os';
import realProcess from 'node:process';
import { Readable, Writable } from 'node:stream';
import util from 'node:util';
import type { OutputStream } from '../../../definition/nodes/node-implementation.ts';
import type { ProcessContext } from '../process/context.ts';
import { createEnvironment } from './environment.ts';
import { modeOf } from './fs/arguments.ts';
import { Errno, fileError } from './fs/errors.ts';
import { NameCalls } from './fs/name-calls.ts';
import { codedError } from './node-errors.ts';
import { defineLazily } from './patch.ts';
import { refusalsOf } from './refusals.ts';
import { usageFunctions } from './resource-usage.ts';
import { readUptime } from './time.ts';

const NANOS_PER_SECOND = 1_000_000_000;
/** A process killed by a signal exits with 128 plus the signal number. */
const KILLED = 128;
const HARMLESS_SIGNALS = /^SIG(CHLD|CONT|PIPE|URG|USR1|WINCH|XFSZ)$/;
const IDS = ['uid', 'euid', 'gid', 'egid'];
const ID_SETTERS = [...IDS.map((id) => `set${id}`), 'setgroups', 'initgroups'];

// Close the members that Node has, before the libraries of a test file add theirs to the real `process`.
refusalsOf('node:process', realProcess);

/** The `process` of a simulated process. It inherits constants, such as `version` and `platform`, from the real one. */
export function createProcessObject(process: ProcessContext): object {
  const { entry, args = [] } = process.options;
  const hrtime = ([seconds, nanos] = [0, 0]): number[] => {
    const elapsed = 1000 * readUptime(process) - seconds * NANOS_PER_SECOND - nanos;
    return [Math.floor(elapsed / NANOS_PER_SECOND), elapsed % NANOS_PER_SECOND];
  };
  const exitWithoutListeners = (code = 0): never => {
    own.removeAllListeners('exit');
    return process.exit(code);
  };
  const die = (signal: number): never => exitWithoutListeners(KILLED + signal);
  const fields = {
    _events: Object.create(null) as object,
    _eventsCount: 0,
    env: createEnvironment(process),
    argv: [realProcess.execPath, ...(entry === undefined ? [] : [entry]), ...args],
    execArgv: [],
    [Symbol.for('capcheck.ignoresStates')]: !process.machine.isWatched,
    [Symbol.for('capcheck.checksAgreement')]: true,
    // Claim TypeScript support, so that frameworks import their configuration directly instead of using a native
    // transpiler.
    features: Object.create(realProcess.features, { typescript: { value: 'transform' } }) as object,
    title: 'node',
    pid: process.pid,
    ppid: 1,
    exitCode: undefined,
    send: undefined,
    connected: undefined,
    channel: undefined,
    disconnect: undefined,
    mainModule: undefined,
    cwd: () => process.cwd,
    chdir(directory: string) {
      try {
        process.cwd = new NameCalls(process).realpath(directory && `${directory}/`);
      } catch (error) {
        throw error instanceof Errno ? fileError(error.message, 'chdir', process.cwd, directory) : error;
      }
    },
    umask(mask: unknown = process.umask) {
      const old = process.umask;
      process.umask = modeOf(mask) & 0o777;
      return old;
    },
    ...Object.fromEntries(IDS.map((id) => [`get${id}`, () => 0])),
    getgroups: () => [0],
    ...Object.fromEntries(ID_SETTERS.map((name) => [name, () => process.machine.noteLimit('node-permissions')])),
    hrtime: Object.assign(hrtime, { bigint: () => 1000n * BigInt(readUptime(process)) }),
    uptime: () => readUptime(process) / 1_000_000,
    ...usageFunctions(process),
    getBuiltinModule: (name: string): unknown =>
      isBuiltin(name) ? process.builtin(name.replace(/^node:/, '')) : undefined,
    emitWarning(given: string | Error, type?: string | NodeJS.EmitWarningOptions, code?: string) {
      const { type: name = 'Warning', ...details } = typeof type === 'string' ? { type, code } : { ...type };
      const warning = typeof given === 'string' ? Object.assign(new Error(given), { name }, details) : given;
      process.log('stderr', `${String(warning)}\n`);
      own.nextTick(() => own.emit('warning', warning));
    },
    loadEnvFile(path = '.env') {
      const text = process.builtin<typeof Fs>('fs').readFileSync(path, 'utf8');
      for (const [name, value] of Object.entries(util.parseEnv(text))) own.env[name] ??= value;
    },
    exit: (code?: number) => process.exit(Number(code ?? own.exitCode ?? 0)),
    reallyExit: exitWithoutListeners,
    abort: () => die(constants.signals.SIGABRT),
    kill(pid: number | string, signal: string | number = 'SIGTERM') {
      if (Number(pid) !== process.pid) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH', syscall: 'kill' });
      if (signal === 0) return true;
      const [name, number] = Object.entries(constants.signals).find((entry) => entry.includes(signal)) ?? [];
      if (name === undefined) throw codedError('ERR_UNKNOWN_SIGNAL', `Unknown signal: ${signal}`, TypeError);
      if (name === 'SIGKILL' || (own.listenerCount(name) === 0 && !HARMLESS_SIGNALS.test(name))) die(number!);
      process.after(0, () => (own as EventEmitter).emit(name, name, number));
      return true;
    },
    openStdin: () => own.stdin.resume(),
    _rawDebug: (...args: unknown[]) => process.log('stderr', `${util.format(...args)}\n`),
    // The setting belongs to the whole thread, and stack traces must be the same in every run.
    setSourceMapsEnabled: () => undefined,
  };
  const own = Object.create(realProcess, Object.getOwnPropertyDescriptors(fields)) as NodeJS.Process;
  defineLazily(own, 'stdout', () => createOutput(process, 'stdout', 1));
  defineLazily(own, 'stderr', () => createOutput(process, 'stderr', 2));
  defineLazily(own, 'stdin', () => process.options.stdin ?? Readable.from([]));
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
