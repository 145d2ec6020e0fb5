// Preloaded into real processes, so that they compile TypeScript with the project's own compiler, just as simulated
// processes do.
import { readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isTypeScript } from '../../support/modules/project.ts';
import { resolveAsTypeScript, TYPESCRIPT_HOOK } from '../../support/modules/resolve.ts';
import { transpile } from './transpile.ts';

/** Stands for a loader that the program would install itself, such as that of ts-node. */
const EMPTY_MODULE = 'capcheck:empty';

const pathOf = (url = ''): string => (url.startsWith('file:') ? fileURLToPath(url) : '');

// `require` tries these extensions for a path without one, and libraries look here for a TypeScript loader.
const { extensions } = createRequire(import.meta.url);
for (const extension of ['.ts', '.cts']) extensions[extension] = extensions['.js'];

registerHooks({
  resolve(specifier, context, next) {
    if (TYPESCRIPT_HOOK.test(specifier)) return { url: EMPTY_MODULE, shortCircuit: true };
    const file = resolveAsTypeScript(specifier, pathOf(context.parentURL));
    return file === undefined ? next(specifier, context) : { url: pathToFileURL(file).href, shortCircuit: true };
  },
  load(url, context, next) {
    if (url === EMPTY_MODULE) return { format: 'commonjs', source: '', shortCircuit: true };
    const file = pathOf(url);
    if (!isTypeScript(file)) return next(url, context);
    const { code, format } = transpile(file, readFileSync(file, 'utf8'));
    return { format, source: code, shortCircuit: true };
  },
});
