import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, extname, isAbsolute, resolve } from 'node:path';
import { attempt } from '../../../support/attempt.ts';
import { ModuleError } from '../../../support/errors.ts';
import { findProgram } from '../../../support/find-program.ts';
import { memoized } from '../../../support/memoized.ts';
import { type Engine, type EngineName, ProgramFailure, type ProgramSpec } from '../../hosts/engine.ts';
import { whyNoHosts, whyNoSupervisor } from '../../hosts/linux/availability.ts';
import { buildGoPackage } from '../../hosts/wasi/build-go-package.ts';
import { openWasiEngine } from '../../hosts/wasi/wasi-engine.ts';
import { isTypeScript } from '../../support/modules/project.ts';
import { confineProgram, isFile } from './confine-program.ts';
import { openNodeEngine } from './node-engine.ts';
import { openRealTimeEngine } from './real-time/real-time-engine.ts';
import { resolveCommand } from './resolve-command.ts';
import { openHostEngine, openSupervisorEngine } from './supervisor-engine.ts';

export interface EngineChoice {
  readonly engine: Engine;
  /**
   * SHA-256, in hex, of the named or built file and of the files among its arguments. It does not cover the modules
   * that a script imports, its interpreter, or the programs that a wrapper starts.
   */
  readonly hash: string;
  /** Why runs cannot be replayed exactly; undefined if they can. */
  readonly reason: string | undefined;
  /** Opens the engine for the runs in which the program needs something that this one lacks. */
  readonly fallback?: () => Pick<EngineChoice, 'engine' | 'reason'>;
}

/** The same length as a run's digest. */
const HASH_LENGTH = 16;

function read(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new ProgramFailure(code === 'ENOENT' ? `${path} does not exist.` : `cannot read ${path}: ${message}.`);
  }
}

function hashOf(content: Buffer, args: readonly string[]): string {
  const hash = createHash('sha256').update(content);
  for (const arg of args) if (isAbsolute(arg) && isFile(arg)) hash.update(read(arg));
  return hash.digest('hex');
}

/** Prefers WebAssembly, but some packages need system calls that only a native build has. */
function buildGo(source: string, forced: EngineName | undefined): string {
  if (forced !== undefined) return buildGoPackage(source, forced === 'wasi' ? 'wasip1' : 'native');
  try {
    return buildGoPackage(source);
  } catch (error) {
    if (!(error instanceof ProgramFailure)) throw error;
    return buildGoPackage(source, 'native');
  }
}

/**
 * Chooses the engine that runs a program. Go packages and `.wasm` files use WASI, and JavaScript and TypeScript the
 * Node host. Other programs use the supervisor if it is available, and run in real time otherwise. Builds the package or the supervisor if necessary.
 * @throws ProgramFailure if the program is missing or cannot be run, or if the forced engine cannot run it
 */
export function chooseEngine({ path: named, args, env = {} }: ProgramSpec, forced?: EngineName): EngineChoice {
  const stats = attempt(() => statSync(named));
  const isGo = stats !== undefined && (stats.isDirectory() || extname(named) === '.go');
  const path = isGo ? buildGo(named, forced) : named;
  const content = read(path);
  const hash = hashOf(content, args);
  if (extname(path) === '.wasm') {
    if ((forced ?? 'wasi') !== 'wasi')
      throw new ProgramFailure(`only the wasi engine runs a .wasm file such as ${path}.`);
    return { engine: openWasiEngine({ path, args, env }), hash, reason: undefined };
  }
  if (forced === 'wasi')
    throw new ProgramFailure(`the wasi engine runs only Go packages and .wasm files, and ${path} is neither.`);

  const command = { ...resolveCommand({ path, args }, content), env };
  const script = scriptOf(command, { path, args });
  if (forced === 'node' && script === undefined)
    throw new ProgramFailure(`the node engine runs only JavaScript and TypeScript files, without options for Node.`);
  if (script === undefined || (forced ?? 'node') !== 'node') return { ...openNative(command, forced), hash };
  const hosted = { engine: openNodeEngine({ ...script, env }), hash, reason: undefined };
  return forced === 'node' ? hosted : { ...hosted, fallback: memoized(() => openNative(command, undefined)) };
}

/** The main module and its arguments, if the command only starts Node with a file. */
function scriptOf(command: ProgramSpec, named: ProgramSpec): ProgramSpec | undefined {
  if (command.path !== process.execPath && basename(command.path, '.exe') !== 'node') return undefined;
  const [path = '', ...args] = isTypeScript(named.path) ? [named.path, ...named.args] : command.args;
  return isAbsolute(path) && isFile(path) ? { path: realpathSync(path), args } : undefined;
}

function openNative(command: ProgramSpec, forced: EngineName | undefined): Pick<EngineChoice, 'engine' | 'reason'> {
  if (forced !== 'real-time' && whyNoHosts() === undefined)
    return { engine: openHostEngine(command), reason: undefined };
  const reason = forced === 'real-time' ? 'the real-time engine was requested' : whyNoSupervisor();
  if (reason === undefined) return { engine: openSupervisorEngine(confineProgram(command)), reason };
  if (forced === 'supervisor') throw new ProgramFailure(`${reason}.`);
  return { engine: openRealTimeEngine(confineProgram(command)), reason };
}

/**
 * Finds a program, builds it if necessary, and chooses its engine. Nodes run in folders of their own, so arguments that
 * name files become absolute.
 *
 * @param path a file, the folder of a Go package, or a command on the `PATH`
 * @param directory the base of relative paths
 * @throws ModuleError if the program does not exist, or cannot run under the engine
 */
export function openProgram(program: ProgramSpec, directory: string, engine?: EngineName): EngineChoice {
  const { path, args } = program;
  const absolute = (arg: string): string => (isFile(resolve(directory, arg)) ? resolve(directory, arg) : arg);
  try {
    const choice = chooseEngine({ ...program, path: locate(path, directory), args: args.map(absolute) }, engine);
    return { ...choice, hash: choice.hash.slice(0, HASH_LENGTH) };
  } catch (error) {
    if (error instanceof ProgramFailure) throw new ModuleError(`${error.message}\n${error.stderr}`.trimEnd());
    throw error;
  }
}

function locate(path: string, directory: string): string {
  const local = resolve(directory, path);
  if (path !== '' && existsSync(local)) return local;
  const found = /[/\\]/.test(path) ? undefined : findProgram(path, process.env['PATH']);
  if (found !== undefined) return found;
  const advice = /\s/.test(path) ? ' Give its arguments separately, as in: --bin python3 -- node.py' : '';
  throw new ModuleError(`program not found: "${path}".${advice}`);
}
