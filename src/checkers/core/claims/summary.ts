// All that may be said about a claim after some runs. Outputs print this value, and decide nothing themselves:
//
//   runs ─► Score ─► Judgement ─┐
//                 saved cases ──┴─► ClaimSummary ─► console, exit code, JSON, JUnit, pages, tour, playground
//
// Only the judgement needs the claim's code. A report stores it, and so gives the same summary without that code.
import { partOf, words } from '../../../history/text/plain-text.ts';
import type { Guarantee } from '../guarantee.ts';
import { overallVerdict, type VerdictKind } from '../verdict.ts';
import { ALL_REQUESTS, type ChoiceMeasure } from './choice.ts';
import type { SampledShare } from './claim-result.ts';
import type { CapChoice, HistoryClaim } from './history-claim.ts';
import { choiceName, type Judgement, judgeScore } from './judge.ts';
import { priceOfChoice, REFUSAL_PRICE } from './prices.ts';
import { PROPERTIES, type Property, propertyOf, subjectOf } from './properties.ts';
import { type GuaranteeScore, type Score, type ScoredRun, scoreRuns } from './scorecard.ts';

/** The word for a verdict on several things. It is `holds` only if each of them was tested. */
export type Standing = VerdictKind | 'partly tested';

/** What a verdict is about. */
export interface VerdictScope {
  /** Follows "for", as in `eventually consistent reads`. */
  readonly text: string;
  /** The names of the operations; null if the guarantee doesn't declare them. */
  readonly operations: readonly string[] | null;
}

/** A guarantee that no run checked is vacuous, in zero runs. */
export interface GuaranteeSummary extends GuaranteeScore {
  readonly scope: VerdictScope;
}

/** A verdict on some guarantees. */
export interface Kept {
  /** Undefined if no run checked any of them. */
  readonly standing: Standing | undefined;
  readonly scope: string;
}

/** A CAP choice. Its verdict covers all guarantees, since answers must also be right. */
export interface ChoiceSummary extends Kept {
  readonly cap: CapChoice;
  /** Whether the scope leaves out some requests. */
  readonly isNarrow: boolean;
  readonly isTested: boolean;
  readonly measures: readonly ChoiceMeasure[];
}

/** What a CAP choice gives up: in `observed` out of `of` opportunities. */
export interface Price extends SampledShare {
  readonly name: string;
  /** The count with what it counts, such as `32 of 32 requests on a minority side not served`. */
  readonly text: string;
}

/** A cell of the CAP table. A system may keep a property for some operations, and give it up for others. */
export interface CapCell {
  readonly kept: Kept | undefined;
  readonly givenUp: Price | undefined;
  /** Why the cell has neither, in a word or two. */
  readonly whyAbsent: string;
}

export interface CapColumn extends Omit<Property, 'name'> {
  readonly name: Property['name'] | 'choices';
}

export const CAP_COLUMNS: readonly CapColumn[] = [
  { name: 'choices', title: 'answers when cut off', meaning: 'a client is served on any side of a partition' },
  ...PROPERTIES,
];

export interface ClaimSummary extends Score {
  /** Decides the exit code, so it is `holds` if the user has ruled out what was not tested. Print `standing`. */
  readonly verdict: VerdictKind;
  readonly standing: Standing;
  /** Every guarantee of the claim, tested or not. */
  readonly guarantees: readonly GuaranteeSummary[];
  /** The CAP choice and the guarantees that no run exercised. */
  readonly notTested: readonly string[];
  readonly choice: ChoiceSummary | undefined;
  /** Whether a run has failed, or a saved case is not known to be fixed. */
  readonly hasOpenFailure: boolean;
  /** Undefined while a failure is open: giving something up is a price only if the rest is kept. */
  readonly price: Price | undefined;
  readonly cells: Readonly<Record<CapColumn['name'], CapCell>>;
}

/** What a saved case shows: `violated` if it fails, and `unknown` if it is not known to be fixed. */
export interface CaseVerdict {
  readonly guarantee: string | undefined;
  readonly verdict: VerdictKind;
}

/** The plain data of a claim. */
export type ClaimOutline = Pick<HistoryClaim, 'cap' | 'capOnlyFor' | 'doesNotApply' | 'guarantees' | 'tradeoffs'>;

export function summarizeClaim(
  claim: ClaimOutline,
  score: Score,
  judgement: Judgement,
  cases: readonly CaseVerdict[] = [],
): ClaimSummary {
  const guarantees = summarizeGuarantees(claim, score, judgement, cases);
  const open = cases.map(({ verdict }) => verdict).filter((kind) => kind === 'violated' || kind === 'unknown');
  const verdict = overallVerdict([judgement.verdict, ...open]);
  const isChoiceTested = !judgement.notTested.includes(choiceName(claim.cap));
  const notTested = [
    ...(isChoiceTested ? [] : [choiceName(claim.cap)]),
    ...guarantees.filter((one) => one.verdict === 'vacuous').map(({ name }) => name),
  ];
  const qualify = (kind: VerdictKind): Standing => (kind === 'holds' && notTested.length > 0 ? 'partly tested' : kind);

  const { measures } = judgement;
  const choice = claim.cap && {
    cap: claim.cap,
    standing: score.runs + open.length === 0 ? undefined : qualify(overallVerdict([judgement.choice, ...open])),
    scope: scopeOfChoice(claim, measures),
    isNarrow:
      claim.capOnlyFor !== undefined || measures.some((one) => one.cap === claim.cap && one.scope !== ALL_REQUESTS),
    isTested: isChoiceTested,
    measures,
  };
  const hasOpenFailure = verdict === 'violated' || open.length > 0;
  const price = hasOpenFailure ? undefined : measurePrice(claim, score);
  const cellOf = (column: CapColumn): CapCell => {
    const isGivenUp = claim.cap !== undefined && column.name === GIVEN_UP[claim.cap];
    const kept =
      column.name === 'choices'
        ? keptAvailability(claim, guarantees, judgement)
        : keptProperty(claim, guarantees, column.name);
    if (!isGivenUp) return { kept, givenUp: undefined, whyAbsent: whyUnclaimed(claim, column) };
    return { kept, givenUp: price, whyAbsent: hasOpenFailure ? 'no price: a failure is open' : 'not measured' };
  };
  return {
    ...score,
    caveats: judgement.caveats,
    verdict,
    standing: qualify(verdict),
    guarantees,
    notTested,
    choice,
    hasOpenFailure,
    price,
    cells: Object.fromEntries(CAP_COLUMNS.map((column) => [column.name, cellOf(column)])) as ClaimSummary['cells'],
  };
}

/** The summary of a single plan, which is the narrowest search. */
export function summarizeRuns(claim: HistoryClaim, runs: readonly ScoredRun[]): ClaimSummary {
  const score = scoreRuns(runs);
  return summarizeClaim(claim, score, judgeScore(claim, score, { isNarrowed: true }));
}

/** Such as `1 of 3 guarantees held`. */
export function describeHeld({ guarantees }: ClaimSummary): string {
  const held = guarantees.filter(({ verdict }) => verdict === 'holds');
  return `${partOf(held.length, guarantees.length, 'guarantee')} held`;
}

/** Such as `1 of 2 guarantees held; not tested: convergence`. */
export function describeCoverage(summary: ClaimSummary): string {
  const { notTested } = summary;
  return describeHeld(summary) + (notTested.length === 0 ? '' : `; not tested: ${notTested.join(', ')}`);
}

/** The standing of several things together. */
export function combinedStanding(standings: readonly Standing[]): Standing {
  const worst = (['violated', 'unknown'] as const).find((kind) => standings.includes(kind));
  if (worst !== undefined) return worst;
  if (standings.every((one) => one === 'vacuous')) return 'vacuous';
  return standings.every((one) => one === 'holds') ? 'holds' : 'partly tested';
}

const UNCHECKED: Omit<GuaranteeScore, 'name'> = {
  verdict: 'vacuous',
  runs: { holds: 0, violated: 0, unknown: 0, vacuous: 0 },
  exercised: {},
  testedBy: [],
  firstFailingSeed: undefined,
  anomalies: [],
  reason: undefined,
};

function summarizeGuarantees(
  claim: ClaimOutline,
  score: Score,
  { notTested, measures }: Judgement,
  cases: readonly CaseVerdict[],
): readonly GuaranteeSummary[] {
  const names = new Set([
    ...score.guarantees.map(({ name }) => name),
    ...notTested.filter((name) => name !== choiceName(claim.cap)),
    ...cases.flatMap(({ guarantee, verdict }) => (verdict === 'holds' ? [] : (guarantee ?? []))),
  ]);
  return [...names].map((name) => {
    const scored = score.guarantees.find((one) => one.name === name) ?? { name, ...UNCHECKED };
    const ofCases = cases.filter(({ guarantee }) => guarantee === name).map(({ verdict }) => verdict);
    const claimed = claim.guarantees.find((one) => one.name === name);
    const measure = measures.find(({ guarantee }) => guarantee === name);
    return { ...scored, verdict: overallVerdict([scored.verdict, ...ofCases]), scope: scopeOf(claimed, measure) };
  });
}

function scopeOf(guarantee: Guarantee | undefined, measure: ChoiceMeasure | undefined): VerdictScope {
  if (measure !== undefined) return { text: measure.scope, operations: measure.operations };
  const { choice, property, mentions = null } = guarantee ?? {};
  if (choice !== undefined) return { text: `requests ${choice.situation}`, operations: null };
  return { text: property?.of ?? 'the whole history', operations: mentions };
}

function scopeOfChoice({ cap, capOnlyFor }: ClaimOutline, measures: readonly ChoiceMeasure[]): string {
  const scopes = new Set(measures.filter((one) => one.cap === cap).map(({ scope }) => scope));
  return capOnlyFor ?? ([...scopes].join(', ') || `its ${cap} requests`);
}

/** The column that each choice gives up. */
const GIVEN_UP: Readonly<Record<CapChoice, CapColumn['name']>> = { CP: 'choices', AP: 'linearizability' };

function whyUnclaimed({ cap, doesNotApply }: ClaimOutline, { name }: CapColumn): string {
  if (name !== 'choices') return doesNotApply?.[name] ?? 'not claimed';
  // Reports before 1.5 stored too little of a claim.
  return cap === undefined ? 'no CAP choice' : 'not recorded';
}

function standingOf(claimed: readonly Guarantee[], all: readonly GuaranteeSummary[]): Standing | undefined {
  const own = all.filter(({ name }) => claimed.some((one) => one.name === name));
  const isChecked = own.some(({ verdict, runs }) => verdict !== 'vacuous' || runs.vacuous + runs.holds > 0);
  return isChecked ? combinedStanding(own.map(({ verdict }) => verdict)) : undefined;
}

function keptProperty(claim: ClaimOutline, all: readonly GuaranteeSummary[], name: Property['name']): Kept | undefined {
  const instances = claim.guarantees.filter((one) => propertyOf(one)?.name === name);
  return instances.length === 0 ? undefined : { standing: standingOf(instances, all), scope: subjectOf(instances) };
}

function keptAvailability(
  claim: ClaimOutline,
  all: readonly GuaranteeSummary[],
  { choice, measures }: Judgement,
): Kept | undefined {
  const checks = claim.guarantees.filter((one) => one.choice?.cap === 'AP');
  if (claim.cap !== 'AP' || checks.length === 0) return undefined;
  const own = standingOf(checks, all);
  // Its checks can hold although the answers were only fallbacks, or came after the fault.
  const isDoubted = own === 'holds' && (choice === 'vacuous' || choice === 'unknown');
  return { standing: isDoubted ? combinedStanding([own, choice]) : own, scope: scopeOfChoice(claim, measures) };
}

function measurePrice(claim: ClaimOutline, score: Score): Price | undefined {
  const name = priceOfChoice(claim);
  if (name === undefined) return undefined;
  if (name !== REFUSAL_PRICE.name) {
    const { observed = 0, of = 0 } = score.tradeoffs.find((one) => one.name === name) ?? {};
    return { name, observed, of, text: `${words(name)}: ${partOf(observed, of, 'opportunity')}` };
  }
  // The same requests as in the verdict on the choice, which leaves out those that need no quorum.
  const isRefusal = (one: { readonly name: string }): boolean => one.name === 'minority-refuses';
  const { refused = 0, minorityOperations = 0 } = score.guarantees.find(isRefusal)?.exercised ?? {};
  const situation = claim.guarantees.find(isRefusal)?.choice?.situation ?? 'on a minority side';
  const text = `${partOf(refused, minorityOperations, 'request')} ${situation} not served`;
  return { name, observed: refused, of: minorityOperations, text };
}
