import { currentProcess, type ProcessContext } from '../process/context.ts';
import { defineFetch } from './fetch.ts';
import { defineLazily, variable } from './patch.ts';
import { SimulatedDate } from './time.ts';

type Globals = Record<PropertyKey, unknown>;

const TIMER_FUNCTIONS = [
  'setTimeout',
  'setInterval',
  'setImmediate',
  'clearTimeout',
  'clearInterval',
  'clearImmediate',
];
/** Modules get these as variables, so the real ones can stay as they are. */
const BOUND_ONLY = new Set(['globalThis', 'global', 'Reflect']);
const realGlobal = globalThis as unknown as Globals;
const overlaid = new Set<string>();

/** Creates the globals of a process, with its `globalThis`. A global that the process assigns stays its own. */
export function createGlobals(process: ProcessContext): Globals {
  const globals = Object.create(null) as Globals;
  const fromModule = (name: string, module: string, key?: string): void =>
    defineLazily(globals, name, () =>
      key === undefined ? process.builtin(module) : process.builtin<Globals>(module)[key],
    );
  for (const name of TIMER_FUNCTIONS) fromModule(name, 'timers', name);
  fromModule('process', 'process');
  fromModule('console', 'console');
  fromModule('crypto', 'crypto', 'webcrypto');
  fromModule('performance', 'perf_hooks', 'performance');
  fromModule('PerformanceObserver', 'perf_hooks', 'PerformanceObserver');
  defineFetch(process, globals);
  globals['Date'] = SimulatedDate;
  globals['WeakRef'] = StrongRef;
  // reflect-metadata keeps its registry on `Reflect`.
  globals['Reflect'] = Object.create(null, REFLECT);
  globals['globalThis'] = globals['global'] = createGlobalObject(globals);
  for (const name of Object.keys(globals)) overlay(name);
  return globals;
}

const REFLECT = Object.fromEntries(
  Object.entries(Object.getOwnPropertyDescriptors(Reflect)).filter(([name]) => !/metadata|decorate/i.test(name)),
);

/** A `WeakRef` that never loses its target, since a run must not depend on the garbage collector. */
class StrongRef {
  readonly #target: object;

  constructor(target: object) {
    this.#target = target;
  }

  deref(): object {
    return this.#target;
  }
}

function createGlobalObject(globals: Globals): object {
  const define = (key: string | symbol, descriptor: PropertyDescriptor): boolean => {
    if (typeof key === 'string') overlay(key);
    return Reflect.defineProperty(globals, key, descriptor);
  };
  // Symbols on the real global object hold state of the harness, such as the dispatcher of its `fetch`.
  const inherited = (key: string | symbol): unknown => (typeof key === 'string' ? realGlobal[key] : undefined);
  return new Proxy(globals, {
    get: (_, key) => (key in globals ? globals[key] : inherited(key)),
    has: (_, key) => key in globals || inherited(key) !== undefined,
    set: (_, key, value) => (key in globals ? Reflect.set(globals, key, value) : define(key, variable(value))),
    defineProperty: (_, key, descriptor) => define(key, descriptor),
  });
}

/** Makes a real global variable show the value of the running process, until the end of the run. */
function overlay(name: string): void {
  if (overlaid.has(name) || BOUND_ONLY.has(name)) return;
  overlaid.add(name);
  let real = Object.getOwnPropertyDescriptor(realGlobal, name);
  const descriptor: PropertyDescriptor = {
    configurable: true,
    get(): unknown {
      const globals = currentProcess()?.globals;
      if (globals !== undefined && name in globals) return globals[name];
      if (real?.get === undefined) return real?.value;
      real = variable(real.get.call(realGlobal));
      // Node's lazy getters replace themselves.
      Reflect.defineProperty(realGlobal, name, descriptor);
      return real.value;
    },
    set(value: unknown) {
      const globals = currentProcess()?.globals;
      if (globals === undefined) real = variable(value);
      else globals[name] = value;
    },
  };
  Reflect.defineProperty(realGlobal, name, descriptor);
}

/** Must be called when the real global object has been restored. */
export function forgetOverlays(): void {
  overlaid.clear();
}
