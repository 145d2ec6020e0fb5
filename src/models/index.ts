// The entry `capcheck/systems`.
import type { DefinedSystem, System } from 'capcheck';

/**
 * The bundled systems, in the order of the scorecard. Each has one line here, and no other mention outside its folder.
 *
 * @example
 * ```ts
 * import { systems } from 'capcheck/systems';
 *
 * for (const { name, claim } of systems) console.log(name, claim.cap);
 * ```
 */
export const systems: readonly DefinedSystem[] = [
  (await import('./spanner/system.ts')).SPANNER,
  (await import('./dynamo/system.ts')).DYNAMO,
  (await import('./stripe/system.ts')).STRIPE,
  (await import('./kafka/system.ts')).KAFKA,
  (await import('./whatsapp/system.ts')).WHATSAPP,
  (await import('./inventory/system.ts')).INVENTORY,
  (await import('./schemaless/system.ts')).SCHEMALESS,
  (await import('./ringpop/system.ts')).RINGPOP,
  (await import('./dynamodb/system.ts')).DYNAMODB,
  (await import('./geo/system.ts')).GEO,
  (await import('./cadence/system.ts')).CADENCE,
  (await import('./evcache/system.ts')).EVCACHE,
  (await import('./netflix/system.ts')).NETFLIX,
  (await import('./open-connect/system.ts')).OPEN_CONNECT,
  (await import('./twitter/system.ts')).TWITTER,
  (await import('./synod/system.ts')).SYNOD,
] as readonly System[] as readonly DefinedSystem[];
