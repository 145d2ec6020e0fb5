import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';
import { readCase, SYSTEMS } from '../helpers/bundled.ts';

describe('capcheck tour', () => {
  const cwd = temporaryFolder(afterAll);
  let toured: Finished;

  beforeAll(async () => {
    toured = await runBuiltCli(['tour', '--seeds', '1..1'], { cwd });
  });

  test('begins by comparing a store that rejects requests with one that serves them', () => {
    const [, few, asked] =
      /spanner \(CP\) answered (\d+) of (\d+) requests on the minority side/.exec(toured.out) ?? [];
    expect(Number(asked)).toBeGreaterThan(10);
    expect(Number(few)).toBeLessThan(Number(asked) / 5);
    expect(toured.out).toMatch(
      /dynamo \(AP\) answered all \d{2,} requests on the minority side\. The cost: .*resurrected items \d+ \(\d+ without/,
    );
  });

  test('finds a bug in every system, and writes its page, which the index links', () => {
    const pages = [...toured.out.matchAll(/reports\/cases\/((\w+)-.*\.html)/g)];
    expect(new Set(pages.map(([, , system]) => system))).toEqual(new Set(SYSTEMS.map(({ name }) => name)));
    const index = readFileSync(join(cwd, 'reports/index.html'), 'utf8');
    // One run of each bug says nothing about fault presets.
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

  test('describes the cause of each failure, in the same words on the console, on its page and in a replay', async () => {
    const found = [...toured.out.matchAll(/Found with seed \d+: (.*)\n +(.*)\.html/g)];
    expect(found).toHaveLength(SYSTEMS.length);
    for (const [, headline = '', path] of found) {
      const { plan, shrunk } = readCase(join(cwd, `${path}.json`));
      expect(shrunk?.end).toBe('minimal');
      expect(headline).toMatch(plan.faults.length === 0 ? /; no fault was required\.$/ : /; triggered by .*\.$/);
      expect(readFileSync(join(cwd, `${path}.html`), 'utf8').includes(`>${headline}</h1>`)).toBe(true);
    }
    const [, headline, path] = found[0]!;
    expect((await runBuiltCli(['replay', `${path}.json`], { cwd })).out).toContain(headline);
  });

  test('ends with the correct systems, whose guarantees all hold', () => {
    expect(toured.code).toBe(0);
    for (const { name, claim } of SYSTEMS) expect(toured.out).toMatch(new RegExp(` ${name} +${claim.cap} +holds `));
    expect(toured.out).toContain('Every guarantee held in ');
  });
});

test('a tour that is interrupted while it looks for bugs ends at once, and says so', async () => {
  const cwd = temporaryFolder();
  const interrupted = await runBuiltCli(['tour'], {
    cwd,
    onOutput: (out, interrupt) => {
      if (out.includes('One is injected into each system')) interrupt();
    },
  });
  expect(interrupted).toMatchObject({ code: 130, err: 'capcheck: interrupted.\n' });
});
