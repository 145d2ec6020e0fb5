// Copies the docs to the folder from which the site is built.
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, extname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export const SITE = fileURLToPath(new URL('./', import.meta.url));
export const ROOT = join(SITE, '..');
export const STAGED = join(SITE, 'staged');

/** The target of a relative Markdown link, without its fragment. */
const LINK = /(?<=\]\()[^\s):#]+(?=[)#])/g;
/** A whole link to anything but a Markdown page or a web address. */
const CODE_LINK = /\[([^\]]*)\]\((?![^)]*\.md[)#])[^\s):]+\)/g;

/** Stages `docs`, and a page for each file or folder of the repository that a staged page links to. */
export function stageDocs(): void {
  cpSync(join(ROOT, 'docs/images'), join(STAGED, 'images'), { recursive: true });
  const pages = filesIn('docs').filter((path) => path.endsWith('.md'));
  // The loop also visits the paths that it adds.
  const paths = new Set([...pages, 'README.md']);
  for (const path of paths) {
    const page = stagedPath(path);
    const relink = (link: string): string => {
      const target = join(dirname(path), link);
      if (!target.startsWith('docs/')) paths.add(target);
      return relative(dirname(page), stagedPath(target));
    };
    writePage(page, path.endsWith('.md') ? pageText(path).replace(LINK, relink) : listing(path));
  }
}

/** Writes a page, by its path in the site. */
export function writePage(path: string, text: string): void {
  mkdirSync(dirname(join(STAGED, path)), { recursive: true });
  writeFileSync(join(STAGED, path), text);
}

/** The overviews in `src` link to most of the code, which would multiply the size of the site. */
function pageText(path: string): string {
  return path.startsWith('src/') ? read(path).replace(CODE_LINK, '$1') : read(path);
}

function stagedPath(path: string): string {
  if (path.startsWith('docs/')) return path.slice('docs/'.length);
  return `project/${path.replace(/\.md$|\/$/, '').replaceAll('.', '-')}.md`;
}

/** A page that shows a source file, or all files of a folder. */
function listing(path: string): string {
  const code = (file: string, meta = ''): string =>
    `\`\`\`\`${extname(file).slice(1) || 'txt'}${meta}\n${read(file)}\`\`\`\`\n`;
  const body = statSync(join(ROOT, path)).isFile()
    ? [code(path, ' line-anchors')]
    : filesIn(path).map((file) => `## ${relative(path, file)}\n\n${code(file)}`);
  return ['---\nsearch: false\naside: false\n---\n', `# ${path}\n`, ...body].join('\n');
}

function filesIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .map((name) => join(folder, name))
    .filter((path) => statSync(join(ROOT, path)).isFile())
    .toSorted();
}

function read(path: string): string {
  return readFileSync(join(ROOT, path), 'utf8');
}
