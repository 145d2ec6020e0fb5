import { createRequire } from 'node:module';
import { isAbsolute } from 'node:path';
import type * as Lexer from 'cjs-module-lexer';
import { cached, cacheEntry } from '../../../../support/disk-cache.ts';
import { resolveModule } from '../../../../support/modules/resolve.ts';
import { readSource, translatorVersion } from '../compile.ts';

const known = new Map<string, { readonly source: string; readonly names: ReadonlySet<string> }>();

/** Returns `fallback` on any error. Node also ignores files that it can't find or scan while detecting export names. */
function orElse<T>(fallback: T, compute: () => T): T {
  try {
    return compute();
  } catch {
    return fallback;
  }
}

function scan(file: string, source: string): Lexer.Exports {
  return cached(cacheEntry(file, 'names', [translatorVersion(), source]), () => {
    const { parse } = createRequire(import.meta.url)('cjs-module-lexer') as typeof Lexer;
    return orElse({ exports: [], reexports: [] }, () => parse(source));
  });
}

/** The names that an ES module can import from a CommonJS file, by the rules of Node's own scanner. */
export function commonJsNames(file: string, source: string): ReadonlySet<string> {
  if (known.get(file)?.source === source) return known.get(file)!.names;
  const names = new Set<string>();
  const files = new Set([file]);
  for (const each of files) {
    const { exports, reexports } = scan(each, each === file ? source : readSource(each));
    for (const name of exports) names.add(name);
    for (const specifier of reexports) {
      const target = orElse(undefined, () => resolveModule(specifier, each, 'require')) ?? '';
      if (isAbsolute(target) && !/\.(json|node)$/.test(target)) files.add(target);
    }
  }
  known.set(file, { source, names });
  return names;
}
