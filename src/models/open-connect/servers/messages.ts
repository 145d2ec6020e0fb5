import type { Message } from 'capcheck/unstable/simulation';

/** A version of a title, as a studio delivers it. It never changes. */
export interface Master {
  readonly title: string;
  readonly version: number;
  /** Stands for the video. */
  readonly content: string;
  /** The predicted number of views. */
  readonly forecast: number;
}

/** The address of a master's encoding at one bitrate. It includes the version, so no cache needs invalidation. */
export type Url = `${string}/${number}/${number}`;

export function urlOf({ title, version }: Pick<Master, 'title' | 'version'>, kbps: number): Url {
  return `${title}/${version}/${kbps}`;
}

/** Studio → origin; answered once the master is durable. */
interface Publish extends Message<'publish', true> {
  readonly master: Master;
}

/** Origin → appliance: the files that it should hold. Answered by those that it has on disk. */
interface Poll extends Message<'poll', readonly Url[]> {
  readonly revision: number;
  readonly planned: readonly Url[];
}

/** Device → origin: where to get a title. */
interface Steer extends Message<'steer', Manifest> {
  readonly title: string;
  /** The appliance in the device's provider. */
  readonly local: string;
}

/** The version to play, and the appliances to get it from, the best first. */
export interface Manifest {
  readonly title: string;
  readonly version: number;
  readonly sources: readonly { readonly appliance: string; readonly bitrates: readonly number[] }[];
}

/** Device → appliance, for a segment; appliance → upstream, for a whole file. Answered by the content, or null. */
interface Get extends Message<'get', string | null> {
  readonly url: Url;
}

export type OriginRequest = Publish | Steer | Get;
export type ApplianceRequest = Poll | Get;
