import { type Dirent, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { posix, resolve } from 'node:path';

/** Folders without declarations of the application. */
const SKIPPED =
  /^(\.(?!docker$|envs$).*|node_modules|vendor|target|dist|__\w+__|tests?|spec|e2e|testdata|docs?|examples|static|locales?|tmp|site-packages)$/;
const MAX_FILES = 50_000;
const MAX_FILE_BYTES = 2 ** 20;

/** A folder of the repository, for reading. Its methods take and return paths from that folder. */
export class Folder {
  readonly root: Folder;
  /** From the root. */
  readonly path: string;
  readonly absolute: string;
  /** Ordered by depth, then by name. */
  readonly files: readonly string[];
  /** Sentences about invalid files. */
  readonly problems: Set<string> = new Set();
  readonly #texts = new Map<string, string>();

  constructor(path: string, root?: Folder) {
    this.root = root ?? this;
    this.path = root === undefined ? '.' : path;
    this.absolute = resolve(root?.absolute ?? '.', path);
    this.files = listFiles(this.absolute);
  }

  at(path: string): Folder {
    return path === '.' ? this : new Folder(this.pathOf(path), this.root);
  }

  /** The path of a file from the root. */
  pathOf(file: string): string {
    return posix.join(this.path, file);
  }

  /** The inverse of `pathOf`. */
  pathTo(path: string): string {
    return posix.relative(this.absolute, resolve(this.root.absolute, path)) || '.';
  }

  /** A path in this folder, and in each one above it, up to the root. */
  upwards(file: string): readonly string[] {
    const depth = this.path === '.' ? 0 : this.path.split('/').length;
    return Array.from({ length: depth + 1 }, (_, i) => '../'.repeat(i) + file);
  }

  readonly has = (path: string): boolean => existsSync(resolve(this.absolute, path));

  readonly hasFile = (path: string): boolean => this.has(path) && statSync(resolve(this.absolute, path)).isFile();

  /** The names in a folder, even in one that `files` omits. */
  list(path: string): readonly string[] {
    return entriesOf(resolve(this.absolute, path)).map(({ name }) => name);
  }

  /** Empty for a file that is missing, or too large to be written by hand. */
  readonly read = (file: string): string => {
    if (!this.#texts.has(file)) {
      const path = resolve(this.absolute, file);
      const isText = this.hasFile(file) && statSync(path).size <= MAX_FILE_BYTES;
      this.#texts.set(file, isText ? readFileSync(path, 'utf8').replaceAll(/^\ufeff|\r(?=\n)/g, '') : '');
    }
    return this.#texts.get(file)!;
  };

  /** Undefined if the parser throws, which adds to the `problems` of the root. */
  parse<T>(file: string, parser: (text: string) => T): T | undefined {
    try {
      return parser(this.read(file));
    } catch (error) {
      this.root.problems.add(`Cannot read ${this.pathOf(file)}: ${(error as Error).message.split('\n')[0]}`);
      return undefined;
    }
  }

  find(pattern: RegExp): readonly string[] {
    return this.files.filter((file) => pattern.test(file));
  }
}

/** A relative path in the form that cannot be taken for the name of a program or a package. */
export function withDot(path: string): string {
  return /^\.\.?(\/|$)/.test(path) ? path : `./${path}`;
}

/** The first of the items that best meet some preferences. An earlier preference outweighs all later ones. */
export function prefer<T>(items: readonly T[], ...preferences: readonly ((item: T) => boolean)[]): T | undefined {
  return preferences.reduce(
    (left, isPreferred) => (left.some(isPreferred) ? left.filter(isPreferred) : left),
    items,
  )[0];
}

function listFiles(top: string): readonly string[] {
  const files: string[] = [];
  const folders = ['.'];
  for (const folder of folders) {
    if (files.length > MAX_FILES) break;
    const entries = entriesOf(resolve(top, folder));
    if (entries.some(({ name }) => name === 'pyvenv.cfg' || name === 'conda-meta')) continue;
    for (const entry of entries)
      if (!entry.isDirectory()) files.push(posix.join(folder, entry.name));
      else if (!SKIPPED.test(entry.name)) folders.push(posix.join(folder, entry.name));
  }
  return files;
}

/** The volume of a container often belongs to another user, so a folder that cannot be read counts as empty. */
function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch {
    return [];
  }
}
