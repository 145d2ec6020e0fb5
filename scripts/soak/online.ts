// Compares the online check of linearizability with the labels of all histories of Knossos and Porcupine (in
// CAPCHECK_CORPORA), and with the offline check on random histories of every object.
// Run: npm run soak -- online [histories of each object] [first seed]
import { compareOnline } from '../../test/helpers/linearizability/compare-online.ts';
import { checkLabelledOnline, labelledHistories } from '../../test/helpers/linearizability/labelled-histories.ts';
import { subjects } from '../../test/helpers/linearizability/subjects.ts';

const [histories = 10_000, firstSeed = 1_000_000] = process.argv.slice(2).map(Number);

const labelled = labelledHistories();
let agreeing = 0;
for (const history of labelled) {
  const { found, expected } = await checkLabelledOnline(history);
  if (found === expected) agreeing++;
  else console.error(`${history.file}: ${found}; expected ${expected}`);
}
console.log(`corpora: ${agreeing} of ${labelled.length} verdicts agree`);
if (agreeing < labelled.length) process.exitCode = 1;

for (const { name, spec, subject } of subjects) {
  const tally = { holds: 0, violated: 0, vacuous: 0, unknown: 0 };
  for (let seed = firstSeed; seed < firstSeed + histories; seed++) tally[compareOnline(spec, subject, seed)]++;
  console.log(`${name}: ${JSON.stringify(tally)}`);
}
