// Compares the isolation checker with the definitions of all levels: on every small history, then on random larger ones.
// Run: npm run soak -- isolation [stride] [random histories of each workload]
import { LevelComparison } from '../../test/helpers/isolation/compare-levels.ts';
import { SearchComparison } from '../../test/helpers/isolation/compare-search.ts';
import { randomStoreHistory } from '../../test/helpers/isolation/random-stores.ts';
import { smallHistories, SPACES } from '../../test/helpers/isolation/small-histories.ts';

const [stride = 1, random = 20_000] = process.argv.slice(2).map(Number);
const comparison = new LevelComparison();
let reported = 0;

function report(name: string): void {
  const { user, system } = process.cpuUsage();
  const { histories, problems } = comparison;
  for (; reported < problems.length; reported++) console.error(problems[reported]);
  const seconds = Math.round((user + system) / 1e6);
  console.log(`${name}: so far ${histories} histories, ${problems.length} disagreements, ${seconds} s of CPU`);
}

for (const space of SPACES) {
  for (const operations of smallHistories(space, stride)) comparison.add(operations, space.workload);
  report(`${space.workload}, ${space.transactions} transactions of ${space.size} steps, ${space.schedules}`);
}
for (const workload of ['list-append', 'rw-register', 'key-value'] as const) {
  for (let seed = 0; seed < random; seed++) comparison.add(randomStoreHistory(workload, seed), workload);
  report(`${workload}, random stores`);
}
for (const [level, { holds, violated }] of comparison.levels)
  console.log(`${level}: ${holds} hold, ${violated} violate`);
console.log(`${comparison.orders} serial orders replayed, ${comparison.cycles} cycles validated`);

const search = new SearchComparison();
for (let seed = 0; seed < random; seed++) search.add(seed);
for (const problem of search.problems) console.error(problem);
const { holds, violated } = search.verdicts;
console.log(
  `the search alone, with and without pruning: ${holds} hold, ${violated} violate, ${search.problems.length} disagreements`,
);
if (comparison.problems.length + search.problems.length > 0) process.exitCode = 1;
