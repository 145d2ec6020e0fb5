import type * as JetStream from '@nats-io/jetstream';
import type * as Transport from '@nats-io/transport-node';
import { importPackage } from '../../support/machine.ts';

export const PORT = 4222;
/** Both the user name and the password of the system account. Ordinary clients don't need to log in. */
export const ADMIN = 'admin';

type LocalStream = { name: string; state: JetStream.StreamState };
type Connection = { client: JetStream.JetStreamClient; streams: JetStream.StreamAPI; close: () => unknown };

/** Connects with reconnection disabled, so that a client only ever talks to one server. */
async function open(host: string, login: Transport.NodeConnectionOptions = {}): Promise<Transport.NatsConnection> {
  const transport = await importPackage<typeof Transport>('@nats-io/transport-node');
  const options = { servers: `${host}:${PORT}`, reconnect: false, ignoreClusterUpdates: true, timeout: 2_000 };
  return transport.connect({ ...options, ...login });
}

export async function connect(host: string): Promise<Connection> {
  const { jetstream, jetstreamManager } = await importPackage<typeof JetStream>('@nats-io/jetstream');
  const connection = await open(host);
  const { streams } = await jetstreamManager(connection, { checkAPI: false, timeout: 2_000 });
  return { client: jetstream(connection), streams, close: () => connection.close() };
}

/** Calls `work` with a connection of its own. */
export async function manage<T>(host: string, work: (streams: JetStream.StreamAPI) => Promise<T>): Promise<T> {
  const { streams, close } = await connect(host);
  return work(streams).finally(close);
}

/**
 * Fetches the state of every stream from its leader.
 * @throws Error if a stream has no leader, since a follower's state may be stale
 */
export async function describeStreams(streams: JetStream.StreamAPI): Promise<readonly JetStream.StreamInfo[]> {
  const infos = await Promise.all((await streams.names().next()).map((name) => streams.info(name)));
  if (infos.some(({ cluster }) => cluster?.leader === undefined)) throw new Error('a stream has no leader');
  return infos;
}

/** The name of the server that runs on a host. */
export async function serverNameOf(host: string): Promise<string> {
  const connection = await open(host);
  const name = connection.info!.server_name;
  await connection.close();
  return name;
}

/** Sends a request in the system account. */
export async function administer(host: string, subject: string, body: object): Promise<{ error?: JetStream.ApiError }> {
  const connection = await open(host, { user: ADMIN, pass: ADMIN });
  try {
    return (await connection.request(subject, JSON.stringify(body))).json<{ error?: JetStream.ApiError }>();
  } finally {
    await connection.close();
  }
}

/** The messages that a server itself stores for each stream. Requests to a stream go to its leader instead. */
export async function localStreamsOf(host: string): Promise<Readonly<Record<string, object>>> {
  const connection = await open(host, { user: ADMIN, pass: ADMIN });
  try {
    const subject = `$SYS.REQ.SERVER.${connection.info!.server_id}.JSZ`;
    const reply = await connection.request(subject, JSON.stringify({ accounts: true, streams: true }));
    const { data } = reply.json<{ data: { account_details?: { stream_detail?: LocalStream[] }[] } }>();
    const streams = (data.account_details ?? []).flatMap((account) => account.stream_detail ?? []);
    return Object.fromEntries(
      streams.map(({ name, state: { messages, bytes, last_seq } }) => [name, { messages, bytes, last_seq }]),
    );
  } finally {
    await connection.close();
  }
}
