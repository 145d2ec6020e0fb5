// All that may be said about a claim after some runs. Outputs print this value, and decide nothing themselves:
//
//   runs ─► Score ─► Judgement ─┐
//                 saved cases ──┴─► ClaimSummary ─► console, exit code, JSON, JUnit, pages, tour, playground
//
// Only the judgement needs the claim's code. A report stores it, and so gives the same summary without that code.
import { countOf, countText, listText, partOf, words } from '../../../history/text/plain-text.ts';
import { sumOfCounts } from '../../availability/outcome-counts.ts';
import type { Guarantee } from '../guarantee.ts';
import { overallVerdict, type VerdictKind } from '../verdict.ts';
import { ALL_REQUESTS, type ChoiceMeasure } from './choice.ts';
import type { SampledShare } from './claim-result.ts';
import {
  choicesOf,
  type ChoosingClaim,
  countsFor,
  operationsChoosing,
  operationsCoveredBy,
  halvesOf,
  type OperationChoice,
} from './halves.ts';
import type { CapChoice, HistoryClaim } from './history-claim.ts';
import { choiceName, type Judgement, judgeScore, type Strength } from './judge.ts';
import { priceOfChoice, REFUSAL_PRICE } from './prices.ts';
import { countsIn } from './profile.ts';
import {
  describeStrongest,
  PROPERTIES,
  type Property,
  propertyOf,
  rulesOutStaleReads,
  subjectOf,
} from './properties.ts';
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
  /** For the answers of AP: the requests on which the verdict rests, such as `3 of 3 answered on a minority side`. */
  readonly evidence?: string | undefined;
}

/** The operations that make one CAP choice. The verdict covers all their guarantees, since answers must be right. */
export interface HalfSummary extends Kept {
  readonly cap: CapChoice;
  /** Whether the scope leaves out some requests. */
  readonly isNarrow: boolean;
  readonly isTested: boolean;
  readonly measures: readonly ChoiceMeasure[];
  /** The requests that were served on a minority side, out of those that the verdict counts there. */
  readonly servedAlone: SampledShare;
  /** Undefined while a failure is open: giving something up is a price only if the rest is kept. */
  readonly price: Price | undefined;
}

/** All halves of a claim together. */
export interface ChoiceSummary extends Pick<HalfSummary, 'standing' | 'measures'> {
  /** The claim's `cap`, which is that of its first half. */
  readonly cap: CapChoice;
}

/** What the runs have shown about one kind of request. */
export interface OperationSummary extends OperationChoice {
  /** The verdict on its half, and on the guarantees that cover it. Undefined if no run checked any of them. */
  readonly standing: Standing | undefined;
  /** The strongest thing that those guarantees check, in a word or two, such as `linearizable`. */
  readonly keeps: string | undefined;
  /** Whether one of them has held, and rules out stale results. */
  readonly isFresh: boolean;
}

/** What a CAP choice gives up: in `observed` out of `of` opportunities. */
export interface Price extends SampledShare {
  readonly name: string;
  /** The count with what it counts, such as `32 of 32 requests on a minority side not served`. */
  readonly text: string;
  /** How the count differs from the profile's, such as `not counting reads under a lease`. */
  readonly note?: string | undefined;
}

/** A cell of the CAP table. A system may keep a property for some operations, and give it up for others. */
export interface CapCell {
  readonly kept: Kept | undefined;
  readonly givenUp: Price | undefined;
  /** For linearizability that is not claimed: the other consistency that the system keeps. */
  readonly instead?: Kept | undefined;
  /** Why the cell has neither, in a word or two. */
  readonly whyAbsent: string;
  /** Whether `whyAbsent` is the claim's own reason why the property does not apply. */
  readonly isInapplicable: boolean;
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
  readonly halves: readonly HalfSummary[];
  /** In their declared order, without the `local` ones. Empty for reports before 1.6. */
  readonly operations: readonly OperationSummary[];
  /** Whether a run has failed, or a saved case is not known to be fixed. */
  readonly hasOpenFailure: boolean;
  /** Undefined unless a search has passed. */
  readonly strength: Strength | undefined;
  readonly cells: Readonly<Record<CapColumn['name'], CapCell>>;
}

/** What a saved case shows: `violated` if it fails, and `unknown` if it is not known to be fixed. */
export interface CaseVerdict {
  readonly guarantee: string | undefined;
  readonly verdict: VerdictKind;
}

/** The plain data of a claim. */
export type ClaimOutline = ChoosingClaim &
  Pick<HistoryClaim, 'capOnlyFor' | 'doesNotApply' | 'guarantees' | 'tradeoffs'>;

export function summarizeClaim(
  claim: ClaimOutline,
  score: Score,
  judgement: Judgement,
  cases: readonly CaseVerdict[] = [],
): ClaimSummary {
  const guarantees = summarizeGuarantees(claim, score, judgement, cases);
  const open = cases.filter(({ verdict }) => verdict === 'violated' || verdict === 'unknown');
  const verdict = overallVerdict([judgement.verdict, ...open.map((one) => one.verdict)]);
  const hasOpenFailure = verdict === 'violated' || open.length > 0;
  const untested = guarantees.filter((one) => one.verdict === 'vacuous').map(({ name }) => name);

  const halves = halvesOf(claim).map((cap): HalfSummary => {
    const isOwn = (name: string | undefined): boolean => countsFor(claim, cap, name);
    const ofCases = open.filter(({ guarantee }) => isOwn(guarantee)).map((one) => one.verdict);
    const kind = overallVerdict([judgement.halves?.[cap] ?? judgement.choice, ...ofCases]);
    const isTested = !judgement.notTested.includes(choiceName(cap));
    const measures = judgement.measures.filter((one) => one.cap === cap);
    const onlyFor = cap === claim.cap ? claim.capOnlyFor : undefined;
    return {
      cap,
      standing: score.runs + ofCases.length === 0 ? undefined : qualify(kind, !isTested || untested.some(isOwn)),
      scope: onlyFor ?? ([...new Set(measures.map(({ scope }) => scope))].join(', ') || `its ${cap} requests`),
      isNarrow: onlyFor !== undefined || measures.some(({ scope }) => scope !== ALL_REQUESTS),
      isTested,
      measures,
      servedAlone: cap === 'CP' ? servedWithoutQuorum(score) : answeredAlone(claim, score),
      price: hasOpenFailure ? undefined : measurePrice(claim, score, cap),
    };
  });
  const notTested = [...halves.flatMap(({ cap, isTested }) => (isTested ? [] : choiceName(cap))), ...untested];
  const cellOf = (column: CapColumn): CapCell => {
    const payer = halves.find(({ cap }) => GIVEN_UP[cap] === column.name);
    const kept =
      column.name === 'choices'
        ? keptAvailability(claim, score, guarantees, halves, judgement)
        : keptProperty(claim, guarantees, column.name);
    if (payer !== undefined) {
      const whyAbsent = hasOpenFailure ? 'no price: a failure is open' : 'not measured';
      return { kept, givenUp: payer.price, whyAbsent, isInapplicable: false };
    }
    const instead =
      kept === undefined && column.name === 'linearizability' ? keptInstead(claim, guarantees) : undefined;
    return { kept, givenUp: undefined, ...(instead && { instead }), ...whyUnclaimed(claim, column) };
  };
  return {
    ...score,
    caveats: judgement.caveats,
    verdict,
    standing: qualify(verdict, notTested.length > 0),
    guarantees,
    notTested,
    choice: claim.cap && {
      cap: claim.cap,
      standing: standingTogether(halves.map(({ standing }) => standing)),
      measures: judgement.measures,
    },
    halves,
    operations: choicesOf(claim).map((operation) => summarizeOperation(operation, claim, guarantees, halves)),
    hasOpenFailure,
    strength: verdict === 'holds' ? judgement.strength : undefined,
    cells: Object.fromEntries(CAP_COLUMNS.map((column) => [column.name, cellOf(column)])) as ClaimSummary['cells'],
  };
}

/** The sentence that comes before the command. */
export function describeStrength({ runs, oneIn }: Strength): string {
  return oneIn === null
    ? `${countOf(runs, 'run')} can miss even a frequent bug`
    : `${countOf(runs, 'run')} find a bug that shows in 1 of ${countText(oneIn)} such runs, with 95 % confidence; a rarer one may remain`;
}

function qualify(kind: VerdictKind, hasGaps: boolean): Standing {
  return kind === 'holds' && hasGaps ? 'partly tested' : kind;
}

function standingTogether(standings: readonly (Standing | undefined)[]): Standing | undefined {
  return standings.every((one) => one === undefined)
    ? undefined
    : combinedStanding(standings.map((one) => one ?? 'vacuous'));
}

function summarizeOperation(
  operation: OperationChoice,
  claim: ClaimOutline,
  all: readonly GuaranteeSummary[],
  halves: readonly HalfSummary[],
): OperationSummary {
  const covering = claim.guarantees.filter((one) => operationsCoveredBy(one, claim).includes(operation.name));
  const half = halves.find(({ cap }) => cap === operation.cap);
  const ofAvailability = claim.guarantees.filter(
    ({ name, choice }) => choice && all.find((one) => one.name === name)?.scope.operations?.includes(operation.name),
  );
  const own = standingOf([...covering, ...ofAvailability], all);
  return {
    ...operation,
    standing: half === undefined ? own : standingTogether([own, half.standing]),
    keeps: describeStrongest(covering),
    isFresh: covering.some((one) => rulesOutStaleReads(one) && standingOf([one], all) === 'holds'),
  };
}

/** The summary of a single plan, which is the narrowest search. */
export function summarizeRuns(claim: HistoryClaim, runs: readonly ScoredRun[]): ClaimSummary {
  const score = scoreRuns(runs);
  return summarizeClaim(claim, score, judgeScore(claim, score, { isNarrowed: true }));
}

/** Such as `1 of 3 guarantees held`. */
export function describeHeld({ guarantees }: Pick<ClaimSummary, 'guarantees'>): string {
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
    ...notTested.filter((name) => halvesOf(claim).every((cap) => name !== choiceName(cap))),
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

/** The column that each choice gives up. */
const GIVEN_UP: Readonly<Record<CapChoice, CapColumn['name']>> = { CP: 'choices', AP: 'linearizability' };

function whyUnclaimed(
  { cap, doesNotApply }: ClaimOutline,
  { name }: CapColumn,
): Pick<CapCell, 'whyAbsent' | 'isInapplicable'> {
  // Reports before 1.5 stored too little of a claim.
  if (name === 'choices')
    return { whyAbsent: cap === undefined ? 'no CAP choice' : 'not recorded', isInapplicable: false };
  const reason = doesNotApply?.[name];
  return { whyAbsent: reason ?? 'not claimed', isInapplicable: reason !== undefined };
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

function keptInstead(claim: ClaimOutline, all: readonly GuaranteeSummary[]): Kept | undefined {
  const instances = claim.guarantees.filter(({ property }) => property?.name === 'consistency');
  if (instances.length === 0) return undefined;
  return { standing: standingOf(instances, all), scope: listText(instances.map(({ name }) => words(name))) };
}

function keptAvailability(
  claim: ClaimOutline,
  { profile }: Score,
  all: readonly GuaranteeSummary[],
  halves: readonly HalfSummary[],
  { halves: verdicts, choice }: Judgement,
): Kept | undefined {
  const checks = claim.guarantees.filter((one) => one.choice?.cap === 'AP');
  const half = halves.find(({ cap }) => cap === 'AP');
  if (half === undefined || checks.length === 0) return undefined;
  const own = standingOf(checks, all);
  const ofHalf = verdicts?.AP ?? choice;
  // Its checks can hold although the answers were only fallbacks, or came after the fault.
  const isDoubted = own === 'holds' && (ofHalf === 'vacuous' || ofHalf === 'unknown');
  const { observed, of } = half.servedAlone;
  // A region that is cut off from the others is a minority side, but the profile asks whether it has its own quorum.
  const { requests } = countsIn(profile, operationsChoosing(claim, 'AP'), 'cut-off');
  const stricter = requests < of ? `, ${countText(requests)} in a partition without a quorum` : '';
  return {
    standing: isDoubted ? combinedStanding([own, ofHalf]) : own,
    scope: half.scope,
    evidence: of === 0 ? undefined : `${partOf(observed, of, 'request')} answered on a minority side${stricter}`,
  };
}

/** The requests without which `checkChoice` calls AP untested. Those that outlasted the fault show nothing. */
function answeredAlone(claim: ClaimOutline, { availabilityCost: { outcomes = [] } }: Score): SampledShare {
  const operations = operationsChoosing(claim, 'AP');
  const alone = outcomes.filter(
    ({ f, situation, outcome }) => operations.includes(f) && situation === 'minority' && outcome !== 'outlasting',
  );
  return { observed: sumOfCounts(alone.filter(({ outcome }) => outcome !== 'unanswered')), of: sumOfCounts(alone) };
}

function isRefusal({ name }: { readonly name: string }): boolean {
  return name === 'minority-refuses';
}

/** The same requests as in the verdict on the choice, which leaves out those that need no quorum. */
function servedWithoutQuorum({ guarantees }: Score): SampledShare {
  const { refused = 0, minorityOperations = 0 } = guarantees.find(isRefusal)?.exercised ?? {};
  return { observed: minorityOperations - refused, of: minorityOperations };
}

function measurePrice(claim: ClaimOutline, score: Score, cap: CapChoice): Price | undefined {
  const name = priceOfChoice(claim, cap);
  if (name === undefined) return undefined;
  if (name === REFUSAL_PRICE.name) {
    const { observed: served, of } = servedWithoutQuorum(score);
    const situation = claim.guarantees.find(isRefusal)?.choice?.situation ?? 'on a minority side';
    const text = `${partOf(of - served, of, 'request')} ${situation} not served`;
    return { name, observed: of - served, of, text, note: noteOnRefusals(claim, score) };
  }
  // A trade-off counts the whole history. If that includes CP requests, only the profile can leave them out.
  if (countsIn(score.profile, operationsChoosing(claim, 'CP')).examined > 0) {
    const { stale, examined } = countsIn(score.profile, operationsChoosing(claim, 'AP'));
    const text = `${words(name)}: ${partOf(stale, examined, 'opportunity')}`;
    return { name, observed: stale, of: examined, text, note: 'not counting CP requests' };
  }
  const { observed = 0, of = 0 } = score.tradeoffs.find((one) => one.name === name) ?? {};
  return { name, observed, of, text: `${words(name)}: ${partOf(observed, of, 'opportunity')}` };
}

/** Explains the answers that the profile shows for clients that were cut off. */
function noteOnRefusals(claim: ClaimOutline, { profile, guarantees }: Score): string | undefined {
  const others = operationsChoosing(claim, undefined).filter((f) => countsIn(profile, [f], 'cut-off').answered > 0);
  const { leaseMargin, leaseMicros } = guarantees.find(isRefusal)?.parameters ?? {};
  const isLeased = ({ name, access, cap }: OperationChoice): boolean => {
    const { answered, fallbacks } = countsIn(profile, [name], 'cut-off');
    return cap === 'CP' && access === 'read' && answered > fallbacks && Boolean(leaseMargin || leaseMicros);
  };
  const leftOut = choicesOf(claim).some(isLeased) ? [...others, 'reads under a lease'] : others;
  const notes = leftOut.length === 0 ? [] : [`not counting ${listText(leftOut)}`];
  if (countsIn(profile, operationsChoosing(claim, 'CP'), 'cut-off').fallbacks > 0)
    notes.push('a fallback counts as not served');
  return notes.join('; ') || undefined;
}
