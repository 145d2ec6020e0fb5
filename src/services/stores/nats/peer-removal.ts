import type { StreamInfo } from '@nats-io/jetstream';
import type { DefinedFault, FaultContext } from '../../definition/nodes/live-role.ts';
import { defineFault } from '../../definition/tests/define-fault.ts';
import { waitUntil } from '../requests.ts';
import { administer, describeStreams, manage, serverNameOf } from './connection.ts';

const NOT_A_MEMBER = 10_044;
const MIN_REPLICAS = 3;

/**
 * Maps a server name to its host name. NATS bars a removed name from rejoining for minutes, so a replacement server is
 * named after its host plus a suffix.
 */
export function hostOfServer(server: string | undefined): string | undefined {
  return server?.split('_')[0];
}

function pickOther({ host, hosts, random }: FaultContext): string {
  return random.pick(hosts.filter(({ name }) => name !== host.name)).name;
}

function isReplicated({ config, cluster }: StreamInfo): boolean {
  return (cluster?.replicas ?? []).filter(({ current }) => current).length + 1 >= config.num_replicas;
}

function hasPeer({ cluster }: StreamInfo, server: string): boolean {
  return cluster?.leader === server || (cluster?.replicas ?? []).some(({ name }) => name === server);
}

/** Removes a server from JetStream, and later adds an empty one in its place. */
export const peerRemoval: DefinedFault = defineFault({
  name: 'peer-removal',
  // Longer than all waits of `start` together.
  timeoutMillis: 120_000,
  async start(context) {
    const { host, random, wipe } = context;
    const streams = (): Promise<readonly StreamInfo[]> => manage(pickOther(context), describeStreams);
    let peer = host.name;
    await waitUntil('all replicas are current', async () => {
      peer = await serverNameOf(host.name);
      return (await streams()).every(isReplicated);
    });
    if ((await streams()).some((stream) => hasPeer(stream, peer) && stream.config.num_replicas < MIN_REPLICAS))
      throw new Error(`the server has a stream with fewer than ${MIN_REPLICAS} replicas`);
    await waitUntil('the server is removed', async () => {
      const { error } = await administer(pickOther(context), '$JS.API.SERVER.REMOVE', { peer });
      // Older NATS versions confirm a removal before committing it, so retry until the server is no longer a member.
      return error?.err_code === NOT_A_MEMBER;
    });
    await wipe(host);
    return { name: `${host.name}_${random.below(1e9)}`, hasStarted: false };
  },
  async stop({ host, restart }, replacement) {
    if (replacement?.hasStarted === false) {
      await restart(host, replacement.name);
      replacement.hasStarted = true;
    }
    if (!(await manage(host.name, describeStreams)).every(isReplicated)) throw new Error('a stream lacks a replica');
  },
});
