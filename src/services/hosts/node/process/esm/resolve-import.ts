// Resolves and validates `import` specifiers by Node's rules.
import { isBuiltin } from 'node:module';
import { extname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { moduleResolve } from 'import-meta-resolve';
import { memoized } from '../../../../../support/memoized.ts';
import { resolveAsTypeScript } from '../../../../support/modules/resolve.ts';
import { codedError } from '../../platform/node-errors.ts';
import type { ModuleRequest } from './translate.ts';

const CONDITIONS = new Set(['node', 'import', 'module-sync', 'node-addons']);
/** Node 20 still calls attributes assertions. */
const IS_OLD = Number.parseInt(process.versions.node) < 22;

export interface Target {
  /** Identifies a module instance. A different query or fragment creates a separate instance. */
  readonly url: string;
  /** The file path, or the URL itself if it isn't a file URL. */
  readonly file: string;
}

export function targetOf(url: URL): Target {
  return { url: url.href, file: url.protocol === 'file:' ? fileURLToPath(url) : url.href };
}

export function fileTarget(file: string): Target {
  return { url: isBuiltin(file) ? file : pathToFileURL(file).href, file };
}

/**
 * Resolves an import against the real file system.
 * @throws the same error as Node. For a missing file, the error has a `url` field.
 */
export const resolveImport: (specifier: string, from: string) => Target = memoized(
  (specifier: string, from: string) => {
    const source = resolveAsTypeScript(specifier, from);
    return source === undefined
      ? targetOf(moduleResolve(specifier, pathToFileURL(from), CONDITIONS, false))
      : fileTarget(source);
  },
);

export function isJson({ file }: Target): boolean {
  return file.startsWith('data:') ? file.startsWith('data:application/json') : file.endsWith('.json');
}

export function unknownExtension(file: string): Error {
  return codedError('ERR_UNKNOWN_FILE_EXTENSION', `Unknown file extension "${extname(file)}" for ${file}`, TypeError);
}

/** @throws Node's error for an unknown kind of module, or for attributes that don't fit it */
export function checkImport(target: Target, attributes: ModuleRequest['attributes']): void {
  const { url, file } = target;
  if (url.startsWith('file:')) {
    if (!/^(\.[cm]?[jt]s|\.json)?$/.test(extname(file))) throw unknownExtension(file);
  } else if (url.startsWith('node:')) {
    if (!isBuiltin(url)) throw codedError('ERR_UNKNOWN_BUILTIN_MODULE', `No such built-in module: ${url}`);
  } else if (!url.startsWith('data:'))
    throw codedError('ERR_UNSUPPORTED_ESM_URL_SCHEME', `Cannot import ${url}: the scheme must be file, data or node`);
  const refuse = (oldCode: string, code: string, problem: string): never => {
    throw codedError(`ERR_IMPORT_${IS_OLD ? oldCode : `ATTRIBUTE_${code}`}`, `Module "${url}" ${problem}`, TypeError);
  };
  const { type, ...others } = attributes;
  for (const key of Object.keys(others))
    refuse('ATTRIBUTE_UNSUPPORTED', 'UNSUPPORTED', `cannot have the import attribute "${key}"`);
  if (type === (isJson(target) ? 'json' : undefined)) return;
  if (type === undefined) refuse('ASSERTION_TYPE_MISSING', 'MISSING', 'needs an import attribute of "type: json"');
  if (type === 'json') refuse('ASSERTION_TYPE_FAILED', 'TYPE_INCOMPATIBLE', 'is not of type "json"');
  refuse('ASSERTION_TYPE_UNSUPPORTED', 'UNSUPPORTED', `cannot have the type ${JSON.stringify(type)}`);
}
