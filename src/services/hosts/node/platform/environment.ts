import { HOME } from '../../../definition/nodes/node-implementation.ts';
import type { ProcessContext } from '../process/context.ts';

/**
 * The prototype of `process.env`, which converts each assigned value to a string. `process.env` is not itself the
 * proxy, because `structuredClone` rejects proxies.
 */
const ENVIRONMENT = new Proxy(
  {},
  {
    set(_, name, first, env: object) {
      let value = String(first);
      const set = (next: unknown): void => void (value = String(next));
      return Reflect.defineProperty(env, name, { get: () => value, set, enumerable: true, configurable: true });
    },
  },
);

const settings = new WeakMap<ProcessContext, NodeJS.ProcessEnv>();

/**
 * The variables that the platform honours, such as `TZ`. They come from the options or from the program itself.
 * Inherited variables are ignored, so that a seed produces the same run in any shell.
 */
export function settingsOf(process: ProcessContext): NodeJS.ProcessEnv {
  if (!settings.has(process)) {
    const defaults = { NODE_ENV: 'production', HOSTNAME: process.machine.host.name, HOME };
    settings.set(process, Object.assign(Object.create(ENVIRONMENT) as object, defaults, process.options.env));
  }
  return settings.get(process)!;
}

/** The `process.env` of a simulated process. */
export function createEnvironment(process: ProcessContext): NodeJS.ProcessEnv {
  const { inherited } = process.options;
  if (inherited === undefined) return settingsOf(process);
  const use = (name: string | symbol): string | symbol => {
    if (typeof name === 'string' && !(name in Object.prototype)) inherited.onUse(name);
    return name;
  };
  return new Proxy(inherited.variables, {
    get: (variables, name): unknown => Reflect.get(variables, use(name)),
    has: (variables, name) => use(name) in variables,
    set: (variables, name, value) =>
      Reflect.set(settingsOf(process), name, value) && Reflect.set(variables, use(name), String(value)),
  });
}
