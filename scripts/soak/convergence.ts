// Compares the workload `convergence` with brute force on small random histories.
// Run: npm run soak -- convergence [HISTORIES]
import { compareConvergence } from '../../test/helpers/compare-convergence.ts';

const histories = Number(process.argv[2] ?? 100_000);
const counts = new Map<string, number>();
const disagreements: number[] = [];
for (let seed = 1; seed <= histories; seed++) {
  const { verdict, agrees } = compareConvergence(seed);
  counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
  if (!agrees) disagreements.push(seed);
}
console.log([...counts].map(([verdict, count]) => `${count} ${verdict}`).join(', '));
console.log(`${disagreements.length} disagreements`, ...disagreements.slice(0, 20));
process.exitCode = disagreements.length === 0 ? 0 : 1;
