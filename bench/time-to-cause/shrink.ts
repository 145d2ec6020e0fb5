import type { ShrinkDocument } from '../../src/actions/cases/shrink.ts';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { idOf, type KnownBug, readEntries } from '../real-software/entries.ts';
import { install } from '../real-software/install.ts';
import { runCapcheck } from '../support/run-capcheck.ts';
import type { Measure } from './measure.ts';

/** The size that the baseline reaches, without a fault. */
const MAX_OPERATIONS = 2;

/** From the start to a small case with its page: `run`, and then `shrink` unless the case is small already. */
export const shrink: Measure = {
  unit: 'shrunk cases',
  goal: 5,
  subjects: ['pg-boss/retries'],
  async rate({ checkout }, [subject]) {
    const entry = readEntries().find((candidate) => idOf(candidate) === subject) as KnownBug;
    const installation = install(entry, entry.bad, checkout);
    let total = 0;
    const command = async (...args: readonly string[]): Promise<unknown> => {
      const { document, cpuSeconds } = await runCapcheck(checkout, args, installation);
      console.log(`  ${args[0]}: ${cpuSeconds.toFixed(0)} CPU seconds`);
      total += cpuSeconds;
      return document;
    };
    const [failure] = ((await command('run', entry.test, '--bail', '--out', '../reports')) as RunDocument).failures;
    if (failure === undefined) throw new Error(`${subject} was not found`);
    let { shrunk } = failure;
    if (shrunk === undefined || !isSmall(shrunk.after))
      shrunk = (await command('shrink', (shrunk ?? failure).caseFile!, '--module', entry.test)) as ShrinkDocument;
    console.log(`  ${subject}, seed ${failure.seed}: ${JSON.stringify(shrunk.after)} after ${shrunk.runs} runs`);
    return Number(isSmall(shrunk.after)) / total;
  },
};

function isSmall({ faults, operations }: ShrinkDocument['after']): boolean {
  return faults === 0 && operations <= MAX_OPERATIONS;
}
