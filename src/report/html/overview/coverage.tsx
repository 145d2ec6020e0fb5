import type { VNode } from 'preact';
import { countText } from '../../../history/text/plain-text.ts';
import type { RunResult } from '../../../search/plans/run-result.ts';
import { ScrollTable } from '../document.tsx';

/** Coverage marks of a system, with the number of hits. */
export function CoverageTable({ results }: { readonly results: readonly RunResult[] }): VNode | null {
  const marks = tallyCoverage(results);
  if (marks.length === 0) return null;
  return (
    <section aria-labelledby="coverage">
      <h2 id="coverage">Coverage marks</h2>
      <p class="quiet">The verdicts say nothing about a code path that no run reached.</p>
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
