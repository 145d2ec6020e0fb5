import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { halvesOf } from '../../src/checkers/core/claims/halves.ts';
import { deadLinksIn } from '../helpers/report/dead-links.ts';
import { between, everyMatch, rowsOf, textOf } from '../helpers/report/html.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { runCliIn } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';
import { readCase, SYSTEMS } from '../helpers/bundled.ts';
import { excerptPattern } from '../helpers/docs-pages.ts';

describe('capcheck tour', () => {
  const cwd = temporaryFolder(afterAll);
  let toured: Finished;
  /** The output, without the line breaks within an indented item. */
  let prose: string;
  const read = (page: string): string => readFileSync(join(cwd, 'reports', page), 'utf8');

  beforeAll(async () => {
    toured = await runBuiltCli(['tour'], { cwd });
    prose = toured.out.replaceAll(/\n {4}(?=\S)/g, ' ');
  });

  test('prints the lines that the README quotes', () => {
    const excerpt = /^```text\n(.*?)\n```$/ms.exec(readFileSync('README.md', 'utf8'))![1]!;
    expect(toured.out).toMatch(excerptPattern(excerpt.split('\n')));
  });

  test('fits 80 lines of 100 columns', () => {
    const lines = (toured.out + toured.err).trimEnd().split('\n');
    expect(lines.length).toBeLessThanOrEqual(80);
    expect(lines.filter((line) => line.length > 100)).toEqual([]);
  });

  test('shows a bug for each of the four checks, then the table, and then three next steps', () => {
    const sections = prose.split(/^== /m).slice(1);
    expect(sections).toHaveLength(4);
    expect(sections[0]).toMatch(/^linearizability: .*dynamodb --variant/s);
    expect(sections[1]).toMatch(/^external consistency: .*\n +spanner .*\n.*stale data after another client/);
    expect(sections[2]).toMatch(/^exactly-once charging: .*order-\d+ was charged twice/s);
    expect(sections[3]).toMatch(/^convergence: .*dynamo --variant.*\nsystem +CAP .*\nNext:\n( {2}[^\n]+\n){3}$/s);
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
    expect(toured.out).toMatch(/^dynamodb +AP\+CP +holds\* /m);
    expect(toured.out).toMatch(/dynamodb\sanswers\seventually\sconsistent\sreads/);
  });

  test('has Porcupine confirm the stale read', () => {
    const [, page = ''] = /already been overwritten.*\n.*\n +Porcupine agrees: reports\/(.*)/.exec(prose) ?? [];
    expect(read(page)).toMatch(/>0 of \d+ partitions? linearized completely/);
  });

  test('has a table without blank cells', () => {
    expect(toured.out).toMatch(/^spanner +CP +given up +holds +holds +n\/a +n\/a +n\/a$/m);
    expect(toured.out).toMatch(/^evcache +AP +holds\* +given up /m);
    for (const { name, claim } of SYSTEMS) {
      const cells = new RegExp(`^${name} +${claim.cap}.*`, 'm').exec(toured.out)![0].split(/  +/);
      expect(cells).toHaveLength(8);
      for (const cell of cells.slice(2)) expect(cell).toMatch(/^(holds\*?|given up|n\/a)$/);
    }
  });

  test('has a page for the price of each choice, which is linked, and does not look like a failure', () => {
    for (const { name, claim } of SYSTEMS) {
      const pages = everyMatch(read('index.html'), new RegExp(`href="(case-${name}\\+[^"]*)">given up`, 'g'));
      expect(pages, name).toHaveLength(halvesOf(claim).length);
      for (const page of pages) {
        expect(between(read(`system-${name}.html`), '<header', '</header>')).toContain(`href="${page}"`);
        expect(textOf(between(read(page), '<h1', '</header>'))).toMatch(
          /chooses (consistency|availability), and pays .* This is not a bug\..*triggered by a partition\./,
        );
        expect(textOf(read(page)), page).not.toMatch(/violat/);
        expect(between(read(page), '<h1', '</header>'), page).not.toContain('got no result');
      }
    }
  });

  test('writes no dead link', () => {
    expect(deadLinksIn(join(cwd, 'reports'))).toEqual([]);
  });

  test('each claimed property holds in the first table of the report, and links only bugs of its system', () => {
    const index = readFileSync(join(cwd, 'reports/index.html'), 'utf8');
    const rows = rowsOf(between(index, '<table', '</table>')).slice(1);
    expect(rows).toHaveLength(SYSTEMS.length);
    for (const cell of rows.flatMap((row) => row.slice(2, 8)))
      expect(cell).toMatch(/^✓ holds|^given up .*\(see an example\)$|^does not apply \(\w.*\)/);
    for (const row of between(index, '<tbody', '</tbody>').split('</tr>'))
      for (const [link] of row.matchAll(/href="case-[^"]*/g))
        expect(link).toMatch(new RegExp(`case-${/system-([\w-]+)\.html/.exec(row)?.[1]}[-+]`));
  });

  test('has a bug of every system in the index, and marks those that it did not find itself as stored', () => {
    const found = [...prose.matchAll(/^ {2}([\w-]+) --variant /gm)].map(([, system]) => system);
    const rows = between(read('index.html'), '<caption>Injected bugs', '</table>').split('</tr>').slice(1, -1);
    expect(rows).toHaveLength(SYSTEMS.length);
    for (const { name } of SYSTEMS) {
      const row = rows.find((one) => one.includes(`<th scope="row">${name} `))!;
      expect(existsSync(join(cwd, 'reports', /href="(case-[^"]*)"/.exec(row)![1]!)), name).toBe(true);
      expect(row.includes('stored example'), name).toBe(!found.includes(name));
    }
    expect(readdirSync(join(cwd, 'reports/cases')).filter((name) => name.endsWith('.html'))).toEqual([]);
  });

  test('shows the failure that each search found, in the same words on the console, on its page and in a replay', async () => {
    const found = [...prose.matchAll(/Found with seed (\d+), [^:]*: (.*)\n +report: reports\/case-(.*)\.html/g)];
    expect(found).toHaveLength(4);
    for (const [, seed, headline = '', name] of found) {
      const caseFile = `reports/cases/${name}.json`;
      const { plan, shrunk } = readCase(join(cwd, caseFile));
      expect(plan.seed).toBe(Number(seed));
      expect(shrunk?.end).toBe('minimal');
      const needsNothing = plan.faults.length === 0 && shrunk?.conditions === undefined;
      expect(headline).toMatch(needsNothing ? /; no fault was required\.$/ : /; triggered by .*\.$/);
      expect(read(`case-${name}.html`).includes(`>${headline}</h1>`)).toBe(true);
      // The sources have another code version than the build, so this replay would mark the overview as outdated.
      expect((await runCliIn(cwd, ['replay', caseFile, '--out', 'replayed'])).out).toContain(headline);
    }
  });

  test('ends with the correct systems, whose guarantees all hold', () => {
    expect(toured.code).toBe(0);
    expect(toured.out).toMatch(/^No guarantee was violated in \d+ runs without injected bugs\./m);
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
