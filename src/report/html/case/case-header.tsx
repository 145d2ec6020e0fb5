import type { VNode } from 'preact';
import { type ClaimResult, describeSkipped } from '../../../checkers/core/claims/claim-result.ts';
import { describeHalves } from '../../../checkers/core/claims/halves.ts';
import { choiceName } from '../../../checkers/core/claims/judge.ts';
import { type ClaimSummary, summarizeRuns } from '../../../checkers/core/claims/summary.ts';
import { shownKind } from '../../../checkers/core/implicit-guarantees.ts';
import { combinedVerdict } from '../../../checkers/core/verdict.ts';
import { withoutPrice } from '../../../definition/systems/designs.ts';
import { sourceLabel } from '../../../history/text/part.ts';
import { asSentence, countOf, durationText, listText, printable, words } from '../../../history/text/plain-text.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { faultsName } from '../../../search/plans/setting.ts';
import { caseCommand } from '../../command-line.ts';
import { CapMark, Terms, VerdictMark } from '../document.tsx';
import { NeededExaggerations } from '../exaggerations.tsx';
import { describeClientView, describeDeadServers } from '../faults.ts';
import { systemPageName } from '../page-names.ts';
import { type CheckedHistory, type FailureCase, isPrice, isViolated, type SystemFacts } from '../report-view.ts';
import { Conclusion } from '../sequence/sequence-section.tsx';
import type { CaseView } from './case-view.ts';
import { priceWordingOf, standingOfSettings } from './choice-standing.ts';
import { CitedSentence } from './cited-sentence.tsx';
import { Where } from './code-section.tsx';
import { failureHeadline, violationSentence } from './headline.ts';

/** A headline with more characters is set in smaller type, to leave the first screen to the diagram. */
const LONG_HEADLINE = 150;

interface CaseHeaderProps {
  readonly view: CaseView;
  readonly failure: FailureCase;
  readonly isAlone: boolean;
}

/** The headline and the witness. */
export function CaseHeader({ view, failure, isAlone }: CaseHeaderProps): VNode {
  const { witness, system } = view;
  const { result } = failure;
  const happened = witness ? failureHeadline(failure, system) : headlineOf(view);
  const price = priceWordingOf(view);
  const headline = price?.headline ?? happened;
  return (
    <header class={headline.length > LONG_HEADLINE ? 'headline long' : 'headline'}>
      {!isAlone && <Breadcrumb result={result} />}
      <p class="overline">
        {withoutPrice(result.system)}
        {result.variant !== null && <> · {result.variant}</>}
        {witness !== undefined && <> · {price?.title ?? `${words(witness.guarantee)} violated`}</>}
      </p>
      <h1 class="sentence">{headline}</h1>
      {price !== undefined && (
        <p class="standing">
          <strong>This is not a bug.</strong> {price.explanation}
        </p>
      )}
      <WitnessSentence view={view} opening={price && happened} />
      <Where view={view} />
    </header>
  );
}

interface WitnessProps {
  readonly view: CaseView;
  /** What happened, if the headline doesn't say it. */
  readonly opening?: string | undefined;
}

function WitnessSentence({ view, opening }: WitnessProps): VNode | null {
  if (view.witness === undefined) return null;
  return (
    <p class="witness">
      {opening !== undefined && <b>{opening} </b>}
      <CitedSentence view={view} parts={view.witness.anomaly.parts} />
    </p>
  );
}

/** The classification of the failure (bug or expected), its facts, and the command that reproduces it. */
export function CaseSummary({ view, failure, isAlone }: CaseHeaderProps): VNode {
  const { witness, system } = view;
  const { result } = failure;
  const standing = standingOf(result, system, view.faults.length > 0);
  const name = withoutPrice(result.system);
  const price = priceWordingOf(view);
  const violation = price === undefined ? witness : undefined;
  const isJudged = witness
    ? price === undefined
    : (judgedRun(view)?.standing ?? result.claimResult.verdict) === 'holds';
  return (
    <>
      <div class="opening">
        <div>
          {!isPrice(result) && <Conclusion view={view} />}
          {price !== undefined && (
            <p>
              This run was checked only for its price, and not for what {name} claims in return.{' '}
              {!isAlone && <a href={systemPageName(name)}>See its verdicts, and how often it pays.</a>}
            </p>
          )}
          {isJudged && (
            <p class={`standing ${standing.kind}`}>
              <strong>{standing.title}.</strong> {standing.text}
            </p>
          )}
          <Notes view={view} claimResult={result.claimResult} />
          <NeededExaggerations failure={failure} system={system} />
        </div>
        <dl class="card">
          <dt>System</dt>
          <dd>
            {name} <CapMark system={system} />
          </dd>
          {price !== undefined && <dt>Price</dt>}
          {price !== undefined && <dd>{price.paid}</dd>}
          {violation !== undefined && (
            <>
              <dt>Guarantee</dt>
              <dd>
                {words(violation.guarantee)}{' '}
                <Terms of={view.guarantees.find((one) => one.name === violation.guarantee)} />
              </dd>
              <dt>Anomaly</dt>
              <dd>{shownKind(violation.guarantee, violation.anomaly.kind)}</dd>
            </>
          )}
          {witness?.anomaly.source !== undefined && <dt>{sourceLabel(witness.anomaly.kind)}</dt>}
          {witness?.anomaly.source !== undefined && <dd>{witness.anomaly.source}</dd>}
          <dt>Faults</dt>
          <dd>
            {faultsName(result)}
            {failure.shrunk !== undefined && failure.shrunk.before.faults > 0 && (
              <span class="quiet">, shrunk to {failure.run.plan.faults.length}</span>
            )}
          </dd>
          <dt>Seed</dt>
          <dd>
            {result.seed}
            {failure.isStored && <span class="quiet">, a stored example</span>}
          </dd>
          {failure.codeVersion !== undefined && <dt>Code</dt>}
          {failure.codeVersion !== undefined && <dd class="code-version">{failure.codeVersion}</dd>}
        </dl>
      </div>
      <p class="reproduce">
        <span>Reproduce:</span>{' '}
        <code>{failure.command ?? caseCommand(view.system ?? {}, 'replay', failure.caseFile)}</code>
      </p>
    </>
  );
}

export function Breadcrumb({ result: { system, seed } }: { readonly result: RunResult }): VNode {
  return (
    <nav aria-label="Breadcrumb">
      <a href="index.html">Report</a> / <a href={systemPageName(system)}>{withoutPrice(system)}</a> / seed {seed}
    </nav>
  );
}

export function Notes({
  view,
  claimResult,
}: {
  readonly view: CaseView;
  readonly claimResult: ClaimResult;
}): VNode | null {
  const skipped = view.isSimulated ? [] : describeSkipped(claimResult.skippedFaults);
  const notes = [
    ...describeDeadServers(view.history),
    ...(judgedRun(view)?.caveats ?? claimResult.caveats ?? []),
    ...skipped,
    ...describeClientView(claimResult),
  ];
  if (notes.length === 0) return null;
  return (
    <ul class="notes quiet">
      {notes.map((note) => (
        <li key={note}>{note.split('\n').map(printable).join('\n')}</li>
      ))}
    </ul>
  );
}

/** The classification of a failure: a bug, or expected. */
interface Standing {
  readonly kind: 'held' | 'bug' | 'injected' | 'outside-fault-model';
  readonly title: string;
  readonly text: string;
}

/** A failure of the correct system within its fault model is a bug; all others are expected. */
function standingOf(result: RunResult, system: SystemFacts | undefined, hasFaults: boolean): Standing {
  if (result.outsideFaultModel !== null) return outsideFaultStanding(result, system);
  const { variant } = result;
  const chosen = variant === null && isViolated(result) ? standingOfSettings(result) : undefined;
  if (chosen !== undefined) return { kind: 'injected', ...chosen };
  if (variant === null && !isViolated(result))
    return {
      kind: 'held',
      title: 'Within the fault model',
      text: `${result.system} claims to tolerate every fault in this run, and it did.`,
    };
  if (variant === null && system?.expectedVerdict === 'violated')
    return { kind: 'injected', title: 'Expected violation', text: `The test ${result.system} expects a violation.` };
  if (variant === null)
    return {
      kind: 'bug',
      title: 'Within the fault model',
      text: `${hasFaults ? `${result.system} claims to tolerate every fault in this run` : 'This run has no fault'}, so this is a bug.`,
    };
  const known = system?.variants.find(({ name }) => name === variant);
  return {
    kind: 'injected',
    title: 'Injected bug',
    text: `${known?.bug ?? `The variant ${variant} has an injected bug.`} The correct ${result.system} does not have this bug.`,
  };
}

function outsideFaultStanding(
  { system: name, outsideFaultModel }: RunResult,
  system: SystemFacts | undefined,
): Standing {
  const step = system?.claim.outsideFaultModel.find((known) => known.name === outsideFaultModel);
  const what = step === undefined ? `Fault: ${outsideFaultModel}.` : asSentence(step.description);
  return {
    kind: 'outside-fault-model',
    title: 'Outside the fault model',
    text: `${what} ${name} does not claim to tolerate this, so the violation is expected.`,
  };
}

interface HeaderProps {
  readonly checked: CheckedHistory;
  readonly view: CaseView;
}

/** The verdict on a history, and its witness. */
export function HistoryHeader({ checked, view }: HeaderProps): VNode {
  return (
    <header class="headline">
      <p class="overline">{checked.name}</p>
      <h1 class="sentence">{headlineOf(view)}</h1>
      <WitnessSentence view={view} />
    </header>
  );
}

/** The size of a history, and the command that checks it again. */
export function HistorySummary({ checked, view }: HeaderProps): VNode {
  const { history, faults } = view;
  const outcomes = (['ok', 'fail', 'info'] as const).flatMap((outcome) => {
    const count = history.invocations.filter((invocation) => invocation.outcome === outcome).length;
    return count === 0 ? [] : [`${count} ${outcome}`];
  });
  return (
    <>
      <div class="opening">
        <div>
          <Conclusion view={view} />
        </div>
        <dl class="card">
          <dt>Verdict</dt>
          <dd>
            <VerdictMark verdict={checked.verdict ?? combinedVerdict(view.guarantees)} />
          </dd>
          <dt>Operations</dt>
          <dd>
            {history.invocations.length}
            {outcomes.length > 0 && <span class="quiet"> ({outcomes.join(', ')})</span>}
          </dd>
          {faults.length > 0 && <dt>Faults</dt>}
          {faults.length > 0 && <dd>{faults.length}</dd>}
          {view.isTimed && <dt>Duration</dt>}
          {view.isTimed && <dd>{durationText(Math.round(view.endNanos / 1000))}</dd>}
        </dl>
      </div>
      {checked.command !== undefined && (
        <p class="reproduce">
          <span>Check again:</span> <code>{checked.command}</code>
        </p>
      )}
    </>
  );
}

/** The verdict that `replay` gives a run without a violation. It includes the CAP choice. */
function judgedRun({ failure, system, witness }: CaseView): ClaimSummary | undefined {
  if (failure === undefined || system === undefined || witness !== undefined) return undefined;
  return summarizeRuns(system.claim, [failure.result]);
}

/** The violation or, without one, the guarantees that hold and those that are undecided. */
export function headlineOf(view: CaseView): string {
  const { witness, claim, guarantees, history } = view;
  if (witness !== undefined) return violationSentence(witness, claim);
  const operations = countOf(history.invocations.length, 'operation');
  const [open] = guarantees.flatMap(({ name, verdict }) =>
    verdict.verdict === 'unknown' ? [`Could not decide whether ${words(name)} holds: ${verdict.reason}`] : [],
  );
  if (open !== undefined) return asSentence(open);
  const holding = guarantees.filter(({ verdict }) => verdict.verdict === 'holds').map(({ name }) => words(name));
  const [first] = guarantees;
  if (holding.length === 0)
    return asSentence(
      first !== undefined && guarantees.length === 1 && 'reason' in first.verdict
        ? `These ${operations} do not exercise ${words(first.name)}: ${first.verdict.reason}`
        : `These ${operations} do not exercise any of the guarantees`,
    );
  const { verdict, notTested = [] } = judgedRun(view) ?? {};
  const choice = choiceName(view.system && describeHalves(view.system.claim));
  if (verdict === 'unknown') return `No violation in ${operations}, but they leave ${choice} undecided.`;
  if (verdict === 'vacuous' || notTested.length > 0)
    return `No violation in ${operations}, but they do not test ${listText(notTested.map(words)) || choice}.`;
  if (holding.length <= MAX_NAMED)
    return `No violation in ${operations}: ${listText(holding)} ${holding.length === 1 ? 'holds' : 'hold'}.`;
  if (holding.length === guarantees.length)
    return `No violation in ${operations}: all ${holding.length} guarantees hold.`;
  return `No violation in ${operations}: ${holding.length} of ${countOf(guarantees.length, 'guarantee')} hold; the others were not exercised.`;
}

const MAX_NAMED = 3;
