import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { casePage } from '../../src/report/html/page-html.ts';
import { packageFile } from '../../src/support/package-files.ts';
import { readCase, simulatePlan, systemNamed } from '../helpers/bundled.ts';
import { CHROMIUM, HAS_CHROMIUM, overflowOf, overlapping, type TextBox, useReport } from '../helpers/report/browser.ts';
import { hostilePages } from '../helpers/report/hostile-pages.ts';
import { raceCase } from '../helpers/report/race-case.ts';
import { renderReport } from '../helpers/report/rendered.ts';
import { lostAdditionCase, staleReadCase } from '../helpers/report/sample-cases.ts';
import { sampleDynamoResult, sampleResult } from '../helpers/report/sample-results.ts';
import { SAMPLE_SYSTEMS } from '../helpers/report/sample-systems.ts';

const CASES = [staleReadCase(), lostAdditionCase()];
const RESULTS = [sampleResult(), sampleDynamoResult(), ...CASES.map(({ result }) => result)];
const PAGES = renderReport(SAMPLE_SYSTEMS, RESULTS, CASES);
const HOSTILE = hostilePages().map(({ file, html }) => ({ file: `hostile-${file}`, html }));
const RACE = { file: 'race.html', html: casePage(raceCase(), undefined) };
const CROWDED = ['kafka/unclean-election', 'stripe/check-then-set-key'].map((name) => {
  const caseFile = fileURLToPath(packageFile(`histories/${name}.case.json`));
  const { plan } = readCase(caseFile);
  const failure = { caseFile, ...simulatePlan(plan, { trace: true }) };
  return { file: `${plan.system}.html`, html: casePage(failure, systemNamed(plan.system)) };
});
const STALE_READ = 'case-spanner-unsafe-snapshot-split-brain-17.html';
/** That case as readers see it without JavaScript. */
const STILL = {
  file: 'still.html',
  html: PAGES.find(({ file }) => file === STALE_READ)!.html.replace(/<script[^]*<\/script>/, ''),
};

function textsOfDiagram(page: Page): Promise<TextBox[]> {
  return page.evaluate(`[...document.querySelectorAll('.sequence text')]
    .filter((text) => text.textContent !== '')
    .map((text) => ({ ...text.getBoundingClientRect().toJSON(), text: text.textContent }))`);
}

describe.skipIf(!HAS_CHROMIUM)(`in a browser (skipped where there is no ${CHROMIUM})`, () => {
  const visit = useReport(() => [...PAGES, STILL, ...HOSTILE, RACE, ...CROWDED]);

  test.each(PAGES.map(({ file }) => file))(
    '%s fits a phone, its headings descend step by step, and everything that scrolls has a name and takes the focus',
    async (file) => {
      const page = await visit(file, { width: 390 });
      expect(await overflowOf(page)).toBe(0);
      const levels = (await page.locator('h1, h2, h3').evaluateAll((all) => all.map((one) => one.tagName))).map(
        (name) => Number(name.slice(1)),
      );
      expect(levels.filter((level) => level === 1)).toHaveLength(1);
      levels.forEach((level, i) => expect(level - (levels[i - 1] ?? 0)).toBeLessThanOrEqual(1));
      expect(await page.locator('.scroll:not([tabindex="0"][role="region"][aria-label])').count()).toBe(0);
      await page.emulateMedia({ colorScheme: 'dark' });
      expect(await overflowOf(page)).toBe(0);
    },
  );

  test.each([1440, 390])('%d wide, the diagram has every statement of two racing requests', async (width) => {
    const page = await visit(RACE.file, { width });
    const texts = (await textsOfDiagram(page)).map(({ text }) => text);
    for (const verb of ['SELECT', 'INSERT INTO'])
      expect(texts.filter((text) => /^\w+ [^0]/.test(text) && text.startsWith(verb))).toHaveLength(2);
    expect(await overflowOf(page)).toBe(0);
  });

  test.each([RACE, ...CROWDED].map(({ file }) => file))('no texts overlap or leave the diagram of %s', async (file) => {
    const page = await visit(file, { width: 1280 });
    const texts = await textsOfDiagram(page);
    expect(overlapping(texts.map((box) => ({ ...box, top: box.top + 1, bottom: box.bottom - 1 })))).toEqual([]);
    const frame = (await page.locator('.sequence svg').last().boundingBox())!;
    expect(texts.filter(({ left, right }) => left < frame.x - 1 || right > frame.x + frame.width)).toEqual([]);
  });

  test.each(HOSTILE.map(({ file }) => file))('%s: hostile keys and values do nothing', async (file) => {
    const page = await visit(file);
    if (!file.startsWith('hostile-case-')) return;
    await page.locator('.sequence a[href^="#near"]').first().click();
    await page.locator('#pin-place h3').waitFor();
    expect(await page.locator('#pin-place').innerText()).toContain('alert(1)');
  });

  test('the stylesheet is allowed by the policy, in both colour schemes', async () => {
    const grounds: unknown[] = [];
    for (const scheme of ['light', 'dark'] as const) {
      const page = await visit('index.html', { colorScheme: scheme });
      grounds.push(await page.evaluate('getComputedStyle(document.body).backgroundColor'));
    }
    expect(grounds).toEqual(['rgb(253, 253, 252)', 'rgb(20, 21, 23)']);
  });

  test('keyboard navigation starts at the content and stops only at cited operations', async () => {
    const page = await visit(STALE_READ);
    await page.keyboard.press('Tab');
    expect(await page.evaluate('document.activeElement.textContent.trim()')).toBe('Skip to content');
    const stops = page.locator('.plot a:not([tabindex="-1"])');
    expect(await stops.evaluateAll((all) => all.map((one) => one.getAttribute('data-cited')))).toEqual([
      ...['C', 'A', 'B'],
    ]);
  });

  test('a cited operation leads to its row', async () => {
    const page = await visit(STILL.file);
    await page.locator('.plot a[data-cited="B"]').first().click();
    const row = page.locator('tr:target');
    expect(await row.getAttribute('id')).toBe('near-64');
    expect(await row.innerText()).toContain('write 3 = 41');
  });

  test('the filter finds the rows of a property, and takes any text from a link', async () => {
    const rows = async (filter: string): Promise<string[]> =>
      (await visit(`index.html#filter=${filter}`)).locator('.systems tbody th:visible a').allInnerTexts();
    expect(await rows('linearizability')).toEqual(['spanner']);
    expect(await rows('100%')).toEqual([]);
  });

  test('after Back, the filter still filters', async () => {
    const page = await visit('index.html');
    await page.getByRole('searchbox').fill('dynamo');
    // A link within the page takes the words out of the URL, so that only the browser remembers them.
    await page.getByRole('link', { name: 'Verdicts' }).click();
    const names = page.locator('.systems tbody th:visible a');
    await names.first().click();
    await page.waitForURL(/system-dynamo/);
    await page.goBack();
    await expect.poll(() => names.allInnerTexts(), { timeout: 20_000 }).toEqual(['dynamo']);
    expect(await page.getByRole('searchbox').inputValue()).toBe('dynamo');
  });

  test('a timeline that is too narrow for its story opens on the violation', async () => {
    const page = await visit('kafka.html', { width: 390 });
    await page.getByText('Drag to see the rest.').waitFor();
    const violation = parseFloat((await page.locator('.sequence .time:not(:empty)').last().textContent())!);
    const [from, to] = (await page.locator('#tools-place .where').innerText()).split(' to ').map(parseFloat);
    expect(from).toBeLessThanOrEqual(violation);
    expect(to).toBeGreaterThanOrEqual(violation);
  });

  test('from the index to a case and back to its system', async () => {
    const page = await visit('index.html');
    await page
      .locator('.systems')
      .getByRole('link', { name: /caught bug|anomaly/ })
      .first()
      .click();
    expect(await page.locator('h1').innerText()).toContain('already been overwritten');
    await page.getByRole('navigation').getByRole('link', { name: 'spanner' }).click();
    expect(await page.locator('h1').innerText()).toContain('spanner');
  });

  test('the names of the lanes stay in sight when a picture is scrolled on a phone', async () => {
    const page = await visit(STILL.file, { width: 390 });
    const picture = page.locator('.timeline').first();
    await picture.evaluate((element) => element.scrollTo(400, 0));
    expect(await picture.evaluate((element) => element.scrollLeft)).toBe(400);
    const left = (await picture.locator('.names').boundingBox())!.x;
    expect(left).toBe((await picture.boundingBox())!.x);
  });
});
