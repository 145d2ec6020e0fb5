import { defineSetting, type SettingClaim, type StoreSetting } from '../bundled/defaults.ts';
import { etcdRegisters } from './client.ts';
import { etcd } from './etcd.ts';

function setting(isLocal: boolean, claim: SettingClaim): StoreSetting {
  return defineSetting('etcd', 'measured', {
    ...claim,
    // Without pre-vote, which is off before etcd 3.5, a member that returns with an old log can spoil several elections.
    nodes: { n: etcd({ settings: { 'election-timeout': 500, 'pre-vote': 'true' } }) },
    cap: 'CP',
    // An election takes up to a second. It has only five timeouts to choose from, so members whose clocks tick together
    // split the vote one time in five, and sometimes several times in a row.
    failoverMillis: 4_000,
    limitations: ['slow-leader'],
    timeoutMillis: 1_000,
    ...etcdRegisters('n', { serializable: isLocal }),
  });
}

export const linearizable: StoreSetting = setting(false, {
  description: 'reads go through the leader and a quorum',
  expect: 'holds',
});

export const serializable: StoreSetting = setting(true, {
  description: 'each node serves reads from its local state',
  expect: 'violated',
});

export default linearizable;
