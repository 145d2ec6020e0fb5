// `--set`: which designs to run, and under which faults.
import type { Catalogue } from '../../definition/catalogue.ts';
import { type GivenValue, parseSettingValue, withSettings } from '../../definition/systems/designs.ts';
import { systemNamed, variantNamed } from '../../definition/systems/look-up.ts';
import { DEFAULT_SEARCH } from '../../nemesis/preset.ts';
import { whyOutsideClaim } from '../../search/campaign/choose-settings.ts';
import { experimentsThatBreak, settingsOfFaults } from '../../search/campaign/experiment-settings.ts';
import { underLongPartition } from '../../search/campaign/long-partition.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import { faultsName, type Setting } from '../../search/plans/setting.ts';
import { UsageError } from '../../support/errors.ts';
import { quoted, quotedFlag } from '../../support/shell-words.ts';
import type { Flags } from './table.ts';

/** The least number of runs of each design in a comparison, unless the user chooses seeds. */
export const COMPARED_RUNS = 20;

/** Whether the flags give some setting several values. */
export function comparesDesigns({ set = [] }: Flags): boolean {
  return set.some(({ values }) => values.length > 1);
}

/** Repeats the runs of one system for each combination of the values in `--set`. */
export function applyDesigns(catalogue: Catalogue, chosen: readonly Setting[], flags: Flags): readonly Setting[] {
  const { set } = flags;
  if (set === undefined) return chosen;
  const names = new Set(chosen.map(({ system }) => system));
  if (names.size > 1) throw new UsageError('--set applies to one system; name it, as in: capcheck run SYSTEM --set …');
  const first = chosen[0]!;
  const system = systemNamed(catalogue.systems, first.system);

  let designs = [{ settings: {} as Record<string, GivenValue>, variant: first.variant }];
  const given = new Set(flags.variant === undefined ? [] : ['variant']);
  for (const { name, values } of set) {
    if (given.has(name))
      throw new UsageError(`${name} is given twice; list its values once, as in --set ${quoted(name)}=A,B.`);
    given.add(name);
    const another = values.find((text) => text.includes('='));
    if (another !== undefined)
      throw new UsageError(`each setting needs a --set of its own, as in ${quotedFlag('--set', another)}.`);
    designs = designs.flatMap((design) =>
      values.map((text) => {
        if (name === 'variant') return { ...design, variant: text === 'none' ? null : variantNamed(system, text).name };
        return { ...design, settings: { ...design.settings, [name]: parseSettingValue(text) } };
      }),
    );
  }

  // Costs show without faults and in a long partition, and broken guarantees in the mix of all faults.
  const hasDefaultFaults = (flags.faults ?? flags.scenario ?? flags.outsideFaultModel) === undefined;
  const mixed = hasDefaultFaults && comparesDesigns(flags) && chosen.find(({ preset }) => preset === DEFAULT_SEARCH);
  const common = mixed ? [{ ...mixed, preset: 'none' }, ...underLongPartition(system, mixed), mixed] : chosen;
  const built = designs.map(({ settings, variant }) => ({ design: withSettings(system, settings), variant }));
  // A design that can't be built is refused before the first run.
  for (const { design, variant } of built) drawPlan(design, { ...first, variant, seed: 1 });
  const outside = hasDefaultFaults ? built.filter(({ design }) => whyOutsideClaim(design) !== undefined) : [];
  const breaking = outside
    .flatMap(({ design }) => experimentsThatBreak(system, design))
    .flatMap((experiment) => settingsOfFaults(catalogue, system, experiment));
  const distinct = [...Map.groupBy([...common, ...breaking], faultsName).values()].map(([setting]) => setting!);
  return built.flatMap(({ design, variant }) =>
    distinct.map((setting) => ({ ...setting, system: design.name, variant })),
  );
}
