import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { HERE } from '../support/build-commit.ts';
import { runCapcheck } from '../support/run-capcheck.ts';
import type { Measure } from './measure.ts';

/**
 * Answered operations in a default command with nothing prepared, as a geometric mean. The variable APPS names a folder
 * with each application in NAME, as its test describes, and with `pg_dump --inserts -O` of its database in NAME.sql,
 * without the lines that begin with a backslash: the baseline can neither migrate nor load a default dump. The ten
 * default seeds of the baseline take most of an hour, so the variable BASELINE_SEEDS can name fewer. On a slow
 * machine, raise the baseline's `maxStepCpuMillis`, or it takes a boot for an endless loop.
 */
export const operations: Measure = {
  unit: 'answered operations',
  goal: 8,
  subjects: ['healthchecks', 'redmine', 'petclinic'],
  async rate({ side, checkout }, subjects) {
    const { APPS, BASELINE_SEEDS } = process.env;
    const seeds = side === 'before' && BASELINE_SEEDS !== undefined ? ['--seeds', BASELINE_SEEDS] : [];
    if (APPS === undefined) throw new Error('set APPS to the folder of the applications');
    const cwd = mkdtempSync(join(tmpdir(), 'capcheck-applications-'));
    cpSync(join(HERE, 'bench/time-to-cause/applications'), join(cwd, 'tests'), { recursive: true });
    let product = 1;
    try {
      for (const name of subjects) {
        const args = ['run', `tests/${name}.ts`, ...seeds];
        const { document, cpuSeconds } = await runCapcheck(checkout, args, {
          cwd,
          env: { ...process.env, APP: resolve(APPS, name) },
        });
        const { verdict, runs, availabilityCost: counts, skippedFaults = [] } = (document as RunDocument).results[0]!;
        const missing = skippedFaults.map(({ kind }) => kind).join(', ') || 'none';
        console.log(
          `  ${name}: ${counts.answered} of ${counts.operations} in ${runs} runs and ${cpuSeconds.toFixed(0)} CPU seconds; ${verdict}; missing faults: ${missing}`,
        );
        product *= counts.answered / cpuSeconds;
      }
    } finally {
      rmSync(cwd, { recursive: true });
    }
    return product ** (1 / subjects.length);
  },
};
