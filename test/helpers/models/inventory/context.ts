import { Catalogue } from '../../../../src/models/inventory/servers/catalogue.ts';
import { CLOCK_ERROR_MICROS, LOCK_LEASE_MICROS } from '../../../../src/models/inventory/servers/config.ts';
import type { StoreContext } from '../../../../src/models/inventory/servers/context.ts';

/** Three stores and two shops that sell one item from two counters. */
export const CONFIG: Omit<StoreContext, 'host'> = {
  stores: ['stock-1', 'stock-2', 'stock-3'],
  shops: ['shop-1', 'shop-2'],
  spares: [],
  catalogue: new Catalogue({ items: ['hot-0'], stripes: 3, shards: 2, flashLifeMicros: 500_000 }),
  lockLeaseMicros: LOCK_LEASE_MICROS,
  clockErrorMicros: CLOCK_ERROR_MICROS,
  nextWorkAt: () => 0,
};
