import { existsSync, realpathSync } from 'node:fs';

const PATH_IN_TMP = /(?<![\w./-])\/tmp\/[^:,\s'"]+/g;

/**
 * The entries of the real /tmp that contain the existing paths in some texts, or the targets of those paths. A host has
 * a /tmp of its own, which would hide a program or a project that is installed there.
 */
export function entriesOfTmp(texts: readonly string[]): readonly string[] {
  const paths = texts
    .flatMap((text) => [text, ...(text.match(PATH_IN_TMP) ?? [])])
    .flatMap((path) => (path.startsWith('/') && existsSync(path) ? [path, realpathSync(path)] : []));
  return [...new Set(paths.flatMap((path) => /^\/tmp\/([^/]+)/.exec(path)?.[1] ?? []))].sort();
}
