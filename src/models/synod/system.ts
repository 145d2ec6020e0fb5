import { MAX_REPLICAS, smallTopology } from 'capcheck/unstable/parts';
import { type DefinedSystem, defineSystem } from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { SynodClient } from './clients/client.ts';
import { SynodServer } from './servers/paxos.ts';
import { VARIANTS } from './variants.ts';
import { smallWorkloads, WORKLOAD } from './workload.ts';

/** Single-decree Paxos, built on the same acceptor as Spanner's log. It is small enough to test every schedule. */
export const SYNOD: DefinedSystem = defineSystem({
  name: 'synod',
  title: 'single-decree Paxos: write-once registers',
  claim: CLAIM,
  variants: VARIANTS,
  runsByDefault: false,
  drawTopology: () => smallTopology(5, [0, 1, 2, 3, 4]),
  settingRanges: {},
  supports({ topology: { servers } }) {
    if (servers.length > MAX_REPLICAS) return `ballots are unique for at most ${MAX_REPLICAS} servers`;
    const isLocal = servers.every(({ region }) => region === servers[0]!.region);
    return (
      isLocal || 'all servers must be in one region, because a ballot times out before a message reaches another region'
    );
  },
  workload: WORKLOAD,
  smallWorkloads,
  server: (host, { servers }) => new SynodServer({ host, servers }),
  client: (host, { servers: [home] }) => new SynodClient({ host, home: home! }),
});
