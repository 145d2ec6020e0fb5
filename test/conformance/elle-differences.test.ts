import { describe, expect, it } from 'vitest';
import { checkIsolation } from '../../src/checkers/isolation/check-isolation.ts';
import type { IsolationLevel } from '../../src/checkers/isolation/level.ts';
import type { TransactionKind } from '../../src/checkers/isolation/transactions.ts';
import { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import { readHistory } from '../../src/history/read.ts';
import { findCorpus, readLines } from '../helpers/corpora.ts';
import {
  isG0OfUnknownOutcome,
  isRemark,
  kindOfElle,
  reasonOfExtra,
  reasonOfOther,
} from '../helpers/isolation/elle-differences.ts';
import { fullOnly } from '../helpers/scale.ts';

type Verdicts = Readonly<
  Record<string, { readonly valid: boolean | 'unknown'; readonly anomalies: readonly string[] }>
>;

interface FuzzCase {
  readonly id: number;
  readonly history: readonly Operation[];
  readonly verdicts: { readonly default: Verdicts };
}

interface Truth {
  readonly id: number;
  readonly kind: string;
  readonly serializable: boolean;
  readonly strict: boolean;
}

interface Difference {
  /** `+G1c` is reported only here, `-G1b` only by Elle. */
  readonly name: string;
  readonly level: string;
  readonly reason: string | undefined;
}

const { path, missing } = findCorpus('oracle');
const reason = missing === undefined ? '' : ` (skipped: ${missing})`;

/**
 * Differences between the reported anomalies at one of Elle's levels. `truthOf` returns whether a level is really
 * violated, if that is known.
 */
function compare(
  history: History,
  verdicts: Verdicts,
  workload: TransactionKind,
  isBroken: (level: string) => boolean = () => true,
): Difference[] {
  return Object.entries(verdicts).flatMap(([level, { valid, anomalies }]) => {
    const verdict = checkIsolation(history, { level: level as IsolationLevel, workload });
    const here = verdict.verdict === 'violated' ? [...new Set(verdict.anomalies.map(({ kind }) => kind))] : [];
    const elle = valid === false && !isBroken(level) ? [] : anomalies.map(kindOfElle);
    const others = elle.filter((kind) => kind !== 'empty-transaction-graph' && !here.includes(kind));
    const extras = here.filter((kind) => !elle.includes(kind));
    return [
      ...others.map((kind) => ({ name: `-${kind}`, level, reason: reasonOfOther(kind, here) })),
      ...extras.map((kind) => ({ name: `+${kind}`, level, reason: reasonOfExtra(kind, valid, workload) })),
    ];
  });
}

/** One line for each reason, with the number of databases in which each difference occurs. */
function summarize(differences: readonly (Difference & { readonly database: string })[]): string[] {
  return [...Map.groupBy(differences, (one) => one.reason!)].map(([why, group]) => {
    const counts = [...Map.groupBy(group, ({ name }) => name)].map(
      ([name, found]) => `\`${name}\` (${new Set(found.map(({ database }) => database)).size})`,
    );
    return `- ${counts.sort().join(', ')}: ${why}.`;
  });
}

describe.skipIf(missing !== undefined)(`anomalies reported here and by Elle${reason}`, () => {
  it.each(fullOnly(['list-append', 'rw-register']))(
    '%s: every difference on the random histories is explained',
    (workload) => {
      const truths = readLines(`${path}/fuzz-truth.jsonl`) as Truth[];
      const kind = workload === 'list-append' ? 'la' : 'rw';
      const truthOf = new Map(truths.filter((truth) => truth.kind === kind).map((truth) => [truth.id, truth]));
      const differences = (readLines(`${path}/fuzz-${workload}.jsonl.gz`) as FuzzCase[]).flatMap(
        ({ id, history, verdicts }) => {
          const isBroken = (level: string): boolean =>
            !isG0OfUnknownOutcome(id, level) && !truthOf.get(id)![level.startsWith('str') ? 'strict' : 'serializable'];
          return compare(new History(history), verdicts.default, workload, isBroken).map((one) => ({ id, ...one }));
        },
      );
      expect(differences.length).toBeGreaterThan(100);
      expect(differences.filter((one) => one.reason === undefined)).toEqual([]);
    },
  );

  it('the simulated databases differ exactly as elle-differences.md lists, and each difference is explained', async () => {
    const simulated = readLines(`${path}/simulated-verdicts.jsonl`) as { history: string; verdicts: Verdicts }[];
    expect(simulated).toHaveLength(48);
    const all = [];
    for (const { history: name, verdicts } of simulated) {
      const history = await readHistory(`${path}/${name}.jsonl.gz`, { renumber: true });
      const differences = compare(history, verdicts, 'list-append');
      expect(differences.filter((one) => one.reason === undefined)).toEqual([]);
      all.push(...differences.map((one) => ({ ...one, database: name })));
    }
    await expect(`${INTRODUCTION}\n${summarize(all).join('\n')}\n`).toMatchFileSnapshot('elle-differences.md');
  });

  it("Elle's remarks do not count as anomalies", () => {
    expect(['cycle-search-timeout', 'strong-PL-1-cycle-exists', 'G1c'].map(isRemark)).toEqual([true, true, false]);
  });
});

const INTRODUCTION = `# Differences from Elle

The 48 simulated databases of the oracle corpus were checked by Elle at nine levels. This checker has the same verdicts, valid
or invalid, without exception. The reported anomalies differ: \`+\` marks those that only this checker reports, \`-\` those that
only Elle reports. For each of the latter, this checker reports an equal or stronger one: a cycle of the same or a more
specific kind that needs no more sessions or real time, or an anomaly that is forbidden at all levels that forbid Elle's.
\`test/conformance/elle-differences.test.ts\` asserts this for these databases and for the 2,400 random histories, and
writes this page.

On the random histories, there are three more differences: \`+internal-write-order\` (reads show appends of one transaction in
reverse order, which Elle does not compare); \`+lost-update\` (a later read of a transaction shows the updated version; Elle
checks only the first read); and cycles in histories that Elle calls valid or empty, from orders of unread appends or blind
writes that only a search proves, and from writes with unknown outcomes that were read. In three of them, Elle reports
G0 at read uncommitted through a transaction of unknown outcome; this checker does not, because it may have aborted.

These are the differences on the simulated databases, each with the number of databases that show it:
`;
