import { buildTopology, type PlannedServer, type Random, type Topology } from 'capcheck/unstable/simulation';

const ZONES = ['east-1', 'east-2', 'west-1'];

/**
 * Generates six servers: two per zone, in separate racks. The first `voters` servers vote, and five randomly chosen
 * servers have a local client.
 */
export function drawRingTopology(random: Random, voters: number): Topology {
  const racks = ['a', 'b'].flatMap((rack) =>
    ZONES.map((zone) => ({ rack: `${zone}-${rack}`, zone, region: zone.split('-')[0]! })),
  );
  const servers = racks.map((place, i): PlannedServer => ({ name: `n${i + 1}`, ...place, votes: i < voters }));
  return buildTopology(servers, { homes: random.shuffle(servers).slice(0, 5) });
}
