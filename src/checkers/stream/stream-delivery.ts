import { assume } from '../../history/assumption.ts';
import type { History } from '../../history/history.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { sentence } from '../../history/text/sentence.ts';
import { HINT_ON_FAIL } from '../core/describe.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { hasFinalMarks, HINT_ON_FINAL } from '../core/operations/final-reads.ts';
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
export function streamDelivery({ atLeastOnce = false }: { readonly atLeastOnce?: boolean } = {}): Guarantee {
  return {
    name: 'stream-delivery',
    property: { name: 'consistency', of: 'the stream' },
    promise: `All consumers receive every acknowledged item ${atLeastOnce ? 'at least' : 'exactly'} once and in the order of publication, even when they resume after an item, and nothing that was not published.`,
    evidence: 'black-box',
    fields: ['final?'],
    parameters: { atLeastOnce },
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
    check: (history) => check(history, atLeastOnce),
  };
}

function check(history: History, atLeastOnce: boolean): Verdict {
  const findings = new Findings();
  const { items, all: readers, counts, hasUnknownPosition } = new Readers(history, atLeastOnce, findings);
  const order = new ItemOrder(items, readers, atLeastOnce);
  let restsOnFinalRead = false;
  for (const { kind, describe, isAtEnd = false } of order.conflicts()) {
    findings.add(kind, () => sentence`${describe()}.`);
    restsOnFinalRead ||= isAtEnd;
  }
  const acknowledged = items.filter(({ isAcknowledged }) => isAcknowledged);
  const { expected } = order;
  const verdict = findings.verdict(
    { acknowledged: acknowledged.length, ...counts, expected, subscriptions: readers.length },
    expected === 0 ? 'no consumer read a part of the stream that must contain an acknowledged item' : undefined,
  );
  const unread = acknowledged.filter((item) => item.readers.length === 0).length;
  if (verdict.verdict === 'holds' && unread > 0)
    return {
      ...verdict,
      assumed: [
        assume.declared(
          `no loss among ${countOf(unread, 'acknowledged item')} that no consumer was required to receive`,
        ),
      ],
    };
  const hints = [
    ...(findings.has('failed') ? [HINT_ON_FAIL] : []),
    ...(hasUnknownPosition ? [HINT_ON_POSITION] : []),
    ...(findings.has('duplicate') ? [HINT_ON_REPEATS] : []),
    ...(restsOnFinalRead && !hasFinalMarks(history.of('fetch')) ? [HINT_ON_FINAL] : []),
  ];
  return withHints(verdict, hints);
}
