import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageFile } from '../../src/support/package-files.ts';
import { Project } from './project.ts';

const ROOT = fileURLToPath(packageFile(''));
const NEEDED = [
  'src',
  'vendor',
  'scripts',
  'examples',
  'histories/schema',
  'package.json',
  'tsconfig.json',
  'tsconfig.base.json',
];

/** Copies what the build needs, and the `extra` paths, into a new subfolder. The copy shares our dependencies. */
export function copyCheckout(parent: string, extra: readonly string[] = []): Project {
  const copy = new Project(join(parent, 'copy'), {});
  for (const path of [...NEEDED, ...extra]) cpSync(join(ROOT, path), join(copy.folder, path), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(copy.folder, 'node_modules'));
  return copy;
}
