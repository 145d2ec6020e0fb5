import { withOverrides } from '../../../src/definition/systems/overrides.ts';
import type { System } from '../../../src/definition/systems/system.ts';

/** Calls `run` with the code of a variant, for tests that drive a simulation or a class without a runner. */
export function inVariant<Result>(system: System, variant: string | null, run: () => Result): Result {
  return withOverrides(system.overridesOf?.(variant) ?? [], run);
}
