import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { requestOf } from '../../definition/plan.ts';
import { systemNamed } from '../../definition/systems/look-up.ts';
import type { Catalog } from '../../runners/catalog.ts';
import { MemoryResults, type Results } from '../../search/campaign/memory-results.ts';
import { ResultsFile } from '../../search/campaign/results-file.ts';
import type { ResultsHead } from '../../search/campaign/results-line.ts';
import { codeVersion, withoutTestIdentity } from '../../search/cases/code-version.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import { execute } from '../../search/plans/run-plan.ts';
import { type SeedRange, type Setting, settingKey } from '../../search/plans/setting.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { causeOfFailure } from '../../support/write-atomically.ts';
import { type CommandInput, DEFAULT_DIRECTORY } from '../command.ts';
import { UsageError } from './arguments.ts';
import { optionNames } from './option.ts';
import { PLAN_OPTIONS, SEED_OPTIONS } from './run-options.ts';
import type { Flags, OptionName } from './table.ts';

/** The flags that define what a campaign runs, as opposed to how it is executed. */
const CAMPAIGN_NAMES: readonly OptionName[] = [
  ...optionNames(PLAN_OPTIONS),
  ...optionNames(SEED_OPTIONS),
  'canary',
  'shard',
];

/**
 * Opens the results of a command: in memory, in a new file or, with `--resume`, in the existing one.
 *
 * @param compose returns the campaign that the command line describes
 * @throws UsageError for existing results without `--resume`, or results of another campaign or code version
 */
export function openResults({ args, flags, given }: CommandInput, compose: () => ResultsHead): Results {
  if (!(flags.resumable ?? flags.resume ?? flags.shard)) return new MemoryResults(compose());
  const { out = DEFAULT_DIRECTORY } = flags;
  prepareDirectory(out);
  const path = resultsPath(out);
  if (!existsSync(path)) return ResultsFile.create(path, compose());
  if (flags.resume !== true)
    throw new UsageError(`${path} already has results; continue with --resume, or use a different --out.`);
  const requested = args.length > 0 || CAMPAIGN_NAMES.some((name) => name in given) ? compose() : undefined;
  const file = ofThisCode(ResultsFile.open(path));
  const different = requested && firstDifference(file.head, requested);
  if (different === undefined) return file;
  file.close();
  throw new UsageError(
    `${path} belongs to a campaign with different ${different}. Omit the campaign options, or use a different --out.`,
  );
}

/**
 * Repeats one stored run of each exact system that is not a model. The code version misses some of what its runs depend
 * on, such as the environment, or the modules that a Python program imports.
 *
 * @throws UsageError if a run differs
 */
export async function confirmResults({ systems }: Catalog, file: ResultsFile): Promise<void> {
  const names = new Set(file.head.settings.map(({ system }) => system));
  const unconfirmed = new Set(systems.filter((one) => names.has(one.name) && one.runner?.replay === 'exact'));
  for (const outcome of file.outcomes()) {
    if (unconfirmed.size === 0) return;
    if (!('result' in outcome) || outcome.result.original?.isReplayable === false) continue;
    const { result } = outcome;
    const system = systemNamed(systems, result.system);
    if (!unconfirmed.delete(system)) continue;
    if ((await execute(system, drawPlan(system, requestOf(result)))).digest !== result.digest)
      throw new UsageError(
        `${file.path} is out of date: seed ${result.seed} of ${system.name} now gives another run. Start again with a different --out.`,
      );
  }
}

/** The description of a campaign under the running code. */
export function composeHead(
  catalog: Catalog,
  settings: readonly Setting[],
  seeds: SeedRange,
  { canary, shard }: Flags = {},
): ResultsHead {
  return {
    kind: 'campaign',
    format: 'capcheck-campaign/1',
    codeVersion: codeVersion(),
    settings,
    seeds,
    canary: canary === undefined ? null : findCanary(catalog, canary, settings),
    shard: shard ?? null,
  };
}

function firstDifference(recorded: ResultsHead, requested: ResultsHead): string | undefined {
  const fields = ['settings', 'seeds', 'canary', 'shard'] as const;
  return fields.find((field) => JSON.stringify(recorded[field]) !== JSON.stringify(requested[field]));
}

/**
 * The setting of the canary: its variant under the preset that reveals its bug, with as many operations as the other
 * settings.
 */
function findCanary({ defaults, variants: exported }: Catalog, given: string, settings: readonly Setting[]): Setting {
  if (exported.has(given))
    throw new UsageError(
      `--canary needs an injected bug, which names the guarantee that it breaks; run the export with --variant ${given}.`,
    );
  const candidates = defaults.flatMap(({ name: system, variants }) =>
    variants.map(({ name, preset }) => ({ system, name, preset })),
  );
  const found = candidates.filter(({ system, name }) => name === given || `${system}/${name}` === given);
  const [only, ...others] = found;
  if (only === undefined)
    throw new UnknownNameError(
      'variant',
      given,
      candidates.map(({ name }) => name),
    );
  if (others.length > 0)
    throw new UsageError(
      `--canary "${given}" is ambiguous; use one of ${found.map(({ system, name }) => `${system}/${name}`).join(', ')}.`,
    );
  const { preset } = only;
  const operations = settings[0]?.operations ?? 0;
  const canary: Setting = { system: only.system, variant: only.name, preset, pastContract: null, operations };
  if (settings.some((setting) => settingKey(setting) === settingKey(canary)))
    throw new UsageError(`--canary "${given}" is already part of the campaign; remove it, or choose another variant.`);
  return canary;
}

export function resultsPath(directory: string): string {
  return join(directory, 'campaign.jsonl');
}

/** The results file at a path, which may also be the path of its folder. */
export function findResults(given: string): string {
  return existsSync(given) && statSync(given).isDirectory() ? resultsPath(given) : given;
}

/**
 * Opens a results file for reading.
 *
 * @throws UsageError for results of another code version; ResultsFileError for an invalid file
 */
export function readResultsFile(path: string): ResultsFile {
  return ofThisCode(ResultsFile.read(path));
}

function ofThisCode(file: ResultsFile): ResultsFile {
  if (file.head.codeVersion === codeVersion()) return file;
  file.close();
  if (withoutTestIdentity(file.head.codeVersion) === withoutTestIdentity(codeVersion()))
    throw new UsageError(
      `${file.path} has results of another program or test. Repeat the flags that defined or changed that campaign's test, such as --bin or --time-limit; if the program has changed, start again with a different --out.`,
    );
  throw new UsageError(
    `${file.path} has results from code version ${file.head.codeVersion}, but this is ${codeVersion()}, so runs may differ. Start again with a different --out.`,
  );
}

/**
 * Creates a folder and checks, before any run, that files can be written there.
 *
 * @throws UsageError when this fails
 */
export function prepareDirectory(directory: string, flag = '--out'): void {
  const probe = join(directory, `.capcheck-${process.pid}`);
  try {
    makeFolders(resolve(directory));
    writeFileSync(probe, '');
    rmSync(probe);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const reasons: Readonly<Record<string, string>> = {
      EEXIST: 'a file with that name exists',
      ENOTDIR: 'a part of the path is a file',
      EACCES: 'permission denied',
      EPERM: 'permission denied',
      EROFS: 'the file system is read-only',
      ENOENT: 'the directory cannot be created',
    };
    throw new UsageError(
      `cannot write to ${flag} "${directory}": ${reasons[code ?? ''] ?? causeOfFailure(error) ?? String(code)}.`,
    );
  }
}

/**
 * Like `mkdir -p`. Node's recursive `mkdir` never returns on file systems without support for new folders, such as
 * /proc.
 */
function makeFolders(directory: string): void {
  const missing: string[] = [];
  for (let at = directory; !existsSync(at); at = dirname(at)) missing.unshift(at);
  for (const folder of missing)
    try {
      mkdirSync(folder);
    } catch (error) {
      // Another process may have created it meanwhile.
      if (!existsSync(folder)) throw error;
    }
}
