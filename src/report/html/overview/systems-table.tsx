import type { VNode } from 'preact';
import { REFUSAL_PRICE } from '../../../checkers/core/claims/prices.ts';
import { propertyOf } from '../../../checkers/core/claims/properties.ts';
import {
  CAP_COLUMNS,
  type CapColumn,
  type ClaimSummary,
  describeHeld,
  type Price,
  type Standing,
} from '../../../checkers/core/claims/summary.ts';
import { countOf, listText, words } from '../../../history/text/plain-text.ts';
import { CapMark, OtherCodeMark, ScrollTable, Section, TableHead, VerdictMark } from '../document.tsx';
import { systemPageName } from '../page-names.ts';
import { correctRow, outsideClaimOf, priceCase, type ReportView, type SystemFacts } from '../report-view.ts';
import { notesOn } from './guarantees.tsx';

/** A row for each system, with its verdicts on its CAP choice, the properties, and all its guarantees. */
export function SystemsTable({ view }: { readonly view: ReportView }): VNode {
  const systems = view.names.flatMap((name) => view.factsOf(name) ?? []);
  const hasChoices = systems.some(({ claim }) => claim.cap !== undefined);
  const hasProperties = systems.some(({ claim }) => claim.guarantees.some(propertyOf));
  const columns = CAP_COLUMNS.filter(({ name }) => hasChoices || (hasProperties && name !== 'choices'));
  const rows = view.names.map((name) => ({ view, name, summary: view.summaryOf(name) }));
  // A failure must not be below a screen of green rows.
  rows.sort((a, b) => Number(isInDoubt(b)) - Number(isInDoubt(a)));
  const caption = 'Runs without injected bugs, within the fault model. Click a cell to see its evidence.';
  return (
    <section id="systems">
      {systems.some(({ original }) => original !== undefined) && (
        <p>
          <b>These are small models, not the companies' products.</b> Each model's page lists the settings that it
          exaggerates. A CAP choice is “stated” if the makers of the real system have published it, and otherwise
          “inferred” from the design or a case study.
        </p>
      )}
      {hasChoices && (
        <p>
          What a system claims is checked: it <b>holds</b> if the runs tested it, and none broke it. What is{' '}
          <b>given up</b> is the price of the CAP choice, and is measured. An <b>opportunity</b> is a case in which the
          price could show, such as a read after an acknowledged update. Each system's page says what it counts.
        </p>
      )}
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
            const [base, ...settings] = name.split('@');
            const company = view.factsOf(name)?.original?.company;
            return (
              <tr key={name} class={rowClass(row)} data-filter={claimedBy(view.factsOf(name))}>
                <th scope="row">
                  <a href={systemPageName(name)}>
                    {base}
                    {settings.map((one) => (
                      <small key={one}>@{one}</small>
                    ))}
                  </a>{' '}
                  <small>{company}</small> <OtherCodeMark row={correctRow(view, name)} />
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
    </section>
  );
}

/** The designs that a claim does not cover. What they break says nothing about their systems. */
export function DesignsTable({ view }: { readonly view: ReportView }): VNode {
  const rows = view.names.map((name) => ({ view, name, summary: view.summaryOf(name) }));
  return (
    <Section id="designs" title="Designs outside the claim">
      <ScrollTable
        caption="These settings are checked against a claim that does not cover them"
        class="designs stacked"
      >
        <TableHead titles={['design', 'why it is outside', 'all guarantees', 'what it breaks']} />
        <tbody>
          {rows.map((row) => (
            <tr key={row.name} class={rowClass(row)} data-filter={row.name}>
              <th scope="row">
                <a href={systemPageName(row.name)}>{row.name}</a> <OtherCodeMark row={correctRow(view, row.name)} />
              </th>
              <td data-label="why it is outside">{outsideClaimOf(view, row.name)}</td>
              <td data-label="all guarantees">
                <TotalCell {...row} />
              </td>
              <td data-label="what it breaks">
                {listText(row.summary.guarantees.flatMap((one) => (one.verdict === 'violated' ? words(one.name) : [])))}
              </td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </Section>
  );
}

/** What held on other code is not green. */
function rowClass({ view, name }: Row): string | undefined {
  return correctRow(view, name)?.isOtherCode === true ? 'other-code' : undefined;
}

/** The words by which the filter finds a row, besides its text. */
function claimedBy(system: SystemFacts | undefined): string {
  const guarantees = system?.claim.guarantees ?? [];
  return guarantees.map((one) => `${one.name} ${propertyOf(one)?.title ?? ''}`).join(' ');
}

interface Row {
  readonly view: ReportView;
  readonly name: string;
  readonly summary: ClaimSummary;
}

function isInDoubt({ summary: { verdict } }: Row): boolean {
  return verdict === 'violated' || verdict === 'unknown';
}

function ChoiceCell({ view, name, summary: { halves } }: Row): VNode {
  if (halves.length === 0) return <span class="absent">none</span>;
  return (
    <>
      {halves.map(({ cap, standing, isNarrow, scope }) => (
        <div key={cap}>
          <Evidence name={name} section="choices" verdict={standing} />{' '}
          <small>
            <CapMark system={view.factsOf(name)} half={cap} />
            {/* The next cell says what an AP choice covers. */}
            {cap === 'CP' && isNarrow && `, only for ${scope}`}
          </small>
        </div>
      ))}
    </>
  );
}

function PropertyCell({ view, name, summary, column }: Row & { readonly column: CapColumn }): VNode {
  const claim = view.factsOf(name)?.claim;
  if (claim === undefined) return <span class="absent">not loaded</span>;
  const { kept, givenUp, instead, whyAbsent, isInapplicable } = summary.cells[column.name];
  const absent = (
    <>
      <span class="absent">{isInapplicable ? 'does not apply' : whyAbsent}</span>{' '}
      {isInapplicable && <small>({whyAbsent})</small>}
    </>
  );
  if (instead !== undefined)
    return (
      <>
        {absent}
        <div>
          <span class="absent">instead, {instead.scope}:</span>{' '}
          <Evidence name={name} section="guarantees" verdict={instead.standing} />
        </div>
      </>
    );
  if (kept === undefined && givenUp === undefined) return absent;
  const wantsInjected = kept?.standing !== 'violated' && kept?.standing !== 'unknown';
  const checks = claim.guarantees.filter((one) => propertyOf(one)?.name === column.name).map((one) => one.name);
  const example = view.cases.find(({ result: run, signature, status }) => {
    const isOfKind = run.system === name && run.outsideFaultModel === null && (run.variant !== null) === wantsInjected;
    return isOfKind && status !== 'fixed' && checks.includes(signature?.guarantee ?? '');
  });
  return (
    <>
      {kept && <Evidence name={name} section={column.name} verdict={kept.standing} />}{' '}
      {kept && (
        <small>
          for {kept.scope}
          {kept.evidence && `: ${kept.evidence}`}
        </small>
      )}{' '}
      {example !== undefined && (
        <a class="example" href={example.page}>
          {wantsInjected ? '(see a caught bug)' : '(see the anomaly)'}
        </a>
      )}{' '}
      {givenUp && <GivenUp view={view} name={name} price={givenUp} />}
    </>
  );
}

function GivenUp({ view, name, price }: Omit<Row, 'summary'> & { readonly price: Price }): VNode {
  const shown = priceCase(view, name, price.name);
  if (price.observed === 0 && shown === undefined)
    return (
      <div>
        <span class="quiet">not seen</span> <small>may be given up</small>
      </div>
    );
  const isRefusal = price.name === REFUSAL_PRICE.name;
  return (
    <div>
      <a
        class="verdict given-up"
        href={shown?.page ?? `${systemPageName(name)}#${isRefusal ? 'choices' : 'tradeoffs'}`}
      >
        given up
      </a>{' '}
      {price.observed > 0 && (
        <small>
          {price.text}
          {price.note && ` (${price.note})`}
        </small>
      )}{' '}
      {shown && (
        <a class="example" href={shown.page}>
          (see an example)
        </a>
      )}
    </div>
  );
}

function TotalCell({ view, name, summary }: Row): VNode {
  if (summary.runs === 0 && summary.verdict !== 'violated' && correctRow(view, name)?.errors === undefined)
    return <span class="quiet">not run</span>;
  const notes = notesOn(summary).length;
  return (
    <>
      <Evidence name={name} section="guarantees" verdict={summary.standing} />{' '}
      {notes > 0 && (
        <a class="example" href={`${systemPageName(name)}#notes`}>
          {countOf(notes, 'note')}
        </a>
      )}{' '}
      <small>{correctRow(view, name)?.incomplete ?? describeHeld(summary)}</small>
    </>
  );
}

interface EvidenceProps {
  readonly name: string;
  /** An id on the system's page. */
  readonly section: string;
  readonly verdict: Standing | undefined;
}

function Evidence({ name, section, verdict }: EvidenceProps): VNode {
  if (verdict === undefined) return <span class="quiet">not run</span>;
  return (
    <a href={`${systemPageName(name)}#${section}`}>
      <VerdictMark verdict={verdict} />
    </a>
  );
}
