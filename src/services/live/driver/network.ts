import type { LiveHost, ProcessCommand } from '../../definition/nodes/live-role.ts';
import type { RunningHost } from './host.ts';
import type { SocketEndpoint } from './sockets.ts';

/** A directed link. Either end may be `CLIENTS`. */
export type LiveLink = readonly [from: string, to: string];

/** The effect of one fault on the network. */
export interface LiveDisturbance {
  readonly cuts?: readonly LiveLink[];
  /** Hosts whose traffic the amounts below affect. */
  readonly targets?: readonly string[];
  readonly lostRepliesPerMillion?: number;
  /** Not supported with proxies. */
  readonly lossPerMillion?: number;
  /** Supported only with proxies. */
  readonly brokenRepliesPerMillion?: number;
  readonly delayMicros?: number;
}

/** A run's network. It resolves host names both for this process and for the hosts' processes. */
export interface LiveNetwork {
  open(): Promise<void>;
  addressesOf(host: string): Omit<LiveHost, 'name' | 'data'>;
  /** The command prefix that runs a process on a host. */
  prefixOf(host: string): readonly string[];
  /** Adapts a host's commands to this network, and adds any helper processes that they need. */
  adapt(host: string, commands: readonly ProcessCommand[]): readonly ProcessCommand[];
  /** Whether others can reach a host on a TCP port; by default, on any. */
  isListening(host: string, port?: number): Promise<boolean>;
  /** Whether a Node program that isn't listening has been idle long enough to count as started. Called repeatedly. */
  hasSettled(host: RunningHost): boolean;
  /** Whether a host has connected to another one since its processes started. */
  hasConnected(host: string): boolean;
  /**
   * Holds incoming connections until the host listens. Used for hosts that look like workers but may just be slow
   * servers.
   */
  holdConnections?(host: string): Promise<void>;
  /** The host that a program on `caller` reaches at a real address; undefined if that is outside the test. */
  hostAt(caller: string, endpoint: SocketEndpoint): string | undefined;
  /** Called when a role has started, before others use it. */
  refresh?(): Promise<void>;
  /** Replaces the active disturbances. Calls must not overlap. */
  disturb(disturbances: readonly LiveDisturbance[]): Promise<void>;
  /** Aborts all connections from and to a host. */
  reset?(host: string): Promise<void>;
}

/** Network faults as nftables rules, for namespaces and for remote machines. */
const TABLE = 'table ip capcheck';

/** The largest value of `field` among the disturbances that target a host, or 0 if none do. */
export function amountFor(
  host: string,
  disturbances: readonly LiveDisturbance[],
  field: Exclude<keyof LiveDisturbance, 'cuts' | 'targets'>,
): number {
  return Math.max(0, ...disturbances.map((one) => (one.targets?.includes(host) === true ? (one[field] ?? 0) : 0)));
}

/** Matches a random share of the packets. */
export function randomShare(perMillion: number): string {
  return `numgen random mod 1000000 <= ${perMillion - 1}`;
}

/** The rules that cut a link or make it lossy. `match` selects the link's packets. */
export function dropRules(
  match: string,
  [from, to]: LiveLink,
  disturbances: readonly LiveDisturbance[],
): readonly string[] {
  if (disturbances.some(({ cuts = [] }) => cuts.some(([a, b]) => a === from && b === to))) return [`${match} drop`];
  const perMillion = Math.max(...[from, to].map((end) => amountFor(end, disturbances, 'lossPerMillion')));
  return perMillion === 0 ? [] : [`${match} ${randomShare(perMillion)} drop`];
}

/** A script for `nft -f` that replaces our rules in one transaction, and touches no other table. */
export function replaceTable(rules: Readonly<Record<'input' | 'output', readonly string[]>>): string {
  const chains = Object.entries(rules).map(
    ([hook, lines]) => `chain ${hook} {\ntype filter hook ${hook} priority 0;\n${lines.join('\n')}\n}\n`,
  );
  return `${TABLE}\ndelete ${TABLE}\n${TABLE} {\n${chains.join('')}}\n`;
}
