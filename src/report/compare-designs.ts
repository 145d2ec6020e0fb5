// Measures designs that have met the same workloads and faults, and tells their differences from noise.
import { minorityShares, rateText, type SampledShare } from '../checkers/core/claims/claim-result.ts';
import { type Latencies, percentileOf } from '../checkers/core/claims/latencies.ts';
import { type Score, scoreRuns } from '../checkers/core/claims/scorecard.ts';
import { addCounts } from '../checkers/core/counts.ts';
import type { Tradeoff } from '../checkers/core/guarantee.ts';
import { parseSystemName } from '../definition/systems/designs.ts';
import type { System } from '../definition/systems/system.ts';
import { countOf, countText, durationText, listText, shareText, words } from '../history/text/plain-text.ts';
import type { CampaignSummary, KeptGroup } from '../search/campaign/summary.ts';
import type { RunResult } from '../search/plans/run-result.ts';
import { faultsName, subjectKey } from '../search/plans/setting.ts';
import { MIN_SAMPLE } from './html/overview/share.tsx';

/** The value of a measure in some runs. */
export interface MeasuredValue {
  readonly value: number;
  readonly text: string;
  /** Such as `12 of 480`. */
  readonly sample?: string;
}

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
  readonly score: Score;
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

/** Each table has dozens of comparisons, so the usual 5 % would often mark one by chance. */
const SIGNIFICANCE = 0.01;

export function compareDesigns(
  { name, claim }: System,
  summary: Pick<CampaignSummary, 'systems' | 'failures'>,
  results: readonly RunResult[],
): DesignComparison {
  const runKey = (run: RunResult): string => `${faultsName(run)} ${run.seed}`;
  const bySubject = Map.groupBy(results, subjectKey);
  const all = summary.systems.map((one) => Map.groupBy(bySubject.get(subjectKey(one)) ?? [], runKey));
  // A search that ended early may have given some designs a seed more.
  const keys = [...(all[0]?.keys() ?? [])].filter((key) => all.every((runs) => runs.has(key)));
  const paired = all.map((runs) => keys.map((key) => runs.get(key)![0]!));
  const totals = paired.map(scoreRuns);
  const singles = paired.map((runs) => runs.map((run) => scoreRuns([run])));

  const compare = ({ read, ...measure }: DesignMeasure): ComparedMeasure => {
    const values = singles.map((scores) => scores.map((score) => read(score)?.value));
    const readings = totals.map(read);
    const marked = readings.map((reading, i) => {
      const direction = signTest(values[0]!, values[i]!);
      const isClear = direction !== 0 && direction === Math.sign(reading!.value - readings[0]!.value);
      return isClear ? { ...reading!, text: `${reading!.text} ${direction > 0 ? '↑' : '↓'}` } : reading;
    });
    return { ...measure, readings: marked };
  };
  const tradeoffs = claim.tradeoffs.map(measureOf).map(compare);
  const unseen = tradeoffs.filter(({ readings }) => readings.every((reading) => !reading?.value));
  const faults = listText([...new Set(paired[0]?.map(faultsName))]);
  const untested = [...new Set(summary.systems.flatMap(({ score }) => score.notTested ?? []))];
  const hasVariants = summary.systems.some(({ variant }) => variant !== null);
  return {
    system: parseSystemName(name).base,
    method: `Each design met the same workloads and faults in ${countOf(keys.length, 'run')} (${faults}).`,
    designs: summary.systems.map((one) => ({
      label: [...one.system.split('@').slice(1), ...(hasVariants ? [`variant=${one.variant ?? 'none'}`] : [])].join(
        ' ',
      ),
      score: one.score,
      failures: summary.failures.filter(({ signature }) => subjectKey(signature) === subjectKey(one)),
    })),
    measures: [
      ...SERVICE_MEASURES.map(compare).filter(({ readings }) => readings.some(Boolean)),
      ...tradeoffs.filter((one) => !unseen.includes(one)),
    ],
    notes: [
      `↑ and ↓ mark a difference from the first row that is beyond noise (a sign test, seed by seed, p < ${SIGNIFICANCE}). ` +
        'Other differences may be chance; more --seeds can tell.',
      ...(untested.length === 0 ? [] : [`Not tested for every design: ${listText(untested)}.`]),
      ...(unseen.length === 0 ? [] : [`No design showed ${listText(unseen.map(({ title }) => title))}.`]),
    ],
  };
}

const SERVICE_MEASURES: readonly DesignMeasure[] = [
  {
    title: 'cut off: writes answered',
    meaning: 'answered writes, out of those sent on a side of a partition without a majority',
    read: ({ availabilityCost }) => readShare(minorityShares(availabilityCost).writes),
  },
  {
    title: 'cut off: reads answered',
    meaning: 'answered reads, out of those sent on a side of a partition without a majority',
    read: ({ availabilityCost }) => readShare(minorityShares(availabilityCost).reads),
  },
  {
    title: 'majority: answered',
    meaning: 'answered requests, out of those sent on the side of a partition with a majority',
    read: ({ availabilityCost: { majority } }) => majority && readShare(majority),
  },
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
      const share = measure && readShare(measure);
      return share && { ...share, text: rateText(measure) ?? share.text };
    },
  };
}

export function readShare({ observed, of }: SampledShare): MeasuredValue | undefined {
  if (of === 0) return undefined;
  const sample = `${countText(observed)} of ${countText(of)}`;
  return { value: observed / of, ...(of < MIN_SAMPLE ? { text: sample } : { text: shareText(observed, of), sample }) };
}

function readLatency(latencies: Latencies, percent: number): MeasuredValue | undefined {
  const value = percentileOf(latencies, percent);
  return value === undefined ? undefined : { value, text: durationText(Number(value.toPrecision(2))) };
}

/**
 * The two-sided sign test on paired values: 1 if `others` tend to be higher, -1 if lower, and 0 if chance explains it.
 * Its unit is the run, since the requests of one run share their faults, and so are not independent.
 */
export function signTest(firsts: readonly (number | undefined)[], others: readonly (number | undefined)[]): number {
  const differences = firsts.map((first = NaN, i) => (others[i] ?? NaN) - first);
  const higher = differences.filter((difference) => difference > 0).length;
  const lower = differences.filter((difference) => difference < 0).length;
  const pairs = higher + lower;
  // The binomial terms are logarithms, since 2 ** -pairs underflows with a thousand pairs.
  let term = -pairs * Math.LN2;
  let tail = 0;
  for (let k = 0; k <= Math.min(higher, lower); k++) {
    tail += Math.exp(term);
    term += Math.log((pairs - k) / (k + 1));
  }
  return 2 * tail < SIGNIFICANCE ? Math.sign(higher - lower) : 0;
}
