// Compares the checks of streams, queues and payments, offline and online, with a search of all executions.
// Run: npm run soak -- messaging [histories of each workload] [first seed] [workload]
import { compare, SUBJECTS, textOf } from '../../test/helpers/messaging/compare.ts';

const [count = '100000', first = '1000000', only = ''] = process.argv.slice(2);
const [histories, firstSeed] = [Number(count), Number(first)];

for (const subject of SUBJECTS.filter(({ name }) => name.startsWith(only))) {
  const tally = { valid: 0, invalid: 0, 'false alarm': 0, miss: 0, 'online differs': 0 };
  let smallest: { readonly length: number; readonly text: string } | undefined;
  for (let seed = firstSeed; seed < firstSeed + histories; seed++) {
    const { result, history } = compare(subject, seed);
    const { length } = history.operations;
    tally[result]++;
    if (result !== 'valid' && result !== 'invalid' && length < (smallest?.length ?? Infinity))
      smallest = { length, text: `${result} with seed ${seed}:\n${textOf(history)}` };
  }
  console.log(`${subject.name}: ${JSON.stringify(tally)}`);
  if (smallest === undefined) continue;
  console.error(smallest.text);
  process.exitCode = 1;
}
