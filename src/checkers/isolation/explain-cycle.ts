import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import type { Anomaly } from '../core/verdict.ts';
import type { Cycle, CyclesOfKind } from './cycle-search.ts';
import { citedIndex, describeWrite, nameOf } from './describe.ts';
import { cycleHeadline, lossIn } from './headlines.ts';
import { type DependencyLink, edgeOf, type ExplainDependency, linkOf } from './links.ts';
import type { Transactions } from './transactions.ts';

/** For longer cycles, the message shows only the first and last steps. `steps` has the whole cycle. */
const SHOWN_STEPS = { all: 12, first: 4, last: 2 };

/**
 * Explains a cycle of the dependency graph.
 *
 * @param alike all cycles of the kind, if they were searched
 */
export function explainCycle(
  transactions: Transactions,
  { kind, transactions: members, labels }: Cycle,
  explain: ExplainDependency,
  alike?: CyclesOfKind,
): Anomaly {
  const links = members.map((from, i) =>
    linkOf(transactions, { from, to: members[(i + 1) % members.length]!, label: labels[i]! }, explain),
  );
  const anomaly = describeCycle(transactions, kind, links, alike?.closedBy.length);
  if (alike === undefined || alike.closedBy.length === 1) return anomaly;
  const occurrences = [...new Set(alike.closedBy)].map((t) => citedIndex(transactions, t)).sort((a, b) => a - b);
  return { ...anomaly, occurrences };
}

/**
 * A cycle as an anomaly: a headline, a message that states the contradiction, the steps, and the edges as data.
 *
 * @param count number of cycles of the kind that were found
 */
export function describeCycle(
  transactions: Transactions,
  kind: string,
  links: readonly DependencyLink[],
  count = 1,
): Anomaly {
  const name = (t: number): Sentence => nameOf(transactions, t);
  const claim = ({ from, to, because }: DependencyLink): Sentence =>
    sentence`${name(from)} must come before ${name(to)}, because ${because}`;
  const omitted = links.length - SHOWN_STEPS.first - SHOWN_STEPS.last;
  const claims =
    links.length <= SHOWN_STEPS.all
      ? links.map(claim)
      : [
          ...links.slice(0, SHOWN_STEPS.first).map(claim),
          sentence`and so on for ${cite.count(omitted, 'more step')}, up to ${name(links.at(-SHOWN_STEPS.last)!.from)}`,
          ...links.slice(-SHOWN_STEPS.last).map(claim),
        ];
  const last = sentence`but ${claims.pop()!}: a contradiction`;
  const others = count > 1 ? sentence` (one of ${cite.count(count, `${kind} cycle`)} found)` : sentence``;
  // If a lost write explains the cycle, the headline describes that loss. Start the message with the loss too, so that
  // the reader sees how it relates to the cycle.
  const lost = lossIn(links);
  const cause =
    lost === undefined
      ? sentence``
      : sentence`${describeWrite(transactions, lost.second)} was lost, which leaves a cycle: `;
  return {
    kind,
    ...sentence`${cause}${cite.join([...claims, last], '; ')}${others}`,
    headline: cycleHeadline(transactions, links),
    operations: links.map(({ from }) => citedIndex(transactions, from)),
    steps: links.map(({ from, to, because }) => sentence`${name(from)} < ${name(to)}: ${because}`),
    count,
    cycle: links.map((link) => edgeOf(transactions, link)),
  };
}
