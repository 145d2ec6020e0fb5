// Writes the screenshots in README.md and docs/reference/report.md. Needs Chromium and a current build.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import { packageFile } from '../../src/support/package-files.ts';

const pathOf = (file: string): string => fileURLToPath(packageFile(file));
const MAX_BYTES = 600_000;

/** Each image shows a page that the command wrote, from the top of one element to the bottom of another. */
const SHOTS = [
  { image: 'index', page: /^index/, from: 'header', to: 'table.systems' },
  { image: 'case', page: /^case-stripe-check-then-set-key/, from: 'h1', to: '#story' },
  { image: 'partition', page: /^case-dynamo\+/, from: 'h1', to: '#story' },
  { image: 'figure-8', page: /^case-my-raft-/, from: 'h1', to: '#story' },
  { image: 'race', page: /^case-payments-/, from: 'h1', to: '#story' },
  { image: 'order', page: /case-synod-.*html$/, from: '#linearization', to: '[aria-labelledby=linearization]' },
] as const;
const COMMANDS = [
  ['tour', '--workers', '1'],
  // No page of the tour has a proof that no linearization exists.
  ['replay', 'histories/synod/ignores-accepted.case.json'],
  ['run', 'examples/async-raft/test.ts', '--bail'],
  ['run', 'examples/payments/payments.ts', '--bail'],
];
const VIEWPORT = { width: 1280, height: 900 };
const MARGIN = 10;

const reports = mkdtempSync(join(tmpdir(), 'capcheck-screenshots-'));
const browser = await chromium.launch({
  executablePath: '/usr/bin/chromium',
  args: ['--no-sandbox'],
});
try {
  // A page shows the whole path of a source file that is outside the working directory.
  for (const command of COMMANDS)
    spawnSync(process.execPath, ['dist/cli/main.js', ...command, '--out', reports], { cwd: pathOf('') });
  for (const { image, page: pattern, from, to } of SHOTS) {
    const file = readdirSync(reports, { recursive: true, encoding: 'utf8' }).find((name) => pattern.test(name));
    if (file === undefined) throw new Error(`no page matches ${pattern}`);
    const page = await browser.newPage({ viewport: VIEWPORT, colorScheme: 'light' });
    await page.goto(pathToFileURL(join(reports, file)).href, { waitUntil: 'networkidle' });
    if (file.includes('case-')) await page.waitForSelector('html.ready');
    // A model's proof is folded.
    await page.locator(from).evaluate((element) => element.closest('details')?.setAttribute('open', ''));
    await page.waitForLoadState('networkidle');
    const first = (await page.locator(from).boundingBox())!;
    const last = (await page.locator(to).boundingBox())!;
    const y = first.y - 2;
    const clip = { x: last.x - MARGIN, y, width: last.width + 2 * MARGIN, height: last.y + last.height + MARGIN - y };
    const path = pathOf(`docs/images/${image}.png`);
    await page.screenshot({ path, clip, fullPage: true });
    await page.close();
    if (statSync(path).size > MAX_BYTES) throw new Error(`${path} is larger than ${MAX_BYTES} bytes`);
  }
} finally {
  await browser.close();
  rmSync(reports, { recursive: true });
}
