import { expect, test } from 'vitest';
import { Customer } from '../../../../src/models/inventory/clients/client.ts';
import { ShopServer } from '../../../../src/models/inventory/servers/shop-server.ts';
import { StockServer } from '../../../../src/models/inventory/servers/stock-server.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import { CONFIG } from '../../../helpers/models/inventory/context.ts';

const { stores: STORES, shops: SHOPS, catalogue } = CONFIG;
const PLACE = { rack: 'r', zone: 'z', region: 'r' };
const item = 'hot-0';

/** Stores and shops, with a customer for each shop. */
function openShops() {
  const simulation = new Simulation(1);
  const { kernel } = simulation;
  const hosts = new Map<string, [Host, Customer]>();
  for (const name of STORES) simulation.addNode(name, PLACE, 'server', (host) => new StockServer({ ...CONFIG, host }));
  for (const shop of SHOPS) {
    simulation.addNode(shop, PLACE, 'server', (host) => new ShopServer({ ...CONFIG, host }));
    simulation.addNode(`customer of ${shop}`, PLACE, 'client', (host) => {
      hosts.set(shop, [
        host,
        new Customer({ host, shops: [shop, ...SHOPS.filter((other) => other !== shop)], shortTimeoutMicros: Infinity }),
      ]);
      return { receive: () => undefined };
    });
  }
  simulation.start();
  kernel.runUntil(2_000_000);
  const perform = (shop: string, f: string, value: object) => {
    const [host, customer] = hosts.get(shop)!;
    const done = host.spawn(
      f,
      customer.perform({ id: 0, client: host.name, phase: 'final', thinkMicros: 0, f, value }),
    );
    while (!done.isDone) kernel.runUntil(kernel.nowMicros + 1_000);
    return done.value;
  };
  return { kernel, perform };
}

/** The nth name of a request that draws on this counter of the item. */
function requestFor(shard: number, i: number): string {
  const names = Array.from({ length: 100 }, (_, number) => `r${number}`);
  return names.filter((name) => catalogue.shardOf(item, name) === shard)[i]!;
}

test('a shop that has lost the lock of another counter does not call an item sold out from memory', () => {
  const { kernel, perform } = openShops();
  for (const shard of [1, 0])
    perform('shop-1', 'reserve', { request: requestFor(shard, 0), item, units: catalogue.openingOf(item, shard) });
  for (const store of STORES) kernel.network.beginCut('shop-1', store);
  kernel.runUntil(kernel.nowMicros + 520_000);
  expect(perform('shop-2', 'cancel', { request: 'c', reservation: requestFor(1, 0), item })?.type).toBe('ok');
  for (const store of STORES) kernel.network.endCut('shop-1', store);
  expect(perform('shop-1', 'reserve', { request: requestFor(0, 1), item, units: 1 })).toMatchObject({ type: 'ok' });
});
