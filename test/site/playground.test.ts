import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { systems } from 'capcheck/systems';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { describeSite } from '../helpers/built-site.ts';
import { runCliHere } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const PLAYGROUND = '/playground.html';
const FIXTURES = 'test/fixtures/histories';

/** A single run need not test every guarantee. */
const PASSED = /^(holds|partly tested)$/;

/** The verdict of the job that the last action has started. */
async function verdictOn(page: Page): Promise<string | undefined> {
  const shown = await page.locator('.summary .verdict, .error').innerText();
  return shown.replace(/^\S (?=[\w ]+$)/, '');
}

/** Follows a link without loading the page again. */
async function follow(page: Page, fragment: string): Promise<void> {
  await page.evaluate(`new Promise((resolve) => {
    addEventListener('hashchange', () => setTimeout(resolve), { once: true });
    location.hash = ${JSON.stringify(fragment)};
  })`);
}

const reportOn = (page: Page) => page.frameLocator('iframe');
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

/** The arguments of the command that the report page shows. */
async function commandOn(page: Page): Promise<string[]> {
  return (await reportOn(page).locator('.reproduce code').first().innerText()).split(' ').slice(2);
}

async function expectSameRun(page: Page, command: readonly string[]): Promise<void> {
  const { out, err } = await runCliHere(...command, '--json');
  const shown = { standing: await verdictOn(page), digest: await page.locator('.digest').innerText(), isSameRun: true };
  expect(JSON.parse(out || JSON.stringify(err)), command.join(' ')).toMatchObject(shown);
}

describeSite('the playground', (open) => {
  test('opens on a failure that needs its partitions and its bug, with a working report page', async () => {
    const page = await open(PLAYGROUND);
    expect(await verdictOn(page)).toBe('violated');
    await expectSameRun(page, await commandOn(page));
    await reportOn(page).locator('html.ready').waitFor();
    await reportOn(page).locator('.sequence a[href^="#near"]').first().click();
    await reportOn(page).locator('#pin-place details').first().waitFor();

    await press(page, 'Clear all');
    expect(await verdictOn(page)).toBe('partly tested');
    await press(page, 'Reset');
    expect(await verdictOn(page)).toBe('violated');
    await page.getByLabel('Variant').selectOption('');
    expect(await verdictOn(page)).toMatch(PASSED);
  });

  test('gives the digest and the verdict of the command, for every system', async () => {
    const page = await open(`${PLAYGROUND}#system=synod`);
    await verdictOn(page);
    for (const { name } of systems) {
      await follow(page, `#system=${name}&faults=everything&seed=7&ops=20`);
      await expectSameRun(page, ['replay', name, '--faults', 'everything', '--seed', '7', '--ops', '20']);
    }
  });

  test('shares an edited plan as a link, and as a case for the command', async () => {
    const page = await open(`${PLAYGROUND}#system=dynamo&variant=strict-quorum&faults=split-brain&seed=1&ops=50`);
    await page.locator('.faults li input').first().uncheck();
    await press(page, 'Clear all');
    // Without a fault no write needs a hint, so one of the variant's overrides is never called.
    expect(await verdictOn(page)).toBe('vacuous');
    // A strict quorum is out of reach for the clients of a single server.
    await press(page, 'Add partition');
    expect(await verdictOn(page)).toBe('violated');

    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Download case').click()]);
    expect(await commandOn(page)).toEqual(['replay', download.suggestedFilename()]);
    const path = join(temporaryFolder(), download.suggestedFilename());
    await download.saveAs(path);
    await expectSameRun(page, ['replay', path]);

    const { hash } = new URL(page.url());
    const other = await open(`${PLAYGROUND}${hash}`);
    await expectSameRun(other, ['replay', path]);
    expect(await other.getByText('not the run that was shared').count()).toBe(0);
    await follow(other, hash.replace('@2000-', '@2500-'));
    await other.getByText('not the run that was shared').waitFor();
  });

  test('finds the next failing seed, and cancels a search', async () => {
    const page = await open(`${PLAYGROUND}#system=dynamo&variant=strict-quorum&faults=split-brain&seed=0&ops=50`);
    await verdictOn(page);
    await press(page, 'Find next failing seed');
    expect(await verdictOn(page)).toBe('violated');
    const seed = await page.getByLabel('Seed').inputValue();
    expect(Number(seed)).toBeGreaterThan(0);
    expect(page.url()).toContain(`&seed=${seed}&`);

    // The correct system passes all 1,000 seeds, so only cancelling ends this search early.
    await page.getByLabel('Variant').selectOption('');
    await page.getByLabel('Operations').fill('1000');
    await press(page, 'Find next failing seed');
    await page
      .getByRole('region', { name: 'Result' })
      .getByText(/no violation in \d+ run/)
      .waitFor();
    await press(page, 'Cancel');
    await page.getByText('Cancelled. Last step').waitFor();
    await page.getByLabel('System').selectOption('synod');
    expect(await verdictOn(page)).toMatch(PASSED);
  });

  test('copies the link of its run after a click on its own entry in the menu', async () => {
    const page = await open(`${PLAYGROUND}#system=synod&seed=4`, {
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    await verdictOn(page);
    await page.getByRole('link', { name: 'Playground' }).click();
    await page.waitForURL(/playground\.html$/);
    await press(page, 'Copy link');
    await page.getByText('Copied', { exact: true }).waitFor();
    expect(await page.evaluate('navigator.clipboard.readText()')).toMatch(/playground\.html#system=synod&.*seed=4&/);
  });

  test('reports an invalid link as text, and recovers', async () => {
    const page = await open(`${PLAYGROUND}#system=kafka&seed=-1`);
    expect(await verdictOn(page)).toContain('invalid link: invalid seed "-1"');
    await follow(page, '#system=<img src=x onerror=alert(1)>');
    expect(await verdictOn(page)).toContain('unknown system "<img src=x onerror=alert(1)>"');
    await press(page, 'Show the default run');
    expect(await verdictOn(page)).toBe('violated');
  });

  test('checks examples, chosen files and dropped files', async () => {
    const page = await open(`${PLAYGROUND}#system=synod`);
    await verdictOn(page);
    await press(page, 'Check a history');
    await page.getByText('A stale read').click();
    expect(await verdictOn(page)).toBe('violated');
    await page.getByText('Write skew:').click();
    expect(await verdictOn(page)).toBe('violated');
    await reportOn(page).getByRole('heading', { name: 'write skew', level: 1 }).waitFor();
    await page.getByLabel('Check against').selectOption('isolation:snapshot-isolation');
    expect(await verdictOn(page)).toBe('holds');

    const choose = (name: string, buffer: Buffer) =>
      page.locator('[type=file]').setInputFiles({ name, buffer, mimeType: 'application/octet-stream' });
    await choose('skew.jsonl.gz', gzipSync(readFileSync(`${FIXTURES}/write-skew.jsonl`)));
    await page.getByLabel('Check against').selectOption('isolation:serializable');
    expect(await verdictOn(page)).toBe('violated');
    expect(await commandOn(page)).toEqual(['check', 'skew.jsonl.gz', '--isolation', 'serializable']);

    await page.getByLabel('Check against').selectOption('spec:register');
    await choose('test.jepsen', readFileSync(`${FIXTURES}/stale-read.test.jepsen`));
    expect(await verdictOn(page)).toBe('violated');

    const text = '{"process":0,"type":"invoke","f":"read"}\n\n{"process":0,"type":"purple","f":"read"}\n';
    const dataTransfer = await page.evaluateHandle(`(() => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([${JSON.stringify(text)}], 'dropped.jsonl'));
      return transfer;
    })()`);
    await page.dispatchEvent('.playground', 'drop', { dataTransfer });
    expect(await verdictOn(page)).toContain('dropped.jsonl, line 3, field "type"');
  });
});
