import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { describeSite } from '../helpers/built-site.ts';

/** The links that a search finds, the best first. */
async function search(page: Page, query: string): Promise<readonly (string | null)[]> {
  await page.getByRole('button', { name: 'Search' }).click();
  await page.locator('#localsearch-input').fill(query);
  await page.locator('a.result').first().waitFor();
  return page.locator('a.result').evaluateAll((all) => all.map((one) => one.getAttribute('href')));
}

describeSite('the docs', (open) => {
  test.each([
    ['check my history', '/tutorials/check-a-history'],
    ['CAP', '/tutorials/cap-costs'],
  ])('a search for "%s" finds %s', async (query, path) => {
    const links = await search(await open('/'), query);
    expect(links.slice(0, 3)).toContainEqual(expect.stringContaining(path));
  });

  test('a link in the API reference leads to the symbol that it names', async () => {
    const page = await open('/api/capcheck.html');
    const pairs = await page.evaluate<readonly (readonly [string, string])[]>(`
      [...document.querySelectorAll('.vp-doc a[href^="#"]:has(> code)')].map((link) => {
        const target = document.getElementById(link.hash.slice(1));
        const named = target.closest('td, h2, h3, h4, h5') ?? target.closest('p').nextElementSibling;
        return [link.textContent, named.textContent];
      })`);
    expect(pairs.length).toBeGreaterThan(100);
    expect(pairs.filter(([name, heading]) => !heading.split(/\W+/).includes(name))).toEqual([]);
  });

  test('the top menu fits at every width, and leads to the playground', async () => {
    const page = await open('/tutorials/getting-started.html');
    for (const width of [1280, 1100, 1024, 960, 800, 768]) {
      await page.setViewportSize({ width, height: 900 });
      const edges = await page.evaluate<number[]>(
        `[...document.querySelectorAll('.VPNavBar .content-body > *')].map((part) => part.getBoundingClientRect().right)`,
      );
      expect(Math.max(...edges)).toBeLessThanOrEqual(width);
    }
    await page.locator('.VPSwitchAppearance[title*=theme]').first().waitFor({ state: 'attached' });
    await page.getByRole('button', { name: 'mobile navigation' }).click();
    await page.locator('.VPNavScreen').getByRole('link', { name: 'Playground' }).click();
    await page.waitForURL(/playground/);
  });

  test('on a phone, the rows of a table in a console block do not wrap', async () => {
    const page = await open('/tutorials/cap-costs.html', { viewport: { width: 390, height: 800 } });
    const lines = await page.evaluate<number[]>(`
      [...document.querySelectorAll('.language-console code > span')]
        .filter((line) => /^spanner +CP /.test(line.textContent))
        .map((line) => line.getBoundingClientRect().height / parseFloat(getComputedStyle(line).lineHeight))`);
    expect(new Set(lines.map(Math.round))).toEqual(new Set([1]));
  });

  test('a console block is copied without its prompt and its output', async () => {
    const [, block] = /```console\n(.*?)\n```/s.exec(readFileSync('docs/tutorials/check-a-history.md', 'utf8'))!;
    const commands = block!.split('\n').flatMap((line) => (line.startsWith('$ ') ? line.slice(2) : []));
    const page = await open('/tutorials/check-a-history.html', { permissions: ['clipboard-read', 'clipboard-write'] });
    await page.locator('.VPSwitchAppearance[title*=theme]').first().waitFor({ state: 'attached' });
    const shown = page.locator('.language-console').first();
    expect((await shown.locator('code').innerText()).trim()).toBe(block);
    await shown.hover();
    await shown.locator('button.copy').click();
    await shown.locator('button.copied').waitFor();
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe(`${commands.join('\n')}\n`);
  });
});
