// Preloaded into real processes, so that they compile TypeScript with the project's own compiler, just as simulated
// processes do.
import { readFileSync } from 'node:fs';
import Module, { register } from 'node:module';
import { entryFile } from '../../../support/package-files.ts';
import { resolveAsTypeScript, TYPESCRIPT_HOOK } from '../../support/modules/resolve.ts';
import { SERVICE_PROGRAMS } from '../../support/programs.ts';
import { transpile } from './transpile.ts';

interface Loaded {
  readonly filename?: string | null;
  _compile(source: string, file: string, format?: string): void;
}

const internals = Module as unknown as {
  _extensions: Record<string, (module: Loaded, file: string) => void>;
  _load(specifier: string, ...rest: unknown[]): unknown;
  _resolveFilename(specifier: string, parent: Loaded | undefined, ...rest: unknown[]): string;
};
const load = internals._load.bind(Module);
const resolve = internals._resolveFilename.bind(Module);

internals._load = (specifier, ...rest) => (TYPESCRIPT_HOOK.test(specifier) ? {} : load(specifier, ...rest));
internals._resolveFilename = (specifier, parent, ...rest) =>
  resolveAsTypeScript(specifier, parent?.filename ?? '') ?? resolve(specifier, parent, ...rest);
for (const extension of ['.ts', '.cts'])
  internals._extensions[extension] = (module, file) => {
    const { code, format } = transpile(file, readFileSync(file, 'utf8'));
    module._compile(code, file, format);
  };
register(entryFile(SERVICE_PROGRAMS.typescriptHooks));
