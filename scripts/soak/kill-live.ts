// Kills live runs with SIGKILL at random moments, and looks for processes, namespaces, mounts and folders left behind.
// Needs the built program and the servers.
// Run: npx tsx scripts/soak/kill-live.ts [kills] [seed]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Random } from '../../src/workloads/random.ts';
import { killLive, STAGES } from '../../test/helpers/live/kill-live.ts';

const kills = Number(process.argv[2] ?? 20);
const random = new Random(`kill-live/${process.argv[3] ?? '1'}`);
const example = (path: string): string => fileURLToPath(new URL(`../../examples/${path}`, import.meta.url));
const TESTS: readonly (readonly string[])[] = [
  [example('payments/payments-fixed.ts')],
  [example('lock/lock-fixed.ts')],
  [example('python/charges.ts'), '--faults', 'power-loss'],
  [example('payments/payments-fixed.ts'), '--faults', 'pause', '--proxies'],
  ['etcd'],
];
/** Approximate duration of a stage. */
const MAX_MILLIS = 2_000;

const cwd = mkdtempSync(join(tmpdir(), 'capcheck-kill-'));
try {
  let left = 0;
  for (let i = 1; i <= kills; i++) {
    const args = [...random.pick(TESTS), '--time-limit', '7s'];
    const moment = { stage: random.pick(STAGES), millis: random.below(MAX_MILLIS) };
    const { processes, namespaces, remains } = await killLive(args, cwd, moment);
    const when = `${moment.millis} ms after "${moment.stage}"`;
    console.log(`${i}: ${args.join(' ')}, ${when}: ${processes} processes, ${namespaces} namespaces`);
    for (const thing of remains) console.log(`   left: ${thing}`);
    if (remains.length > 0) left++;
  }
  console.log(`${kills} kills, ${left} of them left something behind`);
  if (left > 0) process.exitCode = 1;
} finally {
  rmSync(cwd, { recursive: true, force: true });
}
