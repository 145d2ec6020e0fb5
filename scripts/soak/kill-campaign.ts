// Disturbs a campaign by SIGKILL, full disks and cut connections to Redis, and compares its merged results with those
// of an undisturbed campaign. Needs the built program, and redis-server for cuts.
// Run: npx tsx scripts/soak/kill-campaign.ts [kills] [full disks] [cuts] [seed]
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Random } from '../../src/workloads/random.ts';
import { startBuilt } from '../../test/helpers/campaign/built-process.ts';
import { expectVerdict, survive } from '../../test/helpers/campaign/kill-campaign.ts';
import { readResults } from '../../test/helpers/campaign/read-results.ts';
import { NO_REDIS } from '../../test/helpers/campaign/redis-server.ts';

const [kills = 6, fullDisks = 2, cuts = NO_REDIS === undefined ? 2 : 0, seed = 1] = process.argv.slice(2).map(Number);
if (![kills, fullDisks, cuts, seed].every((given) => Number.isInteger(given) && given >= 0))
  throw new Error('invalid arguments: expected numbers [kills] [full disks] [cuts] [seed]');
if (NO_REDIS !== undefined && cuts > 0) throw new Error(`cannot cut connections: ${NO_REDIS}`);
if (NO_REDIS !== undefined) console.log(`not cutting connections: ${NO_REDIS}`);

// Enough that one campaign usually outlasts all disturbances.
const seeds = 8 + Math.max(5 * (kills + fullDisks), 24 * cuts);
const args = ['dynamo', 'spanner', '--faults', 'everything', '--seeds', `1..${seeds}`, '--ops', '40', '--workers', '1'];

const cwd = mkdtempSync(join(tmpdir(), 'capcheck-kill-'));
try {
  const reference = join(cwd, 'whole');
  await expectVerdict(startBuilt(['campaign', ...args, '--out', 'undisturbed'], cwd));
  await expectVerdict(startBuilt(['merge', 'undisturbed', '--out', reference], cwd));
  const { hits, merged } = await survive(
    { args, cwd, random: new Random(`kills/${seed}`) },
    { kills, fullDisks, cuts },
  );
  const named = { kills: hits.kills, 'full disks': hits.fullDisks, 'cut connections': hits.cuts };
  for (const [name, results] of Object.entries(named))
    console.log(`${results.length} ${name}; results of the shard at each: ${results.join(', ')}`);
  const bytesOf = (folder: string): Buffer => readFileSync(join(folder, 'campaign.jsonl'));
  const different = merged.filter((folder) => !bytesOf(folder).equals(bytesOf(reference))).length;
  const runs = readResults(reference).lines.length;
  console.log(`${different} of ${merged.length} campaigns of ${runs} runs differ from the undisturbed one`);
  if (different > 0) process.exitCode = 1;
} finally {
  rmSync(cwd, { recursive: true, force: true });
}
