import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { command, defineTest, type HostContext } from '../../service/index.ts';
import { type Claim, defaults, type Setting } from './defaults.ts';
import { KEYS, registerFunctions, REGISTERS } from './registers.ts';
import { findHost } from './requests.ts';
import { ZooKeeperSession } from './zookeeper-session.ts';

const PORT = 2181;
/** A node for dummy writes before reads. */
const BARRIER = '/barrier';

/** On Debian, it is not on the PATH. */
const DEBIAN_PROGRAM = '/usr/share/zookeeper/bin/zkServer.sh';
const PROGRAM = existsSync(DEBIAN_PROGRAM) ? DEBIAN_PROGRAM : 'zkServer.sh';

function filesOf({ host, hosts }: HostContext): Readonly<Record<string, string>> {
  const config = [
    'dataDir=data',
    `clientPort=${PORT}`,
    `clientPortAddress=${host.bind}`,
    'admin.enableServer=false',
    // The leader drops a follower after four ticks without an answer.
    ...['tickTime=500', 'initLimit=20', 'syncLimit=4', 'maxSessionTimeout=60000'],
    ...hosts.map(({ name, address }, i) => `server.${i + 1}=${name === host.name ? host.bind : address}:2888:3888`),
  ];
  const id = hosts.findIndex(({ name }) => name === host.name) + 1;
  return { 'zoo.cfg': `${config.join('\n')}\n`, 'data/myid': `${id}\n` };
}

/** `leader` or `follower`; undefined for a server without a quorum. */
async function modeOf(host: string): Promise<string | undefined> {
  const socket = connect({ host, port: PORT, timeout: 2_000 });
  socket.on('timeout', () => socket.destroy());
  socket.write('srvr');
  return /Mode: (\w+)/.exec(await text(socket))?.[1];
}

const server = command([PROGRAM, 'start-foreground', './zoo.cfg'], {
  count: 3,
  cwd: 'data',
  requires: [{ program: PROGRAM, install: 'apt-get install zookeeper' }],
  env: { SERVER_JVMFLAGS: '-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1', JMXDISABLE: 'true', ZOO_LOG_DIR: '.' },
  files: filesOf,
  ready: async ({ host }) => (await ZooKeeperSession.open(host.name, PORT)).close(),
  async setUp({ hosts }) {
    const session = await ZooKeeperSession.open(hosts[0]!.name, PORT);
    for (const path of [BARRIER, ...KEYS.map((key) => `/${key}`)]) await session.create(path, '');
    session.close();
  },
  leader: ({ hosts }) => findHost(hosts, async (host) => (await modeOf(host)) === 'leader'),
});

function setting(writesBeforeRead: boolean, claim: Claim): Setting {
  return defineTest({
    ...defaults(4_000),
    ...claim,
    ...REGISTERS,
    nodes: { n: server },
    async client({ home }) {
      const session = await ZooKeeperSession.open(home('n'), PORT);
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
