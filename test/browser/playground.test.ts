import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CHROMIUM, HAS_CHROMIUM, overflowOf } from '../helpers/report/browser.ts';
import { runCliHere } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** A write of 1, and then a read. */
function historyOf(read: number, change: (entry: object, i: number) => object = (entry) => entry): string {
  const entries = [
    { type: 'invoke', f: 'write', value: 1 },
    { type: 'ok', f: 'write', value: 1 },
    { type: 'invoke', f: 'read', value: null },
    { type: 'ok', f: 'read', value: read },
  ];
  return entries.map((entry, i) => `${JSON.stringify(change({ index: i, process: 0, ...entry }, i))}\n`).join('');
}

describe.skipIf(!HAS_CHROMIUM)(`the playground without the site (skipped where there is no ${CHROMIUM})`, () => {
  let server: ChildProcessWithoutNullStreams;
  let browser: Browser;
  let page: Page;
  let home: string;
  beforeAll(async () => {
    server = spawn(process.execPath, ['--import', 'tsx', 'playground/serve.ts', '0']);
    const [line] = (await Promise.race([once(server.stdout, 'data'), once(server, 'exit')])) as [unknown];
    home = /http:\S+/.exec(String(line))![0];
    browser = await chromium.launch({ executablePath: CHROMIUM });
    page = await browser.newPage();
    page.setDefaultTimeout(180_000);
  });
  afterAll(async () => {
    server.kill();
    await browser.close();
  });

  const verdict = (): Promise<string> => page.locator('.summary .verdict, .error').innerText();
  const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  const choose = (name: string, buffer: Buffer): Promise<void> =>
    page.locator('[type=file]').setInputFiles({ name, buffer, mimeType: 'application/octet-stream' });
  const fields = (): Record<string, string> =>
    Object.fromEntries(new URLSearchParams(new URL(page.url()).hash.slice(1)));

  async function open(fragment: string, width = 1280): Promise<void> {
    await page.goto('about:blank');
    await page.setViewportSize({ width, height: 900 });
    await page.goto(`${home}${fragment}`);
    await verdict();
  }

  async function openRegisterCheck(): Promise<void> {
    await open('#system=synod&ops=5');
    await press('Check a history');
    await page.getByLabel('Check against').selectOption('spec:register');
  }

  test('opens on a failure, and on a phone its faults come before the report', async () => {
    await open('', 390);
    expect(await verdict()).toContain('violated');
    const [faults, report] = await Promise.all(['.faults', 'iframe'].map((part) => page.locator(part).boundingBox()));
    expect(faults!.y).toBeLessThan(report!.y);
    expect(await overflowOf(page)).toBe(0);
  });

  test('prints what the command prints about missing lines and unread fields', async () => {
    const text = historyOf(1, (entry, i) => ({ ...entry, index: i < 2 ? i : i + 5, finale: true }));
    const file = join(temporaryFolder(), 'gaps.jsonl');
    writeFileSync(file, text);
    const { out } = await runCliHere('check', file, '--spec', 'register');
    expect(out.match(/assumed: /g)).toHaveLength(2);
    await openRegisterCheck();
    await choose('gaps.jsonl', Buffer.from(text));
    expect(await verdict()).toContain('holds');
    expect((await page.locator('.output[open] pre').innerText()).trim()).toBe(out.replace(file, 'gaps.jsonl').trim());
    await page.frameLocator('iframe').getByText('"finale"').first().waitFor();
  });

  test('has the notes of the command about a run', async () => {
    const { out } = await runCliHere(
      ...'replay evcache --faults everything --seed 1 --ops 1 --out'.split(' '),
      temporaryFolder(),
    );
    const notes = out.match(/note: .*/g)!;
    await open('#system=evcache&faults=everything&seed=1&ops=1');
    expect(await page.locator('.note').allInnerTexts()).toEqual(expect.arrayContaining(notes));
  });

  test('reads every member of a gzip file, and refuses a truncated one', async () => {
    const text = historyOf(2);
    const members = Buffer.concat([gzipSync(text.slice(0, 70)), gzipSync(text.slice(70))]);
    await openRegisterCheck();
    await choose('two.jsonl.gz', members);
    expect(await verdict()).toContain('violated');
    await choose('cut.jsonl.gz', members.subarray(0, -4));
    expect(await verdict()).toContain('is not valid gzip data');
  });

  test('checks a file that is dropped on the report', async () => {
    await openRegisterCheck();
    await choose('good.jsonl', Buffer.from(historyOf(1)));
    await page.frameLocator('iframe').locator('html.ready').waitFor();
    await page.frames()[1]!.evaluate(`{
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([${JSON.stringify(historyOf(2))}], 'bad.jsonl'));
      // The drop replaces this frame, so the script must return first.
      setTimeout(() => document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true })));
    }`);
    await page.getByText('bad.jsonl', { exact: true }).waitFor();
    expect(await verdict()).toContain('violated');
  });

  test('keeps the plan on the way to the correct system and back, and uses a typed seed', async () => {
    await open('#system=dynamo&variant=strict-quorum&faults=bad-clocks&seed=1&ops=10');
    for (const isCleared of [false, true]) {
      if (isCleared) await press('Clear all');
      await verdict();
      const before = fields();
      for (const variant of ['', 'strict-quorum']) await page.getByLabel('Variant').selectOption(variant);
      await verdict();
      expect(fields()).toEqual(before);
    }
    for (const [seed, menu, option] of [
      ['7', 'Variant', ''],
      ['8', 'Faults', 'preset:none'],
      ['9', 'System', 'synod'],
    ] as const) {
      await page.getByLabel('Seed').fill(seed);
      await page.getByLabel(menu, { exact: true }).selectOption(option);
      await verdict();
      expect([fields()['seed'], await page.getByLabel('Seed').inputValue()]).toEqual([seed, seed]);
    }
  });

  test('each edit of a plan is downloaded under its own name, which the commands use', async () => {
    await open('#system=dynamo&faults=split-brain&seed=1&ops=10');
    const names = new Set<string>();
    for (const button of ['Run', 'Clear all', 'Add partition']) {
      await press(button);
      await verdict();
      const name = (await page.getByRole('link', { name: 'Download case' }).getAttribute('download'))!;
      expect(await page.locator('.actions .help').innerText()).toContain(name);
      names.add(name);
    }
    expect(names.size).toBe(3);
    expect(await page.frameLocator('iframe').locator('.reproduce code').first().innerText()).toContain([...names][2]);
  });

  test('lists the faults of an ambush, and "Clear all" leaves a run without any', async () => {
    const caseOf = async () => {
      await verdict();
      const href = (await page.getByRole('link', { name: 'Download case' }).getAttribute('href'))!;
      return JSON.parse(await page.evaluate(`fetch(${JSON.stringify(href)}).then((reply) => reply.text())`)).plan;
    };
    await open('#system=dynamo&faults=ambush&seed=4&ops=20');
    const { faults } = await caseOf();
    expect(faults.length).toBeGreaterThan(1);
    expect(await page.locator('.faults li').count()).toBe(faults.length);
    await page.locator('.faults li input').last().uncheck();
    expect((await caseOf()).faults).toHaveLength(faults.length - 1);
    await press('Add partition');
    expect((await caseOf()).faults).toHaveLength(faults.length);
    await press('Clear all');
    const cleared = await caseOf();
    expect([cleared.faults, cleared.priorities]).toEqual([[], undefined]);
  });

  test('a setting goes into the run and its link', async () => {
    await open('#system=dynamo&faults=none&seed=1&ops=10');
    await page.getByText('Settings', { exact: true }).click();
    await page.getByLabel('writeQuorum').fill('1');
    await page.keyboard.press('Tab');
    await expect.poll(() => fields()['system']).toBe('dynamo@writeQuorum=1');
    expect(await page.getByLabel('System', { exact: true }).inputValue()).toBe('dynamo');
  });

  test('a variant keeps the incident', async () => {
    await open('#system=kafka&faults=split-brain-2013&ops=10');
    await page.getByLabel('Variant').selectOption('acks-one');
    await verdict();
    expect(fields()).toMatchObject({ faults: 'split-brain-2013', variant: 'acks-one' });
  });

  test('a flag that a message asks for has a field, which lasts only as long as its file', async () => {
    const renamed = historyOf(2).replaceAll('"write"', '"store"');
    await openRegisterCheck();
    await choose('renamed.jsonl', Buffer.from(renamed));
    expect(await verdict()).toContain('--rename');
    await page.getByText('How to read the file').click();
    await page.getByLabel('--rename', { exact: true }).fill('store=write');
    await page.keyboard.press('Tab');
    expect(await verdict()).toContain('violated');
    expect(await page.locator('.output pre').textContent()).toMatch(/^renamed.jsonl: .*\n.*line 4/);
    await choose('other.jsonl', Buffer.from(historyOf(1)));
    expect(await page.getByLabel('--rename', { exact: true }).inputValue()).toBe('');
  });

  test('refuses two files at once', async () => {
    await open('#system=synod&ops=5');
    await page.evaluate(`{
      const dataTransfer = new DataTransfer();
      for (const name of ['a.jsonl', 'b.jsonl']) dataTransfer.items.add(new File([''], name));
      document.querySelector('.playground').dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }));
    }`);
    await page.getByRole('alert').getByText('Drop one history at a time').waitFor();
    expect(await verdict()).toContain('2 files were dropped');
  });
});
