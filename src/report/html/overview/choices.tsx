import type { VNode } from 'preact';
import { describeLimits } from '../../../definition/systems/claim.ts';
import { checkChoice, type ChoiceResult } from '../../../checkers/core/claims/choice.ts';
import type { Score } from '../../../checkers/core/claims/scorecard.ts';
import type { VerdictKind } from '../../../checkers/core/verdict.ts';
import type { Claim } from '../../../definition/systems/claim.ts';
import { countOf, listText } from '../../../history/text/plain-text.ts';
import { Section, TableHead, VerdictMark } from '../document.tsx';
import { correctRow, type ReportView, scoreOf, withOpenFailures } from '../report-view.ts';
import { heldText } from './guarantees.tsx';
import { MIN_SAMPLE } from '../../measures.ts';

interface Row extends ChoiceResult {
  readonly name: string;
  readonly claim: Claim;
  readonly score: Score;
}

/** Undefined if a system states no choice, or its correct code was not run. */
function rowOf(view: ReportView, name: string): Row | undefined {
  const claim = view.factsOf(name)?.claim;
  const score = scoreOf(view, name);
  return claim?.cap === undefined || score.runs === 0
    ? undefined
    : { name, claim, score, ...checkChoice(claim, score) };
}

/** Undefined if a system states no choice, or was not run. */
export function choiceVerdict(view: ReportView, name: string): VerdictKind | undefined {
  if (view.factsOf(name)?.claim.cap === undefined) return undefined;
  const choice = correctRow(view, name)?.choice;
  return choice ? withOpenFailures(view, name, choice) : rowOf(view, name)?.verdict;
}

/** Such as `All 3 systems kept their CAP choice.` Undefined unless all did. */
export function choiceSentence(view: ReportView): string | undefined {
  if (view.names.some((name) => choiceVerdict(view, name) !== 'holds')) return undefined;
  const rows = view.names.map((name) => ({ name, cap: view.factsOf(name)!.claim.cap }));
  const names = listText(rows.map(({ name, cap }) => `${name} (${cap})`));
  if (rows.length <= 1) return rows[0] && `${names} kept its CAP choice.`;
  return `${rows.length > 2 ? `All ${rows.length} systems` : names} kept their CAP choice.`;
}

/** A system's choice, its scope, what was measured, and the verdict. */
export function ChoiceSection({ view }: { readonly view: ReportView }): VNode | null {
  const row = rowOf(view, view.names[0]!);
  if (row === undefined) return null;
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
          <ChoiceRow row={{ ...row, verdict: choiceVerdict(view, row.name)! }} />
        </tbody>
      </table>
      <p class="quiet">
        Each measurement counts only the operations listed below it. The verdict covers all guarantees of the system,
        including consistency and convergence. It is vacuous if no request tested the choice.
      </p>
    </Section>
  );
}

function ChoiceRow({ row: { name, claim, score, measures, verdict } }: { readonly row: Row }): VNode {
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
          <VerdictMark verdict={verdict} />{' '}
          <span class="quiet">
            guarantees: {heldText(score)} in {countOf(score.runs, 'run')}
          </span>
        </p>
      </td>
    </tr>
  );
}
