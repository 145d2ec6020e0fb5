import type { VNode } from 'preact';
import { findGuarantee } from '../../../checkers/core/claims/history-claim.ts';
import { INVARIANTS } from '../../../checkers/core/implicit-guarantees.ts';
import { isLivelock } from '../../../history/observations.ts';
import { countOf, countText } from '../../../history/text/plain-text.ts';
import type { ReasonNeeded } from '../../../search/explain/diagnosis.ts';
import { caseCommand } from '../../command-line.ts';
import { type CaseView, neededConditions } from '../case/case-view.ts';
import { relatedOperations, requiredFaults } from '../case/relevant.ts';
import { Diagram } from './diagram.tsx';
import { shownFaults, shownOperations, untestedFaults } from './history-steps.ts';
import { arrangeLanes } from './lanes.ts';
import { diagramRows, drawnSteps } from './rows.ts';
import { nodesIn, type StepSequence } from './step.ts';
import { wallRemarks } from './walls.tsx';

/** The steps that led to the violation. The page's script adds selection, and the control that widens it. */
export function SequenceSection({
  view,
  sequence,
}: {
  readonly view: CaseView;
  readonly sequence: StepSequence;
}): VNode {
  const rows = diagramRows(sequence);
  const chosen = sequence.steps.filter(({ role }) => role === 'chosen');
  const messages = chosen.filter(({ type }) => type === 'message').length;
  const operations = shownOperations(view);
  const others = [...view.citations.cited.flatMap(({ invocation }) => invocation ?? []), ...relatedOperations(view)];
  // What shrinking has kept probably has a part in the failure.
  const all = view.failure?.shrunk === undefined ? others : view.history.invocations;
  const omitted = all.filter((invocation) => !operations.includes(invocation));
  const nodes = new Set(chosen.flatMap(nodesIn));
  const drawn = shownFaults(view);
  const hiddenFaults = requiredFaults(view).filter((fault) => !drawn.includes(fault));
  const elections = chosen.filter(({ type }) => type === 'election').length;
  const remarks = [
    sequence.messages > 0 && `${countText(messages)} of ${countOf(sequence.messages, 'message')} chosen`,
    elections < sequence.elections && `${elections} of ${countOf(sequence.elections, 'election')}`,
    (sequence.leaders.length > 0 || elections > 0) && '★ elected leader',
    sequence.outages.some(({ node, state }) => state !== 'cut off' && nodes.has(node)) && 'hatched: down or paused',
    ...wallRemarks(arrangeLanes(sequence, drawnSteps(rows)).walls, chosen),
    hiddenFaults.length > 0 && `${countOf(hiddenFaults.length, 'more required fault')} below`,
    omitted.length > 0 && `${countOf(omitted.length, 'more operation')} in the table below`,
    view.history.operations.some(isLivelock) && 'of a livelock, only the first and the last messages are kept',
  ];
  return (
    <section aria-label="What happened" id="story" class="story">
      <div id="sequence" class="sequence" role="region" aria-label="Sequence diagram" tabindex={0}>
        <Diagram sequence={sequence} rows={rows} />
      </div>
      <p id="sequence-tools" class="caption">
        <span>{remarks.filter(Boolean).join(' · ')}</span>
      </p>
      <aside id="step-details" class="pin step-details" aria-label="The selected step" aria-live="polite" hidden />
    </section>
  );
}

/** The promise that was broken, what else the failure needs, and the faults that nobody has tested. */
export function Conclusion({ view }: { readonly view: CaseView }): VNode | null {
  const { witness, claim, failure, system } = view;
  if (witness === undefined) return null;
  const promise = witness.guarantee === INVARIANTS.name ? undefined : findGuarantee(witness.guarantee, claim)?.promise;
  const needs = failure?.diagnosis?.needs ?? [];
  const untested = view.citations.cited.length === 0 ? 0 : untestedFaults(view).length;
  return (
    <div class="conclusion">
      {promise !== undefined && (
        <p>
          This violates <code>{witness.guarantee}</code>: <q>{promise}</q>
        </p>
      )}
      {(failure === undefined ? [] : neededConditions(failure)).map(({ name, without }) => (
        <p key={name}>
          It requires {name}: the run passes when {without}.
        </p>
      ))}
      {needs.length > 0 && (
        <details class="change">
          <summary>Why it needs parts that look unrelated</summary>
          {needs.map(({ kind, id, reason }) => (
            <p key={`${kind} ${id}`}>
              {partText(view, kind, id)} {reason}
            </p>
          ))}
        </details>
      )}
      {untested > 0 && (
        <p class="quiet">
          {countOf(untested, 'fault')} before the violation may or may not matter.
          {failure !== undefined && (
            <>
              {' '}
              To find out, run <code>{caseCommand(system ?? {}, 'shrink', failure.caseFile)}</code>
            </>
          )}
        </p>
      )}
    </div>
  );
}

function partText({ faults, history, wording }: CaseView, kind: ReasonNeeded['kind'], id: number): string {
  if (kind === 'fault') return `Fault ${faults.find((fault) => fault.id === id)!.number}:`;
  const invoke = history.operations[id]!;
  return `${wording.client(invoke.process)}’s ${wording.noun(invoke)}:`;
}
