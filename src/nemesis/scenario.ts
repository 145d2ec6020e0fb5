import type { PresetName } from '../claims/vocabulary.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import type { Preset } from './preset.ts';
import type { Scenario } from './scenario.generated.ts';
import { CHRISTMAS_EVE_2012 } from './scenarios/christmas-eve-2012.ts';
import { DNS_RACE_2025 } from './scenarios/dns-race-2025.ts';
import { DOUBLE_DISPATCH_2010 } from './scenarios/double-dispatch-2010.ts';
import { FREE_MEALS_2019 } from './scenarios/free-meals-2019.ts';
import { LEAP_RESTARTS_2012 } from './scenarios/leap-restarts-2012.ts';
import { LEAP_SECOND_2012 } from './scenarios/leap-second-2012.ts';
import { LOST_LEASE_2010 } from './scenarios/lost-lease-2010.ts';
import { MALFORMED_MAP_2019 } from './scenarios/malformed-map-2019.ts';
import { NEW_YEARS_EVE_2016 } from './scenarios/new-years-eve-2016.ts';
import { METADATA_OVERLOAD_2015 } from './scenarios/metadata-overload-2015.ts';
import { PARTITION_2016 } from './scenarios/partition-2016.ts';
import { SPLIT_BRAIN_2013 } from './scenarios/split-brain-2013.ts';
import { WORLD_CUP_2014 } from './scenarios/world-cup-2014.ts';

/** A built-in scenario, which can be used like a preset. */
export interface KnownScenario extends Scenario {
  readonly name: Extract<PresetName, `${string}-20${string}`>;
}

/** All built-in scenarios, in the order of their listing. */
export const SCENARIOS: readonly KnownScenario[] = [
  LEAP_SECOND_2012,
  LEAP_RESTARTS_2012,
  SPLIT_BRAIN_2013,
  PARTITION_2016,
  DOUBLE_DISPATCH_2010,
  LOST_LEASE_2010,
  CHRISTMAS_EVE_2012,
  NEW_YEARS_EVE_2016,
  MALFORMED_MAP_2019,
  FREE_MEALS_2019,
  WORLD_CUP_2014,
  METADATA_OVERLOAD_2015,
  DNS_RACE_2025,
];

/** @throws UnknownNameError when there is no such scenario. */
export function scenarioNamed(name: string): KnownScenario {
  const scenario = SCENARIOS.find((known) => known.name === name);
  if (scenario !== undefined) return scenario;
  const known = SCENARIOS.map((it) => it.name);
  throw new UnknownNameError('scenario', name, known);
}

/** Converts a scenario to a preset. */
export function presetOf({ name, description, steps, system, workload }: KnownScenario): Preset {
  const kinds = [...new Set(steps.map(({ fault }) => fault))];
  const fixed = { system, settings: workload?.settings ?? {} };
  return {
    name,
    description,
    kinds,
    rareKinds: [],
    scopes: [],
    shapes: [],
    isSwarm: false,
    gapMicros: 1,
    steps,
    fixed,
  };
}
