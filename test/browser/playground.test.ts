import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { systems } from 'capcheck/systems';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Plan } from '../../src/definition/plan.ts';
import type { JudgedExperiment } from '../../src/report/comparison/judge-experiment.ts';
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

/** Two writes, and a stale read. */
const TABLE = `client,op,value,start,end,status
c1,put,1,2024-01-01T00:00:01Z,2024-01-01T00:00:02Z,ok
c2,put,2,2024-01-01T00:00:03Z,2024-01-01T00:00:04Z,ok
c1,get,1,2024-01-01T00:00:05Z,2024-01-01T00:00:06Z,ok
`;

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

  /** Follows a link without loading the page again. */
  async function follow(fragment: string): Promise<void> {
    await page.evaluate(`new Promise((resolve) => {
      addEventListener('hashchange', () => setTimeout(resolve), { once: true });
      location.hash = ${JSON.stringify(fragment)};
    })`);
    await verdict();
  }

  async function shownPlan(): Promise<Plan> {
    await verdict();
    const href = (await page.getByRole('link', { name: 'Download case' }).getAttribute('href'))!;
    return JSON.parse(await page.evaluate(`fetch(${JSON.stringify(href)}).then((reply) => reply.text())`)).plan;
  }

  async function openRegisterCheck(): Promise<void> {
    await open('#system=synod&ops=5');
    await press('Check a history');
    await page.getByLabel('Check against').selectOption('spec:register');
  }

  test('opens on a failure, and on a phone keeps the verdict in view', async () => {
    await open('', 390);
    expect(await verdict()).toContain('violated');
    expect(await overflowOf(page)).toBe(0);
    const isInView = async (part: string): Promise<boolean> => {
      const { y, height } = (await page.locator(part).boundingBox())!;
      return y >= 0 && y + height <= 900;
    };
    expect(await page.locator('.result-bar').innerText()).toContain('violated');
    expect([await isInView('.result-bar'), await isInView('.summary')]).toEqual([true, false]);
    await press('Run');
    await verdict();
    expect(await isInView('.summary .verdict')).toBe(true);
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

  test('has the notes of the command about a run, but advises no flags', async () => {
    const { out } = await runCliHere(
      ...'replay evcache --faults everything --seed 1 --ops 1 --out'.split(' '),
      temporaryFolder(),
    );
    const notes = out.match(/note: .*/g)!;
    expect(notes.join()).toContain('--guarantee');
    await open('#system=evcache&faults=everything&seed=1&ops=1');
    const shown = (await page.locator('.note').allInnerTexts()).join('\n');
    for (const note of notes) expect(shown).toContain(note.split('. ')[0]);
    expect(shown).not.toContain('--');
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
    expect([...names].map((name) => name.replace(/-1-.*/, ''))).toEqual([
      'dynamo-split-brain',
      'dynamo-edited',
      'dynamo-edited',
    ]);
    expect(await page.frameLocator('iframe').locator('.card').innerText()).toMatch(/Faults\s+edited/);
    expect(await page.frameLocator('iframe').locator('.reproduce code').first().innerText()).toContain([...names][2]);
  });

  test('says what to do about a run without faults', async () => {
    await open('#system=dynamo&faults=split-brain&seed=1&ops=10');
    await press('Clear all');
    await verdict();
    expect(await page.locator('.faults .help').first().innerText()).toContain('This plan has no faults.');
    expect(await page.locator('.note').first().innerText()).toMatch(/not tested: the AP choice.*long-partition/);
  });

  test('groups the faults of an ambush by kind, and removes one of them or a whole kind', async () => {
    await open('#system=kafka&faults=everything&seed=1&ops=40');
    const { faults } = await shownPlan();
    expect(faults.length).toBeGreaterThan(50);
    const kinds = await page.locator('.faults li button').allTextContents();
    expect(kinds.toSorted()).toEqual([...new Set(faults.map((fault) => fault.kind))].sort());
    const kind = 'copied-message';
    const ids = faults.filter((fault) => fault.kind === kind).map(({ id }) => String(id));
    await press(kind);
    expect(await page.locator('.kind li').count()).toBe(ids.length);
    await page.locator('.kind li input').last().uncheck();
    await verdict();
    expect(ids).toContain(fields()['remove']);
    await page.getByLabel(`All faults of the kind ${kind}`, { exact: true }).click();
    expect((await shownPlan()).faults.filter((fault) => fault.kind === kind)).toEqual([]);
    expect(new Set(fields()['remove']!.split(','))).toEqual(new Set(ids));
  });

  test('"Clear all" on an ambush leaves a run that tests guarantees, for every system', async () => {
    await open('#system=synod&ops=5');
    for (const { name } of systems) {
      await follow(`#system=${name}&faults=ambush&seed=1&ops=20`);
      await press('Clear all');
      const { faults, priorities } = await shownPlan();
      expect([faults, priorities], name).toEqual([[], undefined]);
      const summary = await page.locator('.summary').innerText();
      expect(summary, name).not.toContain('did not occur');
      expect(summary, name).toMatch(/\d holds?\b| held\./);
    }
  });

  test('a setting keeps the edited faults', async () => {
    await open('#system=dynamo&faults=split-brain&seed=1&ops=10');
    await press('Clear all');
    await press('Add partition');
    const { faults } = await shownPlan();
    await page.getByText('Settings', { exact: true }).click();
    await page.getByLabel('writeQuorum').fill('1');
    await page.keyboard.press('Enter');
    await expect.poll(() => fields()['system']).toBe('dynamo@writeQuorum=1');
    expect(faults).toHaveLength(1);
    expect(await shownPlan()).toMatchObject({ faults, settings: { writeQuorum: 1 } });
  });

  test('Tab moves through the settings to the seed, and a click on a button is not lost', async () => {
    await open('#system=dynamo&faults=none&seed=1&ops=10');
    await page.getByText('Settings', { exact: true }).click();
    await page.getByLabel('readQuorum').focus();
    for (const value of ['1', '3e0']) {
      await page.keyboard.type(value);
      await page.keyboard.press('Tab');
    }
    await expect.poll(() => fields()['system']).toBe('dynamo@readQuorum=1@writeQuorum=3');
    expect(await page.getByLabel('System', { exact: true }).inputValue()).toBe('dynamo');

    const run = page.getByRole('button', { name: 'Run', exact: true });
    await page.evaluate('scrollTo(0, document.body.scrollHeight)');
    await page.locator('.controls details [type=number]').last().fill('2');
    const place = await run.boundingBox();
    await page.getByLabel('Seed').click();
    await page.keyboard.press('End');
    await page.keyboard.type('7');
    expect(await run.boundingBox()).toEqual(place);
    await run.click();
    await verdict();
    expect(fields()['seed']).toBe('17');
  });

  test('an experiment has the findings of the command, and opens its failing run', async () => {
    const { out } = await runCliHere(
      ...'run stripe --experiment key-retention --json --out'.split(' '),
      temporaryFolder(),
    );
    const { result, findings } = (JSON.parse(out) as { experiment: JudgedExperiment }).experiment;
    await open('#system=synod&ops=5');
    await press('Run an experiment');
    await page.getByLabel('System').selectOption('stripe');
    await page.getByLabel('Experiment').selectOption('key-retention');
    expect(await verdict()).toContain(result);
    expect(fields()).toEqual({ system: 'stripe', experiment: 'key-retention' });
    const shown = await page.frameLocator('iframe').locator('.findings').innerText();
    expect(findings).not.toEqual([]);
    for (const { text } of findings) expect(shown).toContain(text);
    await page.getByRole('button', { name: 'Show seed' }).click();
    expect(await verdict()).toContain('violated');
    await follow('#system=stripe&experiment=none');
    expect(await verdict()).toContain('unknown stripe experiment "none"');
  });

  test('a button applies the advice for a table', async () => {
    await openRegisterCheck();
    await choose('table.csv', Buffer.from(TABLE));
    expect(await verdict()).not.toContain('Error');
    const checks = await page.getByLabel('Check against').locator('option').allTextContents();
    expect(checks).toEqual([...new Set(checks)]);
    await press('Check with these flags');
    expect(await verdict()).toContain('violated');
    expect(await page.getByLabel('--rename', { exact: true }).inputValue()).toBe('put=write,get=read');
  });

  test('a flag can be pasted from the advice with its quotes, and Enter applies it', async () => {
    await openRegisterCheck();
    await choose('table.csv', Buffer.from(TABLE));
    const [, map, rename] = /(--map '.*') --rename ('.*')/.exec(await verdict())!;
    await page.getByText('How to read the file').click();
    for (const [flag, text] of Object.entries({ '--map': map!, '--rename': rename! })) {
      await page.getByLabel(flag, { exact: true }).fill(text);
      await page.keyboard.press('Enter');
    }
    expect(await verdict()).toContain('violated');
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
