import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { AxeBuilder } from '@axe-core/playwright';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import type { Page as ReportPage } from '../../../src/report/html/write-report.ts';
import { temporaryFolder } from '../temporary-folder.ts';

export const CHROMIUM = '/usr/bin/chromium';
export const HAS_CHROMIUM = existsSync(CHROMIUM);

export interface Screen {
  readonly width?: number;
  readonly height?: number;
  readonly colorScheme?: 'light' | 'dark';
  /** Whether to leave the folded sections closed, as a reader finds them. By default they are opened. */
  readonly isFolded?: boolean;
}

/** Loads a page of the report from scratch, in the one tab of the suite. `target` may have a fragment. */
type Visit = (target: string, screen?: Screen) => Promise<Page>;

/**
 * Opens one tab for all tests of a suite, since each further one costs a process. Every test fails if a page logs
 * something, throws, opens a dialog, or requests anything but files of the report.
 */
export function useReport(pages: () => readonly ReportPage[] | Promise<readonly ReportPage[]>): Visit {
  const folder = temporaryFolder(afterAll);
  const home = pathToFileURL(`${folder}/`).href;
  const problems: string[] = [];
  const withRun = new Set<string>();
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    for (const { file, html } of await pages()) {
      writeFileSync(join(folder, file), html);
      if (html.includes('id="run-data"')) withRun.add(file);
    }
    browser = await chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox'] });
    const context = await browser.newContext({ permissions: ['clipboard-read', 'clipboard-write'] });
    // Generous, so that a loaded machine does not fail a step.
    context.setDefaultTimeout(120_000);
    page = await context.newPage();
    page.on('console', (message) => problems.push(`${message.type()}: ${message.text()}`));
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('dialog', (dialog) => problems.push(`dialog: ${dialog.message()}`));
    page.on('request', (request) => {
      if (!request.url().startsWith(home) && !request.url().startsWith('blob:')) problems.push(request.url());
    });
  });
  afterEach(() => {
    expect(problems.splice(0)).toEqual([]);
  });
  afterAll(() => browser.close());
  return async (target, { width = 1440, height = 900, colorScheme = 'light', isFolded = false } = {}) => {
    const url = new URL(target, home);
    // A URL that differs only in its fragment would not load the page again.
    if (url.hash !== '') await page.goto('about:blank');
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await page.goto(url.href);
    if (withRun.has(target.replace(/#.*/, ''))) await page.waitForSelector('html.ready');
    if (!isFolded) await page.evaluate(`dispatchEvent(new Event('beforeprint'))`);
    // A timeline learns its width in the frame after its fold opens, and is drawn in the next.
    await page.evaluate(
      'new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(drawn))))',
    );
    return page;
  };
}

/** The rules that axe finds violated, each with its first element. */
export async function axeViolations(page: Page): Promise<readonly unknown[]> {
  // All rules run. Describing each element that passes one would take longer than the check.
  const axe = new AxeBuilder({ page }).options({ resultTypes: ['violations'] });
  const { violations } = await axe.exclude('.history tbody').setLegacyMode().analyze();
  return violations.map(({ id, nodes }) => [id, nodes[0]?.html]);
}

/** The number of pixels by which a page is wider than the screen. */
export function overflowOf(page: Page): Promise<number> {
  return page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth');
}

/** A text with its position in pixels. */
export interface TextBox {
  readonly text: string;
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** The pairs of texts that cover each other. */
export function overlapping(boxes: readonly TextBox[]): readonly string[] {
  return boxes.flatMap((a, i) =>
    boxes
      .slice(i + 1)
      .filter((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
      .map((b) => `${a.text} / ${b.text}`),
  );
}
