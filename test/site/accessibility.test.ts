import { AxeBuilder } from '@axe-core/playwright';
import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { describeSite } from '../helpers/built-site.ts';

const PAGES = ['/', '/tutorials/getting-started.html', '/systems/spanner.html'];

/** The report page in the playground's frame has tests of its own. */
async function expectAccessible(page: Page): Promise<void> {
  const { violations } = await new AxeBuilder({ page }).setLegacyMode().options({ iframes: false }).analyze();
  expect(violations.map(({ id, nodes }) => [id, nodes[0]?.html, nodes[0]?.failureSummary])).toEqual([]);
  expect(await page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth')).toBe(0);
}

describeSite('accessibility', (open) => {
  // Layout and colours are independent, so two of the four combinations cover both.
  describe.each([
    ['light', 1440],
    ['dark', 390],
  ] as const)('%s, %i pixels wide', (colorScheme, width) => {
    const options = { colorScheme, viewport: { width, height: 900 }, reducedMotion: 'reduce' } as const;

    test.each(PAGES)('%s', async (path) => {
      const page = await open(path, options);
      // The theme labels some controls only after hydration.
      await page.locator('.VPSwitchAppearance[title*=theme]').first().waitFor({ state: 'attached' });
      await expectAccessible(page);
    });

    test('the playground, with an edited run and with an error in a history', async () => {
      const page = await open('/playground.html#system=dynamo&faults=ambush&ops=20&partition=n1@500-900', options);
      await page.locator('.summary').waitFor();
      await page.locator('.kind button').first().click();
      await expectAccessible(page);
      await page.getByRole('button', { name: 'Check a history' }).click();
      await page.getByText('Write skew:').click();
      await page.getByLabel('Check against').selectOption('spec:register');
      await page.getByRole('alert').waitFor();
      await expectAccessible(page);
    });
  });
});
