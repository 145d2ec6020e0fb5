import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ResultsFile } from '../search/campaign/results-file.ts';
import type { ResultsHead } from '../search/campaign/results-line.ts';
import { codeVersion, withoutPrograms } from '../search/code-version.ts';
import { type Setting, settingKey } from '../search/setting.ts';
import { causeOfFailure } from '../write-atomically.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import { type OptionEntry, parseSeeds, parseShard, UsageError } from './arguments.ts';
import { chooseSettings, PLAN_OPTIONS, type PlanOptions } from './plan-options.ts';
import type { Catalog } from '../search/catalog.ts';

/** Options that define what a campaign runs, as opposed to how it is executed. */
export interface CampaignOptions extends PlanOptions {
  readonly seeds?: string;
  readonly canary?: string;
  readonly shard?: string;
  readonly resume?: true;
}

const DEFAULT_SEEDS = '1..300';

export const CAMPAIGN_OPTIONS: readonly OptionEntry[] = [
  ...PLAN_OPTIONS,
  { flags: '--seeds <a..b>', help: `inclusive range of seeds (default: ${DEFAULT_SEEDS})` },
  {
    flags: '--canary <variant>',
    help: 'also run this variant, and fail the campaign unless it is detected (SYSTEM/VARIANT if the name is ambiguous)',
  },
  { flags: '--shard <i/n>', help: 'run only the i-th of n shards; combine them with `capcheck merge`' },
  { flags: '--resume', help: 'continue from the results in --out, if any' },
];

/**
 * Opens the results file of the campaign: a new one or, with `--resume`, the existing one.
 *
 * @throws UsageError for existing results without `--resume`, or results of another campaign or code version
 */
export function openCampaign(
  catalog: Catalog,
  path: string,
  systems: readonly string[],
  options: CampaignOptions,
): ResultsFile {
  if (!existsSync(path)) return ResultsFile.create(path, composeHead(catalog, systems, options));
  if (options.resume !== true)
    throw new UsageError(`${path} already has results; continue with --resume, or use a different --out.`);
  const file = openResults(path);
  if (!describesCampaign(systems, options)) return file;
  const different = firstDifference(file.head, composeHead(catalog, systems, options));
  if (different === undefined) return file;
  file.close();
  throw new UsageError(
    `${path} belongs to a campaign with different ${different}. Omit the campaign options, or use a different --out.`,
  );
}

function composeHead(catalog: Catalog, systems: readonly string[], options: CampaignOptions): ResultsHead {
  const settings = chooseSettings(catalog, systems, options);
  const canary = options.canary === undefined ? null : findCanary(catalog, options.canary, settings);
  return {
    kind: 'campaign',
    format: 'capcheck-campaign/1',
    codeVersion: codeVersion(),
    settings,
    seeds: parseSeeds('--seeds', options.seeds ?? DEFAULT_SEEDS),
    canary,
    shard: options.shard === undefined ? null : parseShard('--shard', options.shard),
  };
}

function describesCampaign(systems: readonly string[], options: CampaignOptions): boolean {
  const { variant, faults, scenario, pastContract, ops, seeds, canary, shard } = options;
  const given = [variant, faults, scenario, pastContract, ops, seeds, canary, shard];
  return systems.length > 0 || given.some((value) => value !== undefined);
}

function firstDifference(recorded: ResultsHead, requested: ResultsHead): string | undefined {
  const fields = ['settings', 'seeds', 'canary', 'shard'] as const;
  return fields.find((field) => JSON.stringify(recorded[field]) !== JSON.stringify(requested[field]));
}

/**
 * The setting of the canary: its variant under the preset that reveals its bug, with as many operations as the other
 * settings.
 */
function findCanary({ defaults }: Catalog, given: string, settings: readonly Setting[]): Setting {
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
 * Opens a results file for reading and appending.
 *
 * @throws UsageError for results of another code version; ResultsFileError for an invalid file
 */
function openResults(path: string): ResultsFile {
  return ofThisCode(ResultsFile.open(path));
}

/**
 * Opens a results file for reading.
 *
 * @throws as `openResults`
 */
export function readResultsFile(path: string): ResultsFile {
  return ofThisCode(ResultsFile.read(path));
}

function ofThisCode(file: ResultsFile): ResultsFile {
  if (file.head.codeVersion === codeVersion()) return file;
  file.close();
  if (withoutPrograms(file.head.codeVersion) === withoutPrograms(codeVersion()))
    throw new UsageError(
      `${file.path} has results of another program or test. Pass the --bin and --maelstrom of that campaign; if the program has changed, start again with a different --out.`,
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
