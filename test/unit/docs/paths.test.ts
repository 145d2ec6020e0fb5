import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { filesBelow } from '../../../src/support/files-below.ts';
import { DOCS_PAGES } from '../../helpers/docs-pages.ts';

const OVERVIEWS = filesBelow('src').flatMap((path) => (path.endsWith('README.md') ? [`src/${path}`] : []));
const PAGES = [
  'README.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  'SECURITY.md',
  'histories/README.md',
  'reports/README.md',
  'scripts/README.md',
  'test/README.md',
  ...DOCS_PAGES,
  ...OVERVIEWS,
];

/** Paths in the docs are relative to one of these directories. */
const BASES = ['.', 'src', 'src/models'];

/** A quoted path is one of the project if it begins with one of these folders. Others are examples. */
const FOLDERS = new Set(['src', 'test', 'scripts', 'bench', 'docs', 'vendor', ...readdirSync('src/models')]);

test.each(PAGES)('the files that %s names exist', (page) => {
  const text = readFileSync(page, 'utf8');
  const quoted = [...text.matchAll(/`(([\w-]+)\/[\w./-]+)`/g)].filter(([, , folder]) => FOLDERS.has(folder!));
  const linked = [...text.matchAll(/\]\(([^):#]+)[)#]/g)];
  expect([
    ...quoted.map(([, path]) => path!).filter((path) => !BASES.some((base) => existsSync(join(base, path)))),
    ...linked.map(([, path]) => path!).filter((path) => !existsSync(join(dirname(page), path))),
  ]).toEqual([]);
});

/** The anchors of a page's headings, as GitHub and the site generate them. */
function anchorsOf(page: string): string[] {
  return [...readFileSync(page, 'utf8').matchAll(/^#+ (.*)/gm)].map(([, heading]) =>
    heading!
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

test.each(PAGES)('the sections that %s links to exist', (page) => {
  // Links to lines of code are checked with the walkthroughs.
  const links = [...readFileSync(page, 'utf8').matchAll(/\]\(([^):#]*)#(?!L\d)([^)]+)\)/g)];
  const dead = links.filter(
    ([, path, anchor]) => !anchorsOf(path ? join(dirname(page), path) : page).includes(anchor!),
  );
  expect(dead.map(([link]) => link)).toEqual([]);
});

/** Whether the npm package has this file or folder. */
function isShipped(path: string): boolean {
  const names = (entry: string): boolean => `${path}/`.startsWith(`${entry}/`);
  const excluded = manifest.files.filter((entry) => entry.startsWith('!')).map((entry) => entry.slice(1));
  return ['README.md', 'LICENSE', ...manifest.files].some(names) && !excluded.some(names);
}

test.each(PAGES.filter(isShipped))('the links of %s also work in the installed package', (page) => {
  // The last section of the index is for those who have a checkout.
  const [text] = readFileSync(page, 'utf8').split(/^## Internals$/m);
  const targets = [...text!.matchAll(/\]\(([^):#]+)[)#]/g)].map(([, path]) => join(dirname(page), path!));
  expect(targets.filter((path) => !isShipped(path))).toEqual([]);
});

test.each(['checker', 'store'])('the example of a %s imports only names that exist', (subject) => {
  const page = readFileSync(`docs/internals/adding-a-${subject}.md`, 'utf8');
  const blocks = [...page.matchAll(/^```ts\n\/\/ (\S+)\n(.*?)^```$/gms)];
  const examples = new Map(blocks.map(([, path, code]) => [path!, code!]));
  expect(examples.size).toBeGreaterThan(0);
  for (const [path, code] of examples)
    for (const [, names, specifier] of code.matchAll(/^import (?:type )?\{(.*)\} from '(\..*)';$/gm)) {
      const target = join(dirname(path), specifier!);
      const imported = examples.get(target) ?? readFileSync(target, 'utf8');
      for (const name of names!.replaceAll('type ', '').match(/\w+/g)!)
        expect(imported, target).toMatch(new RegExp(`^export (?:\\w+ )+${name}\\b`, 'm'));
    }
});

test('the index links to every page', () => {
  const index = readFileSync('docs/README.md', 'utf8');
  const pages = DOCS_PAGES.map((page) => page.slice('docs/'.length));
  expect(pages.filter((page) => !/^(README|systems\/)/.test(page) && !index.includes(`(${page})`))).toEqual([]);
});
