import { lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** A file, a link or a folder in memory. */
export type Image =
  | { readonly target: string }
  | { readonly mode: number; readonly bytes: Buffer }
  | { readonly mode: number; readonly entries: ReadonlyMap<string, Image> };

/** Sockets and pipes are left out, since they end with their process. */
export function readImage(path: string): Image {
  const status = lstatSync(path);
  if (status.isSymbolicLink()) return { target: readlinkSync(path) };
  if (status.isFile()) return { mode: status.mode, bytes: readFileSync(path) };
  const names = readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isFile() || entry.isDirectory() || entry.isSymbolicLink())
    .map(({ name }) => name);
  return { mode: status.mode, entries: new Map(names.sort().map((name) => [name, readImage(join(path, name))])) };
}

export function writeImage(path: string, image: Image): void {
  if ('target' in image) return symlinkSync(image.target, path);
  if ('bytes' in image) return writeFileSync(path, image.bytes, { mode: image.mode });
  mkdirSync(path, { mode: image.mode, recursive: true });
  for (const [name, entry] of image.entries) writeImage(join(path, name), entry);
}

/** Writes a map of relative paths to contents into a folder, creating subfolders as needed. */
export function writeFiles(folder: string, texts: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}
