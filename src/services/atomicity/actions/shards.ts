// Sharding for atomicity tests. Each shard saves its trials to a file, and `capcheck merge` rechecks the trials of all
// shards as a single run.
import { createHash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { Finished } from '../../../actions/run/finish.ts';
import { performRuns } from '../../../actions/run/perform-runs.ts';
import type { Catalogue } from '../../../definition/catalogue.ts';
import { requestOf } from '../../../definition/plan.ts';
import type { Run, RunOutput } from '../../../definition/run.ts';
import type { System } from '../../../definition/systems/system.ts';
import { canonicalText, sameValue } from '../../../history/canonical.ts';
import type { Terminal } from '../../../report/terminal.ts';
import { composeHead } from '../../../search/campaign/compose-head.ts';
import { MemoryResults } from '../../../search/campaign/memory-results.ts';
import { readJson } from '../../../search/cases/case-file.ts';
import { codeVersion, isOfEarlierRelease } from '../../../search/cases/code-version.ts';
import { type PackedRun, packRun, parseRun } from '../../../search/cases/confirm-failure.ts';
import { settingOf } from '../../../search/plans/setting.ts';
import { UsageError } from '../../../support/errors.ts';
import { writeOwnFile } from '../../../support/own-files.ts';
import { atomicityAmong } from '../checker/atomicity.ts';
import { joinRuns } from '../experiments/copies.ts';
import type { AtomicPlan } from '../plan.ts';

const FORMAT = 'capcheck-shard/1';
const FILE_NAME = /^shard-\d+-of-\d+\.json$/;

interface ShardFile {
  readonly format: typeof FORMAT;
  readonly codeVersion: string;
  /** A shard doesn't confirm differences that its baseline accepts, so its trials are valid only for that baseline. */
  readonly baselineHash: string;
  readonly run: PackedRun;
}

export interface SavedShard extends Omit<ShardFile, 'run'> {
  readonly path: string;
  readonly run: RunOutput & { readonly plan: AtomicPlan };
}

/** Writes a shard file, such as `shard-2-of-4.json`. */
export function saveShard(system: System, run: Run, directory: string, terminal: Terminal): void {
  const { index, of } = (run.plan as AtomicPlan).shard!;
  const path = join(directory, `shard-${index}-of-${of}.json`);
  const content: ShardFile = {
    format: FORMAT,
    codeVersion: codeVersion(system),
    baselineHash: hashBaseline(system),
    run: packRun(run),
  };
  writeOwnFile(path, 'shard', JSON.stringify(content));
  terminal.err(`results for \`capcheck merge\`: ${path}\n`);
}

/**
 * Finds and reads the shard files at or under `paths`, sorted by shard number. Returns an empty list if there are none.
 * @throws UsageError if only some of the paths contain shards
 * @throws CaseError if a file is unreadable
 */
export function readShards(paths: readonly string[]): readonly SavedShard[] {
  const lists = paths.map((path) => {
    const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory();
    const files = isFolder
      ? readdirSync(path, { recursive: true, encoding: 'utf8' }).map((name) => join(path, name))
      : [path];
    return files.filter((file) => FILE_NAME.test(basename(file)));
  });
  const files = [...new Map(lists.flat().map((path) => [resolve(path), path])).values()];
  const empty = paths.find((_, i) => lists[i]!.length === 0);
  if (files.length > 0 && empty !== undefined)
    throw new UsageError(`${empty} contains no shard results; expected a file such as ${basename(files[0]!)}.`);
  const shards = files.map((path): SavedShard => {
    const content = Object(readJson(path, 'the results of a shard')) as ShardFile;
    if (content.format !== FORMAT) throw new UsageError(`${path} does not contain shard results.`);
    return { ...content, path, run: parseRun(content.run) };
  });
  return shards.sort((a, b) => a.run.plan.shard!.index - b.run.plan.shard!.index);
}

/**
 * Merges all shards' trials into one run in `out`, without starting the service. It can't pass if a shard is missing.
 *
 * @throws UsageError unless all shards come from the same test, with the current baseline, and with the current code or that of one earlier release
 */
export async function mergeShards(
  catalogue: Catalogue,
  shards: readonly SavedShard[],
  out: string,
  terminal: Terminal,
): Promise<Finished> {
  const {
    codeVersion: stored,
    run: { plan },
  } = shards[0]!;
  const system = catalogue.systems.find(({ name }) => name === plan.system);
  if (system === undefined)
    throw new UsageError(`the shards belong to the test ${plan.system}; pass the test file with --module.`);
  for (const shard of shards) checkShard(shard, shards, system);
  const { of } = plan.shard!;
  const missing = Array.from({ length: of }, (_, i) => i + 1).filter(
    (index) => !shards.some(({ run }) => run.plan.shard!.index === index),
  );
  for (const index of missing) terminal.err(`capcheck: the results of shard ${index}/${of} are missing.\n`);
  for (const { path, run } of shards) if (run.ending) terminal.err(`capcheck: the shard in ${path} did not finish.\n`);
  if (isOfEarlierRelease(stored))
    terminal.err(`capcheck: these trials are from code version ${stored}, and don't show later changes to the test.\n`);
  const joined = joinRuns(
    shards.map(({ run }) => run),
    'shard',
  );
  const merged = { ...catalogue, systems: [{ ...system, runner: { ...system.runner, run: () => joined } }] };
  const setting = settingOf(requestOf({ ...plan, operations: 0 }));
  const head = composeHead(catalogue, [setting], { first: plan.seed, last: plan.seed });
  const results = new MemoryResults(isOfEarlierRelease(stored) ? { ...head, codeVersion: stored } : head);
  const finished = await performRuns(merged, results, { out }, terminal);
  return missing.length === 0 ? finished : { ...finished, ended: 'incomplete' };
}

function checkShard(shard: SavedShard, all: readonly SavedShard[], system: System): void {
  const { path, run } = shard;
  const first = all[0]!;
  const settingsOf = ({ plan }: SavedShard['run']): unknown => ({ ...plan, shard: plan.shard!.of, copies: 0 });
  if (!sameValue(settingsOf(run), settingsOf(first.run)))
    throw new UsageError(`${first.path} and ${path} differ in their test, flags, seed or number of shards.`);
  const twin = all.find((other) => other !== shard && sameValue(other.run.plan.shard, run.plan.shard));
  if (twin !== undefined) throw new UsageError(`${path} and ${twin.path} are the same shard; remove one.`);
  if (run.realVerdicts !== undefined)
    throw new UsageError(
      `the verdict of ${path} depends on secrets that its trials lack; run the test without --shard.`,
    );
  if (shard.codeVersion !== (isOfEarlierRelease(first.codeVersion) ? first.codeVersion : codeVersion(system)))
    throw new UsageError(
      `${path} comes from a different version of the test or of capcheck; merge it in the checkout that produced it.`,
    );
  if (shard.baselineHash !== hashBaseline(system))
    throw new UsageError(`${path} was run with a different baseline; run the shard again.`);
}

function hashBaseline({ claim }: System): string {
  const { entries = [], columns = {} } = atomicityAmong(claim.guarantees)?.accepted.baseline ?? {};
  return createHash('sha256')
    .update(canonicalText([entries, columns]))
    .digest('hex');
}
