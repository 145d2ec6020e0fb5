// Raft as a linearizable key-value store. Run it: npx capcheck run raft.ts
import { buildTopology, defineSystem, serverRow, workloads } from 'capcheck';
import { BUGS } from './bugs.ts';
import { RaftServer } from './server.ts';
import { client } from './store.ts';

export default defineSystem({
  name: 'raft',
  workload: workloads.register({ independent: true }),
  // Followers keep a leader for as long as some of its heartbeats arrive.
  claim: { cap: 'CP', recoveryMicros: 2_000_000, limitations: ['slow-leader'] },
  variants: BUGS,
  drawTopology: (random) => buildTopology(serverRow('n', random.pick([3, 5])), { clients: 5 }),
  drawSettings: (random) => ({
    entriesPerAppend: random.pick([1, 4, 16, 64]),
    entriesPerSnapshot: random.pick([10, 50, 1_000]),
  }),
  server: (host, { servers, settings }) => new RaftServer(host, { servers, firstVoters: servers, ...settings }),
  client,
});
