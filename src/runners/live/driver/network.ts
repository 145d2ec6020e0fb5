import type { LiveHost } from '../../../definition/nodes/live-role.ts';

/** A directed link. Either end may be `CLIENTS`. */
export type Link = readonly [from: string, to: string];

/** The effect of one fault on the network. */
export interface Disturbance {
  readonly cuts?: readonly Link[];
  /** Hosts whose traffic the amounts below affect. */
  readonly targets?: readonly string[];
  readonly lostRepliesPerMillion?: number;
  /** Only with proxies. */
  readonly brokenRepliesPerMillion?: number;
  readonly delayMicros?: number;
}

/** The network of a run. It resolves host names for this process and for those of the hosts. */
export interface Network {
  open(): Promise<void>;
  addressesOf(host: string): Pick<LiveHost, 'address' | 'bind'>;
  /** Prefix of the command line, and additional environment, for a process on a host. */
  launcherOf(host: string): { readonly prefix: readonly string[]; readonly env: Readonly<Record<string, string>> };
  /** The TCP ports on which others can reach a host. */
  portsOf(host: string): readonly number[];
  /** Replaces the active disturbances. Calls must not overlap. */
  disturb(disturbances: readonly Disturbance[]): Promise<void>;
  /** Aborts all connections from and to a host. */
  reset(host: string): Promise<void>;
}

/** The largest amount that any of the disturbances gives a host; 0 if none targets it. */
export function amountFor(
  host: string,
  disturbances: readonly Disturbance[],
  field: 'lostRepliesPerMillion' | 'brokenRepliesPerMillion' | 'delayMicros',
): number {
  return Math.max(0, ...disturbances.map((one) => (one.targets?.includes(host) === true ? (one[field] ?? 0) : 0)));
}
