import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { History } from '../../../../src/history/history.ts';
import { type PageData, unpackSubject } from '../../../../src/report/html/page-data.ts';
import { shorthand } from '../../../helpers/isolation/shorthand.ts';
import { HistoryBuilder } from '../../../helpers/report/history-builder.ts';
import { between, stepsOf, textOf } from '../../../helpers/report/html.ts';
import { decompress } from '../../../helpers/report/rendered.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

/** The page that `check --out` writes for a history, and the command's output. */
async function pageOf(
  history: History,
  ...argv: readonly string[]
): Promise<{ readonly html: string; readonly code: number; readonly file: string }> {
  const folder = temporaryFolder();
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, history.operations.map((operation) => `${JSON.stringify(operation)}\n`).join(''));
  const { code, err } = await runCliHere('check', file, ...argv, '--out', join(folder, 'pages'));
  const [, page = ''] = /^report: (.*)$/m.exec(err) ?? [];
  return { html: readFileSync(page, 'utf8'), code, file: basename(page) };
}

const headlineOf = (html: string): string => textOf(between(html, '<h1', '</h1>'));

/** Client 1 reads an overwritten value during a partition. */
const STALE = new HistoryBuilder()
  .line({ millis: 4, process: 'nemesis', type: 'info', f: 'start-partition', value: 'majorities-ring' })
  .operation(10, 5, 0, 'write', 1, 'ok')
  .operation(20, 5, 0, 'write', 2, 'ok')
  .operation(30, 5, 1, 'read', null, 'ok', 1)
  .line({ millis: 40, process: 'nemesis', type: 'info', f: 'stop-partition', value: null })
  .build();
const FRESH = new HistoryBuilder()
  .operation(10, 5, 0, 'write', 1, 'ok')
  .operation(30, 5, 1, 'read', null, 'ok', 1)
  .build();

describe('capcheck check --out', () => {
  test('describes a violation as a case page does: headline, steps, the active fault, order, operations, downloads', async () => {
    const { html, code } = await pageOf(STALE, '--spec', 'register');
    expect(code).toBe(1);
    expect(headlineOf(html)).toBe('A read returned a value that had already been overwritten when the read began.');
    const story = stepsOf(html).join();
    expect(story).toMatch(
      /Fault 1 Partition \(majorities ring\).*may not matter.*client 0: write of 1.*client 0: write of 2.*client 1: read returned 1/,
    );
    expect(html).toContain('<svg class="linearization"');
    for (const part of ['timeline-place', 'history-place', 'downloads-place']) expect(html).toContain(`id="${part}"`);
  });

  test('describes the operations of the violation, and omits rejected ones', async () => {
    const builder = new HistoryBuilder();
    for (let i = 0; i < 8; i++) builder.operation(10 * i, 5, 2, 'cas', [7, 8], 'fail');
    const history = builder
      .operation(100, 5, 0, 'acquire', null, 'ok')
      .operation(110, 5, 1, 'acquire', null, 'ok')
      .build();
    const { html } = await pageOf(history, '--spec', 'mutex', '--only', 'acquire');
    const story = stepsOf(html).join();
    expect(story).toMatch(/client 0: acquire succeeded.*client 1: acquire succeeded/);
    expect(story).not.toContain('Refused');
  });

  test('shows the cycle of transactions that no order explains', async () => {
    const { html } = await pageOf(
      shorthand('rx_wy1 | ry_wx1'),
      '--workload',
      'rw-register',
      '--isolation',
      'serializable',
    );
    expect(headlineOf(html)).toContain('write skew');
    expect(html).toContain('<svg class="cycle"');
  });

  test('shows how thoroughly a guarantee that holds was exercised', async () => {
    const { html, code } = await pageOf(FRESH, '--spec', 'register');
    expect(code).toBe(0);
    expect(headlineOf(html)).toBe('No violation in 2 operations: linearizable register holds.');
    expect(textOf(between(html, 'id="verdicts"', '</section>'))).toContain('1 read');
    expect(html).not.toContain('id="story"');
  });

  test('shows no times where the history has none', async () => {
    const untimed = FRESH.operations.map((operation, position) => ({ ...operation, time: position }));
    const { html } = await pageOf({ operations: untimed } as unknown as History, '--spec', 'register');
    expect(textOf(html)).not.toMatch(/\d (?:m?s|µs)\b/);
  });

  test('embeds the history as recorded, including times that go backwards and omitted lines', async () => {
    const lines = FRESH.operations.map((operation, position) => {
      return { ...operation, index: 10 + 2 * position, time: operation.time - (position % 2) * 9_000_000 };
    });
    const { html } = await pageOf({ operations: lines } as unknown as History, '--spec', 'register');
    const { checked } = unpackSubject(decompress(/id="run-data">([^<]*)</.exec(html)?.[1] ?? '') as PageData);
    expect('run' in checked ? [] : checked.history.operations).toEqual(lines);
  });

  test('writes separate pages for histories with the same name in two directories', async () => {
    const folder = temporaryFolder();
    const files = ['one', 'two'].map((name) => join(folder, `${name}.jsonl`));
    for (const file of files) writeFileSync(file, `${JSON.stringify(FRESH.operations[0])}\n`);
    const { err } = await runCliHere('check', ...files, '--spec', 'register', '--out', folder);
    expect(new Set(err.match(/^report: .*$/gm)).size).toBe(2);
  });
});
