// Records the histories in test/fixtures/trials, by simulating twins on real PostgreSQL and Redis servers. Record them
// again when the format of a trial changes, or when the checker needs trials that they lack.
// Run: npx tsx scripts/cases/trials.ts [TWIN …]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readHistory } from '../../src/history/read.ts';
import { SAVED_HISTORY, savedRunsIn } from '../../src/history/run-folder.ts';
import { writeHistory } from '../../src/history/write.ts';
import { refreshBuild } from '../../src/support/fresh-build.ts';
import { parseName } from '../../src/support/unknown-name-error.ts';
import { RECORDED_TWINS, recordingOf } from '../../test/helpers/recorded-twins.ts';
import { runBuiltCli } from '../../test/helpers/run-built-cli.ts';

const ENGINES = { CAPCHECK_POSTGRES: 'server', CAPCHECK_REDIS: 'server' };

async function record(name: string, variant: 'buggy' | 'correct'): Promise<void> {
  const file = fileURLToPath(new URL(`../../test/fixtures/services/races/${name}.ts`, import.meta.url));
  const cwd = mkdtempSync(join(tmpdir(), 'capcheck-trials-'));
  try {
    const args = ['run', file, '--variant', variant, '--seed', '1', '--no-shrink'];
    const { code, out, err } = await runBuiltCli(args, { cwd, env: ENGINES });
    const [run] = savedRunsIn(join(cwd, 'reports'));
    if (run === undefined) throw new Error(`${name}/${variant} saved no history:\n${err}${out}`);
    await writeHistory(recordingOf(name, variant), await readHistory(join(run, SAVED_HISTORY)));
    console.log(`${name}/${variant}: exit ${code}`);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

const all = Object.keys(RECORDED_TWINS);
const given = process.argv.slice(2).map((name) => parseName('twin', name, all));
refreshBuild();
for (const name of given.length > 0 ? given : all)
  for (const variant of ['buggy', 'correct'] as const) await record(name, variant);
