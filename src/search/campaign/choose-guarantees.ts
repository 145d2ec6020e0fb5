import { narrowResult } from '../../checkers/core/claims/claim-result.ts';
import type { Catalogue } from '../../definition/catalogue.ts';
import { systemNamed } from '../../definition/systems/look-up.ts';
import { UsageError } from '../../support/errors.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import type { RunOutcome } from '../executors/run-batch.ts';
import type { Setting } from '../plans/setting.ts';

/**
 * The settings whose systems claim at least one of the given guarantees; all if none is given.
 *
 * @throws UnknownNameError for an unknown guarantee; UsageError when no system claims any of them
 */
export function settingsThatClaim(
  catalogue: Catalogue,
  settings: readonly Setting[],
  given: readonly string[] | undefined,
): readonly Setting[] {
  if (given === undefined) return settings;
  const claimsOf = ({ system }: Setting): readonly string[] =>
    systemNamed(catalogue.systems, system).claim.guarantees.map(({ name }) => name);
  const known = new Set(catalogue.systems.flatMap(({ claim }) => claim.guarantees.map(({ name }) => name)));
  const names = given.map((name) => parseName('guarantee', name, [...known]));
  const claiming = settings.filter((setting) => claimsOf(setting).some((name) => names.includes(name)));
  if (claiming.length > 0) return claiming;
  const systems = [...new Set(settings.map(({ system }) => system))];
  throw new UsageError(
    `${systems.join(' and ')} ${systems.length === 1 ? 'does' : 'do'} not claim ${names.join(' or ')}.`,
  );
}

/** Restricts the result of an outcome to the given guarantees, if any. */
export function narrowOutcome(outcome: RunOutcome, given: readonly string[] | undefined): RunOutcome {
  if (given === undefined || !('result' in outcome)) return outcome;
  const { result } = outcome;
  return { result: { ...result, claimResult: narrowResult(result.claimResult, given) } };
}
