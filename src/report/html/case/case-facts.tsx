import type { ComponentChildren, VNode } from 'preact';
import type { GuaranteeResult } from '../../../checkers/core/claims/claim-result.ts';
import { describeHalves } from '../../../checkers/core/claims/halves.ts';
import { findGuarantee } from '../../../checkers/core/claims/history-claim.ts';
import { shownKind } from '../../../checkers/core/implicit-guarantees.ts';
import { countOf, durationText, words } from '../../../history/text/plain-text.ts';
import { ExercisedList, ScrollTable, Section, TableHead, Terms, VerdictMark } from '../document.tsx';
import { faultGroupOf, faultText } from '../faults.ts';
import { isPrice } from '../report-view.ts';
import { type CaseView, momentText } from './case-view.ts';
import { CitedSentence } from './cited-sentence.tsx';

/** The facts of a run as a list of names and values. */
export function CaseFacts({ view }: { readonly view: CaseView }): VNode | null {
  const { failure, system, claim, history } = view;
  if (failure === undefined) return null;
  const witness = isPrice(failure.result) ? undefined : view.witness;
  const { result, codeVersion } = failure;
  const promise = witness === undefined ? undefined : findGuarantee(witness.guarantee, claim)?.promise;
  return (
    <Section id="facts" title="Case details">
      <dl class="facts">
        <Fact name="System">
          {result.system}
          {system !== undefined && <span class="quiet"> {system.title}</span>}
        </Fact>
        {system !== undefined && (
          <Fact name={system.claim.cap === undefined ? 'Claim' : 'CAP choice'}>
            <b>{describeHalves(system.claim)}</b> {system.claim.statement}
          </Fact>
        )}
        {witness !== undefined && (
          <Fact name="Guarantee">
            {words(witness.guarantee)} <span class="quiet">{promise}</span>
          </Fact>
        )}
        {witness !== undefined && <Fact name="Anomaly">{shownKind(witness.guarantee, witness.anomaly.kind)}</Fact>}
        {result.scenario === undefined && <Fact name="Preset">{result.preset}</Fact>}
        {result.scenario !== undefined && <Fact name="Scenario">{result.scenario.name}</Fact>}
        {result.outsideFaultModel !== null && <Fact name="Outside the fault model">{result.outsideFaultModel}</Fact>}
        <Fact name="Seed">{result.seed}</Fact>
        {codeVersion !== undefined && <Fact name="Code version">{codeVersion}</Fact>}
        {Object.entries(failure.run.engines ?? {}).map(([role, engine]) => (
          <Fact key={role} name={`Engine (${role})`}>
            {engine}
          </Fact>
        ))}
        <Fact name="Digest">
          <code>{result.digest}</code>
        </Fact>
        <Fact name="Run">
          {countOf(history.invocations.length, 'client operation')}, {countOf(view.faults.length, 'fault')}
          {view.isSimulated && `, ${countOf(result.events, 'simulated event')}`}
        </Fact>
      </dl>
    </Section>
  );
}

function Fact({ name, children }: { readonly name: string; readonly children: ComponentChildren }): VNode {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

/** The verdict on every guarantee. */
export function Verdicts({ view }: { readonly view: CaseView }): VNode {
  return (
    <Section id="verdicts" title="All verdicts">
      <ScrollTable caption="Verdicts, and how often each guarantee was exercised" class="stacked">
        <TableHead titles={['guarantee', 'verdict', 'exercised', 'details']} />
        <tbody>
          {view.guarantees.map((guarantee) => (
            <tr key={guarantee.name}>
              <th scope="row">
                {words(guarantee.name)} <Terms of={guarantee} />
              </th>
              <td>
                <VerdictMark verdict={guarantee.verdict.verdict} />
              </td>
              <td>
                <ExercisedList exercised={guarantee.verdict.exercised} />
              </td>
              <td>
                <Remark guarantee={guarantee} view={view} />
              </td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </Section>
  );
}

function Remark({ guarantee, view }: { readonly guarantee: GuaranteeResult; readonly view: CaseView }): VNode | null {
  const { verdict } = guarantee;
  if (verdict.verdict === 'holds')
    return (
      <>
        {verdict.assumed?.map(({ text }) => (
          <p key={text}>Assumed: {text}.</p>
        ))}
        {verdict.warnings?.map(({ message, parts }) => (
          <p key={message}>
            Warning: <CitedSentence view={view} parts={parts} />
          </p>
        ))}
      </>
    );
  if (verdict.verdict !== 'violated') return <>{verdict.reason}</>;
  if (guarantee.name === view.witness?.guarantee)
    return <>{countOf(verdict.anomalies.length, 'anomaly')}, described above</>;
  return <CitedSentence view={view} parts={verdict.anomalies[0].parts} />;
}

/** All faults of the run, numbered as in the pictures. */
export function FaultList({ view }: { readonly view: CaseView }): VNode | null {
  const { faults, topology, healNanos } = view;
  if (faults.length === 0 && view.failure === undefined) return null;
  return (
    <Section id="faults" title="Faults">
      {faults.length === 0 ? (
        <p>There were no faults in this run.</p>
      ) : (
        <ol class="faults">
          {faults.map((fault) => (
            <li key={fault.number} id={`fault-${fault.number}`} value={fault.number} class={faultGroupOf(fault.kind)}>
              {faultText(fault, topology)}{' '}
              <span class="quiet">
                {momentText(view, fault.fromNanos)} →{' '}
                {fault.stop === undefined ? 'the end' : momentText(view, fault.toNanos)}
                {view.isTimed && `, ${durationText(Math.round((fault.toNanos - fault.fromNanos) / 1000))}`}
              </span>
            </li>
          ))}
        </ol>
      )}
      <p class="quiet">
        {healNanos !== undefined && <>All faults end at {momentText(view, healNanos)}. </>}
        {faults.length > 0 &&
          topology !== undefined &&
          topology.clients.length > 0 &&
          view.failure?.run.isSimulated !== false &&
          (!view.system?.runner?.capabilities?.hasReliableClientLinks
            ? 'A partition cuts off a client together with its local server.'
            : 'Faults do not affect client and service links.')}
      </p>
    </Section>
  );
}
