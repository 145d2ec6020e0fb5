import type { VNode } from 'preact';
import { findGuarantee } from '../../../checkers/core/claims/history-claim.ts';
import { propertyOf } from '../../../checkers/core/claims/properties.ts';
import { countOf, countText, partOf, words } from '../../../history/text/plain-text.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { replayCommandOf } from '../../reporters/text/reproduce.ts';
import { OtherCodeMark, ScrollTable, TableHead } from '../document.tsx';
import { type CaseLink, isViolated, type ReportView, type OverviewRow, type SystemFacts } from '../report-view.ts';

/** A variant or a fault outside the fault model, which must violate a guarantee. */
export interface Expected {
  readonly system: string;
  readonly name: string;
  readonly facts: SystemFacts | undefined;
  readonly what: string;
  readonly guarantee: string;
  readonly results: readonly RunResult[];
  readonly cases: readonly CaseLink[];
  readonly row: OverviewRow | undefined;
}

/** The variants of all systems in the report. */
export function expectedVariants(view: ReportView): readonly Expected[] {
  return view.names.flatMap((system) =>
    (view.factsOf(system)?.variants ?? []).map(({ name, bug, guarantee }) =>
      withRuns(view, { system, name, what: bug, guarantee }, (one) => one.variant === name),
    ),
  );
}

/** The faults outside the fault model, for all systems in the report. */
export function expectedOutsideFault(view: ReportView): readonly Expected[] {
  return view.names.flatMap((system) =>
    (view.factsOf(system)?.claim.outsideFaultModel ?? []).map(({ name, description, breaks }) =>
      withRuns(
        view,
        { system, name, what: description, guarantee: breaks },
        (one) => one.variant === null && one.outsideFaultModel === name,
      ),
    ),
  );
}

function withRuns(
  view: ReportView,
  expected: Pick<Expected, 'system' | 'name' | 'what' | 'guarantee'>,
  matches: (one: RunResult | OverviewRow) => boolean,
): Expected {
  const isOf = (one: RunResult | OverviewRow): boolean => one.system === expected.system && matches(one);
  const cases = view.cases.filter(({ result, status }) => isOf(result) && status !== 'fixed');
  const row = view.measured.rows?.find(isOf);
  return { ...expected, facts: view.factsOf(expected.system), results: view.results.filter(isOf), cases, row };
}

interface ExpectedTableProps {
  readonly caption: string;
  readonly kind: string;
  readonly rows: readonly Expected[];
}

/** A table of variants or faults outside the fault model, with the runs that violated the expected guarantee. */
export function ExpectedTable({ caption, kind, rows }: ExpectedTableProps): VNode {
  return (
    <ScrollTable caption={caption} class="stacked">
      <TableHead titles={['system', kind, 'expected violation', 'caught', 'anomaly']} />
      <tbody>
        {rows.map(({ system, name, facts, what, guarantee, results, cases, row }) => (
          <tr
            key={`${system} ${name}`}
            data-filter={`${guarantee} ${propertyOf(findGuarantee(guarantee, facts?.claim))?.title ?? ''}`}
          >
            <th scope="row">
              {system} <OtherCodeMark row={row} />
            </th>
            <td>
              <b>{name}</b> <span class="quiet">{what}</span>
            </td>
            <td data-label="expected violation">{words(guarantee)}</td>
            <td data-label="caught">
              <CaughtText results={results} cases={cases} guarantee={guarantee} />
            </td>
            <td>
              {cases.length > 0 ? (
                <CaseLinks cases={cases} />
              ) : (
                <FirstCaught run={results.find((result) => violates(result, guarantee))} facts={facts} />
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </ScrollTable>
  );
}

const MAX_LINKS = 12;

/** Links to failure reports. The first link shows the failure's headline, and the rest show their seeds. */
function CaseLinks({ cases }: Pick<Expected, 'cases'>): VNode {
  return (
    <ul class="cases">
      {cases.slice(0, MAX_LINKS).map(({ result, headline, page, isLatest }, i) => (
        <li key={page}>
          {isLatest === true && <b>latest run: </b>}
          <a href={page}>{i === 0 && isViolated(result) ? headline : `seed ${result.seed}`}</a>
        </li>
      ))}
      {cases.length > MAX_LINKS && <li class="quiet">{countOf(cases.length - MAX_LINKS, 'more report')}</li>}
    </ul>
  );
}

/** For a run without a failure report, shows the command that writes one. */
function FirstCaught({ run, facts }: Pick<Expected, 'facts'> & { readonly run: RunResult | undefined }): VNode | null {
  return run === undefined ? null : <code>{replayCommandOf(facts, run)}</code>;
}

function CaughtText({ results, cases, guarantee }: Pick<Expected, 'results' | 'cases' | 'guarantee'>): VNode {
  const runs = results.length;
  const caught = results.filter((result) => violates(result, guarantee)).length;
  const caughtOtherwise = results.filter(isViolated).length - caught;
  if (runs === 1 && cases.some(({ isStored, result }) => isStored && result.digest === results[0]!.digest))
    return <span class="measure">in a stored example</span>;
  if (caught === 0 && cases.some(({ result }) => violates(result, guarantee)))
    return <span class="measure">in the saved case</span>;
  if (runs === 0) return <span class="quiet">not run</span>;
  return (
    <>
      {caught === 0 ? (
        <strong class="bad">not caught in {countOf(runs, 'run')}</strong>
      ) : (
        <span class="measure">{runs > 1 ? `in ${partOf(caught, runs, 'run')}` : 'yes'}</span>
      )}
      {caughtOtherwise > 0 && <span class="quiet">, {countText(caughtOtherwise)} violated only other guarantees</span>}
    </>
  );
}

function violates({ claimResult }: RunResult, guarantee: string): boolean {
  return claimResult.guarantees.some(({ name, verdict }) => name === guarantee && verdict.verdict === 'violated');
}
