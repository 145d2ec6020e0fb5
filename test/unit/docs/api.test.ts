import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as stable from '../../../src/api/index.ts';
import { publicEntries } from '../../../src/support/package-files.ts';

const PAGE = readFileSync(new URL('../../../docs/reference/api.md', import.meta.url), 'utf8');
const [INTRODUCTION = '', ...SECTIONS] = PAGE.split(/^## /m);

/** The quoted names in the first column of all tables. */
function listNames(text: string): string[] {
  const cells = text.match(/^\|[^|]*/gm) ?? [];
  return [...cells.join('').matchAll(/`([^`]+)`/g)].map(([, name]) => name!);
}

test('the page lists each value of the stable entry once, and no other', () => {
  const { workloads, clients, ...others } = stable;
  const members = Object.entries({ workloads, clients }).flatMap(([namespace, values]) =>
    Object.keys(values).map((name) => `${namespace}.${name}`),
  );
  const names = [...Object.keys(others), ...members];
  expect(listNames(SECTIONS.join('')).sort()).toEqual(names.sort());
});

test('the page lists every entry', () => {
  const entries = listNames(INTRODUCTION).filter((name) => !name.startsWith('capcheck/schema/'));
  expect(entries.sort()).toEqual(Object.keys(publicEntries()).sort());
});

test('tutorials and examples import no unstable entry', () => {
  const files = ['docs/tutorials', 'examples'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
  );
  const sources = files.filter((path) => /\.(md|ts)$/.test(path));
  expect(sources).toContain(join('examples', 'quorum-register.ts'));
  expect(sources.filter((path) => readFileSync(path, 'utf8').includes("from 'capcheck/unstable/"))).toEqual([]);
});
