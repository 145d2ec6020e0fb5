import type { VNode } from 'preact';
import { countsFor } from '../../../checkers/core/claims/halves.ts';
import { describeHeld, type HalfSummary } from '../../../checkers/core/claims/summary.ts';
import { describeLimits } from '../../../definition/systems/claim.ts';
import { parseDesign } from '../../../definition/systems/designs.ts';
import { countOf, listText } from '../../../history/text/plain-text.ts';
import { Section, TableHead, VerdictMark } from '../document.tsx';
import { outsideClaimOf, priceCase, type ReportView } from '../report-view.ts';
import { MIN_SAMPLE } from '../../measures.ts';

/** Such as `All 3 systems kept their CAP choice.` Undefined unless all did. */
export function choiceSentence(view: ReportView): string | undefined {
  const rows = view.names.map((name) => ({ name, ...view.summaryOf(name) }));
  if (rows.some(({ choice }) => choice?.standing !== 'holds')) return undefined;
  const names = listText(rows.map(({ name, halves }) => `${name} (${halves.map(({ cap }) => cap).join(' + ')})`));
  if (rows.length <= 1) return rows[0] && `${names} kept its CAP choice.`;
  const systems = new Set(view.names.map((name) => parseDesign(name).system));
  return `${systems.size > 2 ? `All ${systems.size} systems` : names} kept their CAP choice.`;
}

/** What a system pays for each of its choices, with a link to the page of an example. */
export function PriceLinks({ view, name }: Pick<RowProps, 'view' | 'name'>): VNode {
  const lines = view.summaryOf(name).halves.flatMap(({ cap, price }) => {
    const example = price && priceCase(view, name, price.name);
    if (price === undefined || example === undefined) return [];
    return (
      <p key={cap} class="lead">
        See an example of <a href={example.page}>the price of {cap}</a> ({price.text}).
      </p>
    );
  });
  return <>{lines}</>;
}

/** A system's choice, its scope, what was measured, and the verdict. */
export function ChoiceSection({ view, isLoaded }: Pick<RowProps, 'view' | 'isLoaded'>): VNode | null {
  const name = view.names[0]!;
  const summary = view.summaryOf(name);
  if (summary.choice?.standing === undefined || outsideClaimOf(view, name) !== undefined) return null;
  return (
    <Section id="choices" title="Did it keep its CAP choice?">
      <p class="quiet">
        When the network is partitioned, a CP system stays consistent: the side with a minority of its servers refuses
        requests, and the majority serves them. An AP system stays available: every side answers, possibly with outdated
        data. A system's fault model lists the faults that it claims to tolerate.
      </p>
      {isLoaded && summary.halves.length > 1 && <p>{view.factsOf(name)!.claim.scope}</p>}
      <table class="choices stacked">
        <caption>Runs without injected bugs, within the fault model</caption>
        <TableHead titles={['choice', 'scope', 'measured', 'verdict']} />
        <tbody>
          {summary.halves.map((half) => (
            <ChoiceRow key={half.cap} view={view} name={name} half={half} isLoaded={isLoaded} />
          ))}
        </tbody>
      </table>
      <p class="quiet">
        Each measurement counts only the operations listed below it. A verdict covers all guarantees, including
        consistency and convergence, except those that are only about the other choice. It is vacuous if no request
        tested the choice.
      </p>
    </Section>
  );
}

interface RowProps {
  readonly view: ReportView;
  readonly name: string;
  readonly half: HalfSummary;
  /** If not, the report has only an outline of the claim, which lacks its limits. */
  readonly isLoaded: boolean;
}

function ChoiceRow({ view, name, half, isLoaded }: RowProps): VNode {
  const { claim } = view.factsOf(name)!;
  const summary = view.summaryOf(name);
  const { standing } = half;
  const evidence = summary.cells.choices.kept?.evidence;
  // Most limits are about quorums.
  const hasLimits = isLoaded && (half.cap === 'CP' || summary.halves.length === 1);
  // The first row has the measures of operations that make neither choice.
  const measures = summary.choice!.measures.filter(({ cap = claim.cap }) => cap === half.cap);
  const guarantees = summary.guarantees.filter((one) => countsFor(claim, half.cap, one.name));
  return (
    <tr>
      <th scope="row">
        {name} <span class="cap">{half.cap}</span>
      </th>
      <td data-label="scope">{summary.halves.length > 1 ? half.scope : (claim.scope ?? claim.statement)}</td>
      <td data-label="measured">
        <div>
          {measures.map(({ cap, text, requests, operations }) => (
            <p key={text}>
              {cap && <strong>{cap}</strong>} {text}
              {requests > 0 && requests < MIN_SAMPLE && ' (small sample)'}{' '}
              <span class="quiet">operations: {operations.join(', ')}</span>
            </p>
          ))}
          {half.cap === 'AP' && evidence !== undefined && (
            <p>
              <strong>AP</strong> {evidence}{' '}
              <span class="quiet">
                On a minority side, a client reaches at most half of all servers, because of a partition or crashes. The
                profile calls it cut off only in a partition that leaves it no quorum, not even within its region.
              </span>
            </p>
          )}
          {(hasLimits ? describeLimits(claim) : []).map((limit) => (
            <p key={limit} class="quiet">
              {limit}
            </p>
          ))}
        </div>
      </td>
      <td data-label="verdict">
        <p>
          <VerdictMark verdict={standing ?? 'vacuous'} />{' '}
          <span class="quiet">
            {describeHeld({ guarantees })} in {countOf(summary.runs, 'run')}
          </span>
        </p>
      </td>
    </tr>
  );
}
