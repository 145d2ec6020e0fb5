// Runs every system under the preset `everything` and lists the hit count of each coverage mark (`sometimes`,
// `reachable`). With --write, records the reached marks in histories/marks.json, which the long tests check.
// Run: npx tsx scripts/cases/marks.ts [--write]
import { writeFileSync } from 'node:fs';
import { countMarks } from '../../src/search/campaign/mark-counts.ts';
import { median } from '../../src/search/recall/recall.ts';
import { measureVariety, type Variety } from './variety.ts';
import { drawPlan, simulate, SYSTEMS } from '../../test/helpers/bundled.ts';

const SEEDS = 100;
const EXPECTED = new URL('../../histories/marks.json', import.meta.url);

const met: Record<string, readonly string[]> = {};
for (const { name: system } of SYSTEMS) {
  const runs = Array.from({ length: SEEDS }, (_, i) => simulate(drawPlan({ system, seed: i + 1 })));
  console.log(`${system}  workload: ${describeVariety(runs.map(({ history }) => measureVariety(history)))}`);
  const counts = countMarks(runs);
  for (const { name, runs: inRuns, times } of counts)
    console.log(`${system}  ${name}: ${times === 0 ? 'NEVER' : `${times} times in ${inRuns} of ${runs.length} runs`}`);
  const maxima = runs.flatMap((run) => Object.entries(run.maxima));
  for (const [name, entries] of Map.groupBy(maxima, ([one]) => one)) {
    const values = entries.map(([, value]) => value);
    console.log(`${system}  max ${name}: ${Math.max(...values)}, median of ${values.length} runs ${median(values)}`);
  }
  met[system] = counts.flatMap(({ name, times }) => (times > 0 ? [name] : []));
}
if (process.argv.includes('--write')) writeFileSync(EXPECTED, `${JSON.stringify(met, undefined, 2)}\n`);

/** Means over all runs, on one line. */
function describeVariety(all: readonly Variety[]): string {
  const mean = (of: (variety: Variety) => number): number => all.reduce((sum, it) => sum + of(it), 0) / all.length;
  const percent = (of: (variety: Variety) => number): string => `${Math.round(100 * mean(of))} %`;
  const shapes = [...new Set(all.flatMap((it) => Object.keys(it.shapes)))].sort();
  const mix = shapes.map((f) => `${f} ${percent((it) => (it.shapes[f] ?? 0) / it.operations)}`).join(', ');
  const keys = `${mean((it) => it.keys).toFixed(1)} keys, the hottest with ${percent((it) => it.hottestKey)} of all uses`;
  return `${mix}; ${keys}; contended ${percent((it) => it.contended)}; unknown ${percent((it) => it.unknown)}`;
}
