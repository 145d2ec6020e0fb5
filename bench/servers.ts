// The CPU time of a simulated etcd cluster, checkers included, against another simulator of the same scenario: 22 virtual
// seconds with about 110 requests, in which one leader each is cut off, killed and paused.
// Run: npm run bench -- servers SEEDS COMMAND…     the command gets the seeds as further arguments
// Needs a build, etcd, and an otherwise idle Linux machine.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

const TICKS_PER_SECOND = 100;
const SCENARIO = ['--scenario', 'bench/servers/etcd-scenario.json', '--ops', '110', '--time-limit', '19s'];

/** Of the whole machine, since supervised processes are not among the children for which a command waits. */
function busySeconds(): number {
  const [user, nice, system, , , irq, softIrq] = readFileSync('/proc/stat', 'utf8').match(/\d+/g)!.map(Number);
  return (user! + nice! + system! + irq! + softIrq!) / TICKS_PER_SECOND;
}

function measure([program, ...args]: readonly string[]): number {
  const before = busySeconds();
  execFileSync(program!, args, { stdio: 'ignore' });
  return busySeconds() - before;
}

const [count, ...peer] = process.argv.slice(2);
if (!(Number(count) > 0) || peer.length === 0) throw new Error('usage: npm run bench -- servers SEEDS COMMAND…');
const seeds = Array.from({ length: Number(count) }, (_, i) => String(i + 1));
const ours = measure([
  process.execPath,
  'dist/cli/main.js',
  'run',
  'etcd',
  ...SCENARIO,
  `--seeds=1..${count}`,
  '--workers=1',
]);
const theirs = measure([...peer, ...seeds]);
console.log(
  `${count} seeds: capcheck ${ours.toFixed(1)} CPU s, peer ${theirs.toFixed(1)} CPU s, ratio ${(ours / theirs).toFixed(2)}`,
);
