import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunDocument } from '../../../src/report/reporters/json.ts';
import { type Finished, runBuiltCli } from '../run-built-cli.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { readResults } from './read-results.ts';
import { REDIS_PASSWORD } from './redis-server.ts';

const CANARY = 'dynamo/equal-clocks-concurrent';

/** Twelve runs of a correct system, twelve of one that fails, and twelve of the canary. */
export const SETTING: readonly string[] = ['dynamo', '--faults', 'everything', '--seeds', '1..12', '--ops', '80'];
export const CAMPAIGN: readonly string[] = [...SETTING, '--canary', CANARY];
export const FAILING: readonly string[] = [
  'dynamo',
  '--variant',
  'equal-clocks-concurrent',
  '--seeds',
  '1..12',
  '--ops',
  '60',
];

/** Shrinking takes longer than the campaign itself, so tests skip it unless they look at the shrunk case. */
export const NO_SHRINK = '--no-shrink';

/** The results of a campaign that ran in one thread without interruption. */
interface Reference {
  readonly document: RunDocument;
  readonly lines: readonly string[];
}

/** Runs the campaign when a test first needs its results. */
function referenceOf(args: readonly string[]): () => Promise<Reference> {
  let reference: Promise<Reference> | undefined;
  const run = async (): Promise<Reference> => {
    const cwd = temporaryFolder();
    const { out } = await runBuiltCli(['campaign', ...args, '--workers', '1', '--out', 'whole', '--json'], { cwd });
    return { document: JSON.parse(out) as RunDocument, lines: readResults(join(cwd, 'whole')).lines };
  };
  return () => (reference ??= run());
}

export const correct: () => Promise<Reference> = referenceOf(CAMPAIGN);
export const failing: () => Promise<Reference> = referenceOf(FAILING);

/**
 * Defines the tests that every way of distributing a campaign must pass.
 *
 * @param run runs a campaign, leaves all results in `whole`, and prints the JSON document
 * @param executor options with which a campaign is resumed or ended early
 */
export function testCampaigns(
  run: (args: readonly string[], cwd: string) => Promise<Finished>,
  executor: () => readonly string[],
): void {
  test('has each run once, with the results of an undisturbed one, and reports the canary', async () => {
    const cwd = temporaryFolder();
    const { code, out } = await run(CAMPAIGN, cwd);
    expect(code).toBe(0);
    expect(JSON.parse(out)).toEqual((await correct()).document);
    expect(readResults(join(cwd, 'whole')).lines).toEqual((await correct()).lines);
    expect((await correct()).document).toMatchObject({
      runs: { planned: 24, finished: 24 },
      ended: 'complete',
      failures: [],
    });
    expect((await correct()).document.canary).toMatchObject({ guarantee: 'bounded-siblings', runs: 12 });
  });

  test('groups failures, and keeps the fastest of each as a case that can be replayed', async () => {
    const cwd = temporaryFolder();
    const { code, out } = await run(FAILING, cwd);
    expect(code).toBe(1);
    const document = JSON.parse(out) as RunDocument;
    expect(document).toEqual((await failing()).document);
    const [group] = document.failures;
    expect(group).toMatchObject({ guarantee: 'bounded-siblings', anomaly: 'sibling-explosion' });
    const again = await runBuiltCli(['replay', group?.caseFile ?? ''], { cwd });
    expect(again.code).toBe(1);
    expect(again.out).toContain(`digest ${group?.digest}.`);
  });

  test('stops after the first failures with --bail, and resumes where it stopped', async () => {
    const cwd = temporaryFolder();
    const bailed = await runBuiltCli(['campaign', ...FAILING, '--bail', '2', NO_SHRINK, ...executor()], { cwd });
    expect(bailed.code).toBe(1);
    const { length } = readResults(join(cwd, 'reports')).lines;
    expect(length).toBeGreaterThanOrEqual(2);
    if (length < 12) expect(bailed.err).toContain(`failure limit reached after ${length} of 12 runs.`);
    const resumed = await runBuiltCli(['campaign', '--resume', NO_SHRINK, ...executor()], { cwd });
    expect(resumed.code).toBe(1);
    expect(readResults(join(cwd, 'reports')).lines).toEqual((await failing()).lines);
    expect(bailed.err + resumed.err).not.toContain(REDIS_PASSWORD);
  });
}
