import type { VNode } from 'preact';
import { asSentence, countOf, words } from '../../../history/text/plain-text.ts';
import { caseCommand } from '../../../report/command-line.ts';
import { CaseFacts, Verdicts } from '../../../report/html/case/case-facts.tsx';
import { Breadcrumb, headlineOf, Notes } from '../../../report/html/case/case-header.tsx';
import type { HasOwnPage } from '../../../report/html/case/case-page.tsx';
import type { CaseView } from '../../../report/html/case/case-view.ts';
import { ScrollTable } from '../../../report/html/document.tsx';
import type { FailureCase } from '../../../report/html/report-view.ts';
import { causeFile } from '../../../search/cases/saved-run.ts';
import type { TestAnalysis } from '../checker/analysis.ts';
import { ANOMALIES, FIXES } from '../checker/anomalies.ts';
import { analysisOf } from '../checker/atomicity.ts';
import { entriesToAccept } from '../checker/baseline.ts';
import { coveredBy } from '../checker/combinations.ts';
import { adviceOn, anomaliesOf, findingHeadline, keyFactsOf, otherExperiments } from '../checker/describe.ts';
import { operationsOf } from '../checker/experiment.ts';
import type { Trial } from '../checker/trial.ts';
import { CallsTable } from './calls-table.tsx';
import { findingAsMarkdown } from './markdown.ts';
import { RowsTable } from './rows-table.tsx';

interface Props {
  readonly view: CaseView;
  readonly failure: FailureCase;
  readonly analysis: TestAnalysis;
}

/** The `pageOf` of an atomicity test. */
export const experimentsPageOf: HasOwnPage['pageOf'] = (view, failure, isAlone) => {
  // The redacted trials would show other findings than the verdict.
  if (failure.run.realVerdicts !== undefined) return undefined;
  const analysis = analysisOf(view.system?.claim.guarantees ?? [], view.history);
  // If an atomicity run failed without any findings, a server must have died, so use the ordinary failure report.
  if (analysis === undefined || (analysis.causes.length === 0 && view.witness !== undefined)) return undefined;
  return <ExperimentsPage view={view} failure={failure} analysis={analysis} isAlone={isAlone} />;
};

/** The run report for an atomicity test: each cause with its outcome and calls, then everything that was tested. */
function ExperimentsPage({ isAlone, ...props }: Props & { readonly isAlone: boolean }): VNode {
  const { view, failure, analysis } = props;
  const { result } = failure;
  const anomalies = anomaliesOf(analysis);
  return (
    <main id="content">
      <header>
        {!isAlone && <Breadcrumb result={result} />}
        <p class="overline">
          {result.system} · atomicity {result.claimResult.verdict}
        </p>
        <h1 class="sentence">
          {anomalies.length > 1 ? `Requests are not atomic in ${anomalies.length} places.` : headlineOf(view)}
        </h1>
        {anomalies.length > 1 && (
          <ol>
            {analysis.causes.map(([finding], i) => (
              <li key={i}>
                <b>{finding!.severity}</b> <a href={`#cause-${i + 1}`}>{findingHeadline(finding!)}</a>
              </li>
            ))}
          </ol>
        )}
      </header>
      {anomalies.map(({ cause }, position) => (
        <Cause key={cause} {...props} title={cause!} position={position} />
      ))}
      <section aria-labelledby="experiments">
        <h2 id="experiments">All experiments</h2>
        <ExperimentMatrix analysis={analysis} />
        <Notes view={view} claimResult={result.claimResult} />
      </section>
      {view.guarantees.length > 1 && <Verdicts view={view} />}
      <CaseFacts view={view} />
    </main>
  );
}

function Cause({
  view,
  failure,
  analysis,
  title,
  position,
}: Props & { readonly title: string; readonly position: number }): VNode {
  const findings = analysis.causes[position]!;
  const finding = findings[0]!;
  const { diagnosis, repeats, attempts } = finding;
  const { kind } = diagnosis;
  const others = otherExperiments(findings);
  // Don't import `node:util` statically. The playground bundles this file for the browser, though it never calls this
  // function.
  const { inspect } = process.getBuiltinModule('node:util');
  const entries = entriesToAccept(findings).map(
    (entry) => `${inspect(entry, { breakLength: Infinity, compact: true })},`,
  );
  const id = `cause-${position + 1}`;
  return (
    <section aria-labelledby={id}>
      <h2 id={id}>
        {position + 1}. {title}
      </h2>
      {keyFactsOf(finding).map((fact) => (
        <p key={fact} class="key-fact">
          {fact}
        </p>
      ))}
      <p class="standing bug">
        {kind !== 'not-atomic' && <strong>{asSentence(words(kind))} </strong>}
        {ANOMALIES[kind]}
        {kind in FIXES && (
          <>
            <br />
            <strong>Usual fix.</strong> {FIXES[kind]}
          </>
        )}
      </p>
      <RowsTable finding={finding} />
      <CallsTable finding={finding} />
      <p class="quiet">
        It happened in {repeats} of {countOf(attempts, 'trial')} of this experiment
        {others.length > 0 && `, and also in ${others.join(', ')}`}. {adviceOn(finding).join(' ')}
      </p>
      <Snippet title="As Markdown, for a bug report" text={findingAsMarkdown(finding)} />
      <Snippet
        title='If this is harmless, add these entries to "accept" (or run with --update-baseline)'
        text={entries.join('\n')}
      />
      <p class="reproduce">
        <span>Reproduce:</span>{' '}
        <code>
          {failure.command ??
            caseCommand(
              view.system ?? {},
              'replay',
              'experiments' in failure.run.plan ? failure.caseFile : causeFile(failure.caseFile, position),
            )}
        </code>
      </p>
    </section>
  );
}

function Snippet({ title, text }: { readonly title: string; readonly text: string }): VNode {
  return (
    <details class="snippet">
      <summary>{title}</summary>
      <p class="reproduce">
        <code>{text}</code>
      </p>
    </details>
  );
}

/** The number of trials of each pair and of each interrupted operation, with links to the causes that they show. */
function ExperimentMatrix({ analysis: { copies, compared, causes } }: { readonly analysis: TestAnalysis }): VNode {
  const names = copies[0]!.scope.operations;
  const isTested = coveredBy(copies.flatMap(({ scope, limits }) => (limits === undefined ? [] : [scope])));
  const trials = Map.groupBy(compared, ({ trial }) => operationsOf(trial.experiment).join());
  const cellOf = (...operations: readonly string[]): VNode => {
    const isOwn = ({ trial }: { readonly trial: Trial }): boolean =>
      operationsOf(trial.experiment).join() === operations.toSorted().join();
    const numbers = causes.flatMap((findings, i) => (findings.some(isOwn) ? [i + 1] : []));
    const count = trials.get(operations.toSorted().join())?.length ?? 0;
    return (
      <td key={operations.join()} class={numbers.length > 0 ? 'heat-2' : count > 0 ? 'heat-0' : 'heat-none'}>
        {count > 0 ? count : isTested(operations) ? '–' : 'not tested'}
        {numbers.map((number) => (
          <a key={number} href={`#cause-${number}`}>
            cause {number}
          </a>
        ))}
      </td>
    );
  };
  return (
    <ScrollTable
      caption="The number of trials, including those with jobs. Schedules that cannot change the outcome are skipped."
      class="heat matrix"
    >
      <thead>
        <tr>
          {['operation', 'interrupted', ...names].map((name, i) => (
            <th key={i} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {names.map((name, i) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {cellOf(name)}
            {names.map((other, j) => (j <= i ? cellOf(name, other) : <td key={other} />))}
          </tr>
        ))}
      </tbody>
    </ScrollTable>
  );
}
