// Checks that five dqlite servers are strictly serializable, after the `append` test of canonical/jepsen.dqlite.
//
//   sudo apt-get install go-dqlite
//   npx capcheck live examples/dqlite/append.ts
import { command, defineFault, defineTest, http, noLogLine, Refused, workloads, type LiveHost } from 'capcheck';
import { Connection, PORT, ServerError, withConnection } from './protocol.ts';

const HTTP_PORT = 8001;
const SQLITE_BUSY = 5;

const addressOf = (host: LiveHost) => `${host.address}:${PORT}`;
const ipOf = (address: string) => address.replace(`:${PORT}`, '');

const noLeader = () => Promise.reject(new Error('no leader'));
const firstAnswer = <T>(answers: Promise<T>[]) => Promise.any(answers).catch(noLeader);

/** The IP address of the server that a host takes for the leader. */
async function leaderKnownTo(host: string): Promise<string> {
  const address = await withConnection(host, (server) => server.leader());
  return ipOf(address) || noLeader();
}

/** The first host that claims to lead. */
const findLeader = (hosts: readonly LiveHost[]) =>
  firstAnswer(hosts.map(async (host) => ((await leaderKnownTo(host.name)) === host.address ? host : noLeader())));

async function atLeader<T>(hosts: readonly LiveHost[], use: (leader: Connection) => Promise<T>): Promise<T> {
  return withConnection((await findLeader(hosts)).name, use);
}

const dqlite = command(
  ({ host, hosts, mode }) => {
    const argv = ['dqlite-demo', '-v', '--dir', host.data, '--db', addressOf(host), '--api', `:${HTTP_PORT}`];
    // The first host founds the cluster. Once it has been wiped, it must join, or it would found a second one.
    if (host.name === hosts[0]?.name && mode !== 'rejoin') return argv;
    const peers = hosts.filter(({ name }) => name !== host.name);
    return [...argv, '--join', peers.map(addressOf).join(',')];
  },
  {
    count: 5,
    requires: [{ program: 'dqlite-demo', install: 'sudo apt-get install go-dqlite' }],
    // The demo serves HTTP only after it has joined the cluster and taken a role.
    ready: ({ host }) => http.get(`http://${host.name}:${HTTP_PORT}/`),
    afterReady: ({ hosts }) =>
      atLeader(hosts, async (leader) => {
        await leader.open('lists');
        await leader.exec('CREATE TABLE elements (list INTEGER, element INTEGER)');
        await leader.exec('CREATE INDEX by_list ON elements (list)');
      }),
    leader: async ({ hosts }) => (await findLeader(hosts)).name,
  },
);

/** Removes a server from the cluster, erases its disk, and lets it join under a new id. */
const replacement = defineFault({
  name: 'replacement',
  async start({ host, hosts, wipe }) {
    await atLeader(hosts, async (leader) => {
      const members = await leader.members();
      const member = members.find(({ address }) => address === addressOf(host));
      if (!member) throw new Error('not a member');
      // dqlite accepts a removal that costs it its quorum, so the remaining voters must all answer first.
      const voters = members.filter((other) => other.isVoter && other !== member);
      if (member.isVoter) await Promise.all(voters.map(({ address }) => leaderKnownTo(ipOf(address))));
      await leader.remove(member);
    });
    await wipe(host);
    return true;
  },
  async stop({ host, hosts, wipe, restart }, isRemoved) {
    if (!isRemoved) {
      // The removal may have happened despite its error. A write commits the leader's configuration, which settles it.
      const members = await atLeader(hosts, async (leader) => {
        await leader.open('lists');
        await leader.exec('INSERT INTO elements VALUES (NULL, NULL)');
        return leader.members();
      });
      if (members.some(({ address }) => address === addressOf(host))) return;
      await wipe(host);
    }
    await restart(host, 'rejoin');
  },
});

export default defineTest({
  nodes: { n: dqlite },
  workload: workloads.listAppend({ isolation: 'strict-serializable', keyCount: 12, maxWritesPerKey: 128 }),
  clients: 5,
  client({ home, hosts }) {
    let connection: Connection | undefined;

    // Servers may disagree about the leader, so each client asks its own first. Only voters name one.
    async function connect(): Promise<Connection> {
      const leader = await leaderKnownTo(home('n')).catch(() => firstAnswer(hosts('n').map(leaderKnownTo)));
      connection = new Connection(leader);
      await connection.open('lists');
      return connection;
    }

    return {
      async txn(steps) {
        const results = [];
        let db = connection;
        try {
          db ??= await connect();
          await db.exec('BEGIN');
          for (const step of steps) {
            const [kind, key, element] = step;
            if (kind === 'append') {
              await db.exec(`INSERT INTO elements VALUES (${key}, ${element})`);
              results.push(step);
            } else {
              const list = await db.numbers(`SELECT element FROM elements WHERE list = ${key} ORDER BY rowid`);
              results.push([kind, key, list] as const);
            }
          }
        } catch (cause) {
          // Without a COMMIT, nothing may take effect. After a conflict, the connection is still usable.
          if (cause instanceof ServerError && (cause.code & 0xff) === SQLITE_BUSY) {
            await db?.exec('ROLLBACK');
            throw new Refused('locked');
          }
          // A `cause` makes capcheck close this client, which rolls the transaction back.
          throw new Refused(cause instanceof Error ? cause.message : String(cause), { cause });
        }
        await db.exec('COMMIT'); // After an error here, the outcome is unknown.
        return results;
      },
      close: () => connection?.close(),
    };
  },
  guarantees: [noLogLine(/Assertion|^panic:|^fatal error:/, { name: 'no-failed-assertion' })],
  faults: ['partition', 'crash', 'pause', replacement, 'loss'],
  faultMillis: 8_000, // An election begins after three to six seconds.
});
