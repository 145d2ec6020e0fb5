import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished } from 'vitest';
import { packageFile } from '../../src/support/package-files.ts';
import { serveFolder } from './serve-folder.ts';

const CHROMIUM = '/usr/bin/chromium';
const SITE = fileURLToPath(packageFile('site/dist'));

/** Opens a path of the site. The test fails if the page throws, logs an error, or contacts another host. */
export type Open = (path: string, options?: BrowserContextOptions) => Promise<Page>;

/** A suite for the site that `npm run site` has built. */
export function describeSite(name: string, define: (open: Open) => void): void {
  const isMissing = !existsSync(CHROMIUM) || !existsSync(SITE);
  describe.skipIf(isMissing)(`${name} (skipped without ${CHROMIUM} or \`npm run site\`)`, () => {
    let browser: Browser;
    let server: Awaited<ReturnType<typeof serveFolder>>;
    beforeAll(async () => {
      server = await serveFolder(SITE);
      browser = await chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox'] });
    });
    afterAll(async () => {
      await browser.close();
      server.close();
    });
    define(async (path, options) => {
      const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, ...options });
      // Only stops a test that hangs.
      context.setDefaultTimeout(180_000);
      const page = await context.newPage();
      const problems: string[] = [];
      page.on('pageerror', (error) => problems.push(error.message));
      page.on('console', (message) => {
        const isIcon = message.location().url.endsWith('/favicon.ico');
        if (message.type() === 'error' && !isIcon) problems.push(message.text());
      });
      page.on('request', (request) => {
        const url = request.url();
        if (url.startsWith('http') && !url.startsWith(server.origin)) problems.push(`request to ${url}`);
      });
      onTestFinished(async () => {
        const seen = [...problems];
        await context.close();
        expect(seen).toEqual([]);
      });
      await page.goto(`${server.origin}${path}`);
      return page;
    });
  });
}
