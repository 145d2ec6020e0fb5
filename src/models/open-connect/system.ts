import { buildTopology, type DefinedSystem, defineSystem, zonePlace } from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { Device } from './clients/device.ts';
import { ORIGINAL } from './original.ts';
import { Appliance } from './servers/appliance.ts';
import { APPLIANCES, EMBEDDED, ORIGIN } from './servers/config.ts';
import { Origin } from './servers/origin.ts';
import { VARIANTS } from './variants.ts';
import { WORKLOAD } from './workload.ts';

/** Content delivery based on Netflix's Open Connect: files reach the caches before anyone asks for them. */
export const OPEN_CONNECT: DefinedSystem = defineSystem({
  name: 'open-connect',
  title: 'video from prefilled caches, at a lower quality if necessary',
  original: ORIGINAL,
  claim: CLAIM,
  workload: WORKLOAD,
  variants: VARIANTS,
  tourVariants: ['fills-once'],
  /** Each provider has three devices. The origin is in another region, and serves them no video. */
  drawTopology() {
    const appliances = APPLIANCES.map((name, i) => ({ name, votes: true, ...zonePlace(i) }));
    const origin = { name: ORIGIN, votes: false, ...zonePlace(appliances.length, true) };
    const homes = appliances.filter(({ name }) => EMBEDDED.includes(name));
    return buildTopology([...appliances, origin], { homes, clients: 3 * homes.length });
  },
  server: (host) => (host.name === ORIGIN ? new Origin({ host }) : new Appliance(host)),
  client: (host, { servers }) => new Device({ host, local: servers[0]! }),
});
