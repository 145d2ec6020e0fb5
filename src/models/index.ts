// The entry `capcheck/systems`.
import type { System } from '../system/system.ts';

/** The bundled systems, in the order of the scorecard. Each has one line here, and no other mention outside its folder. */
export const systems: readonly System[] = [
  (await import('./spanner/spanner.ts')).SPANNER,
  (await import('./dynamo/dynamo.ts')).DYNAMO,
  (await import('./stripe/stripe.ts')).STRIPE,
  (await import('./kafka/kafka.ts')).KAFKA,
  (await import('./whatsapp/whatsapp.ts')).WHATSAPP,
  (await import('./inventory/inventory.ts')).INVENTORY,
  (await import('./schemaless/schemaless.ts')).SCHEMALESS,
  (await import('./ringpop/ringpop.ts')).RINGPOP,
  (await import('./dynamodb/dynamodb.ts')).DYNAMODB,
  (await import('./geo/geo.ts')).GEO,
  (await import('./cadence/cadence.ts')).CADENCE,
  (await import('./evcache/evcache.ts')).EVCACHE,
  (await import('./netflix/netflix.ts')).NETFLIX,
  (await import('./twitter/twitter.ts')).TWITTER,
  (await import('./synod/synod.ts')).SYNOD,
];
