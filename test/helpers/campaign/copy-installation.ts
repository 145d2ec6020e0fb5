import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { temporaryFolder } from '../temporary-folder.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

/**
 * Another installation of the built program: with code that decides runs changed, or without some packages. Returns the
 * path of its command line.
 */
export function copyInstallation(options: { readonly change?: true; readonly without?: readonly string[] }): string {
  const folder = temporaryFolder();
  for (const part of ['dist', 'package.json', 'histories/schema'])
    cpSync(join(ROOT, part), join(folder, part), { recursive: true, filter: (path) => !/\.(d\.ts|map)$/.test(path) });
  mkdirSync(join(folder, 'node_modules'));
  for (const name of readdirSync(join(ROOT, 'node_modules')))
    if (options.without?.includes(name) !== true)
      symlinkSync(join(ROOT, 'node_modules', name), join(folder, 'node_modules', name));
  if (options.change === true) changeCodeHash(join(folder, 'dist/bundle'));
  return join(folder, 'dist/cli/main.js');
}

/** Does to a bundle what a build of other models would: the hash of its code changes. */
function changeCodeHash(bundle: string): void {
  for (const name of readdirSync(bundle)) {
    const path = join(bundle, name);
    writeFileSync(path, readFileSync(path, 'utf8').replace(/"runs":"[0-9a-f]{64}"/, '"runs":"other"'));
  }
}
