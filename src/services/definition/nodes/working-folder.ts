import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { ServiceError } from '../tests/service-error.ts';

/** @throws TypeError unless `cwd` is one of the names, or a path with a slash */
export function checkWorkingFolder(callee: string, cwd: unknown, names: readonly string[]): void {
  if (typeof cwd === 'string' && (names.includes(cwd) || /^\.\.?$|\//.test(cwd))) return;
  const allowed = `${names.map((name) => `'${name}'`).join(', ')} or a path such as './backend'`;
  throw new TypeError(`${callee}: cwd must be ${allowed}, not ${JSON.stringify(cwd)}`);
}

/**
 * Resolves any `cwd` other than `data` to an absolute path.
 *
 * @param directory the test file's folder
 * @throws ServiceError if the path is not a folder
 */
export function workingFolder(cwd: string, directory: string): string {
  if (cwd === 'test') return directory;
  const path = resolve(directory, cwd);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return path;
  throw new ServiceError(`folder not found: ${path}. The cwd option is relative to the test file.`);
}
