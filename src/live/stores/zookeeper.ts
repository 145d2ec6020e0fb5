import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { defineStore, type LiveNode, type Store } from '../store.ts';
import { ZooKeeperSession } from './zookeeper-session.ts';

const PORT = 2181;
/** A node for dummy writes before reads. */
const BARRIER = '/barrier';
const PATHS: readonly string[] = ['/x', '/y', '/z', BARRIER];

/** On Debian, it is not on the PATH. */
const DEBIAN_PROGRAM = '/usr/share/zookeeper/bin/zkServer.sh';
const PROGRAM = existsSync(DEBIAN_PROGRAM) ? DEBIAN_PROGRAM : 'zkServer.sh';

const open = ({ address }: LiveNode): Promise<ZooKeeperSession> => ZooKeeperSession.open(address, PORT);

export const ZOOKEEPER: Store = defineStore({
  name: 'zookeeper',
  electionMillis: 4_000,
  requires: [{ program: PROGRAM, install: 'apt-get install zookeeper' }],
  settings: {
    default: { description: 'each server serves reads from its local state', expect: 'violated' },
    // `sync` is not enough: a deposed leader that does not know it yet also acknowledges it.
    'write-before-read': {
      description: 'a client writes before each read, which brings its server up to date',
      expect: 'holds',
    },
  },
  command({ name, bind }, nodes) {
    const config = [
      'dataDir=data',
      `clientPort=${PORT}`,
      `clientPortAddress=${bind}`,
      'admin.enableServer=false',
      // The leader drops a follower after four ticks without an answer.
      ...['tickTime=500', 'initLimit=20', 'syncLimit=4', 'maxSessionTimeout=60000'],
      ...nodes.map((node, i) => `server.${i + 1}=${node.name === name ? bind : node.address}:2888:3888`),
    ];
    const id = nodes.findIndex((node) => node.name === name) + 1;
    return {
      run: PROGRAM,
      args: ['start-foreground', './zoo.cfg'],
      env: {
        SERVER_JVMFLAGS: '-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1',
        JMXDISABLE: 'true',
        ZOO_LOG_DIR: '.',
      },
      files: { 'zoo.cfg': `${config.join('\n')}\n`, 'data/myid': `${id}\n` },
    };
  },
  async setUp([node]) {
    const session = await open(node!);
    for (const path of PATHS) await session.create(path, '');
    session.close();
  },
  async leader(nodes) {
    for (const node of nodes) {
      const socket = connect({ host: node.address, port: PORT, timeout: 500 });
      socket.on('timeout', () => socket.destroy());
      socket.write('srvr');
      if ((await text(socket).catch(() => '')).includes('Mode: leader')) return node.name;
    }
    return undefined;
  },
  async connect(node, _nodes, setting) {
    const session = await open(node);
    return {
      async read(key) {
        if (setting === 'write-before-read') await session.set(BARRIER, '');
        const data = (await session.get(`/${key}`))?.data ?? '';
        return data === '' ? null : Number(data);
      },
      write: (key, value) => session.set(`/${key}`, String(value)),
      async cas(key, from, to) {
        const node = await session.get(`/${key}`);
        return node?.data === String(from) && session.set(`/${key}`, String(to), node.version);
      },
      close: () => session.close(),
    };
  },
});
