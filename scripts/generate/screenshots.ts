import { mkdirSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { makeSampleReport } from '../../test/helpers/report/sample-report.ts';

// Writes docs/images: the screenshots of sample pages in README.md and docs/reference/report.md. Needs Chromium.

const IMAGES = fileURLToPath(new URL('../../docs/images/', import.meta.url));
const MAX_BYTES = 200_000;

const SHOTS = [
  { image: 'case', page: 'case-spanner-no-read-locks', at: 'main', height: 860 },
  { image: 'order', page: 'case-synod', at: 'section[aria-labelledby=linearization]', height: 560 },
  { image: 'messages', page: 'case-spanner-no-read-locks', at: 'section[aria-labelledby=space-time]', height: 760 },
] as const;

mkdirSync(IMAGES, { recursive: true });
const { pages } = await makeSampleReport();
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--no-sandbox'] });
try {
  for (const { image, page: name, at, height } of SHOTS) {
    const html = pages.find(({ file }) => file.startsWith(name))?.html ?? '';
    const page = await browser.newPage({ viewport: { width: 1100, height }, colorScheme: 'light' });
    page.setDefaultTimeout(120_000);
    await page.setContent(html);
    await page.waitForSelector('html.ready');
    await page.locator(at).evaluate((element) => element.scrollIntoView());
    const path = `${IMAGES}${image}.png`;
    await page.screenshot({ path });
    await page.close();
    if (statSync(path).size > MAX_BYTES) throw new Error(`${path} is larger than ${MAX_BYTES} bytes`);
  }
} finally {
  await browser.close();
}
