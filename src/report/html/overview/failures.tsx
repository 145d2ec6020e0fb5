import type { VNode } from 'preact';
import { clipped, countOf, words } from '../../../history/text/plain-text.ts';
import type { ReportedError } from '../../../search/campaign/summary.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { caseCommand } from '../../command-line.ts';
import { witnessOf } from '../case/case-view.ts';
import { OtherCodeMark, Section } from '../document.tsx';
import { type CaseLink, correctRow, isBug, isViolated, type ReportView, VERDICT_OF_STATUS } from '../report-view.ts';

const SHOWN = 4;
const MESSAGE_LENGTH = 200;

/**
 * Failures of correct systems within their fault models, by system and guarantee. Expected failures have their own
 * tables.
 */
export function FailureList({ view }: { readonly view: ReportView }): VNode | null {
  const groups = failureGroups(view);
  // Such as an incident that the system survives.
  const clean = view.cases.filter(({ result }) => isBug(result) && !isViolated(result));
  const errors = errorsIn(view);
  if (!hasFailureList(view)) return null;
  return (
    <Section id="failures" title="Failures within the fault model">
      {groups.length + errors.length === 0 && <p>None.</p>}
      {errors.length > 0 && <Errors errors={errors} />}
      {groups.map((group) => (
        <GroupOfFailures key={group.title} view={view} group={group} />
      ))}
      {clean.length > 0 && (
        <p>
          Saved runs without a violation:{' '}
          {clean.map(({ result, page }, i) => (
            <span key={page}>
              {i > 0 && ', '}
              <a href={page}>
                {result.system}, seed {result.seed}, {result.preset}
              </a>
            </span>
          ))}
          .
        </p>
      )}
    </Section>
  );
}

/** What the latest search found, since the tables that list it may be below the first screen. */
export function LatestFailures({ view }: { readonly view: ReportView }): VNode | null {
  const latest = view.cases.filter(({ isLatest, status }) => isLatest === true && status !== 'fixed');
  if (latest.length === 0) return null;
  return (
    <ul class="cases" id="latest">
      {latest.slice(0, SHOWN).map(({ result: { system, variant, outsideFaultModel }, page, headline }) => (
        <li key={page}>
          <b>Latest run, {[system, variant ?? outsideFaultModel ?? []].flat().join(' / ')}:</b>{' '}
          <a href={page}>{headline}</a>
        </li>
      ))}
      {latest.length > SHOWN && <li class="quiet">{countOf(latest.length - SHOWN, 'more failure')} below</li>}
    </ul>
  );
}

/** Whether there is any run of a correct system within its fault model. */
export function hasFailureList(view: ReportView): boolean {
  return view.groups.correct.length + errorsIn(view).length > 0 || view.cases.some(({ result }) => isBug(result));
}

function errorsIn({ names, measured: { rows = [] } }: ReportView): readonly ReportedError[] {
  return rows.filter(({ system }) => names.includes(system)).flatMap(({ errors = [] }) => errors);
}

function Errors({ errors }: { readonly errors: readonly ReportedError[] }): VNode {
  return (
    <div class="failures bug">
      <h3>
        Errors <span class="quiet">{countOf(errors.length, 'run')} without a verdict</span>
      </h3>
      <ul class="cases">
        {errors.slice(0, SHOWN).map(({ request: { system, seed, preset }, message, reproduce }) => (
          <li key={reproduce}>
            {system}, seed {seed}, {preset}:{' '}
            <span class="quiet">{clipped(message.split('\n')[0]!, MESSAGE_LENGTH)}</span> <code>{reproduce}</code>
          </li>
        ))}
      </ul>
    </div>
  );
}

function GroupOfFailures({ view, group }: { readonly view: ReportView; readonly group: FailureGroup }): VNode {
  const { title, runs, links } = group;
  const rest = links.slice(SHOWN);
  return (
    <div class={runs === 0 ? 'failures' : 'failures bug'}>
      <h3>
        {title} {runs > 0 && <span class="quiet">{countOf(runs, 'run')}</span>}
      </h3>
      <CaseLinks view={view} links={links.slice(0, SHOWN)} />
      {rest.length > 0 && (
        <details>
          <summary>{countOf(rest.length, 'more report')}</summary>
          <CaseLinks view={view} links={rest} />
        </details>
      )}
      {runs > links.length && <p class="quiet">{countOf(runs - links.length, 'more failing run')} without a report.</p>}
    </div>
  );
}

function CaseLinks({ view, links }: { readonly view: ReportView; readonly links: readonly CaseLink[] }): VNode {
  return (
    <ul class="cases">
      {links.map(({ result, page, status, headline, witness, caseFile, isOtherCode }) => (
        <li key={page}>
          {status && <b class={`verdict ${VERDICT_OF_STATUS[status]}`}>{status}: </b>}
          <a href={page}>
            seed {result.seed}, {result.preset}
          </a>{' '}
          {status !== 'fixed' && isOtherCode === true && <OtherCodeMark row={correctRow(view, result.system)} />}
          {headline} <span class="quiet">{clipped(witness, MESSAGE_LENGTH)}</span>{' '}
          {(status === 'not seen again' || page.endsWith('.json')) && (
            <code>{caseCommand(view.factsOf(result.system) ?? {}, 'replay', caseFile)}</code>
          )}
        </li>
      ))}
    </ul>
  );
}

/** Runs of a correct system within its fault model that violate the same guarantee: a bug. */
interface FailureGroup {
  readonly title: string;
  /** Number of failing runs, with or without a page. */
  readonly runs: number;
  readonly links: readonly CaseLink[];
}

/** Groups the failures of correct systems within their fault models by system and guarantee. */
function failureGroups(view: ReportView): readonly FailureGroup[] {
  const title = (result: RunResult): string =>
    `${result.system}: ${words(witnessOf({ result }, view.factsOf(result.system))?.guarantee ?? 'nothing')}`;
  const links = Map.groupBy(
    view.cases.filter(({ result }) => isBug(result) && isViolated(result)),
    ({ result }) => title(result),
  );
  const failing = Map.groupBy(view.groups.correct.filter(isViolated), title);
  return [...new Set([...failing.keys(), ...links.keys()])].map((name) => {
    const own = links.get(name) ?? [];
    const open = own.filter(({ status }) => status !== 'fixed');
    return { title: name, runs: Math.max(open.length, failing.get(name)?.length ?? 0), links: own };
  });
}
