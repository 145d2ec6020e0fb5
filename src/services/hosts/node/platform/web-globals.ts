// The globals of the web platform that describe a machine, or keep state for one process.
import type { ProcessContext } from '../process/context.ts';
import { variable } from './patch.ts';
import { closed } from './refusals.ts';
import { localeOf } from './time.ts';

const realNavigator = navigator;

export function createNavigator(process: ProcessContext): object {
  const { userAgent, platform } = realNavigator;
  const language = localeOf(process);
  const { locks } = process.builtin<{ locks: object }>('worker_threads');
  const own = { userAgent, platform, hardwareConcurrency: 1, language, languages: [language], locks };
  return closed('navigator', realNavigator, own);
}

/** A `File` is stamped with the process's clock, unless it is given a time. */
export const SimulatedFile: typeof File = new Proxy(File, {
  construct(real, [bits, name, ...rest]: unknown[], subclass) {
    if (name === undefined) return Reflect.construct(real, [bits]) as object;
    const given = rest[0] as { lastModified?: number } | undefined;
    const options = { ...given, lastModified: given?.lastModified ?? Date.now() };
    return Reflect.construct(real, [bits, name, options], subclass) as object;
  },
});

/** Its items are its own properties, since programs may also use them as such. */
class SessionStorage {
  get length(): number {
    return Object.keys(this).length;
  }

  key(index: number): string | null {
    return Object.keys(this)[index] ?? null;
  }

  getItem(key: string): string | null {
    return Object.hasOwn(this, key) ? (Reflect.get(this, key) as string) : null;
  }

  setItem(key: string, value: unknown): void {
    Object.defineProperty(this, key, variable(String(value)));
  }

  removeItem(key: string): void {
    Reflect.deleteProperty(this, key);
  }

  clear(): void {
    for (const key of Object.keys(this)) this.removeItem(key);
  }
}

export function createSessionStorage(): object {
  return new Proxy(new SessionStorage(), {
    set: (storage, key, value) => Reflect.defineProperty(storage, key, variable(String(value))),
  });
}
