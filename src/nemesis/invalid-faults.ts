import { type Fault, FAULTS } from './faults/catalogue.ts';
import type { Upgrade } from './upgrade.ts';

/** Explains why one of these faults has invalid amounts, or returns undefined if all are valid. */
export function whyInvalid(faults: readonly Fault[], upgrade?: Upgrade): string | undefined {
  if (upgrade?.canRollBack !== true && faults.some((fault) => 'rollbackAfter' in fault))
    return 'cannot roll back an upgrade: this requires a simulated system with `upgrade.canRollBack`. Remove "rollbackAfter".';
  return faults.map(whyInvalidAmounts).find((problem) => problem !== undefined);
}

function whyInvalidAmounts(fault: Fault): string | undefined {
  const { fixed = {}, repeats } = FAULTS.find(({ kind }) => kind === fault.kind) ?? {};
  const amountOf = (name: string): number => Number(Reflect.get(fault, name));
  for (const [name, value] of Object.entries(fixed))
    if (amountOf(name) !== value)
      return `${fault.kind} cannot vary ${name}: it must be ${value}, not ${amountOf(name)}.`;
  if (repeats === undefined || amountOf(repeats.period) * repeats.maxRounds >= fault.durationMicros) return undefined;
  return `${fault.kind} can repeat at most ${repeats.maxRounds} times; raise its ${repeats.period}, or shorten the fault.`;
}
