import { MAX_REPLICAS } from 'capcheck/unstable/parts';
import { buildTopology, type DefinedSystem, defineSystem, type PlannedServer } from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { SynodClient } from './clients/client.ts';
import { SynodServer } from './servers/paxos.ts';
import { VARIANTS } from './variants.ts';
import { WORKLOAD } from './workload.ts';

const SERVERS = [1, 2, 3, 4, 5].map((i): PlannedServer => ({
  name: `n${i}`,
  votes: true,
  rack: `r${i}`,
  zone: `z${i}`,
  region: 'local',
}));

/** Single-decree Paxos, built on the same acceptor as Spanner's log. */
export const SYNOD: DefinedSystem = defineSystem({
  name: 'synod',
  title: 'single-decree Paxos: write-once registers',
  secrets: false,
  claim: CLAIM,
  variants: VARIANTS,
  runsByDefault: false,
  drawTopology: () => buildTopology(SERVERS, { homes: SERVERS }),
  settingRanges: {},
  supports({ topology: { servers } }) {
    if (servers.length > MAX_REPLICAS) return `ballots are unique for at most ${MAX_REPLICAS} servers`;
    const isLocal = servers.every(({ region }) => region === servers[0]!.region);
    return (
      isLocal || 'all servers must be in one region, because a ballot times out before a message reaches another region'
    );
  },
  workload: WORKLOAD,
  server: (host, { servers }) => new SynodServer({ host, servers }),
  client: (host, { servers: [home] }) => new SynodClient({ host, home: home! }),
});
