// Prints the slowest files, the failures and the total counts from the Vitest JSON reports given as arguments.
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';

const files = process.argv.slice(2).flatMap((path) => JSON.parse(readFileSync(path, 'utf8')).testResults);
const secondsOf = ({ startTime, endTime }) => Math.round((endTime - startTime) / 1000);

for (const file of files.toSorted((a, b) => secondsOf(b) - secondsOf(a)).slice(0, 10))
  console.log(`slow: ${relative('.', file.name)}: ${secondsOf(file)} s`);

const counts = { passed: 0, failed: 0, skipped: 0 };
for (const { name, message, assertionResults } of files) {
  const path = relative('.', name);
  if (message) console.log(`failed: ${path}: ${message}`);
  for (const { status, fullName, failureMessages } of assertionResults) {
    counts[status in counts ? status : 'skipped']++;
    if (status === 'failed') console.log(`failed: ${path}: ${fullName}\n${failureMessages.join('\n').slice(0, 2000)}`);
  }
}
if (files.length > 0) console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
