import { type Claim, defineSetting, type Setting } from '../bundled/defaults.ts';
import { registerFunctions, REGISTERS } from '../bundled/registers.ts';
import { etcd, post } from './etcd.ts';

const encode = (value: string | number): string => btoa(String(value));

function setting(isLocal: boolean, claim: Claim): Setting {
  return defineSetting('etcd', 2_000, {
    ...claim,
    ...REGISTERS,
    nodes: { n: etcd() },
    client({ home }) {
      const host = home('n');
      return registerFunctions({
        async read(key) {
          const { kvs } = await post(host, 'kv/range', { key: encode(key), serializable: isLocal });
          return kvs?.[0] === undefined ? null : Number(atob(kvs[0].value));
        },
        write: (key, value) => post(host, 'kv/put', { key: encode(key), value: encode(value) }),
        async cas(key, from, to) {
          const compare = [{ key: encode(key), target: 'VALUE', value: encode(from) }];
          const success = [{ requestPut: { key: encode(key), value: encode(to) } }];
          return (await post(host, 'kv/txn', { compare, success })).succeeded === true;
        },
      });
    },
  });
}

export const linearizable: Setting = setting(false, {
  description: 'reads go through the leader and a quorum',
  expect: 'holds',
});

export const serializable: Setting = setting(true, {
  description: 'each node serves reads from its local state',
  expect: 'violated',
});

export default linearizable;
