import { expect, test } from 'vitest';
import type { Verdict } from '../../../../../src/checkers/core/verdict.ts';
import type { History } from '../../../../../src/history/history.ts';
import { type PageData, unpackSubject } from '../../../../../src/report/html/page-data.ts';
import { historyPage } from '../../../../../src/report/html/page-html.ts';
import { prose } from '../../../../helpers/anomalies.ts';
import { HistoryBuilder } from '../../../../helpers/report/history-builder.ts';
import { between, everyMatch, textOf } from '../../../../helpers/report/html.ts';
import { decompress } from '../../../../helpers/report/rendered.ts';

const HOLDS: Verdict = { verdict: 'holds', exercised: {} };

function citing(...indices: number[]): Verdict {
  return { verdict: 'violated', exercised: {}, anomalies: [{ kind: 'other', ...prose('it went wrong', indices) }] };
}

function pageOf(history: History, verdict: Verdict): string {
  return historyPage({ name: 'history', history, guarantees: [{ name: 'some', evidence: 'black-box', verdict }] });
}

const timelineOf = (html: string): string => between(html, 'id="timeline-place"', '<figcaption');

function embedded(html: string) {
  const { checked, isExcerpt } = unpackSubject(decompress(everyMatch(html, /id="run-data">([^<]*)</g)[0]!) as PageData);
  if ('run' in checked) throw new Error('expected a history');
  return { ...checked, isExcerpt };
}

/** Writes of two clients in turn. Each lasts 15 ms, and overlaps the next. */
function writes(count: number): History {
  const builder = new HistoryBuilder();
  for (let i = 0; i < count; i++) builder.operation(10 * i, 15, i % 2, 'write', ['x', i], 'ok');
  return builder.build();
}

test('short operations that lie far apart each get a bar that holds their whole label', () => {
  const builder = new HistoryBuilder();
  for (const millis of [1, 2, 20_000, 20_001]) builder.operation(millis, 0.1, 0, 'write', ['a-long-key', millis], 'ok');
  const timeline = timelineOf(pageOf(builder.build(), citing(0, 2, 4, 6)));
  const labels = everyMatch(timeline, /class="label cited"[^>]*>([^<]*)/g);
  expect(labels).toEqual([1, 2, 20_000, 20_001].map((value, i) => `${'ABCD'[i]} write a-long-key = ${value}`));
  const widths = everyMatch(timeline, /class="bar" x="[\d.]+" y="[\d.]+" width="([\d.]+)"/g).map(Number);
  for (const i of [0, 1, 2]) expect(widths[i]).toBeGreaterThan(6.6 * labels[i]!.length);
  expect(widths[3]).toBeGreaterThanOrEqual(48);
});

test('a cited operation names its client if its lane is named after a retired process', () => {
  const history = new HistoryBuilder()
    .operation(0, 5, 0, 'write', ['x', 1], 'info')
    .operation(1, 20, 1, 'write', ['x', 2], 'ok')
    .operation(10, 5, 2, 'write', ['x', 3], 'ok')
    .build();
  expect(textOf(timelineOf(pageOf(history, citing(3))))).toContain('A client 2: write x = 3');
});

test('a long, passing history is listed in part, says so, and is plotted whole', () => {
  const html = pageOf(writes(5_500), HOLDS);
  expect(textOf(html)).toContain('the first 5,000 of 5,500 operations');
  expect(textOf(html)).toContain('Throughput 5,500 ok');
  const { history, isExcerpt } = embedded(html);
  expect([isExcerpt, history.invocations.length]).toEqual([true, 5_000]);
  expect(new Set(history.invocations.map(({ outcome }) => outcome))).toEqual(new Set(['ok']));
  expect(timelineOf(html).length).toBeLessThan(10_000);
});

test('a long history with a violation is kept whole', () => {
  const { history, isExcerpt } = embedded(pageOf(writes(5_500), citing(10_900)));
  expect([isExcerpt, history.invocations.length]).toEqual([false, 5_500]);
});
