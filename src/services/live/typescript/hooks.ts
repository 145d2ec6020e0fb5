// The hooks for `import`; see register.ts.
import { readFileSync } from 'node:fs';
import type { LoadHook, ResolveHook } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isTypeScript } from '../../support/modules/project.ts';
import { resolveAsTypeScript } from '../../support/modules/resolve.ts';
import { transpile } from './transpile.ts';

const pathOf = (url = ''): string => (url.startsWith('file:') ? fileURLToPath(url) : '');

export const resolve: ResolveHook = (specifier, context, next) => {
  const file = resolveAsTypeScript(specifier, pathOf(context.parentURL));
  return next(file === undefined ? specifier : pathToFileURL(file).href, context);
};

export const load: LoadHook = (url, context, next) => {
  const file = pathOf(url);
  if (!isTypeScript(file)) return next(url, context);
  const { code, format } = transpile(file, readFileSync(file, 'utf8'));
  // Omit `source` for CommonJS files, so that Node loads them through `require`.
  return { format, shortCircuit: true, ...(format === 'module' && { source: code }) };
};
