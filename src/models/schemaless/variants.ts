import type { Variant } from '../system.ts';

/** The mechanisms that make cells durable and immutable. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  /** Whether a read waits until the cells that it found are durable. */
  readonly areReadsDurable: boolean;
  /** Whether a write replaces an existing cell. */
  readonly isOverwriting: boolean;
  /** Whether buffered cells survive a crash. */
  readonly isBufferOnDisk: boolean;
  /** Whether trigger offsets are saved after the triggers have run. */
  readonly isOffsetSavedAfterwards: boolean;
  /** Whether the index is maintained from the log, which repairs missing entries. */
  readonly isIndexRepaired: boolean;
}

const CORRECT: Mechanisms = {
  areReadsDurable: true,
  isOverwriting: false,
  isBufferOnDisk: true,
  isOffsetSavedAfterwards: true,
  isIndexRepaired: true,
};

interface SchemalessVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly SchemalessVariant[] = [
  {
    name: 'overwrite-on-conflict',
    mistake: 'A write to a cell that already exists replaces its content.',
    anomaly: 'a cell changes under its readers',
    guarantee: 'immutable-cells',
    preset: 'none',
    mechanisms: { isOverwriting: true },
  },
  {
    name: 'buffer-in-memory',
    mistake: 'While the leader is away, writes are acknowledged although they are buffered in memory only.',
    anomaly: 'lost write: the shard’s leader was away, and then the buffer crashed',
    guarantee: 'no-lost-cell',
    preset: 'everything',
    mechanisms: { isBufferOnDisk: false },
  },
  {
    name: 'offset-before-trigger',
    mistake: 'The offset is saved before the triggers have run.',
    anomaly: 'skipped trigger: a crash comes between',
    guarantee: 'trigger-delivery',
    preset: 'everything',
    mechanisms: { isOffsetSavedAfterwards: false },
  },
  {
    name: 'index-without-repair',
    mistake: 'The leader writes the index entry after the cell, and does not try again when that fails.',
    anomaly: 'a cell that the index does not list',
    guarantee: 'index-agreement',
    preset: 'everything',
    mechanisms: { isIndexRepaired: false },
  },
  {
    name: 'read-before-durable',
    mistake: 'A read returns cells that are not on disk yet.',
    anomaly: 'a cell that was read is gone after a power loss',
    guarantee: 'linearizable-cells',
    preset: 'everything',
    mechanisms: { areReadsDurable: false },
  },
];

export const SCHEMALESS_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
