import { type Claim, defineSetting, type Setting } from '../bundled/defaults.ts';
import { zookeeperRegisters } from './client.ts';
import { zookeeper } from './zookeeper.ts';

function setting(writesBeforeRead: boolean, claim: Claim): Setting {
  return defineSetting('zookeeper', 4_000, {
    ...claim,
    nodes: { n: zookeeper() },
    ...zookeeperRegisters('n', { writesBeforeRead }),
  });
}

export const writeBeforeRead: Setting = setting(true, {
  description: 'a client writes before each read, which brings its server up to date',
  expect: 'holds',
});

const localReads: Setting = setting(false, {
  description: 'each server serves reads from its local state',
  expect: 'violated',
});

export default localReads;
