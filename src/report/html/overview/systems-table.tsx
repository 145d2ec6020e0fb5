import type { VNode } from 'preact';
import { CAP_COLUMNS, type CapColumn, type CapCell } from '../../../checkers/core/claims/cap-table.ts';
import { REFUSAL_PRICE } from '../../../checkers/core/claims/prices.ts';
import { propertyOf } from '../../../checkers/core/claims/properties.ts';
import type { Score } from '../../../checkers/core/claims/scorecard.ts';
import type { VerdictKind } from '../../../checkers/core/verdict.ts';
import { countOf, countText, words } from '../../../history/text/plain-text.ts';
import { CapMark, OtherCodeMark, ScrollTable, VerdictMark } from '../document.tsx';
import { systemPageName } from '../page-names.ts';
import { correctRow, priceCase, type ReportView, scoreOf, type SystemFacts } from '../report-view.ts';
import { choiceVerdict } from './choices.tsx';
import { heldText, notesOn } from './guarantees.tsx';

/** A row for each system, with its verdicts on its CAP choice, the properties, and all its guarantees. */
export function SystemsTable({ view }: { readonly view: ReportView }): VNode {
  const systems = view.names.flatMap((name) => view.factsOf(name) ?? []);
  const hasChoices = systems.some(({ claim }) => claim.cap !== undefined);
  const hasProperties = systems.some(({ claim }) => claim.guarantees.some(propertyOf));
  const columns = CAP_COLUMNS.filter(({ name }) => hasChoices || (hasProperties && name !== 'choices'));
  const rows = view.names.map((name) => ({ view, name, score: scoreOf(view, name) }));
  // A failure must not be below a screen of green rows.
  rows.sort((a, b) => Number(isInDoubt(b)) - Number(isInDoubt(a)));
  const caption =
    'Runs without injected bugs, within the fault model. What a system claims is checked; what it gives up is measured. Click a cell to see its evidence.';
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
            {columns.map(({ title, meaning }) => (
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
                {columns.map((column) => (
                  <td key={column.name} data-label={column.title}>
                    <PropertyCell {...row} column={column} />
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

function ChoiceCell({ view, name }: Row): VNode {
  const system = view.factsOf(name);
  if (system?.claim.cap === undefined) return <span class="absent">none</span>;
  const { cap, capOnlyFor } = system.claim;
  return (
    <>
      <Evidence name={name} section="choices" verdict={choiceVerdict(view, name)} />{' '}
      <small>
        <CapMark system={system} />
        {/* The next cell says what an AP choice covers. */}
        {cap === 'CP' && capOnlyFor !== undefined && `, only for ${capOnlyFor}`}
      </small>
    </>
  );
}

function PropertyCell({ view, name, score, column }: Row & { readonly column: CapColumn }): VNode {
  const claim = view.factsOf(name)?.claim;
  if (claim === undefined) return <span class="absent">not loaded</span>;
  const { claimed, givenUp, whyAbsent } = column.cellOf(claim, score);
  if (claimed === undefined && givenUp === undefined) return <span class="absent">{whyAbsent}</span>;
  const wantsInjected = claimed?.verdict !== 'violated' && claimed?.verdict !== 'unknown';
  const checks = claim.guarantees.filter((one) => propertyOf(one)?.name === column.name).map((one) => one.name);
  const example = view.cases.find(({ result: run, signature, status }) => {
    const isOfKind = run.system === name && run.outsideFaultModel === null && (run.variant !== null) === wantsInjected;
    return isOfKind && status !== 'fixed' && checks.includes(signature?.guarantee ?? '');
  });
  return (
    <>
      {claimed && <Evidence name={name} section={column.name} verdict={claimed.verdict} />}{' '}
      {claimed?.of !== undefined && <small>for {claimed.of}</small>}{' '}
      {example !== undefined && (
        <a class="example" href={example.page}>
          {wantsInjected ? '(see a caught bug)' : '(see the anomaly)'}
        </a>
      )}{' '}
      {givenUp && <GivenUp view={view} name={name} {...givenUp} />}
    </>
  );
}

function GivenUp({ view, name, price, times }: Omit<Row, 'score'> & NonNullable<CapCell['givenUp']>): VNode {
  const shown = priceCase(view, name, price);
  if (price === undefined || (times === 0 && shown === undefined))
    return (
      <div>
        <span class="quiet">not seen</span> <small>{price ? 'may be given up' : 'no trade-off measures it'}</small>
      </div>
    );
  const isRefusal = price === REFUSAL_PRICE.name;
  return (
    <div>
      <a
        class="verdict given-up"
        href={shown?.page ?? `${systemPageName(name)}#${isRefusal ? 'availability' : 'tradeoffs'}`}
      >
        given up{shown && ': see one'}
      </a>{' '}
      {times > 0 && (
        <small>{isRefusal ? `${countText(times)} not served` : `${words(price)}: ${countText(times)}`}</small>
      )}
    </div>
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
