import type { VNode } from 'preact';
import { countOf, countText } from '../../../history/text/plain-text.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { ScrollTable } from '../document.tsx';
import type { ReportView } from '../report-view.ts';

/** Coverage marks that no run of a correct system reached, by system. */
export function NeverHit({ view }: { readonly view: ReportView }): VNode | null {
  const { correct } = view.groups;
  const rows = view.names.flatMap((name) => {
    const marks = tallyCoverage(correct.filter(({ system }) => system === name));
    return marks.length === 0 ? [] : [{ name, marks, missed: marks.filter(({ count }) => count === 0) }];
  });
  if (rows.length === 0) return null;
  return (
    <section aria-labelledby="never-hit">
      <h2 id="never-hit">Unreached coverage marks</h2>
      <p class="quiet">No run reached these code paths, so the verdicts say nothing about them.</p>
      <dl class="facts">
        {rows.map(({ name, marks, missed }) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>
              {missed.length === 0
                ? `All ${countOf(marks.length, 'mark')} were reached.`
                : `${missed.length} of ${countOf(marks.length, 'mark')}: ${missed.map((mark) => mark.name).join(', ')}.`}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

/** Coverage marks of a system, with the number of hits. */
export function CoverageTable({ results }: { readonly results: readonly RunResult[] }): VNode | null {
  const marks = tallyCoverage(results);
  if (marks.length === 0) return null;
  return (
    <section aria-labelledby="coverage">
      <h2 id="coverage">Coverage marks</h2>
      <ScrollTable caption="Rare code paths and how often the runs reached them" class="numbers">
        <thead>
          <tr>
            <th scope="col">mark</th>
            <th scope="col">hits</th>
            <th scope="col">runs (of {countText(results.length)})</th>
          </tr>
        </thead>
        <tbody>
          {marks.map(({ name, count, runs }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>{count === 0 ? <strong class="bad">never</strong> : countText(count)}</td>
              <td>{countText(runs)}</td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </section>
  );
}

/** Hits of a coverage mark. */
interface CoverageTally {
  readonly name: string;
  readonly count: number;
  /** Number of runs with at least one hit. */
  readonly runs: number;
}

/** Total hits by mark, sorted by name. Marks without hits have the count 0. */
function tallyCoverage(results: readonly RunResult[]): readonly CoverageTally[] {
  const tallies = new Map<string, CoverageTally>();
  for (const { coverage } of results)
    for (const [name, count] of Object.entries(coverage)) {
      const before = tallies.get(name) ?? { name, count: 0, runs: 0 };
      tallies.set(name, { name, count: before.count + count, runs: before.runs + (count > 0 ? 1 : 0) });
    }
  return [...tallies.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}
