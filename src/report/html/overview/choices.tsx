import type { VNode } from 'preact';
import { type ClaimSummary, describeHeld } from '../../../checkers/core/claims/summary.ts';
import { describeLimits } from '../../../definition/systems/claim.ts';
import { parseDesign } from '../../../definition/systems/designs.ts';
import { countOf, listText } from '../../../history/text/plain-text.ts';
import { Section, TableHead, VerdictMark } from '../document.tsx';
import { outsideClaimOf, type ReportView, type SystemFacts } from '../report-view.ts';
import { MIN_SAMPLE } from '../../measures.ts';

/** Such as `All 3 systems kept their CAP choice.` Undefined unless all did. */
export function choiceSentence(view: ReportView): string | undefined {
  const rows = view.names.map((name) => ({ name, choice: view.summaryOf(name).choice }));
  if (rows.some(({ choice }) => choice?.standing !== 'holds')) return undefined;
  const names = listText(rows.map(({ name, choice }) => `${name} (${choice!.cap})`));
  if (rows.length <= 1) return rows[0] && `${names} kept its CAP choice.`;
  const systems = new Set(view.names.map((name) => parseDesign(name).system));
  return `${systems.size > 2 ? `All ${systems.size} systems` : names} kept their CAP choice.`;
}

/** A system's choice, its scope, what was measured, and the verdict. */
export function ChoiceSection({ view }: { readonly view: ReportView }): VNode | null {
  const name = view.names[0]!;
  const summary = view.summaryOf(name);
  if (summary.choice === undefined || summary.runs === 0 || outsideClaimOf(view, name) !== undefined) return null;
  return (
    <Section id="choices" title="Did it keep its CAP choice?">
      <p class="quiet">
        When the network is partitioned, a CP system stays consistent: the side with a minority of its servers refuses
        requests, and the majority serves them. An AP system stays available: every side answers, possibly with outdated
        data. A system's fault model lists the faults that it claims to tolerate.
      </p>
      <table class="choices stacked">
        <caption>Runs without injected bugs, within the fault model</caption>
        <TableHead titles={['choice', 'scope', 'measured', 'verdict']} />
        <tbody>
          <ChoiceRow system={view.factsOf(name)!} summary={summary} />
        </tbody>
      </table>
      <p class="quiet">
        Each measurement counts only the operations listed below it. The verdict covers all guarantees of the system,
        including consistency and convergence. It is vacuous if no request tested the choice.
      </p>
    </Section>
  );
}

interface RowProps {
  readonly system: SystemFacts;
  readonly summary: ClaimSummary;
}

function ChoiceRow({ system: { name, claim }, summary }: RowProps): VNode {
  const { measures, standing } = summary.choice!;
  return (
    <tr>
      <th scope="row">
        {name} <span class="cap">{claim.cap}</span>
      </th>
      <td data-label="scope">{claim.scope ?? claim.statement}</td>
      <td data-label="measured">
        <div>
          {measures.map(({ cap, text, requests, operations }) => (
            <p key={text}>
              {cap && <strong>{cap}</strong>} {text}
              {requests > 0 && requests < MIN_SAMPLE && ' (small sample)'}{' '}
              <span class="quiet">operations: {operations.join(', ')}</span>
            </p>
          ))}
          {describeLimits(claim).map((limit) => (
            <p key={limit} class="quiet">
              {limit}
            </p>
          ))}
        </div>
      </td>
      <td data-label="verdict">
        <p>
          <VerdictMark verdict={standing!} />{' '}
          <span class="quiet">
            {describeHeld(summary)} in {countOf(summary.runs, 'run')}
          </span>
        </p>
      </td>
    </tr>
  );
}
