import type { VNode } from 'preact';
import { countOf, countText, listText, words } from '../../../history/text/plain-text.ts';
import type { BoundaryRow } from '../../../search/campaign/boundary.ts';
import { ScrollTable, Section, TableHead } from '../document.tsx';
import type { RecallSummary } from '../report-view.ts';

const RECALL_TITLES = [
  'bug',
  'expected violation',
  'faults',
  'found in',
  'detections per 100 runs',
  'seeds until found (median)',
  'faults after shrinking',
  'operations after shrinking',
];

/** The recall of each variant: number of successful ranges, seeds until detection, and size after shrinking. */
export function RecallTable({ recall }: { readonly recall: RecallSummary }): VNode {
  const { effort, variants, correct, codeVersion } = recall;
  const lost = variants.filter(({ found }) => found < effort.ranges);
  const blackBox = variants.flatMap((variant) => variant.blackBox ?? []);
  const foundBlackBox = blackBox.filter(({ found }) => found === effort.ranges).length;
  const accused = correct.filter(({ violatedSeeds }) => violatedSeeds.length > 0);
  const runs = correct.reduce((sum, one) => sum + one.runs, 0);
  return (
    <Section id="recall" title="Recall">
      <p class="quiet">
        capcheck searched for each injected bug in {countOf(effort.ranges, 'range')} of at most{' '}
        {countOf(effort.seeds, 'seed')}, with code version {codeVersion}.{' '}
        {lost.length === 0
          ? 'Every bug was found in every range.'
          : `${countText(lost.length)} of ${countText(variants.length)} were missed in at least one range.`}{' '}
        {blackBox.length > 0 &&
          `Black-box guarantees alone found ${countText(foundBlackBox)} of ${countText(blackBox.length)} in every range. `}
        {accused.length === 0
          ? `Without injected bugs, there was no violation in ${countOf(runs, 'run')}.`
          : `Violations were reported without an injected bug: ${listText([...new Set(accused.map(({ system }) => system))])}.`}
      </p>
      <ScrollTable caption="Detection of injected bugs" class="numbers">
        <TableHead titles={RECALL_TITLES} classes={{ 'expected violation': 'name', faults: 'name' }} />
        <tbody>
          {variants.map((row) => (
            <tr key={`${row.system} ${row.variant}`} data-filter={`${row.system} ${row.variant} ${row.guarantee}`}>
              <th scope="row">
                {row.system} / {row.variant}
              </th>
              <td class="name">{words(row.guarantee)}</td>
              <td class="name">{row.preset}</td>
              <td>
                {row.found < effort.ranges ? (
                  <strong class="bad">
                    {row.found} of {countOf(effort.ranges, 'range')}
                  </strong>
                ) : (
                  `${row.found} of ${countOf(effort.ranges, 'range')}`
                )}
              </td>
              <td>{row.rate?.toFixed(1) ?? '–'}</td>
              <td>{medianText(row.medianSeeds)}</td>
              <td>{medianText(row.medianShrunkFaults)}</td>
              <td>{medianText(row.medianShrunkOperations)}</td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </Section>
  );
}

function medianText(median: number | null): string {
  return median === null ? '–' : countText(median);
}

/** Violations within and outside the fault model, by guarantee. */
export function BoundaryTable({ rows }: { readonly rows: readonly BoundaryRow[] }): VNode {
  return (
    <Section id="boundary" title="Faults that break each guarantee">
      <p class="quiet">
        The number of runs that violated each guarantee. Within the fault model there must be none. Outside it, the
        outlined guarantee must be violated, and others may be.
      </p>
      {[...Map.groupBy(rows, ({ system }) => system)].map(([system, own]) => (
        <SystemBoundary key={system} system={system} rows={own} />
      ))}
    </Section>
  );
}

function SystemBoundary({ system, rows }: { readonly system: string; readonly rows: readonly BoundaryRow[] }): VNode {
  const names = [
    ...new Set(
      rows.flatMap(({ violated, expected }) => [...Object.keys(violated), ...(expected === null ? [] : [expected])]),
    ),
  ];
  const shown = names.filter((name) =>
    rows.some(({ violated, expected }) => (violated[name] ?? 0) > 0 || name === expected),
  );
  const held = names.filter((name) => !shown.includes(name));
  return (
    <>
      <ScrollTable caption={system} class="numbers boundary">
        <TableHead titles={['fault', 'runs', ...shown.map(words)]} />
        <tbody>
          {rows.map((row) => (
            <tr key={row.fault} data-filter={`${system} ${row.fault ?? 'inside'}`}>
              <th scope="row">
                {row.fault ?? 'within the fault model'} <span class="quiet">{row.description}</span>
              </th>
              <td>{countText(row.runs)}</td>
              {shown.map((name) => (
                <Count key={name} count={row.violated[name] ?? 0} row={row} isExpected={name === row.expected} />
              ))}
            </tr>
          ))}
        </tbody>
      </ScrollTable>
      {held.length > 0 && <p class="quiet">Never violated: {listText(held.map(words))}.</p>}
    </>
  );
}

interface CountProps {
  readonly count: number;
  readonly row: BoundaryRow;
  readonly isExpected: boolean;
}

/** A table cell with a violation count, plus a warning if the count contradicts the claim. */
function Count({ count, row, isExpected }: CountProps): VNode {
  if (row.fault === null && count > 0)
    return (
      <td>
        <strong class="bad">{countText(count)}, a bug</strong>
      </td>
    );
  if (!isExpected) return <td>{count === 0 ? '–' : countText(count)}</td>;
  return (
    <td>
      {count === 0 ? (
        <strong class="bad">0, but a violation was expected</strong>
      ) : (
        <span class="expected">{countText(count)}</span>
      )}
    </td>
  );
}
