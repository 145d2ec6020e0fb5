import type { GuaranteeResult } from '../../checkers/core/claims/claim-result.ts';
import { type Judgement, judgeScore, withoutClaim } from '../../checkers/core/claims/judge.ts';
import { partialScore, scoreRuns } from '../../checkers/core/claims/scorecard.ts';
import { type CaseVerdict, type ClaimSummary, summarizeClaim } from '../../checkers/core/claims/summary.ts';
import type { Assumption, VerdictKind } from '../../checkers/core/verdict.ts';
import type { Spec } from '../../checkers/linearizability/spec.ts';
import type { SpecName } from '../../checkers/linearizability/specs/catalogue.ts';
import type { Progress } from '../../checkers/progress/measure-progress.ts';
import type { Run } from '../../definition/run.ts';
import type { Claim } from '../../definition/systems/claim.ts';
import { parseDesign } from '../../definition/systems/designs.ts';
import type { System } from '../../definition/systems/system.ts';
import type { History } from '../../history/history.ts';
import type { BoundaryRow } from '../../search/campaign/boundary.ts';
import type { ReportedError } from '../../search/campaign/summary.ts';
import type { Diagnosis } from '../../search/explain/diagnosis.ts';
import type { Explanation } from '../../search/explain/explanation.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import type { VariantRecall } from '../../search/recall/recall.ts';
import type { ShrunkFrom } from '../../search/shrink/shrunk-from.ts';
import type { Signature } from '../../search/shrink/signature.ts';
import type { StepSequence } from './sequence/step.ts';

/** A failure is `not seen again` if the code has changed, and its case is not known to fail or to hold on it. */
export type FailureStatus = keyof typeof VERDICT_OF_STATUS;
export const VERDICT_OF_STATUS = {
  new: 'violated',
  'still failing': 'violated',
  fixed: 'holds',
  'not seen again': 'unknown',
} as const;

/** What a report stores about a case. Plain data. */
export interface CaseEntry extends Pick<FailureCase, 'caseFile' | 'result' | 'isStored'> {
  /** The code on which it was found. */
  readonly codeVersion?: string | undefined;
  /** The path of its failure report, relative to the index; that of the case, if there was no time to write one. */
  readonly page: string;
  readonly headline: string;
  readonly witness: string;
  /** Undefined if the run has no violation. */
  readonly signature: Signature | undefined;
  /** The latest evidence about the failure since it was found. */
  readonly trial?: { readonly verdict: VerdictKind; readonly codeVersion: string; readonly source?: System['source'] };
  /** The versions of the code on which a trial has failed. */
  readonly failedOn?: readonly string[];
  /** Whether the latest search found it. */
  readonly isLatest?: boolean;
}

export interface CaseLink extends CaseEntry {
  readonly status?: FailureStatus | undefined;
  /** Whether it was last seen to fail on other code. */
  readonly isOtherCode?: boolean;
  /** Undefined if an earlier command wrote the page. */
  readonly failure?: FailureCase | undefined;
}

/** The runs on one version of the code: of a system, of one of its variants, or under a fault outside its fault model. */
export interface OverviewRow extends Pick<RunResult, 'system' | 'variant' | 'outsideFaultModel'>, Judgement {
  /** The system as it was then, with only those fields that the index shows. */
  readonly facts: SystemFacts;
  readonly codeVersion: string;
  /** Whether the code has changed since. */
  readonly isOtherCode?: boolean;
  readonly incomplete?: string | undefined;
  /** The runs on this code that ended in an error, and have not had a verdict since. */
  readonly errors?: readonly ReportedError[];
  /** Why the system's claim does not cover this design. */
  readonly outsideClaim?: string | undefined;
}

/** The data of all pages of a report. Its order doesn't depend on the order in which runs ended. */
export interface ReportView {
  readonly results: readonly RunResult[];
  readonly groups: RunGroups;
  readonly cases: readonly CaseLink[];
  /** The cases that show what correct systems give up. */
  readonly prices: readonly CaseLink[];
  /** Names of the systems in the report. */
  readonly names: readonly string[];
  readonly measured: Measured;
  /** Data of a system; undefined if this version doesn't have it. */
  factsOf(name: string): SystemFacts | undefined;
  /** See `summarizeSystem`. */
  summaryOf(name: string): ClaimSummary;
}

/** The parts of a system that a report shows. Plain data. */
export type SystemFacts = Pick<
  System,
  'name' | 'title' | 'original' | 'claim' | 'variants' | 'presets' | 'experiments' | 'expectedVerdict' | 'source'
> &
  Partial<Pick<System, 'runner'>>;

/** A failing run, with the data for its failure report. */
export interface FailureCase {
  /** Path of the case file, relative to the folder in which the command runs. */
  readonly caseFile: string;
  /** The command that reproduces the run. Default: a replay of the case file. */
  readonly command?: string;
  /** Version of the code that ran it, if known. */
  readonly codeVersion?: string;
  readonly result: RunResult;
  /** Whether it is an example that comes with capcheck, and was replayed instead of found. */
  readonly isStored?: true;
  /** For a price: the summary of the other runs of its system in the same report. */
  readonly summary?: ClaimSummary | undefined;
  /** Record of shrinking, if the case was shrunk. */
  readonly shrunk?: ShrunkFrom;
  /** Result of `capcheck explain`, if there is one. */
  readonly explanation?: Explanation;
  /** For a model: the code of its variant, and the first difference from the correct code. */
  readonly diagnosis?: Diagnosis;
  /** The steps of its diagram, with what further runs have shown. Default: from the run alone. */
  readonly sequence?: StepSequence | undefined;
  readonly run: Pick<
    Run,
    'history' | 'plan' | 'engines' | 'trace' | 'output' | 'isSimulated' | 'unreplayable' | 'realVerdicts'
  >;
}

/** A checked history from a file. */
export interface CheckedHistory {
  /** Name of the file. */
  readonly name: string;
  readonly history: History;
  readonly guarantees: readonly GuaranteeResult[];
  /** Default: that of a check in which each guarantee was asked for. */
  readonly verdict?: VerdictKind;
  /** The sequential specification that was checked. For a violation, the page proves that no linearization exists. */
  readonly spec?: SpecName | Spec;
  /** The checked claim, if there is one. Its own guarantees define their sentences. */
  readonly claim?: Pick<Claim, 'guarantees' | 'operations' | 'observations'>;
  /** Default: measured with the declarations of the history and the claim. */
  readonly progress?: Progress;
  /** Assumptions about the file, such as that a gap in its indices hides no operation. */
  readonly assumed?: readonly Pick<Assumption, 'kind' | 'text'>[];
  /** The steps of its diagram. Default: from the history. */
  readonly sequence?: StepSequence | undefined;
  /** The command that reproduces the verdicts. */
  readonly command?: string;
}

/** The part of `capcheck recall --json` that the index page shows. */
export interface RecallSummary {
  readonly codeVersion: string;
  readonly effort: { readonly ranges: number; readonly seeds: number };
  readonly variants: readonly (Pick<VariantRecall, 'system' | 'variant' | 'preset' | 'guarantee'> & {
    readonly found: number;
    readonly rate?: number | null;
    readonly medianSeeds: number | null;
    readonly blackBox?: { readonly found: number };
    readonly medianShrunkFaults: number | null;
    readonly medianShrunkOperations: number | null;
  })[];
  readonly correct: readonly {
    readonly system: string;
    readonly runs: number;
    readonly violatedSeeds: readonly number[];
  }[];
}

/** The comparison with another report. */
export interface OtherRuns {
  /** Name of its folder. */
  readonly name: string;
  readonly pages: readonly { readonly subject: string; readonly page: string; readonly headline: string }[];
  /** The systems and faults that only one of the two has run. */
  readonly onlyHere: readonly string[];
  readonly onlyThere: readonly string[];
}

/** The page of an experiment or a comparison, in the report's folder. */
export interface ComparisonLink {
  readonly page: string;
  /** Begins with the name of the system. */
  readonly title: string;
}

/** Extra measurements to show on the index page. */
export interface Measured {
  /** Why the runs don't prove that anything holds (for example, they were interrupted). */
  readonly incomplete?: string | undefined;
  /** The searches that the runs come from. Each has its own `incomplete`. */
  readonly rows?: readonly OverviewRow[];
  /** The paths of further pages, relative to the index. */
  readonly otherPages?: readonly string[];
  readonly comparisons?: readonly ComparisonLink[];
  readonly recall?: RecallSummary;
  readonly boundary?: readonly BoundaryRow[];
  readonly other?: OtherRuns;
}

/** Runs grouped by their expected result. Only the first group counts for the claim. */
export interface RunGroups {
  /** Runs of the correct system within its fault model, which must violate nothing. */
  readonly correct: readonly RunResult[];
  /** Runs of variants, which must violate a guarantee. */
  readonly variants: readonly RunResult[];
  /** Runs of the correct system outside its fault model, which must violate a guarantee. */
  readonly outsideFaultModel: readonly RunResult[];
}

export function groupRuns(results: readonly RunResult[]): RunGroups {
  return {
    correct: results.filter(isBug),
    variants: results.filter(({ variant }) => variant !== null),
    outsideFaultModel: results.filter(
      ({ variant, outsideFaultModel }) => variant === null && outsideFaultModel !== null,
    ),
  };
}

/** Whether a violation would be a bug: the run has no variant, stays within the fault model, and shows no price. */
export function isBug(run: Pick<RunResult, 'system' | 'variant' | 'outsideFaultModel'>): boolean {
  return run.variant === null && run.outsideFaultModel === null && !isPrice(run);
}

/** Whether a run was checked for something that its system gives up. See `withPrice`. */
export function isPrice({ system }: Pick<RunResult, 'system'>): boolean {
  return parseDesign(system).price !== undefined;
}

/** The case that shows one of a system's prices on the code of its runs. */
export function priceCase(view: ReportView, name: string, price: string): CaseLink | undefined {
  const version = correctRow(view, name)?.codeVersion;
  return view.prices.find(({ result, codeVersion }) => result.system === `${name}+${price}` && codeVersion === version);
}

/** Why a system's claim does not cover a design of it; undefined if it does. */
export function outsideClaimOf({ measured }: ReportView, name: string): string | undefined {
  return measured.rows?.find((row) => row.system === name)?.outsideClaim;
}

/** The part of a report that is about some systems. */
export function restrictView(view: ReportView, names: readonly string[]): ReportView {
  const results = view.results.filter(({ system }) => names.includes(system));
  const cases = view.cases.filter(({ result }) => names.includes(result.system));
  const rows = (view.measured.rows ?? []).filter(({ system }) => names.includes(system));
  return { ...view, results, cases, names, groups: groupRuns(results), measured: { ...view.measured, rows } };
}

/** The search of a correct system within its fault model. */
export function correctRow({ measured }: ReportView, name: string): OverviewRow | undefined {
  return measured.rows?.find((row) => row.system === name && isBug(row));
}

/** The failures of correct systems that are not known to be fixed. */
export function openFailures({ cases }: ReportView): readonly CaseLink[] {
  return cases.filter(({ result, status }) => isBug(result) && isViolated(result) && status !== 'fixed');
}

/** The versions of the code on which a case is known to fail. */
export function failingVersionsOf({ codeVersion, trial, failedOn = [] }: CaseEntry): readonly string[] {
  const latest = trial?.verdict === 'violated' ? [trial.codeVersion] : [];
  return [...(codeVersion === undefined ? [] : [codeVersion]), ...failedOn, ...latest];
}

/** What the failures of a system show. A later fix doesn't change that the code of its runs has failed. */
function caseVerdictsOf(view: ReportView, name: string): readonly CaseVerdict[] {
  const version = correctRow(view, name)?.codeVersion;
  return view.cases
    .filter(({ result }) => result.system === name && isBug(result) && isViolated(result))
    .flatMap((entry): CaseVerdict | [] => {
      const { status = 'new', signature } = entry;
      if (status !== 'fixed') return { guarantee: signature?.guarantee, verdict: VERDICT_OF_STATUS[status] };
      const hasFailed = version !== undefined && failingVersionsOf(entry).includes(version);
      return hasFailed ? { guarantee: signature?.guarantee, verdict: 'violated' } : [];
    });
}

/** The summary of a correct system within its fault model. All verdicts on its claim in a report come from it. */
export function summarizeSystem(view: ReportView, name: string): ClaimSummary {
  const row = correctRow(view, name);
  const claim = view.factsOf(name)?.claim;
  const runs = view.groups.correct.filter(({ system }) => system === name);
  const score = partialScore(scoreRuns(runs), (row ?? view.measured).incomplete);
  const judge = (): Judgement =>
    claim === undefined || runs.length === 0 ? withoutClaim(score) : judgeScore(claim, score, { isNarrowed: true });
  return summarizeClaim(claim ?? { guarantees: [], tradeoffs: [] }, score, row ?? judge(), caseVerdictsOf(view, name));
}

export function isViolated({ claimResult }: RunResult): boolean {
  return claimResult.verdict === 'violated';
}
