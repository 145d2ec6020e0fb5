import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { SYSTEMS } from '../../src/models/registry.ts';
import { readCase } from '../../src/search/case-file.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

describe('capcheck tour', () => {
  const cwd = temporaryFolder(afterAll);
  let toured: Finished;

  beforeAll(async () => {
    toured = await runBuiltCli(['tour', '--seeds', '1..1'], { cwd });
  }, 300_000);

  test('begins with what clients got from a store that refuses, and from one that answers', () => {
    const [, few, asked] = /spanner \(CP\) answered (\d+) of (\d+) requests there/.exec(toured.out) ?? [];
    expect(Number(asked)).toBeGreaterThan(10);
    expect(Number(few)).toBeLessThan(Number(asked) / 5);
    expect(toured.out).toMatch(/dynamo \(AP\) answered all \d{2,} requests there\. The price: a client missed/);
  });

  test('finds a mistake in every system, and writes its page, which the index links', () => {
    const pages = [...toured.out.matchAll(/reports\/cases\/((\w+)-.*\.html)/g)];
    expect(new Set(pages.map(([, , system]) => system))).toEqual(new Set(SYSTEMS.map(({ name }) => name)));
    const index = readFileSync(join(cwd, 'reports/index.html'), 'utf8');
    // One run of each mistake says nothing about kinds of chaos.
    expect(index.includes('Violations by fault preset')).toBe(false);
    for (const [, page = ''] of pages) {
      expect(existsSync(join(cwd, 'reports/cases', page))).toBe(true);
      expect(index.includes(`case-${page}`)).toBe(true);
    }
  });

  test('README quotes that beginning', () => {
    const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
    expect(readme.match(/(?<=^> ).* answered .*/gm)).toEqual(toured.out.match(/\w+ \([AC]P\) answered .*/g));
  });

  test('tells the cause of each failure, in the same words on the console, on its page and in a replay', async () => {
    const found = [...toured.out.matchAll(/Found with seed \d+: (.*)\n +(.*)\.html/g)];
    expect(found).toHaveLength(SYSTEMS.length);
    for (const [, headline = '', path] of found) {
      const { plan, shrunk } = readCase(join(cwd, `${path}.json`));
      expect(shrunk?.end).toBe('minimal');
      expect(headline).toMatch(plan.faults.length === 0 ? /; no fault was needed\.$/ : / led to it\.$/);
      expect(readFileSync(join(cwd, `${path}.html`), 'utf8').includes(`>${headline}</h1>`)).toBe(true);
    }
    const [, headline, path] = found[0]!;
    expect((await runBuiltCli(['replay', `${path}.json`], { cwd })).out).toContain(headline);
  });

  test('ends with the systems as they are: all hold', () => {
    expect(toured.code).toBe(0);
    for (const { name, claim } of SYSTEMS) expect(toured.out).toMatch(new RegExp(` ${name} +${claim.cap} +holds `));
    expect(toured.out).toContain('Every guarantee held in ');
  });
});

test('a tour that is interrupted while it looks for mistakes ends at once, and says so', async () => {
  const cwd = temporaryFolder();
  const interrupted = await runBuiltCli(['tour'], {
    cwd,
    onOutput: (out, interrupt) => {
      if (out.includes('One is planted in each system')) interrupt();
    },
  });
  expect(interrupted).toMatchObject({ code: 130, err: 'capcheck: interrupted.\n' });
});
