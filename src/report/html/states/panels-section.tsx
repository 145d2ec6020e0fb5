import type { VNode } from 'preact';
import { scalarsOf } from '../../../history/mentions.ts';
import { clipped, counterWords } from '../../../history/text/plain-text.ts';
import { valueText } from '../../../history/text/values.ts';
import { momentText } from '../case/case-view.ts';
import type { StepSequence } from '../sequence/step.ts';
import type { Panels } from './panels.ts';

const MAX_LABEL_LENGTH = 10;
const MAX_TITLE_LENGTH = 500;
const COLOURS = 6;

/** The states of the replicas side by side, at a few moments. */
export function PanelsSection({ of, sequence }: { readonly of: Panels; readonly sequence: StepSequence }): VNode {
  const { fields, log, positions, panels } = of;
  const labelOf = labels(of);
  const colours = [
    ...new Set(panels.flatMap(({ rows }) => rows.flatMap(({ entries }) => entries.map(labelOf)))),
  ].filter(Boolean);
  const entry = panels.flatMap(({ rows }) => rows.flatMap(({ entries }) => entries)).find((one) => one !== undefined);
  const field = counterWords(scalarsOf(entry)[0]?.field ?? '');
  const remarks = [
    log !== undefined && `each cell is an entry of ${log}${field && `, with its ${field}`}`,
    (of.lastPosition ?? 0) > (positions.at(-1) ?? Infinity) && `the longest log goes on to position ${of.lastPosition}`,
    log !== undefined && of.isViolation && 'a thick border marks the two commits',
    panels.some(({ election }) => election !== undefined) && '★ last elected',
  ];
  return (
    <section aria-label="State of the replicas" id="replicas">
      <div class="panels">
        {panels.map(({ nanos, caption, rows, election }, number) => (
          <table key={nanos} class={of.isViolation && number === panels.length - 1 ? 'panel conflict' : 'panel'}>
            <caption>
              <span class="quiet">{momentText(sequence, nanos)}</span> {caption}
            </caption>
            <tr>
              <td />
              {[...fields, ...positions].map((name, i) => (
                <th key={i} scope="col">
                  {name}
                </th>
              ))}
            </tr>
            {rows.map(({ server, outage, values, entries, commit }) => (
              <tr key={server} class={outage && 'out'}>
                <th scope="row">
                  {election?.process === server ? `${server} ★` : server}{' '}
                  {outage !== undefined && <small>{outage}</small>}
                </th>
                {values.map((value, i) => (
                  <td key={i}>{value}</td>
                ))}
                {entries.map((one, i) => {
                  const label = labelOf(one, i);
                  const mark = `hue-${colours.indexOf(label) % COLOURS}${positions[i] === commit ? ' committed' : ''}`;
                  return (
                    <td
                      key={i}
                      class={label && `entry ${mark}`}
                      title={label && clipped(valueText(one), MAX_TITLE_LENGTH)}
                    >
                      {label}
                    </td>
                  );
                })}
              </tr>
            ))}
          </table>
        ))}
      </div>
      <p class="caption">{remarks.filter(Boolean).join(' · ')}</p>
    </section>
  );
}

/** An entry's label is its first value, such as its term. Primes tell different entries at one position apart. */
function labels({ panels, positions }: Panels): (entry: unknown, column: number) => string {
  const stemOf = (entry: unknown): string => clipped(scalarsOf(entry)[0]?.text ?? '·', MAX_LABEL_LENGTH);
  const rows = panels.flatMap((panel) => panel.rows);
  const columns = positions.map((_, i) => rows.map(({ entries }) => entries[i]).filter((one) => one !== undefined));
  return (entry, column) => {
    if (entry === undefined) return '';
    const twins = new Set(
      columns[column]!.filter((other) => stemOf(other) === stemOf(entry)).map((one) => valueText(one)),
    );
    return stemOf(entry) + '′'.repeat([...twins].indexOf(valueText(entry)));
  };
}
