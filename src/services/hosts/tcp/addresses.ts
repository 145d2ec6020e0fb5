import type { Node } from '../../../simulation/node.ts';

const LOOPBACK = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/;
const GROUP = /^(2(2[4-9]|3\d)\.|ff..:)|\.255\.255$/;
export const LOOPBACK_ADDRESS = '127.0.0.1';
export const ANY_IPV4 = '0.0.0.0';
export const ANY_IPV6 = '::';

/** The IPv4 address of a host: 10.0.0.1 for the first. */
export function addressOf({ id }: Pick<Node, 'id'>): string {
  return `10.0.${(id + 1) >> 8}.${(id + 1) & 255}`;
}

export function isLoopback(nameOrAddress: string): boolean {
  return LOOPBACK.test(nameOrAddress);
}

export function isIpv6(address: string): boolean {
  return address.includes(':');
}

export function isWildcard(address: string): boolean {
  return address === ANY_IPV4 || address === ANY_IPV6;
}

/** Whether an address is one for multicast or broadcast. */
export function isGroup(address: string): boolean {
  return GROUP.test(address);
}

/** Resolves a name or address as seen from `from`. Names are case-insensitive, as in DNS. */
export function resolveHost(nodes: readonly Node[], from: Node, nameOrAddress: string): Node | undefined {
  const wanted = nameOrAddress.toLowerCase();
  if (isLoopback(wanted)) return from;
  return nodes.find((node) => node.name.toLowerCase() === wanted || addressOf(node) === wanted);
}

/** An IPv4 address as a signed 32-bit integer. */
export function parseAddress(address: string): number {
  return address.split('.').reduce((bits, part) => (bits << 8) | Number(part), 0);
}

export function formatAddress(bits: number): string {
  return [24, 16, 8, 0].map((shift) => (bits >>> shift) & 255).join('.');
}
