// Runs short random programs on a real ext4, with failed writes, a full disk, and a power loss or a reboot at the end. Each
// call must give the same result on the simulated disk, and the model must be able to leave the same files.
// Needs root, loop devices, mkfs.ext4 and Python.
// Run: npm run soak -- ext4 [programs] [first seed] [file system]
import { execFileSync } from 'node:child_process';
import { FILE_SYSTEMS } from '../../src/simulation/disk-files.ts';
import { parseName } from '../../src/support/unknown-name-error.ts';
import { canLeave } from './ext4/final-states.ts';
import { drawProgram, type Observed } from './ext4/programs.ts';
import { compareResults } from './ext4/results.ts';

const [count = 300, firstSeed = 1] = process.argv.slice(2, 4).map(Number);
const fileSystem = parseName('file system', process.argv[4] ?? 'ordered', FILE_SYSTEMS);
if (process.getuid?.() !== 0) throw new Error('this comparison mounts a loop device, so it needs root');

const programs = Array.from({ length: count }, (_, i) => drawProgram(firstSeed + i));
const output = execFileSync('unshare', ['--mount', 'python3', '-B', 'scripts/soak/ext4/real.py'], {
  input: JSON.stringify(programs),
  encoding: 'utf8',
  maxBuffer: Infinity,
});
const observations = JSON.parse(output) as readonly Observed[];

let differing = 0;
for (const [i, observed] of observations.entries()) {
  const { steps, ending, state } = observed;
  const difference =
    (await compareResults(observed, fileSystem)) ??
    (canLeave(observed, fileSystem)
      ? undefined
      : `after the ${ending}, ext4 has ${state}, which no attempt of the model has left`);
  if (difference === undefined) continue;
  differing++;
  const calls = steps.map(({ call, result }) => (result === '' ? call : `${call} [${result}]`));
  console.error(`seed ${firstSeed + i}: ${difference}\n  ${calls.join('; ')}`);
}

const countWith = (error: RegExp): number =>
  observations.filter(({ steps }) => steps.some(({ result }) => error.test(result))).length;
const losses = observations.filter(({ steps, state }) => steps.at(-1)!.result !== state).length;
console.log(`ext4 and the model "${fileSystem}" agree on ${count - differing} of ${count} programs`);
console.log(
  `${countWith(/EIO/)} had a failed sync, ${countWith(/ENOSPC|short/)} lacked space, and ${losses} lost changes`,
);
if (differing > 0) process.exitCode = 1;
