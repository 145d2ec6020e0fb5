import { UnknownNameError } from '../unknown-name-error.ts';
import { DYNAMODB } from './dynamodb/dynamodb.ts';
import { CADENCE } from './cadence/cadence.ts';
import { DYNAMO } from './dynamo/dynamo.ts';
import { GEO } from './geo/geo.ts';
import { EVCACHE } from './evcache/evcache.ts';
import { INVENTORY } from './inventory/inventory.ts';
import { KAFKA } from './kafka/kafka.ts';
import { SCHEMALESS } from './schemaless/schemaless.ts';
import { NETFLIX } from './netflix/netflix.ts';
import { RINGPOP } from './ringpop/ringpop.ts';
import { SPANNER } from './spanner/spanner.ts';
import { STRIPE } from './stripe/stripe.ts';
import { TWITTER } from './twitter/twitter.ts';
import { WHATSAPP } from './whatsapp/whatsapp.ts';
import { SYNOD } from './synod/synod.ts';
import type { System, Variant } from './system.ts';

/** All reference implementations, in the order of the scorecard. */
export const SYSTEMS: readonly System[] = [
  SPANNER,
  DYNAMO,
  STRIPE,
  KAFKA,
  WHATSAPP,
  INVENTORY,
  SCHEMALESS,
  RINGPOP,
  DYNAMODB,
  GEO,
  CADENCE,
  EVCACHE,
  NETFLIX,
  TWITTER,
];

/** The reference implementations, including those that model no product and run only when named. */
export const ALL_SYSTEMS: readonly System[] = [...SYSTEMS, SYNOD];

const defined = new Map<string, System>();

/**
 * Registers a custom system by its name, so that its plans can be run, judged, shrunk and reported like those of the
 * reference implementations. A later definition with the same name replaces the earlier one.
 *
 * @throws TypeError for the name of a reference implementation
 */
export function defineSystem(system: System): System {
  if (ALL_SYSTEMS.some(({ name }) => name === system.name))
    throw new TypeError(`"${system.name}" is the name of a reference implementation; give your system another one`);
  defined.set(system.name, system);
  return system;
}

let byDefault = SYSTEMS;

/** Defines systems, and makes them the default ones. */
export function useSystems(systems: readonly System[]): void {
  byDefault = systems.map(defineSystem);
}

/** The systems that a command runs if none is named. */
export function defaultSystems(): readonly System[] {
  return byDefault;
}

/** The reference implementations, then those that were defined in this process. */
export function knownSystems(): readonly System[] {
  return [...ALL_SYSTEMS, ...defined.values()];
}

/** @throws UnknownNameError if there is no such system */
export function systemNamed(name: string): System {
  const systems = knownSystems();
  const system = systems.find((known) => known.name === name);
  if (system !== undefined) return system;
  const names = systems.map((known) => known.name);
  throw new UnknownNameError('system', name, names);
}

/** @throws UnknownNameError if the system has no such variant */
export function variantNamed(system: System, name: string): Variant {
  const variant = system.variants.find((known) => known.name === name);
  if (variant === undefined)
    throw new UnknownNameError(
      `variant of ${system.name}`,
      name,
      system.variants.map((known) => known.name),
    );
  return variant;
}
