import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PURE_REPLACEMENTS, USE_COMMAND } from '../../../definition/nodes/known-packages.ts';

/** The folder and the name of the installed package that contains a file. */
const PACKAGE = /^.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/;

/** Whether a package has the files or fields that node-gyp, node-pre-gyp, prebuildify or napi-rs need. */
function hasAddOn(folder: string): boolean {
  const manifest = join(folder, 'package.json');
  if (['binding.gyp', 'prebuilds'].some((name) => existsSync(join(folder, name)))) return true;
  const fields = existsSync(manifest) ? (JSON.parse(readFileSync(manifest, 'utf8')) as object) : {};
  return ['gypfile', 'binary', 'napi'].some((field) => field in fields);
}

/**
 * Returns advice for a load failure if any of `files` belongs to a native add-on. The original error is often
 * misleading, because the add-on's loader tends to fail before it reaches the binary.
 */
export function addOnAdvice(files: readonly string[]): string | undefined {
  for (const file of files) {
    const [folder, name = file] = PACKAGE.exec(file) ?? [];
    if (!file.endsWith('.node') && (folder === undefined || !hasAddOn(folder))) continue;
    const key = name.replaceAll('\\', '/');
    return (
      `${key} is a native add-on, which node() cannot load. Replace it with a JavaScript or WebAssembly module: ` +
      `node(…, { replace: { '${key}': '${PURE_REPLACEMENTS[key] ?? './substitute.js'}' } }), or ${USE_COMMAND}.`
    );
  }
  return undefined;
}
