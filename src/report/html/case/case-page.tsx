import { Fragment, type VNode } from 'preact';
import { measureProgress, type Progress } from '../../../checkers/progress/measure-progress.ts';
import { progressNotes, progressTables } from '../../../checkers/progress/progress-text.ts';
import { withoutPrice } from '../../../definition/systems/designs.ts';
import { describeSync, type LostChanges, lostChangesOf } from '../../../history/lost-changes.ts';
import { millisText, printable, words } from '../../../history/text/plain-text.ts';
import { adviseOnFileSystem } from '../../../search/shrink/shrunk-from.ts';
import { Folded, ScrollTable, Section, TableHead } from '../document.tsx';
import { Exaggerations, exaggerationsOf } from '../exaggerations.tsx';
import { linearizationOf } from '../linearization/linearization.ts';
import { LinearizationSection } from '../linearization/linearization-section.tsx';
import { passingExcerpt, packSubject, type PageData } from '../page-data.ts';
import { Plots } from '../plots/plots.tsx';
import type { CheckedHistory, FailureCase, SystemFacts } from '../report-view.ts';
import { SequenceSection } from '../sequence/sequence-section.tsx';
import { chooseSteps } from '../sequence/choose-steps.ts';
import { statePanels } from '../states/panels.ts';
import { PanelsSection } from '../states/panels-section.tsx';
import { CaseFacts, FaultList, Verdicts } from './case-facts.tsx';
import { CaseHeader, CaseSummary, HistoryHeader, HistorySummary } from './case-header.tsx';
import { type CaseView, caseViewOf } from './case-view.ts';
import { priceWordingOf } from './choice-standing.ts';
import { CodeSection } from './code-section.tsx';
import { ExplainSection } from './explain-section.tsx';
import { ArgumentSection, OtherAnomalies } from './explanation.tsx';
import { ObservationsSection, OperationsSection } from './operations.tsx';
import { Timelines } from './timelines.tsx';
import { TrafficSection } from './traffic.tsx';

const MAX_ROWS = 30;

/** The content of the HTML report for a run or a history. */
export interface PageContent {
  readonly title: string;
  readonly body: VNode;
  /** For the page's script, if the page has a timeline. */
  readonly data?: PageData;
}

/** A system whose runs need another report than a timeline of operations. */
export interface HasOwnPage {
  /** Returns the body of a run's report, or undefined for the usual one. */
  pageOf?(view: CaseView, failure: FailureCase, isAlone: boolean): VNode | undefined;
}

/** The run report. If `isAlone`, it has no links to the campaign's other pages. */
export function caseContent(
  failure: FailureCase,
  system: (SystemFacts & HasOwnPage) | undefined,
  { isAlone = false }: { readonly isAlone?: boolean } = {},
): PageContent {
  const view = caseViewOf(failure, system);
  const { result } = failure;
  const what = view.witness === undefined ? 'run' : (priceWordingOf(view)?.title ?? words(view.witness.anomaly.kind));
  const who = [withoutPrice(result.system), ...(result.variant === null ? [] : [result.variant])].join(' ');
  const title = `${what} in ${who}, seed ${result.seed} · capcheck`;
  const body = system?.pageOf?.(view, failure, isAlone);
  if (body !== undefined) return { title, body };
  return pageOf(
    title,
    view,
    failure,
    <CaseHeader view={view} failure={failure} isAlone={isAlone} />,
    <CaseSummary view={view} failure={failure} isAlone={isAlone} />,
    view.isSimulated ? undefined : measureProgress(view.history, { operations: system?.claim.operations ?? {} }),
  );
}

/** The report for any checked history: the violation or, if there is none, how often each guarantee was exercised. */
export function historyContent(checked: CheckedHistory): PageContent {
  const view = caseViewOf(checked, undefined);
  const what = view.witness === undefined ? 'history' : `${words(view.witness.anomaly.kind)} in`;
  return pageOf(
    `${what} ${checked.name} · capcheck`,
    view,
    checked,
    <HistoryHeader checked={checked} view={view} />,
    <>
      <HistorySummary checked={checked} view={view} />
      {checked.assumed?.map(({ text }) => (
        <p key={text} class="quiet">
          Assumed: {text}.
        </p>
      ))}
      {view.witness === undefined && <Verdicts view={view} />}
    </>,
    checked.progress ?? measureProgress(checked.history, { operations: checked.claim?.operations ?? {} }),
  );
}

function pageOf(
  title: string,
  view: CaseView,
  checked: FailureCase | CheckedHistory,
  header: VNode,
  summary: VNode,
  progress?: Progress,
): PageContent {
  const excerpt = passingExcerpt(checked);
  const listed = excerpt === undefined ? view : caseViewOf(excerpt, undefined);
  const linearization = linearizationOf(view);
  const points = linearization?.points ?? [];
  // The details of a violation wait until the reader asks. A page without one has nothing else to show.
  const Details = view.witness === undefined ? Fragment : Folded;
  const sequence = checked.sequence ?? chooseSteps(view);
  const panels = sequence && statePanels(view, sequence);
  const states = panels && <PanelsSection of={panels} sequence={sequence} />;
  // Where the diagram shows the servers, the checker's view of the clients is a detail.
  const isTraced = sequence !== undefined && sequence.messages > 0;
  const proof = (
    <>
      <ArgumentSection view={view} />
      {linearization?.violation !== undefined && (
        <LinearizationSection view={view} violation={linearization.violation} />
      )}
      <Timelines view={listed} points={points} total={view.history.invocations.length} />
    </>
  );
  // The only verdict of such a page is that the price was paid.
  const isPrice = priceWordingOf(view) !== undefined;
  const body = (
    <main id="content" class={isPrice ? 'price' : undefined}>
      {header}
      {panels?.isViolation === true && states}
      {sequence !== undefined && <SequenceSection view={view} sequence={sequence} />}
      {panels?.isViolation === false && states}
      {summary}
      <LostChangesSection view={view} />
      <CodeSection view={view} />
      {!isTraced && proof}
      <div class="details">
        <Details>
          {isTraced && proof}
          <TrafficSection view={view} />
          <OtherAnomalies view={view} />
          <ExplainSection view={view} />
          <Plots view={view} />
          <OperationsSection view={listed} />
          <FaultList view={view} />
          {progress !== undefined && <ProgressSection progress={progress} />}
          <ObservationsSection view={view} />
          {!isPrice && (view.failure !== undefined || view.witness !== undefined) && <Verdicts view={view} />}
          <Exaggerations rows={exaggerationsOf(view.system, view.failure?.run.plan)} />
          <CaseFacts view={view} />
        </Details>
      </div>
    </main>
  );
  const subject = {
    checked: excerpt ?? { ...checked, sequence },
    isExcerpt: excerpt !== undefined,
    system: view.system,
    points,
  };
  return { title, body, data: packSubject(subject) };
}

/** Lists the file changes discarded by power losses and failed syncs, and the syncs that would have saved them. */
function LostChangesSection({ view }: { readonly view: CaseView }): VNode | null {
  const shrunk = view.failure?.shrunk;
  const decisive = new Set(shrunk?.decisive);
  const all = lostChangesOf(view.history).toSorted((a, b) => Number(decisive.has(b.id)) - Number(decisive.has(a.id)));
  if (all.length === 0) return null;
  const omitted = all.length > MAX_ROWS ? `: the first ${MAX_ROWS} of ${all.length}; see the history for the rest` : '';
  return (
    <Section id="lost-writes" title="Lost writes">
      {decisive.size > 0 && <p>The failure disappears if any change marked as decisive survives.</p>}
      {adviseOnFileSystem(shrunk).map((advice) => (
        <p key={advice}>{advice}</p>
      ))}
      <ScrollTable caption={`File changes that were not durable${omitted}`}>
        <TableHead titles={['time (ms)', 'host', 'file or folder', 'lost', 'why']} />
        <tbody>
          {all.slice(0, MAX_ROWS).map((lost, i) => (
            <tr key={i}>
              <td class="number">{millisText(lost.nanos)}</td>
              <td>{lost.host}</td>
              <td>
                <code>{printable(lost.path)}</code>
              </td>
              <td>
                <Changes lost={lost} isDecisive={decisive.has(lost.id)} />
              </td>
              <td>{describeSync(lost)}</td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </Section>
  );
}

function Changes({ lost, isDecisive }: { readonly lost: LostChanges; readonly isDecisive: boolean }): VNode {
  const [first, ...others] = lost.changes.map((change) => printable(change));
  const unlisted = lost.count - lost.changes.length;
  return (
    <>
      {isDecisive ? <strong>decisive: {first}</strong> : first}
      {[...others, ...(unlisted > 0 ? [`${unlisted} more`] : [])].map((text) => `; ${text}`)}
    </>
  );
}

/** The outcomes of each kind of operation, and the recovery from each fault. */
function ProgressSection({ progress }: { readonly progress: Progress }): VNode | null {
  if (progress.operations.length === 0) return null;
  return (
    <Section id="progress" title="Progress">
      {progressNotes(progress).map((note) => (
        <p key={note}>Note: {note}.</p>
      ))}
      {progressTables(progress).map(({ caption, rows: [header = [], ...rows] }) => (
        <ScrollTable key={caption} caption={caption}>
          <TableHead titles={header} />
          <tbody>
            {rows.map(([name, ...cells]) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                {cells.map((cell, column) => (
                  <td key={header[column + 1]}>{cell}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </ScrollTable>
      ))}
    </Section>
  );
}
