import { type Claim, defineSetting, type Setting, withTables } from '../bundled/defaults.ts';
import { KEYS, registerFunctions, REGISTERS } from '../bundled/registers.ts';
import { ZooKeeperSession } from './session.ts';
import { zookeeper } from './zookeeper.ts';

/** A node for dummy writes before reads. */
const BARRIER = '/barrier';

async function createKeys(host: string): Promise<void> {
  const session = await ZooKeeperSession.open(host);
  for (const path of [BARRIER, ...KEYS.map((key) => `/${key}`)]) await session.create(path, '');
  session.close();
}

function setting(writesBeforeRead: boolean, claim: Claim): Setting {
  return defineSetting('zookeeper', 4_000, {
    ...claim,
    ...REGISTERS,
    nodes: { n: withTables(zookeeper(), createKeys) },
    async client({ home }) {
      const session = await ZooKeeperSession.open(home('n'));
      const functions = registerFunctions({
        async read(key) {
          if (writesBeforeRead) await session.set(BARRIER, '');
          const data = (await session.get(`/${key}`))?.data ?? '';
          return data === '' ? null : Number(data);
        },
        write: (key, value) => session.set(`/${key}`, String(value)),
        async cas(key, from, to) {
          const node = await session.get(`/${key}`);
          return node?.data === String(from) && session.set(`/${key}`, String(to), node.version);
        },
      });
      return { ...functions, close: () => session.close() };
    },
  });
}

// `sync` is not enough: a deposed leader that does not know it yet also acknowledges it.
export const writeBeforeRead: Setting = setting(true, {
  description: 'a client writes before each read, which brings its server up to date',
  expect: 'holds',
});

const localReads: Setting = setting(false, {
  description: 'each server serves reads from its local state',
  expect: 'violated',
});

export default localReads;
