import type { Message } from 'capcheck/unstable/simulation';

/** A version of a title, as a studio delivers it. It never changes. */
export interface Master {
  readonly title: string;
  readonly version: number;
  /** A placeholder for the video data. */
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

/**
 * Origin → appliance: lists the files that the appliance should hold. The reply lists the files that it has on disk.
 */
interface Poll extends Message<'poll', readonly Url[]> {
  readonly revision: number;
  readonly planned: readonly Url[];
}

/** Device → origin: where to get a title. */
interface Steer extends Message<'steer', Manifest> {
  readonly title: string;
  /** The appliance hosted by the device's internet provider. */
  readonly local: string;
}

/** The version to play, and the appliances to get it from, the best first. */
export interface Manifest {
  readonly title: string;
  readonly version: number;
  readonly sources: readonly { readonly appliance: string; readonly bitrates: readonly number[] }[];
}

/**
 * Requests a segment (device → appliance) or a whole file (appliance → upstream). The reply is null if the receiver
 * lacks the file.
 */
interface Get extends Message<'get', string | null> {
  readonly url: Url;
}

export type OriginRequest = Publish | Steer | Get;
export type ApplianceRequest = Poll | Get;
