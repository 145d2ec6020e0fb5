import { countOf, countText } from '../../../history/text/plain-text.ts';
import { addOutcomes } from '../../availability/outcome-counts.ts';
import { addCounts } from '../counts.ts';
import {
  type Anomaly,
  verdictOnRun,
  type Exercised,
  overallVerdict,
  type Verdict,
  type VerdictKind,
} from '../verdict.ts';
import {
  type AvailabilityCost,
  type CallCount,
  type ClaimResult,
  describeUncalled,
  type ErrorCount,
  type Excused,
  type FaultEffect,
  type GuaranteeResult,
  mergeCalls,
  mergeErrors,
  type OperationErrors,
  type SkippedFault,
  type TradeoffMeasure,
} from './claim-result.ts';
import { addProfiles, pooledProfile, type Profile } from './profile.ts';
import { parseUsageNote, withHostsOf } from './usage-notes.ts';

/** The result of one run. */
export interface ScoredRun {
  readonly seed: number;
  readonly claimResult: ClaimResult;
  readonly preset?: string;
  readonly scenario?: { readonly name: string };
  /** The kinds of faults in the run's plan. */
  readonly faults?: readonly string[];
  /** The command that replays the run. It is printed below any caveat that cites the run's seed. */
  readonly reproduce?: string | undefined;
}

/** The results of many runs for one guarantee. */
export interface GuaranteeScore extends Omit<GuaranteeResult, 'verdict'> {
  /** The worst verdict of all runs, in the order violated, unknown, holds, vacuous. */
  readonly verdict: VerdictKind;
  readonly runs: Readonly<Record<VerdictKind, number>>;
  /** Totals over all runs. */
  readonly exercised: Exercised;
  /** The presets and scenarios of the runs that tested it, sorted. */
  readonly testedBy: readonly string[];
  readonly firstFailingSeed: number | undefined;
  /** The anomalies of the first failing run. */
  readonly anomalies: readonly Anomaly[];
  /** Why the first `unknown` run was undecided. If all runs are vacuous, why the first run was vacuous. */
  readonly reason: string | undefined;
}

/** What a limitation excused in some runs. `seed` and `reproduce` are those of an example. */
export interface Excuse extends Excused, Pick<ScoredRun, 'seed' | 'reproduce'> {
  readonly runs: number;
}

/** The combined results of many runs of one system. */
export interface Score extends Pick<
  ClaimResult,
  'delays' | 'calls' | 'faultEffects' | 'clientErrors' | 'errorsWithoutFaults'
> {
  readonly verdict: VerdictKind;
  readonly runs: number;
  readonly guarantees: readonly GuaranteeScore[];
  readonly tradeoffs: readonly TradeoffMeasure[];
  /** Totals over all runs; for `serveAgainMicros`, the maximum. */
  readonly availabilityCost: AvailabilityCost;
  readonly profile: Profile;
  /** What each limitation excused. The caveats say it in words. */
  readonly excuses?: readonly Excuse[];
  /** The distinct caveats of all runs. A caveat that applies to only some runs says which ones. */
  readonly caveats?: readonly string[];
  /** The requested kinds of faults that occurred in none of the runs. */
  readonly skippedFaults?: readonly SkippedFault[];
}

/** Combines the results of many runs of one system, in the order of its claim. */
export function scoreRuns(runs: readonly ScoredRun[]): Score {
  const tally = new ScoreTally();
  for (const run of runs) tally.add(run);
  return tally.score();
}

/**
 * Adjusts a score when some requested runs are missing: `holds` becomes `unknown`, since a missing run might have found
 * a violation.
 *
 * @param reason why runs are missing. If undefined, the score is returned unchanged.
 */
export function partialScore(score: Score, reason: string | undefined): Score {
  if (reason === undefined) return score;
  const guarantees = score.guarantees.map((guarantee): GuaranteeScore =>
    guarantee.verdict === 'holds' ? { ...guarantee, verdict: 'unknown', reason } : guarantee,
  );
  const verdict = overallVerdict([score.verdict, 'unknown']);
  return { ...score, verdict, guarantees, caveats: [...(score.caveats ?? []), reason] };
}

const KINDS: readonly VerdictKind[] = ['violated', 'unknown', 'holds', 'vacuous'];

/** The verdict of one run on one guarantee. */
interface CheckedSeed {
  readonly seed: number;
  readonly verdict: Verdict;
}

/** A caveat, with the number of runs that reported it and the seed of the first of those runs. */
interface CaveatCount extends Pick<ScoredRun, 'seed' | 'reproduce'> {
  readonly text: string;
  readonly runs: number;
  /** The requests that it excused, if it names a limitation. */
  readonly requests: number;
}

const PROFILES_PER_SUM = 100;

/** Combines results one at a time. It stores only sums and the first run of each verdict. */
export class ScoreTally {
  readonly #guarantees = new Map<string, GuaranteeTally>();
  readonly #tradeoffs = new Map<string, TradeoffMeasure>();
  readonly #caveats = new Map<string, CaveatCount>();
  readonly #skipped = new Map<string, SkippedFault>();
  readonly #injected = new Set<string>();
  readonly #effects = new Map<string, FaultEffect>();
  #errors: readonly ErrorCount[] = [];
  #errorsWithoutFaults: readonly OperationErrors[] = [];
  #calls: readonly CallCount[] = [];
  #uncalled: readonly string[] | undefined;
  #runs = 0;
  #availabilityCost: AvailabilityCost = NO_COST;
  readonly #profiles: Profile[] = [];
  readonly #delays = new Set<string>();

  add({ seed, claimResult, preset, scenario, faults = [], reproduce }: ScoredRun): void {
    this.#runs++;
    for (const { verdict, ...guarantee } of claimResult.guarantees) {
      this.#guarantees
        .getOrInsertComputed(guarantee.name, () => new GuaranteeTally(guarantee))
        .add({ seed, verdict }, scenario?.name ?? preset);
    }
    for (const measure of claimResult.tradeoffs) this.#addTradeoff(measure);
    // Group by the first line only. The rest quotes a log, which differs between runs.
    const caveats = Map.groupBy(
      claimResult.caveats ?? [],
      (text) => parseUsageNote(text)?.feature ?? text.split('\n')[0]!,
    );
    for (const [key, texts] of caveats) {
      const known = this.#caveats.get(key);
      const first = known !== undefined && known.seed <= seed ? known : { text: texts[0]!, seed, reproduce };
      const text = [...texts, known?.text ?? first.text].reduce(withHostsOf, first.text);
      const { requests = 0 } = claimResult.excused?.find(({ note }) => note === texts[0]) ?? {};
      this.#caveats.set(key, {
        ...first,
        text,
        runs: (known?.runs ?? 0) + 1,
        requests: (known?.requests ?? 0) + requests,
      });
    }
    const { skippedFaults = [], impliedFaults = [], uncalledOverrides = [] } = claimResult;
    this.#uncalled = uncalledOverrides.filter((name) => this.#uncalled?.includes(name) ?? true);
    for (const skipped of skippedFaults) if (!this.#skipped.has(skipped.kind)) this.#skipped.set(skipped.kind, skipped);
    for (const kind of faults) if (skippedFaults.every((skipped) => skipped.kind !== kind)) this.#injected.add(kind);
    for (const kind of impliedFaults) this.#injected.add(kind);
    for (const { kind, count, effect } of claimResult.faultEffects ?? []) {
      const sum = this.#effects.get(kind) ?? { count: 0, effect };
      this.#effects.set(kind, { kind, count: sum.count + count, effect: effect === 'none' ? sum.effect : effect });
    }
    const { calls, clientErrors, errorsWithoutFaults } = claimResult;
    if (calls) this.#calls = mergeCalls([...this.#calls, ...calls]);
    if (clientErrors) this.#errors = mergeErrors([...this.#errors, ...clientErrors]);
    if (errorsWithoutFaults)
      this.#errorsWithoutFaults = mergeErrors([...this.#errorsWithoutFaults, ...errorsWithoutFaults]);
    this.#availabilityCost = addCosts(this.#availabilityCost, claimResult.availabilityCost);
    this.#profiles.push(claimResult.profile ?? pooledProfile(claimResult.availabilityCost));
    // The sum is larger than a run's profile, so adding to it each time would be slow.
    if (this.#profiles.length > PROFILES_PER_SUM) this.#profiles.push(addProfiles(...this.#profiles.splice(0)));
    if (claimResult.delays !== undefined) this.#delays.add(claimResult.delays);
  }

  score(): Score {
    const guarantees = [...this.#guarantees.values()].map((tally) => tally.score());
    const excuses = [...this.#caveats.values()]
      .filter(({ requests }) => requests > 0)
      .map(({ text, ...counts }) => ({ note: text, ...counts }));
    const caveats = [...this.#caveats.values()].map(({ text, runs, requests, seed, reproduce }) => {
      if (runs === this.#runs && requests === 0) return text;
      const excused = requests === 0 ? '' : `excused ${countOf(requests, 'request')} in `;
      const counted = `${text} (${excused}${runs} of ${this.#runs} ${this.#runs === 1 ? 'run' : 'runs'}, first with seed ${seed})`;
      return reproduce === undefined ? counted : `${counted}\n    that run: ${reproduce}`;
    });
    if (this.#uncalled?.length) caveats.push(describeUncalled(this.#uncalled));
    const skippedFaults = [...this.#skipped.values()].filter(({ kind }) => !this.#injected.has(kind));
    return {
      verdict: verdictOnRun(guarantees),
      runs: this.#runs,
      guarantees,
      tradeoffs: [...this.#tradeoffs.values()],
      availabilityCost: this.#availabilityCost,
      profile: addProfiles(...this.#profiles),
      ...(this.#delays.size > 0 && { delays: [...this.#delays].sort().join(' ') }),
      ...(caveats.length > 0 && { caveats }),
      ...(excuses.length > 0 && { excuses }),
      ...(skippedFaults.length > 0 && { skippedFaults }),
      ...(this.#calls.length > 0 && { calls: this.#calls }),
      ...(this.#effects.size > 0 && { faultEffects: [...this.#effects.values()] }),
      ...(this.#errors.length > 0 && { clientErrors: this.#errors }),
      ...(this.#errorsWithoutFaults.length > 0 && { errorsWithoutFaults: this.#errorsWithoutFaults }),
    };
  }

  #addTradeoff(measure: TradeoffMeasure): void {
    const { name, observed, of, example } = measure;
    const sum = this.#tradeoffs.get(name) ?? { name, observed: 0, of: 0, example: undefined };
    this.#tradeoffs.set(name, {
      ...measure,
      observed: sum.observed + observed,
      of: sum.of + of,
      example: sum.example ?? example,
    });
  }
}

class GuaranteeTally {
  readonly #guarantee: Omit<GuaranteeResult, 'verdict'>;
  readonly #runs: Record<VerdictKind, number> = { holds: 0, violated: 0, unknown: 0, vacuous: 0 };
  readonly #first = new Map<VerdictKind, CheckedSeed>();
  readonly #testedBy = new Set<string>();
  #exercised: Exercised = {};
  readonly #reads = new Map<string, true | string>();

  constructor(guarantee: Omit<GuaranteeResult, 'verdict'>) {
    this.#guarantee = guarantee;
  }

  add(run: CheckedSeed, faults: string | undefined): void {
    const kind = run.verdict.verdict;
    if (faults !== undefined && (kind === 'holds' || kind === 'violated')) this.#testedBy.add(faults);
    this.#runs[kind]++;
    if (!this.#first.has(kind)) this.#first.set(kind, run);
    this.#exercised = addCounts([this.#exercised, run.verdict.exercised]);
    if ('reads' in run.verdict)
      for (const [name, found] of Object.entries(run.verdict.reads))
        if (found === true || !this.#reads.has(name)) this.#reads.set(name, found);
  }

  score(): GuaranteeScore {
    const worst = overallVerdict(KINDS.filter((kind) => this.#runs[kind] > 0));
    const absent =
      worst === 'holds' || worst === 'vacuous' ? [...this.#reads.values()].find((found) => found !== true) : undefined;
    const verdict = absent === undefined ? worst : 'vacuous';
    const first = this.#first.get(verdict);
    const undecided = (this.#first.get('unknown') ?? first)?.verdict;
    return {
      ...this.#guarantee,
      verdict,
      runs: { ...this.#runs },
      exercised: this.#exercised,
      testedBy: [...this.#testedBy].sort(),
      firstFailingSeed: verdict === 'violated' ? first?.seed : undefined,
      anomalies: first?.verdict.verdict === 'violated' ? first.verdict.anomalies : [],
      reason: absent ?? (undecided !== undefined && 'reason' in undecided ? undecided.reason : undefined),
    };
  }
}

const NO_COST: AvailabilityCost = {
  operations: 0,
  answered: 0,
  refused: 0,
  unknown: 0,
  minorityOperations: 0,
  minorityAnswered: 0,
  minorityReads: 0,
  minorityReadsAnswered: 0,
  serveAgainMicros: undefined,
};

/** Adds the counts; keeps the longest recovery time. */
function addCosts(a: AvailabilityCost, b: AvailabilityCost): AvailabilityCost {
  const returns = [a.serveAgainMicros, b.serveAgainMicros].filter((micros) => micros !== undefined);
  return {
    operations: a.operations + b.operations,
    answered: a.answered + b.answered,
    refused: a.refused + b.refused,
    unknown: a.unknown + b.unknown,
    minorityOperations: a.minorityOperations + b.minorityOperations,
    minorityAnswered: a.minorityAnswered + b.minorityAnswered,
    minorityReads: a.minorityReads + b.minorityReads,
    minorityReadsAnswered: a.minorityReadsAnswered + b.minorityReadsAnswered,
    ...((a.outcomes ?? b.outcomes) && { outcomes: addOutcomes([...(a.outcomes ?? []), ...(b.outcomes ?? [])]) }),
    serveAgainMicros: returns.length === 0 ? undefined : Math.max(...returns),
  };
}

/** The words that follow the verdict on a guarantee, as in `in 8 of 10 runs, vacuous in 2`. */
export function describeRuns({ runs, verdict }: GuaranteeScore): string {
  if (runs[verdict] === 0 && runs.holds > 0) return `although it held in ${countOf(runs.holds, 'run')}`;
  if (runs[verdict] === 0) return verdict === 'vacuous' ? 'in 0 runs' : 'in a saved case';
  const kinds = KINDS.filter((kind) => runs[kind] > 0);
  const total = kinds.reduce((sum, kind) => sum + runs[kind], 0);
  const share = runs[verdict] === total ? '' : `${countText(runs[verdict])} of `;
  const others = kinds.filter((kind) => kind !== verdict).map((kind) => `${kind} in ${countText(runs[kind])}`);
  return [`in ${share}${countOf(total, 'run')}`, ...others].join(', ');
}
