import type { VariantDefinition } from 'capcheck/unstable/simulation';

/** The mechanisms that make cells durable and immutable. Each variant breaks one. */
export interface Mechanisms {
  /** Whether a read waits until the cells that it found are committed. */
  readonly areReadsDurable: boolean;
  /** Whether a follower is promoted only if it has every record that its voters have. */
  readonly isLagChecked: boolean;
  /** Whether a write replaces an existing cell. */
  readonly isOverwriting: boolean;
  /** Whether buffered cells survive a crash. */
  readonly isBufferOnDisk: boolean;
  /** Whether trigger offsets are saved after the triggers have run. */
  readonly isOffsetSavedAfterwards: boolean;
  /** Whether the index is maintained from the log, which repairs missing entries. */
  readonly isIndexRepaired: boolean;
}

export const CORRECT: Mechanisms = {
  areReadsDurable: true,
  isLagChecked: true,
  isOverwriting: false,
  isBufferOnDisk: true,
  isOffsetSavedAfterwards: true,
  isIndexRepaired: true,
};

export const VARIANTS: readonly VariantDefinition<Mechanisms>[] = [
  {
    name: 'overwrite-on-conflict',
    bug: 'A write to a cell that already exists replaces its content.',
    anomaly: 'a cell changes after it was read',
    guarantee: 'immutable-cells',
    preset: 'none',
    mechanisms: { isOverwriting: true },
  },
  {
    name: 'buffer-in-memory',
    bug: 'While the leader is unreachable, writes are acknowledged although they are buffered only in memory.',
    anomaly: "lost write: the shard's leader was unreachable, and then the buffer crashed",
    guarantee: 'no-lost-cell',
    preset: 'everything',
    mechanisms: { isBufferOnDisk: false },
  },
  {
    name: 'offset-before-trigger',
    bug: 'The offset is saved before the triggers have run.',
    anomaly: 'skipped trigger: a crash between saving the offset and running the trigger',
    guarantee: 'trigger-delivery',
    preset: 'everything',
    mechanisms: { isOffsetSavedAfterwards: false },
  },
  {
    name: 'index-without-repair',
    bug: 'The leader writes the index entry after the cell and does not retry if that fails.',
    anomaly: 'a cell that the index does not list',
    guarantee: 'index-agreement',
    preset: 'everything',
    mechanisms: { isIndexRepaired: false },
  },
  {
    name: 'read-before-durable',
    bug: 'A read returns cells that are not on disk yet.',
    anomaly: 'a cell that was read is gone after a power loss',
    guarantee: 'linearizable-cells',
    preset: 'everything',
    mechanisms: { areReadsDurable: false },
  },
  {
    name: 'promotes-lagging-replica',
    bug: 'A failover promotes the first follower that notices the silence, however far it lags behind.',
    anomaly: 'lost write: the new leader lacks a committed cell or its buffered copy',
    guarantee: 'no-lost-cell',
    preset: 'gameday',
    mechanisms: { isLagChecked: false },
  },
];
