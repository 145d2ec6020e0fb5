import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../src/history/read.ts';
import { axeViolations, CHROMIUM, HAS_CHROMIUM, overlapping, type TextBox } from '../helpers/report/browser.ts';
import { CART, CYCLE, LEASES, ORDER, PHONE, REFUSAL, useSamples, WHOLE } from '../helpers/report/sample-pages.ts';

describe.skipIf(!HAS_CHROMIUM)(`samples in a browser (skipped where there is no ${CHROMIUM})`, () => {
  const visit = useSamples();

  test.each([ORDER, CYCLE, CART, WHOLE])('no two labels in the timeline of %s overlap', async (file) => {
    const page = await visit(file);
    const labels = await page.evaluate<TextBox[]>(`[...document.querySelectorAll('.timeline .label, .timeline .tick')]
      .map((text) => ({ ...text.getBoundingClientRect().toJSON(), text: text.textContent }))`);
    expect(labels.filter(({ text }) => text.startsWith('A '))).toHaveLength(1);
    expect(overlapping(labels)).toEqual([]);
  });

  test('the details are folded, and a link opens the section that it leads to', async () => {
    const page = await visit(REFUSAL, { isFolded: true });
    expect(await axeViolations(page)).toEqual([]);
    const [code, faults] = [page.locator('.listing').first(), page.locator('ol.faults')];
    expect([await code.isVisible(), await faults.isVisible()]).toEqual([true, false]);
    await page.locator('.sequence a[href^="#fault"]').first().click();
    await faults.waitFor();
    expect(await page.locator('.fold[open]').count()).toBe(1);
  });

  test('a pinned operation and an open message list also pass axe', async () => {
    const page = await visit(CART, PHONE);
    await page.locator('.sequence a[href^="#near"]').first().click();
    await page.locator('#pin-place details summary').click();
    expect(await axeViolations(page)).toEqual([]);
  });

  test('a step of the story pins its operation, in the pictures and the table', async () => {
    const page = await visit(CART);
    await page.locator('.sequence a[href^="#near"]').first().click();
    const pin = page.locator('#pin-place');
    await pin.locator('h3').waitFor();
    expect(await pin.locator('h3').innerText()).toMatch(/^A\s*\d+: add /);
    expect(await pin.locator('details summary').innerText()).toMatch(/^\d+ messages? for this operation$/);
    expect(await page.locator('tr[aria-current]').count()).toBe(1);
    await page.keyboard.press('Tab');
    await pin.getByRole('button', { name: 'Unpin' }).click();
    await pin.waitFor({ state: 'hidden' });
  });

  test('the timeline zooms and pans by button, keyboard and pointer', async () => {
    const page = await visit(CART);
    const where = page.locator('#tools-place .where');
    const first = await where.innerText();
    await page.getByRole('button', { name: 'Whole run' }).click();
    await expect.poll(() => where.innerText()).toMatch(/^0\.000 s to /);
    const whole = await where.innerText();
    const picture = page.locator('.timeline');
    await picture.focus();
    await page.keyboard.press('+');
    await expect.poll(() => where.innerText()).not.toBe(whole);
    const zoomed = await where.innerText();
    await picture.scrollIntoViewIfNeeded();
    const box = await picture.boundingBox();
    if (box === null) throw new Error('the timeline has no size');
    await page.mouse.move(box.x + 700, box.y + 20);
    await page.mouse.down();
    await page.mouse.move(box.x + 500, box.y + 20, { steps: 4 });
    await page.mouse.up();
    await expect.poll(() => where.innerText()).not.toBe(zoomed);
    await picture.focus();
    await page.keyboard.press('v');
    await expect.poll(() => where.innerText()).toBe(first);
  });

  test.each([
    ['Key', 'cart-a', 'cart-a'],
    ['Search', 'cart-a', 'cart-a'],
    ['Operation', 'put', 'put'],
    ['Lane', 'c2', ''],
  ])('operations are filtered by %s', async (name, choice, said) => {
    const page = await visit(WHOLE);
    const field = page.locator('.filters label', { hasText: name }).locator('input, select');
    if (name === 'Key' || name === 'Search') await field.fill(choice);
    else await field.selectOption({ label: choice });
    const output = page.locator('#tools-place output');
    await expect.poll(() => output.innerText()).toMatch(/^[1-9]\d* of [\d,]+ match$/);
    for (const row of await page.locator('.history tbody tr').allTextContents()) expect(row).toContain(said);
    expect(await page.locator('.timeline .faded').count()).toBeGreaterThan(0);
  });

  test('operations are filtered by outcome', async () => {
    const page = await visit(WHOLE);
    const rows = page.locator('.history .outcome.ok');
    expect(await rows.count()).toBeGreaterThan(0);
    await page.getByRole('checkbox', { name: 'ok' }).uncheck();
    await expect.poll(() => rows.count()).toBe(0);
  });

  test('n and p step through all lanes, and Escape unpins wherever the focus is', async () => {
    const page = await visit(CYCLE);
    const lane = (): Promise<string | null> => page.locator('[data-lane]:has(.pinned)').getAttribute('data-lane');
    await page.locator('.timeline').press('n');
    const first = await lane();
    await page.keyboard.press('n');
    await expect.poll(lane).not.toBe(first);
    await page.keyboard.press('p');
    await expect.poll(lane).toBe(first);
    await page.getByRole('button', { name: 'Copy' }).first().press('Escape');
    await page.locator('#pin-place').waitFor({ state: 'hidden' });
  });

  test('the keys of the timeline work after a click on a citation', async () => {
    const page = await visit(CART, { isFolded: true });
    const [where, pinned] = [page.locator('#tools-place .where'), page.locator('#pin-place h3')];
    await page.locator('.sequence a[href^="#near"]').first().click();
    await page.locator('.timeline:focus').waitFor();
    const before = { where: await where.innerText(), pinned: await pinned.innerText() };
    await page.keyboard.press('+');
    await expect.poll(() => where.innerText()).not.toBe(before.where);
    await page.keyboard.press('n');
    await expect.poll(() => pinned.innerText()).not.toBe(before.pinned);
  });

  test('a click on a bar pins it, and stays at the timeline', async () => {
    const page = await visit(CYCLE);
    await page.locator('[data-cited=B] .bar').click();
    expect(await page.locator('#pin-place .letter').innerText()).toBe('B');
    expect(new URL(page.url()).hash).toBe('');
  });

  test('a pin shows the full value, the outcome and the messages; keys move to the next one', async () => {
    const page = await visit(WHOLE);
    await page.locator('.timeline').focus();
    await page.keyboard.press('n');
    const pin = page.locator('#pin-place');
    await pin.locator('h3').waitFor();
    const first = await pin.locator('h3').innerText();
    const facts = await pin.locator('dl').innerText();
    for (const name of ['Client', 'From', 'To', 'Outcome', 'Request', 'Result']) expect(facts).toContain(name);
    await pin.locator('summary').click();
    expect(await pin.locator('.messages li').first().innerText()).toMatch(/ms: \S+ → \S+, /);
    await page.locator('.timeline').focus();
    await page.keyboard.press('n');
    await expect.poll(() => pin.locator('h3').innerText()).not.toBe(first);
    await page.keyboard.press('Escape');
    await pin.waitFor({ state: 'hidden' });
  });

  test('a refused operation shows its error', async () => {
    const page = await visit(REFUSAL);
    await page.locator('.sequence a[href^="#near"]').first().click();
    expect(await page.locator('#pin-place dl').innerText()).toContain('fewer than R replicas answered');
  });

  test('a selected message shows its content, and the arrow keys step through the run', async () => {
    const page = await visit(CART, { isFolded: true });
    const [rows, details] = [page.locator('.sequence .row'), page.locator('#step-details')];
    const isSelected = () => rows.evaluateAll((all) => all.map((row) => row.classList.contains('selected')));
    await rows
      .locator('.label', { hasText: /^store / })
      .first()
      .click();
    expect(await details.innerText()).toMatch(
      /n\d → n\d sent at [\d,.]+ ms, received at [\d,.]+ ms \S+coordinator\.ts:\d+\s+store \{/,
    );
    expect(await axeViolations(page)).toEqual([]);
    const index = (await isSelected()).indexOf(true);
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowUp');
    expect((await isSelected()).flatMap((one, i) => (one ? i : []))).toEqual([index + 1]);
    await page.keyboard.press('Escape');
    await details.waitFor({ state: 'hidden' });
  });

  test('one control widens the diagram to all messages, and keeps the selection', async () => {
    const page = await visit(LEASES, { isFolded: true });
    const rows = page.locator('.sequence .row');
    const few = await rows.count();
    const all = Number(
      /of ([\d,]+) messages/.exec(await page.locator('#sequence-tools').innerText())![1]!.replace(',', ''),
    );
    await rows.last().click();
    await page.getByLabel('all messages').check();
    expect(await page.locator('.sequence .row.message').count()).toBe(all);
    expect(await page.locator('.sequence .selected').count()).toBe(1);
    await page.getByLabel('all messages').uncheck();
    expect(await rows.count()).toBe(few);
  });

  test('at 1,280 by 800, the keys work without a focus, and the selected row is never behind the details', async () => {
    const page = await visit(LEASES, { isFolded: true, width: 1280, height: 800 });
    const [selected, details] = [page.locator('.sequence .selected .ground'), page.locator('#step-details')];
    await page.keyboard.press('ArrowDown');
    expect(await selected.count()).toBe(1);
    await page.getByLabel('all messages').check();
    expect(await page.locator('#sequence-tools').innerText()).not.toContain('chosen');
    const texts = new Set<string>();
    for (let i = 0; i < 40; i++) {
      await page.keyboard.press('ArrowDown');
      const [row, panel] = [(await selected.boundingBox())!, (await details.boundingBox())!];
      expect(row.y).toBeGreaterThanOrEqual(0);
      expect(row.y + row.height).toBeLessThanOrEqual(Math.min(panel.y, 800) + 1);
      texts.add(await details.innerText());
    }
    expect(texts.size).toBeGreaterThan(30);
  });

  test('at 390 pixels, the red rows can be read, and a diagram that scrolls says so', async () => {
    const page = await visit(ORDER, { isFolded: true, width: 390 });
    const labels = await page.locator('.sequence .violation text:not(.time)').all();
    expect(labels.length).toBeGreaterThan(0);
    const { overflows, hint } = await page.evaluate<{ overflows: boolean; hint: string }>(`({
      overflows: sequence.scrollWidth > sequence.clientWidth,
      hint: getComputedStyle(document.getElementById('sequence-tools'), '::before').content,
    })`);
    expect(hint.includes('Scroll sideways')).toBe(overflows);
    for (const label of labels) {
      const { x, width } = (await label.boundingBox())!;
      expect(x).toBeGreaterThanOrEqual(0);
      expect(x + width).toBeLessThanOrEqual(390);
    }
  });

  test("the attempted orders show the key's possible states after each prefix", async () => {
    const page = await visit(ORDER);
    const section = page.locator('section[aria-labelledby=linearization]');
    expect(await section.locator('svg.linearization .point').count()).toBeGreaterThan(0);
    expect(await section.innerText()).toMatch(/no value|nothing is left|can’t follow|can come next/i);
  });

  test('the command is copied', async () => {
    const page = await visit(CYCLE);
    await page.getByRole('button', { name: 'Copy' }).click();
    await page.getByText('Copied').waitFor();
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe(
      'npx capcheck replay histories/spanner/no-read-locks.case.json',
    );
  });

  test('the EDN and the JSON lines that are downloaded hold the same history', async () => {
    const page = await visit(CYCLE);
    const histories = [];
    for (const name of ['history.edn', 'history.jsonl']) {
      const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name }).click()]);
      expect(download.suggestedFilename()).toBe(CYCLE.replace(/html$/, name));
      histories.push((await readHistory(await download.path())).invocations);
    }
    expect(histories[0]?.length).toBeGreaterThan(0);
    const said = histories.map((invocations) =>
      invocations.map(({ invoke, completion, outcome }) => [invoke.process, invoke.f, completion?.value, outcome]),
    );
    expect(said[0]).toEqual(said[1]);
  });

  test.each([
    ['messages.shiviz.log', /^\S+ \{.*"\S+":\d+/m],
    ['trace.json', /"traceEvents":\[\{/],
    ['case.json', /"format":\s*"capcheck-case\/1"/],
  ])('%s is downloaded', async (name, content) => {
    const page = await visit(CYCLE);
    const button = page.getByRole('button', { name });
    const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
    expect(readFileSync(await download.path(), 'utf8')).toMatch(content);
  });

  test('navigates from the index to a case; failures can be filtered, and the view shared', async () => {
    const page = await visit('index.html#filter=dynamo');
    const rows = page.locator('tr[data-filter]:visible');
    expect(await rows.count()).toBeGreaterThan(1);
    const looked = await rows.evaluateAll((all) =>
      all.map((row) => `${row.dataset['filter'] ?? ''} ${row.textContent}`),
    );
    for (const row of looked) expect(row).toContain('dynamo');
    await page.locator('[aria-labelledby=expected] tr[data-filter]:visible').first().getByRole('link').first().click();
    await page.waitForSelector('html.ready');
    expect(await page.locator('h1').count()).toBe(1);
  });

  test('the cycle is drawn with a reason on each arrow', async () => {
    const page = await visit(CYCLE);
    const picture = page.locator('svg.cycle');
    expect(await picture.locator('.transaction').count()).toBe(2);
    expect((await picture.locator('.edge text').allTextContents()).join()).toContain('rw: misses the write of');
  });
});
