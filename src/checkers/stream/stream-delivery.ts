import type { History, Invocation } from '../../history/history.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { sentence } from '../../history/text/sentence.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { HINT_ON_FAIL } from '../core/describe.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type FinalReadOptions, FinalReads, isMarkedFinal, unreadWrites } from '../core/operations/final-reads.ts';
import { type Verdict, withHints } from '../core/verdict.ts';
import { ItemOrder } from './order-items.ts';
import { Readers } from './readers.ts';

const HINT_ON_REPEATS = 'if the stream may redeliver items, check it with --at-least-once';
const HINT_ON_POSITION = '`after` takes a published item, not an offset; {"from": "start"} reads from the start';

/**
 * The guarantee that one order of the published items, consistent with real time, explains all fetches. Publishing an
 * item again is a retry, which the stream must deduplicate. With `atLeastOnce`, a fetch may also return any items at or
 * before the consumer's position.
 *
 * `check` throws a HistoryError for a publish without an item, or a fetch with an invalid position or result.
 */
export function streamDelivery(options: { readonly atLeastOnce?: boolean } & FinalReadOptions = {}): Guarantee {
  const { atLeastOnce = false } = options;
  return {
    name: 'stream-delivery',
    property: { name: 'consistency', of: 'the stream' },
    promise: `All consumers receive every acknowledged item ${atLeastOnce ? 'at least' : 'exactly'} once and in the order of publication, even when they resume after an item, and nothing that was not published.`,
    evidence: 'black-box',
    fields: ['final?'],
    parameters: { atLeastOnce },
    mayBeLate: ['lost'],
    anomalies: {
      lost: 'A consumer never received an acknowledged item, although it read past that position.',
      phantom: 'The stream contained an item that nobody had published.',
      failed: 'The stream contained an item although its publication failed.',
      reordered: 'An item arrived after one that was published later.',
      gap: 'A consumer skipped an item that another consumer received.',
      ...(!atLeastOnce && { duplicate: 'A consumer received an item again.' }),
      'divergent-order': 'Consumers disagree about the sequence of items.',
      stalled: 'A consumer stopped receiving items before the end of the stream.',
    },
    check: (history) => check(history, atLeastOnce, options),
  };
}

function check(history: History, atLeastOnce: boolean, options: FinalReadOptions): Verdict {
  const finals = new FinalReads('position', options);
  for (const entry of history.nemesis()) finals.observe(entry);
  for (const publish of history.of('publish')) finals.addUpdate(publish);
  for (const fetch of history.of('fetch')) {
    finals.noteMarks(fetch);
    finals.addRead(fetch, fetch.outcome === 'ok' ? fetch : undefined);
  }
  const marked = history.of('fetch').filter(isMarkedFinal);
  return finals.decide((unmarked) => checkWith(new Set([...marked, ...unmarked]), history, atLeastOnce, options));
}

function checkWith(
  finals: ReadonlySet<Invocation>,
  history: History,
  atLeastOnce: boolean,
  options: FinalReadOptions,
): Verdict {
  const findings = new Findings();
  const { items, all: readers, counts, hasUnknownPosition } = new Readers(history, finals, atLeastOnce, findings);
  const order = new ItemOrder(items, readers, atLeastOnce);
  for (const { kind, describe } of order.conflicts()) findings.add(kind, () => sentence`${describe()}.`);
  const acknowledged = items.filter(({ isAcknowledged }) => isAcknowledged);
  const { expected } = order;
  const verdict = findings.verdict(
    { acknowledged: acknowledged.length, ...counts, expected, subscriptions: readers.length },
    expected === 0 ? 'no consumer read a part of the stream that must contain an acknowledged item' : undefined,
  );
  const unread = acknowledged.filter((item) => item.readers.length === 0).length;
  const what = `no consumer received ${countOf(unread, 'acknowledged item')}`;
  const assumed = unread === 0 ? [] : [unreadWrites(what, 'End the test by fetching until nothing is left', options)];
  const hints = [
    ...(findings.has('failed') ? [HINT_ON_FAIL] : []),
    ...(hasUnknownPosition ? [HINT_ON_POSITION] : []),
    ...(findings.has('duplicate') ? [HINT_ON_REPEATS] : []),
  ];
  return withAssumptions(withHints(verdict, hints), assumed);
}
