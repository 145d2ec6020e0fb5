import type { Catalogue } from '../../definition/catalogue.ts';
import { presetNamed, systemNamed } from '../../definition/systems/look-up.ts';
import { DEFAULT_SEARCH } from '../../nemesis/preset.ts';
import { UsageError } from '../../support/errors.ts';
import type { Shard } from '../../support/shard.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { codeVersion } from '../cases/code-version.ts';
import { type SeedRange, type Setting, settingKey } from '../plans/setting.ts';
import { SHARED_SEEDS } from './campaign.ts';
import { shareOf } from './choose-settings.ts';
import type { ResultsHead } from './results-line.ts';

interface HeadOptions {
  readonly canary?: string;
  readonly shard?: Shard;
  /**
   * Whether the user chose no seeds. Each preset of a default search then gets its own number of them. If omitted, all
   * settings get all seeds.
   */
  readonly hasDefaultSeeds?: boolean;
}

/** The description of a campaign under the running code. */
export function composeHead(
  catalogue: Catalogue,
  settings: readonly Setting[],
  seeds: SeedRange,
  { canary, shard, hasDefaultSeeds }: HeadOptions = {},
): ResultsHead {
  const shares = hasDefaultSeeds === undefined ? undefined : sharesOf(catalogue, settings, hasDefaultSeeds);
  return {
    kind: 'campaign',
    format: 'capcheck-campaign/1',
    codeVersion: codeVersion(catalogue),
    settings,
    seeds,
    ...(shares && { shares }),
    canary: canary === undefined ? null : findCanary(catalogue, canary, settings),
    shard: shard ?? null,
  };
}

/** Undefined unless some model runs several presets, which means that the user chose no faults. */
function sharesOf(
  { systems }: Catalogue,
  settings: readonly Setting[],
  hasDefaultSeeds: boolean,
): readonly number[] | undefined {
  if (new Set(settings.map(({ system }) => system)).size === settings.length) return undefined;
  return settings.map(({ system: name, preset }) => {
    const system = systemNamed(systems, name);
    if (hasDefaultSeeds) return shareOf(system, preset) || SHARED_SEEDS;
    // The runs without faults are only a baseline.
    return presetNamed(system, preset).kinds.length === 0 ? 1 : SHARED_SEEDS;
  });
}

/**
 * The setting of the canary: its variant under the preset that reveals its bug, with as many operations as the other
 * settings.
 */
function findCanary({ defaults, variants: exported }: Catalogue, given: string, settings: readonly Setting[]): Setting {
  if (exported.has(given))
    throw new UsageError(
      `--canary needs an injected bug that declares which guarantee it breaks; to run this export, use ${quotedFlag('--variant', given)}.`,
    );
  const candidates = defaults.flatMap(({ name: system, variants }) =>
    variants.map(({ name, preset = DEFAULT_SEARCH }) => ({ system, name, preset })),
  );
  const found = candidates.filter(({ system, name }) => name === given || `${system}/${name}` === given);
  const [only, ...others] = found;
  const known = candidates.map(({ name }) => name);
  if (only === undefined) throw new UnknownNameError('variant', given, known);
  if (others.length > 0)
    throw new UsageError(
      `--canary "${given}" is ambiguous; use one of ${found.map(({ system, name }) => `${system}/${name}`).join(', ')}.`,
    );
  const { preset } = only;
  const operations = settings[0]?.operations ?? 0;
  const canary: Setting = { system: only.system, variant: only.name, preset, outsideFaultModel: null, operations };
  if (settings.some((setting) => settingKey(setting) === settingKey(canary)))
    throw new UsageError(`--canary "${given}" is already part of the campaign; remove it, or choose another variant.`);
  return canary;
}
