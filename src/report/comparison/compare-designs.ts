// Compares designs measure by measure: the values of `--set`, the sides of an experiment, or two versions of the code.
import { type RequestSituation, SITUATIONS } from '../../checkers/core/claims/profile.ts';
import type { ClaimSummary, Standing } from '../../checkers/core/claims/summary.ts';
import type { Tradeoff } from '../../checkers/core/guarantee.ts';
import type { ProfileMeasure } from '../../definition/systems/experiments.ts';
import { countOf, listText } from '../../history/text/plain-text.ts';
import type { KeptGroup } from '../../search/campaign/summary.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { faultsName } from '../../search/plans/setting.ts';
import { type MeasuredValue, type MeasureName, measureTitle } from '../measures.ts';
import { profiledOperations } from '../profile-table.ts';
import { directionOf, pairRuns, readSample, type Sample, sideUnderFaults } from './paired-runs.ts';
import { MIN_PAIRS } from './signed-rank.ts';

export interface ComparedDesign {
  /** Such as `writeQuorum=1`. */
  readonly label: string;
  readonly runs: readonly RunResult[];
  readonly score: ClaimSummary;
  readonly outsideClaim: string | undefined;
  readonly failures: readonly KeptGroup[];
}

/** One measure of all designs. */
export interface ComparedMeasure {
  readonly title: string;
  /** Empty for a measure of the profile. */
  readonly meaning: string;
  /** For each design; undefined without data. */
  readonly readings: readonly (MeasuredValue | undefined)[];
  /** For each design: 1 if it is higher than the first beyond noise, -1 if it is lower, and otherwise 0. */
  readonly directions: readonly number[];
}

export interface DesignComparison {
  readonly system: string;
  /** Which runs were compared, in a sentence. */
  readonly method: string;
  readonly designs: readonly ComparedDesign[];
  /** The guarantees whose verdicts differ between the designs, or that one of them violates. */
  readonly guarantees: readonly string[];
  /** The measures in which some design differs from the first beyond noise, and the others. */
  readonly differing: readonly ComparedMeasure[];
  readonly others: readonly ComparedMeasure[];
  /** How to read the arrows, and what the runs leave open. */
  readonly notes: readonly string[];
}

const ARROWS =
  '↑ and ↓ mark a difference from the first design that is beyond noise (a signed-rank test, seed by seed, p < 0.01). ' +
  'Other differences may be chance; more --seeds can tell.';

export function compareDesigns(
  system: string,
  designs: readonly ComparedDesign[],
  tradeoffs: readonly (Pick<Tradeoff, 'name'> & Partial<Tradeoff>)[],
): DesignComparison {
  const samples = pairRuns(designs.map(({ runs }) => runs));
  const faults = [...new Set(samples[0]!.runs.map(faultsName))];
  const pairs = samples[0]!.singles.length;
  const hasStaleness = samples.some(({ total }) => total.profile.some(({ counts }) => counts.examined > 0));
  // The profile has this trade-off for each operation.
  const staleness = hasStaleness ? tradeoffs.find(({ givesUp }) => givesUp !== undefined) : undefined;
  const ofTradeoffs = faults.flatMap((name) => {
    const own = samples.map((sample) => sideUnderFaults(sample, name));
    const suffix = faults.length === 1 ? '' : `, ${name === 'none' ? 'without faults' : `under ${name}`}`;
    return tradeoffs
      .filter((tradeoff) => tradeoff !== staleness)
      .map(({ name: measure, meaning = '' }) => compareMeasure(own, { measure }, meaning, suffix));
  });
  const measures = [...ofTradeoffs, ...compareProfiles(designs, samples)].filter(({ readings }) =>
    readings.some(Boolean),
  );
  const differs = ({ directions }: ComparedMeasure): boolean => directions.some((direction) => direction !== 0);
  return {
    system,
    method:
      pairs === 0
        ? `The runs had the same kinds of faults (${listText(faults)}), but different seeds.`
        : `Each design met the same workloads and faults in ${countOf(pairs, 'run')} (${listText(faults)}).`,
    designs,
    guarantees: notableGuarantees(designs),
    differing: measures.filter(differs),
    others: measures.filter((measure) => !differs(measure)),
    notes: [
      ...(pairs < MIN_PAIRS ? [] : [ARROWS]),
      ...(pairs < MIN_PAIRS * faults.length
        ? [`A difference without an arrow may be real: it takes ${MIN_PAIRS} common seeds to tell, so add --seeds.`]
        : []),
      ...designs.flatMap(describeGaps),
      ...new Set(samples.flatMap(({ total }) => total.delays ?? [])),
    ],
  };
}

function compareProfiles(designs: readonly ComparedDesign[], samples: readonly Sample[]): readonly ComparedMeasure[] {
  const operations = new Set(designs.flatMap(({ score }) => profiledOperations(score).map(({ name }) => name)));
  const hasFallbacks = samples.some(({ total }) => total.profile.some(({ counts }) => counts.fallbacks > 0));
  const shares = hasFallbacks ? (['answered', 'fallbacks', 'stale'] as const) : (['answered', 'stale'] as const);
  const names = (measuresIn: (situation: RequestSituation) => readonly ProfileMeasure[]) =>
    SITUATIONS.flatMap((situation) =>
      [...operations].flatMap((operation) =>
        measuresIn(situation).map((measure) => ({ operation, situation, measure })),
      ),
    );
  // In a partition, the tail is a timeout.
  const latencies = names((situation) =>
    situation === 'healthy' || situation === 'faulty' ? ['p50', 'p99'] : ['p50'],
  );
  return [...names(() => shares), ...latencies].map((name) => compareMeasure(samples, name, ''));
}

function compareMeasure(samples: readonly Sample[], name: MeasureName, meaning: string, suffix = ''): ComparedMeasure {
  const readings = samples
    .map((sample) => readSample(sample, name))
    .map((reading) => (name.measure === 'p99' && reading?.isSparse === true ? undefined : reading));
  const [first] = readings;
  const directions = readings.map((one) => (first && one && one.text !== first.text ? directionOf(first, one) : 0));
  return { title: measureTitle(name) + suffix, meaning, readings, directions };
}

/** The readings of a measure, each with an arrow if it differs from the first beyond noise. */
export function markedReadings({ readings, directions }: ComparedMeasure): readonly (MeasuredValue | undefined)[] {
  return readings.map((one, i) =>
    directions[i] ? { ...one!, text: `${one!.text} ${directions[i] > 0 ? '↑' : '↓'}` } : one,
  );
}

export function describeOthers({ differing, others }: DesignComparison): string {
  const noun = differing.length === 0 ? 'measure' : 'other measure';
  return `No difference is beyond noise in ${countOf(others.length, noun)}.`;
}

function notableGuarantees(designs: readonly ComparedDesign[]): readonly string[] {
  const names = new Set(designs.flatMap(({ score }) => score.guarantees.map(({ name }) => name)));
  return [...names].filter((name) => {
    const verdicts = new Set(designs.map(({ score }) => score.guarantees.find((one) => one.name === name)?.verdict));
    return verdicts.size > 1 || verdicts.has('violated');
  });
}

/** The claim leaves out a setting because something breaks there. Runs that broke nothing have not found what. */
export function standingOf({ score, outsideClaim }: ComparedDesign): Standing | 'not tested' {
  return outsideClaim !== undefined && score.verdict === 'holds' ? 'not tested' : score.standing;
}

function describeGaps(design: ComparedDesign): readonly string[] {
  const { label, outsideClaim, score } = design;
  const gaps = outsideClaim === undefined ? [] : [`${label} is outside the claim: ${outsideClaim}.`];
  if (standingOf(design) === 'not tested')
    gaps.push('These runs did not find what that breaks, which does not show that it is safe.');
  if (score.notTested.length > 0 && score.verdict !== 'violated')
    gaps.push(`The runs of ${label} did not test ${listText(score.notTested)}.`);
  return gaps;
}
