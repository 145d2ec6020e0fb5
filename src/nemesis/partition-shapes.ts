/** Shapes of a partition, after Jepsen's grudges; `swizzle` is FoundationDB's. */
export const PARTITION_SHAPES = [
  'halves',
  'bisect',
  'random-node',
  'minority-third',
  'majorities-ring',
  'majorities-ring-stochastic',
  'bridge',
  'primaries',
  'one-way',
  'zone',
  'region',
  'swizzle',
  'replicas',
  'link',
] as const;

export type PartitionShape = (typeof PARTITION_SHAPES)[number];

/** For each server, the servers from which it receives nothing (Jepsen's grudge). */
export type Grudge = Readonly<Record<string, readonly string[]>>;

/** The name that stands for all clients in a grudge, in systems where clients have their own network links. */
export const CLIENTS = 'clients';
