import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { between, rowsOf } from '../helpers/report/html.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { runCliIn } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';
import { readCase, SYSTEMS } from '../helpers/bundled.ts';
import { excerptPattern } from '../helpers/docs-pages.ts';

describe('capcheck tour', () => {
  const cwd = temporaryFolder(afterAll);
  let toured: Finished;

  beforeAll(async () => {
    toured = await runBuiltCli(['tour'], { cwd });
  });

  test('prints the lines that the README quotes', () => {
    const excerpt = /^```text\n(.*?)\n```$/ms.exec(readFileSync('README.md', 'utf8'))![1]!;
    expect(toured.out).toMatch(excerptPattern(excerpt.split('\n')));
  });

  test('is ordered by the four checks', () => {
    const sections = toured.out.split(/^== /m).slice(1);
    expect(sections[0]).toMatch(/^linearizability: .*dynamodb --variant/s);
    expect(sections[1]).toMatch(/^external consistency: .*\n\n +spanner .*\n.*stale data after another client/);
    expect(sections[2]).toMatch(/^exactly-once charging: .*order-\d+ was charged twice/s);
    expect(sections[2]).not.toMatch(/kafka|whatsapp|netflix/);
    expect(sections[3]).toMatch(/^exactly-once delivery: .*kafka --variant/s);
    expect(sections[4]).toMatch(/^convergence: .*dynamo --variant/s);
    expect(toured.out).not.toContain('NOT FOUND');
  });

  test('names an exaggerated setting only if the case needs it', () => {
    const pageOf = (system: string): string =>
      readFileSync(join(cwd, new RegExp(`reports/case-${system}-.*html`).exec(toured.out)![0]), 'utf8');
    expect(pageOf('spanner')).toMatch(/This case depends on an <a [^>]*>exaggerated setting<\/a>: clock uncertainty/);
    expect(pageOf('dynamodb')).not.toContain('This case depends on');
    expect(toured.out).not.toContain('exaggerates');
  });

  test('says which requests of dynamodb are available', () => {
    expect(toured.out).toMatch(/dynamodb .* all\s+answered\s+\(only\s+eventually\s+consistent\s+reads\)/);
  });

  test('has Porcupine confirm the stale read', () => {
    const [, page = ''] = /already been overwritten.*\n.*\n.*\n +Porcupine.* confirms it: (.*)/.exec(toured.out) ?? [];
    expect(readFileSync(join(cwd, page), 'utf8')).toMatch(/>0 of \d+ partitions? linearized completely/);
  });

  test('ends with a table without blank cells', () => {
    expect(toured.out).toMatch(
      /^spanner +CP +given up +holds for single +holds for +no payments .*\n +keys +transactions$/m,
    );
    expect(toured.out).toMatch(/^evcache +AP +holds for reads +given up /m);
    for (const { name, claim } of SYSTEMS) {
      const cells = new RegExp(`^${name} +${claim.cap} .*`, 'm').exec(toured.out)![0].split(/  +/);
      expect(cells).toHaveLength(8);
      expect(cells.join()).not.toMatch(/not (claimed|seen|run)/);
    }
  });

  test('writes a page for the price of each choice, which the index links', () => {
    const index = readFileSync(join(cwd, 'reports/index.html'), 'utf8');
    for (const { name, claim } of SYSTEMS) {
      const page = new RegExp(`its price: reports/(case-${name}\\+.*)`).exec(toured.out)![1]!;
      expect(index.includes(`href="${page}">given up: see one`), name).toBe(true);
      const html = readFileSync(join(cwd, 'reports', page), 'utf8');
      expect(html.includes(`Allowed as the price of ${claim.cap}`), name).toBe(true);
      expect(html.includes('triggered by a partition.</h1>'), name).toBe(true);
    }
  });

  test('shrinks its first failure, and says that the other examples are stored ones', () => {
    const [first, ...others] = toured.out.match(/Found with seed \d+\. [^:]*/g)!;
    expect(first).toMatch(/Shrunk in \d+ runs/);
    for (const line of others) expect(line).toContain('Its stored example, replayed');
  });

  test('each claimed property holds in the first table of the report, and links only bugs of its system', () => {
    const index = readFileSync(join(cwd, 'reports/index.html'), 'utf8');
    const rows = rowsOf(between(index, '<table', '</table>')).slice(1);
    expect(rows).toHaveLength(SYSTEMS.length);
    for (const cell of rows.flatMap((row) => row.slice(2, 8)))
      expect(cell).toMatch(/^✓ holds|^given up: see one |^\w+ \w+$/);
    for (const row of between(index, '<tbody', '</tbody>').split('</tr>'))
      for (const [link] of row.matchAll(/href="case-[^"]*/g))
        expect(link).toMatch(new RegExp(`case-${/system-([\w-]+)\.html/.exec(row)?.[1]}[-+]`));
  });

  test('finds a bug in every system, and writes its page, which the index links', () => {
    const pages = [...toured.out.matchAll(/ {2}([\w-]+) --variant .*\n.*\n +report: reports\/(case-\1-.*\.html)/g)];
    expect(new Set(pages.map(([, system]) => system))).toEqual(new Set(SYSTEMS.map(({ name }) => name)));
    const index = readFileSync(join(cwd, 'reports/index.html'), 'utf8');
    for (const [, , page = ''] of pages) {
      expect(existsSync(join(cwd, 'reports', page))).toBe(true);
      expect(index.includes(page)).toBe(true);
    }
    expect(readdirSync(join(cwd, 'reports/cases')).filter((name) => name.endsWith('.html'))).toEqual([]);
  });

  test('describes the cause of each failure, in the same words on the console, on its page and in a replay', async () => {
    const found = [
      ...toured.out.matchAll(
        /Found with seed \d+\. [^:]*: (.*)\n +report: reports\/case-(.*)\.html\n +reproduce: npx capcheck (.*)/g,
      ),
    ];
    expect(found).toHaveLength(toured.out.match(/ --variant /g)!.length);
    for (const [, headline = '', name, command = ''] of found) {
      const { plan, shrunk } = readCase(join(cwd, `reports/cases/${name}.json`));
      expect(shrunk?.end).toBe('minimal');
      const needsNothing = plan.faults.length === 0 && shrunk?.conditions === undefined;
      expect(headline).toMatch(needsNothing ? /; no fault was required\.$/ : /; triggered by .*\.$/);
      expect(readFileSync(join(cwd, `reports/case-${name}.html`), 'utf8').includes(`>${headline}</h1>`)).toBe(true);
      // The sources have another code version than the build, so this replay would mark the overview as outdated.
      expect((await runCliIn(cwd, [...command.split(' '), '--out', 'replayed'])).out).toContain(headline);
    }
  });

  test('ends with the correct systems, whose guarantees all hold', () => {
    expect(toured.code).toBe(0);
    for (const { name, claim } of SYSTEMS)
      expect(toured.out).toMatch(new RegExp(` ${name} \\(\\w+, (stated|inferred)\\): ${claim.cap} holds; `));
    expect(toured.out).toContain('No guarantee was violated in ');
  });

  test('tests the choice of each system on enough requests', () => {
    const index = readFileSync(join(cwd, 'reports/index.html'), 'utf8');
    expect(index.includes(`All ${SYSTEMS.length} systems kept their CAP choice.`)).toBe(true);
    for (const { name, claim } of SYSTEMS) {
      const page = readFileSync(join(cwd, `reports/system-${name}.html`), 'utf8');
      expect(page.includes(': not tested'), name).toBe(false);
      expect(page.match(`<strong>${claim.cap}</strong>[^<]*small sample`)?.[0], name).toBeUndefined();
    }
  });
});

test('a tour that is interrupted while it looks for bugs ends at once, and says so', async () => {
  const cwd = temporaryFolder();
  const interrupted = await runBuiltCli(['tour'], {
    cwd,
    onOutput: (out, interrupt) => {
      if (out.includes('== linearizability')) interrupt();
    },
  });
  expect(interrupted).toMatchObject({ code: 130, err: 'capcheck: interrupted.\n' });
});
