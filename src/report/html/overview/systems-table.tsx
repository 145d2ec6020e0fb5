import type { VNode } from 'preact';
import {
  checkProperty,
  instancesOf,
  PROPERTIES,
  type Property,
  propertyOf,
} from '../../../checkers/core/claims/properties.ts';
import type { Score } from '../../../checkers/core/claims/scorecard.ts';
import type { VerdictKind } from '../../../checkers/core/verdict.ts';
import { countOf } from '../../../history/text/plain-text.ts';
import { CapMark, OtherCodeMark, ScrollTable, VerdictMark } from '../document.tsx';
import { systemPageName } from '../page-names.ts';
import { correctRow, type ReportView, scoreOf, type SystemFacts } from '../report-view.ts';
import { choiceVerdict } from './choices.tsx';
import { heldText, notesOn } from './guarantees.tsx';

/** A row for each system, with its verdicts on its CAP choice, the properties, and all its guarantees. */
export function SystemsTable({ view }: { readonly view: ReportView }): VNode {
  const systems = view.names.flatMap((name) => view.factsOf(name) ?? []);
  const hasChoices = systems.some(({ claim }) => claim.cap !== undefined);
  const hasProperties = systems.some(({ claim }) => claim.guarantees.some(propertyOf));
  const properties = hasProperties ? PROPERTIES : [];
  const rows = view.names.map((name) => ({ view, name, score: scoreOf(view, name) }));
  // A failure must not be below a screen of green rows.
  rows.sort((a, b) => Number(isInDoubt(b)) - Number(isInDoubt(a)));
  const caption =
    'Runs without injected bugs, within the fault model. A system has verdicts only for what it claims. Click one to see its evidence.';
  return (
    <section id="systems">
      <ScrollTable caption={caption} class="systems stacked">
        <thead>
          <tr>
            <th scope="col">system</th>
            {hasChoices && (
              <th scope="col">
                CAP choice <small>consistent (CP) or available (AP)</small>
              </th>
            )}
            {properties.map(({ title, meaning }) => (
              <th key={title} scope="col">
                {title} <small>{meaning}</small>
              </th>
            ))}
            <th scope="col">all guarantees</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => {
            const { name } = row;
            const company = view.factsOf(name)?.original?.company;
            return (
              <tr key={name} data-filter={claimedBy(view.factsOf(name))}>
                <th scope="row">
                  <a href={systemPageName(name)}>{name}</a> <small>{company}</small>{' '}
                  <OtherCodeMark row={correctRow(view, name)} />
                </th>
                {hasChoices && (
                  <td data-label="CAP choice">
                    <ChoiceCell {...row} />
                  </td>
                )}
                {properties.map((property) => (
                  <td key={property.name} data-label={property.title}>
                    <PropertyCell {...row} property={property} />
                  </td>
                ))}
                <td data-label="all guarantees">
                  <TotalCell {...row} />
                </td>
              </tr>
            );
          })}
        </tbody>
      </ScrollTable>
      {systems.some(({ original }) => original !== undefined) && (
        <p class="quiet">
          These are small models, not the companies' products. Each model's page lists the settings that it exaggerates.
          A CAP choice is “stated” if the makers of the real system have published it, and otherwise “inferred” from the
          design or a case study.
        </p>
      )}
    </section>
  );
}

/** The words by which the filter finds a row, besides its text. */
function claimedBy(system: SystemFacts | undefined): string {
  const guarantees = system?.claim.guarantees ?? [];
  return guarantees.map((one) => `${one.name} ${propertyOf(one)?.title ?? ''}`).join(' ');
}

interface Row {
  readonly view: ReportView;
  readonly name: string;
  readonly score: Score;
}

function isInDoubt({ score }: Row): boolean {
  return score.verdict === 'violated' || score.verdict === 'unknown';
}

function ChoiceCell({ view, name }: Row): VNode | null {
  const system = view.factsOf(name);
  if (system?.claim.cap === undefined) return null;
  return (
    <>
      <Evidence name={name} section="choices" verdict={choiceVerdict(view, name)} />{' '}
      <span class="example">
        <CapMark system={system} />
      </span>{' '}
      {system.claim.capOnlyFor !== undefined && <small>only for {system.claim.capOnlyFor}</small>}
    </>
  );
}

function PropertyCell({ view, name, score, property }: Row & { readonly property: Property }): VNode | null {
  const system = view.factsOf(name);
  if (system === undefined) return null;
  const result = checkProperty(property, system.claim, score);
  if (result === undefined) return null;
  const wantsInjected = result.verdict !== 'violated' && result.verdict !== 'unknown';
  const checks = instancesOf(property, system.claim).map((one) => one.name);
  const example = view.cases.find(({ result: run, signature, status }) => {
    const isOfKind = run.system === name && run.outsideFaultModel === null && (run.variant !== null) === wantsInjected;
    return isOfKind && status !== 'fixed' && checks.includes(signature?.guarantee ?? '');
  });
  return (
    <>
      <Evidence name={name} section={property.name} verdict={result.verdict} /> <small>for {result.of}</small>{' '}
      {example !== undefined && (
        <a class="example" href={example.page}>
          {wantsInjected ? '(see a caught bug)' : '(see the anomaly)'}
        </a>
      )}
    </>
  );
}

function TotalCell({ view, name, score }: Row): VNode {
  if (score.runs === 0 && score.verdict !== 'violated' && correctRow(view, name)?.errors === undefined)
    return <span class="quiet">not run</span>;
  const notes = notesOn(score).length;
  return (
    <>
      <Evidence name={name} section="guarantees" verdict={score.verdict} />{' '}
      {notes > 0 && (
        <a class="example" href={`${systemPageName(name)}#notes`}>
          {countOf(notes, 'note')}
        </a>
      )}{' '}
      <small>{correctRow(view, name)?.incomplete ?? heldText(score)}</small>
    </>
  );
}

interface EvidenceProps {
  readonly name: string;
  /** An id on the system's page. */
  readonly section: string;
  readonly verdict: VerdictKind | undefined;
}

function Evidence({ name, section, verdict }: EvidenceProps): VNode {
  if (verdict === undefined) return <span class="quiet">not run</span>;
  return (
    <a href={`${systemPageName(name)}#${section}`}>
      <VerdictMark verdict={verdict} />
    </a>
  );
}
