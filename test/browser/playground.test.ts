import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';

const CHROMIUM = '/usr/bin/chromium';

test('the playground starts without the site, and shows a failure', async ({ skip }) => {
  skip(!existsSync(CHROMIUM), `needs ${CHROMIUM}`);
  const server = spawn(process.execPath, ['--import', 'tsx', 'playground/serve.ts', '0']);
  onTestFinished(() => void server.kill());
  const [line] = (await Promise.race([once(server.stdout, 'data'), once(server, 'exit')])) as [unknown];
  expect(String(line)).toContain('http://');
  const browser = await chromium.launch({ executablePath: CHROMIUM });
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(/http:\S+/.exec(String(line))![0]);
  expect(await page.locator('.summary .verdict, .error').innerText({ timeout: 180_000 })).toContain('violated');
});
