import { describe, expect, test } from 'vitest';
import {
  axeViolations,
  CHROMIUM,
  HAS_CHROMIUM,
  overflowOf,
  overlapping,
  type TextBox,
} from '../helpers/report/browser.ts';
import {
  CART,
  caseNamed,
  CYCLE,
  DESKTOP,
  LEASES,
  ORDER,
  PHONE,
  useSamples,
  WHOLE,
} from '../helpers/report/sample-pages.ts';

/** One page of each kind. */
const KINDS: ReadonlyMap<string, string> = new Map([
  ['an index', 'index.html'],
  ['a system', 'system-spanner.html'],
  ['a shrunk case', CART],
  ['a case with a cycle', CYCLE],
  ['a case without an order', ORDER],
  ['an explained case', caseNamed('no-commit-wait')],
  ['a case with observations of servers', LEASES],
  ['a run in full', WHOLE],
  ['an incident with its bug', caseNamed('controller-without-epoch')],
  ['the same incident after the fix', caseNamed('kafka-split-brain-2013')],
]);

describe.skipIf(!HAS_CHROMIUM)(`each kind of page (skipped where there is no ${CHROMIUM})`, () => {
  const visit = useSamples();

  describe.each([DESKTOP, PHONE])('$colorScheme, $width wide', (screen) => {
    test.each([...KINDS])('%s: no axe findings, console messages, external requests or overflow', async (_, file) => {
      const page = await visit(file, screen);
      expect(await axeViolations(page)).toEqual([]);
      expect(await overflowOf(page)).toBe(0);
      const cutOff = await page.evaluate(`[...document.querySelectorAll('svg.linearization text')]
        .filter((part) => part.getBoundingClientRect().right > part.closest('svg, .scroll').getBoundingClientRect().right + 1)
        .map((part) => part.textContent)`);
      expect(cutOff).toEqual([]);
    });

    test('the chart of the index names several systems, and none of its texts overlap', async () => {
      const page = await visit('index.html', screen);
      const texts = await page.evaluate<TextBox[]>(`[...document.querySelectorAll('.bar-chart p span')]
        .map((text) => ({ ...text.getBoundingClientRect().toJSON(), text: text.textContent }))
        .filter(({ width }) => width > 0)`);
      expect(texts.filter(({ text }) => /\([AC]P\)$/.test(text)).length).toBeGreaterThan(4);
      expect(overlapping(texts)).toEqual([]);
    });
  });
});
