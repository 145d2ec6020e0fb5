// Measures designs that have met the same workloads and faults, and tells their differences from noise.
import { type GuaranteeScore, type Score, scoreRuns } from '../checkers/core/claims/scorecard.ts';
import type { ClaimSummary } from '../checkers/core/claims/summary.ts';
import { addCounts } from '../checkers/core/counts.ts';
import type { Tradeoff } from '../checkers/core/guarantee.ts';
import { describeSettings, designOf } from '../definition/systems/designs.ts';
import type { System } from '../definition/systems/system.ts';
import { countOf, listText, words } from '../history/text/plain-text.ts';
import type { CampaignSummary, KeptGroup } from '../search/campaign/summary.ts';
import type { RunResult } from '../search/plans/run-result.ts';
import { faultsName, subjectKey } from '../search/plans/setting.ts';
import { alignRuns } from './align-runs.ts';
import { type MeasuredValue, readLatency, readShare, SIDE_SHARES } from './measures.ts';

interface DesignMeasure {
  readonly title: string;
  readonly meaning: string;
  /** Undefined if the runs have no data. */
  read(this: void, score: Score): MeasuredValue | undefined;
}

/** One measure of all designs. */
export interface ComparedMeasure extends Pick<DesignMeasure, 'title' | 'meaning'> {
  /** For each design. The arrow is there if the difference from the first design is beyond noise. */
  readonly readings: readonly (MeasuredValue | undefined)[];
}

export interface ComparedDesign {
  /** Such as `writeQuorum=1`. */
  readonly label: string;
  readonly outsideClaim: string | undefined;
  readonly score: ClaimSummary;
  readonly violated: readonly GuaranteeScore[];
  readonly failures: readonly KeptGroup[];
}

export interface DesignComparison {
  readonly system: string;
  /** Which runs were compared, in a sentence. */
  readonly method: string;
  readonly designs: readonly ComparedDesign[];
  readonly measures: readonly ComparedMeasure[];
  /** How to read the arrows, and what the table leaves out. */
  readonly notes: readonly string[];
}

/** The two-sided 1 % point of the normal distribution. With dozens of cells, the usual 5 % would often mark one by chance. */
const CRITICAL_Z = 2.576;
/** Fewer pairs can't reach that point, even if all differ in the same direction. */
const MIN_PAIRS = 9;

export function compareDesigns(
  system: System,
  summary: Pick<CampaignSummary, 'systems' | 'failures'>,
  results: readonly RunResult[],
): DesignComparison {
  const bySubject = Map.groupBy(results, subjectKey);
  // A search that ended early may have given some designs a seed more.
  const { common, groups } = alignRuns(
    summary.systems.map((one) => bySubject.get(subjectKey(one)) ?? []),
    (run) => `${faultsName(run)} ${run.seed}`,
  );
  const paired = groups.map((runs) => common.map((key) => runs.get(key)![0]!));
  const totals = paired.map(scoreRuns);
  const singles = paired.map((runs) => runs.map((run) => scoreRuns([run])));

  const compare = ({ read, ...measure }: DesignMeasure): ComparedMeasure => {
    const values = singles.map((scores) => scores.map((score) => read(score)?.value));
    const readings = totals.map(read);
    const marked = readings.map((reading, i) => {
      const direction = signedRankTest(values[0]!, values[i]!);
      const isClear = direction !== 0 && direction === Math.sign(reading!.value - readings[0]!.value);
      return isClear ? { ...reading!, text: `${reading!.text} ${direction > 0 ? '↑' : '↓'}` } : reading;
    });
    return { ...measure, readings: marked };
  };
  const tradeoffs = system.claim.tradeoffs.map(measureOf).map(compare);
  const unseen = tradeoffs.filter(({ readings }) => readings.every((reading) => !reading?.value));
  const faults = listText([...new Set(paired[0]?.map(faultsName))]);
  const hasVariants = summary.systems.some(({ variant }) => variant !== null);
  const designs = summary.systems.map((one): ComparedDesign => ({
    label: [...describeSettings(one.design), ...(hasVariants ? [`variant=${one.variant ?? 'none'}`] : [])].join(' '),
    outsideClaim: one.outsideClaim,
    score: one.score,
    violated: one.score.guarantees.filter(({ verdict }) => verdict === 'violated'),
    failures: summary.failures.filter(({ signature }) => subjectKey(signature) === subjectKey(one)),
  }));
  return {
    system: designOf(system).system,
    method: `Each design met the same workloads and faults in ${countOf(common.length, 'run')} (${faults}).`,
    designs,
    measures: [
      ...SERVICE_MEASURES.map(compare).filter(({ readings }) => readings.some(Boolean)),
      ...tradeoffs.filter((one) => !unseen.includes(one)),
    ],
    notes: [
      common.length < MIN_PAIRS
        ? `Any difference may be chance: it takes ${MIN_PAIRS} runs to tell, so add --seeds.`
        : '↑ and ↓ mark a difference from the first row that is beyond noise (a signed-rank test, seed by seed, p < 0.01). ' +
          'Other differences may be chance; more --seeds can tell.',
      ...designs.flatMap(describeGaps),
      ...(unseen.length === 0 ? [] : [`Not seen in any design: ${listText(unseen.map(({ title }) => title))}.`]),
    ],
  };
}

function describeGaps({ label, outsideClaim, score: { verdict, notTested } }: ComparedDesign): readonly string[] {
  const gaps = outsideClaim === undefined ? [] : [`${label} is outside the claim: ${outsideClaim}.`];
  if (notTested.length > 0 && verdict !== 'violated')
    gaps.push(`The runs of ${label} did not test ${listText(notTested)}.`);
  return gaps;
}

const SERVICE_MEASURES: readonly DesignMeasure[] = [
  ...SIDE_SHARES.map(({ shareOf, ...named }): DesignMeasure => ({
    ...named,
    read: ({ availabilityCost }) => readShare(shareOf(availabilityCost)),
  })),
  ...[50, 99].map((percent): DesignMeasure => ({
    title: `latency p${percent}`,
    meaning: `the time within which ${percent} % of the answers came, in a healthy cluster or during a partition`,
    read: ({ availabilityCost: { healthyLatencies = {}, partitionLatencies = {} } }) =>
      readLatency(addCounts([healthyLatencies, partitionLatencies]), percent),
  })),
];

function measureOf({ name, meaning }: Tradeoff): DesignMeasure {
  return {
    title: words(name),
    meaning,
    read({ tradeoffs }) {
      const measure = tradeoffs.find((one) => one.name === name);
      return measure && readShare(measure);
    },
  };
}

/**
 * Wilcoxon's signed-rank test on paired values: 1 if `others` tend to be higher, -1 if lower, and 0 if chance explains
 * it. Its unit is the run, since the requests of one run share their faults, and so are not independent. Ranks keep the
 * tiny differences of runs without a partition from outvoting the large ones of runs with one.
 */
export function signedRankTest(
  firsts: readonly (number | undefined)[],
  others: readonly (number | undefined)[],
): number {
  const differences = firsts
    .map((first = NaN, i) => (others[i] ?? NaN) - first)
    .filter((difference) => Math.abs(difference) > 0)
    .sort((a, b) => Math.abs(a) - Math.abs(b));
  // Differences of equal size share their mean rank.
  const ranks: number[] = [];
  for (const tied of Map.groupBy(differences, Math.abs).values()) {
    const rank = ranks.length + (tied.length + 1) / 2;
    for (const difference of tied) ranks.push(Math.sign(difference) * rank);
  }
  const sum = ranks.reduce((total, rank) => total + rank, 0);
  const deviation = Math.sqrt(ranks.reduce((total, rank) => total + rank ** 2, 0));
  // The sum moves in steps, so the normal approximation needs a continuity correction.
  const correction = Math.abs(ranks[0] ?? 0);
  return Math.abs(sum) - correction > CRITICAL_Z * deviation ? Math.sign(sum) : 0;
}
