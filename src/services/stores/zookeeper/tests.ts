import { defineSetting, type SettingClaim, type StoreSetting } from '../bundled/defaults.ts';
import { zookeeperRegisters } from './client.ts';
import { zookeeper } from './zookeeper.ts';

function setting(writesBeforeRead: boolean, claim: SettingClaim): StoreSetting {
  return defineSetting('zookeeper', 4_000, {
    ...claim,
    nodes: { n: zookeeper() },
    ...zookeeperRegisters('n', { writesBeforeRead }),
  });
}

export const writeBeforeRead: StoreSetting = setting(true, {
  description: 'a client writes before each read, which brings its server up to date',
  expect: 'holds',
});

const localReads: StoreSetting = setting(false, {
  description: 'each server serves reads from its local state',
  expect: 'violated',
});

export default localReads;
