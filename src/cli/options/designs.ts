// `--set`: which designs to run, and under which faults.
import type { Catalog } from '../../definition/catalog.ts';
import { type GivenValue, parseSettingValue, withSettings } from '../../definition/systems/designs.ts';
import { systemNamed, variantNamed } from '../../definition/systems/look-up.ts';
import { DEFAULT_SEARCH } from '../../nemesis/preset.ts';
import { underLongPartition } from '../../search/campaign/long-partition.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import type { Setting } from '../../search/plans/setting.ts';
import { UsageError } from '../../support/errors.ts';
import { quoted, quotedFlag } from '../../support/shell-words.ts';
import type { Flags } from './table.ts';

/** The runs of each design in a comparison, unless the user chooses seeds. */
export const COMPARED_RUNS = 20;

/** Whether the flags give some setting several values. */
export function comparesDesigns({ set = [] }: Flags): boolean {
  return set.some(({ values }) => values.length > 1);
}

/** Repeats the runs of one system for each combination of the values in `--set`. */
export function applyDesigns(catalog: Catalog, chosen: readonly Setting[], flags: Flags): readonly Setting[] {
  const { set } = flags;
  if (set === undefined) return chosen;
  const names = new Set(chosen.map(({ system }) => system));
  if (names.size > 1) throw new UsageError('--set applies to one system; name it, as in: capcheck run SYSTEM --set …');
  const first = chosen[0]!;
  const system = systemNamed(catalog.systems, first.system);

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

  // Costs show in a long partition, and broken guarantees in the mix of all faults.
  const hasDefaultFaults = (flags.faults ?? flags.scenario ?? flags.outsideFaultModel) === undefined;
  const mixed = hasDefaultFaults && comparesDesigns(flags) && chosen.find(({ preset }) => preset === DEFAULT_SEARCH);
  const common = mixed ? [...underLongPartition(system, mixed), mixed] : chosen;
  return designs.flatMap(({ settings, variant }) => {
    const design = withSettings(system, settings);
    // A design that can't be built is refused before the first run.
    drawPlan(design, { ...first, variant, seed: 1 });
    return common.map((setting) => ({ ...setting, system: design.name, variant }));
  });
}
