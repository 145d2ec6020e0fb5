import { type Limit, unsupported } from './limit.ts';

export const NETWORK_LIMITS: Readonly<Record<string, Limit>> = {
  udp: unsupported('UDP'),
  'no-network': { feature: 'the network', difference: 'a Maelstrom node has none, so the call fails', fails: true },
};
