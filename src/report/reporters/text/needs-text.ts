import { countOf, listText } from '../../../history/text/plain-text.ts';
import { nameOfKind } from '../../../nemesis/faults/custom.ts';
import type { FaultNeeds } from '../../../search/campaign/summary.ts';

const SEEDS_SHOWN = 10;

/** Lists failing runs by the faults that they need, and says how to search without a fault that all of them need. */
export function describeNeeds({ system, variant, groups, whyUnknown, leaveOut }: FaultNeeds): readonly string[] {
  const hasOnePreset = new Set(groups.flatMap(({ runs }) => runs.map(({ preset }) => preset))).size === 1;
  const lines = groups.map(({ needs, runs }) => {
    const what = needs === null ? `not known (${whyUnknown})` : listText(needs.map(nameOfKind)) || 'no fault';
    // A seed identifies a run only within its preset.
    const which =
      hasOnePreset && runs.length <= SEEDS_SHOWN
        ? `${runs.length === 1 ? 'seed' : 'seeds'} ${runs.map(({ seed }) => seed).join(', ')}`
        : countOf(runs.length, 'run');
    return `  ${what}: ${which}`;
  });
  return [
    `faults that the failures of ${variant === null ? system : `${system}/${variant}`} need:`,
    ...lines,
    ...leaveOut.map(({ kind, command }) => `to look for bugs that do not need ${nameOfKind(kind)}: ${command}`),
  ];
}
