import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkContent } from '../../../helpers/check-content.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const call = (process: number, f: string, value: unknown, result = value, fields = {}): string =>
  `${JSON.stringify({ process, type: 'invoke', f, value, ...fields })}\n${JSON.stringify({ process, type: 'ok', f, value: result, ...fields })}\n`;
const FINAL = { 'final?': true };
const published = [1, 2, 3].map((item) => call(0, 'publish', item)).join('');
const fetch = (process: number, items: unknown, position: unknown = null): string =>
  call(process, 'fetch', position, items);
const whole = published + fetch(1, [1, 2, 3]);
const lagging = call(0, 'add', 2) + call(1, 'read', null, 0);
const redelivered = call(0, 'enqueue', 1) + call(1, 'dequeue', null, 1) + call(2, 'drain', null, [1]);
const emptyRead = call(1, 'read', null) + call(0, 'add', 1) + call(1, 'read', null, [1]);

test.each<readonly [what: string, flags: string, history: string, kind: string | undefined]>([
  ['only marked reads are final', '--workload g-counter', lagging + call(2, 'read', null, 2, FINAL), undefined],
  ['a marked read lags', '--workload g-counter', lagging + call(2, 'read', null, 0, FINAL), 'lost-addition'],
  ['null is an empty set', '--spec set', emptyRead, undefined],
  ['null lacks an element', '--spec set', call(0, 'add', 1) + call(1, 'read', null), 'lost-item'],
  ['a redelivery', '--workload queue', redelivered, 'duplicated'],
  ['an allowed redelivery', '--workload queue --at-least-once', redelivered, undefined],
  ['two consumers', '--workload stream', whole + fetch(2, [1]) + fetch(2, [2, 3]) + fetch(2, null), undefined],
  ['a resumption', '--workload stream', whole + fetch(2, [2, 3], { after: 1 }), undefined],
  ['a resumption skips an item', '--workload stream', whole + fetch(2, [3], { after: 1 }), 'gap'],
  ['a resumption repeats an item', '--workload stream', whole + fetch(2, [1, 2], { after: 1 }), 'duplicate'],
  ['a resumption stalls', '--workload stream --last-reads-final', whole + fetch(2, [], { after: 1 }), 'stalled'],
  ['consumers disagree', '--workload stream', whole + fetch(2, [1, 3, 2]), 'divergent-order'],
  ['every consumer misses an item', '--workload stream', published + fetch(1, [1, 3]) + fetch(2, [1, 3]), 'lost'],
  ['a resumption goes back', '--workload stream', published + fetch(2, [1], { after: 2 }), 'reordered'],
  ['an allowed repetition', '--workload stream --at-least-once', whole + fetch(2, [1, 2], { after: 1 }), undefined],
])('%s (%s)', async (_, flags, history, kind) => {
  const { code, out } = await checkContent('h.jsonl', history, ...flags.split(' '));
  expect(code).toBe(kind === undefined ? 0 : 1);
  if (kind !== undefined) expect(out).toContain(` ${kind}: `);
});

test('the page shows a large id as it is', async () => {
  const folder = temporaryFolder();
  const history = call(0, 'generate', null, 1234567890123) + call(1, 'generate', null, 1234567890123);
  await checkContent('h.jsonl', history, '--workload', 'unique-ids', '--out', folder);
  const page = readFileSync(join(folder, readdirSync(folder)[0]!), 'utf8');
  expect(page.replace(/<[^>]*>/g, '')).toContain('The id 1234567890123 was issued 2 times');
});
