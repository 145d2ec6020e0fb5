import { askAll, Component } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import { BASE_KBPS, BITRATES, SEGMENT_TRY_MICROS } from '../servers/config.ts';
import { type Manifest, type OriginRequest, urlOf } from '../servers/messages.ts';

/** The number of segments in a title. Titles are kept short to fit in a run. */
export const SEGMENTS = 4;
export const SEGMENT_MICROS = 250_000;
/** The player requests the next segment when this much video is left in its buffer. */
export const BUFFER_MICROS = 400_000;
/** The share of the measured throughput that a bitrate may use. */
const HEADROOM = 0.7;
/** The viewer gives up after this time without a segment. */
const PATIENCE_MICROS = 6_000_000;

export interface Segment {
  readonly content: string;
  readonly kbps: number;
  readonly appliance: string;
}

/**
 * Plays one stream. The player sticks to the version in its manifest, and chooses a bitrate and an appliance for each
 * segment.
 */
export class Player extends Component<{
  host: Host<OriginRequest>;
  manifest: Manifest;
  appliances: readonly string[];
}> {
  /** The sources of the manifest that have not failed during this stream. */
  protected sources: Manifest['sources'] = this.manifest.sources;

  /**
   * Plays the stream, and returns its segments and the total time spent rebuffering. Returns undefined if playback
   * failed.
   */
  *play(lineKbps: number): Task<{ segments: readonly Segment[]; stallMicros: number } | undefined> {
    const host = this.host;
    const segments: Segment[] = [];
    let throughputKbps = 0;
    let stallMicros = 0;
    let bufferedUntil = 0;
    while (segments.length < SEGMENTS) {
      // Fetch the next segment once the buffer has room.
      const idleMicros = bufferedUntil - BUFFER_MICROS - host.now();
      if (idleMicros > 0) yield* host.sleep(idleMicros);
      const requestedAt = host.now();
      const sources = this.sources.length;
      const previous = segments.at(-1);
      const segment = yield* this.fetch(this.chooseBitrate(throughputKbps));
      if (segment === undefined) return undefined;

      // Measure the throughput. Simulated messages have no size, so add the download time here.
      yield* host.sleep(Math.ceil((SEGMENT_MICROS * segment.kbps) / lineKbps));
      throughputKbps = (SEGMENT_MICROS * segment.kbps) / (host.now() - requestedAt);

      // Add the segment to the buffer. If the buffer ran empty in the meantime, playback stalled.
      if (previous !== undefined) {
        stallMicros += Math.max(0, host.now() - bufferedUntil);
        this.#observeSwitch(previous, segment, sources);
      }
      bufferedUntil = Math.max(bufferedUntil, host.now()) + SEGMENT_MICROS;
      segments.push(segment);
    }
    return { segments, stallMicros };
  }

  /** Returns the highest available bitrate that the last segment's throughput can sustain. */
  protected chooseBitrate(throughputKbps: number): number {
    const isOffered = (kbps: number): boolean => this.sources.some(({ bitrates }) => bitrates.includes(kbps));
    return BITRATES.findLast((kbps) => kbps <= HEADROOM * throughputKbps && isOffered(kbps)) ?? BASE_KBPS;
  }

  protected *fetch(kbps: number): Task<Segment | undefined> {
    return (yield* this.fetchFromBestSource(kbps)) ?? (yield* this.#fetchFromAnyAppliance());
  }

  protected *fetchFromBestSource(kbps: number): Task<Segment | undefined> {
    const appliance = this.sources.find(({ bitrates }) => bitrates.includes(kbps))?.appliance;
    if (appliance === undefined) return undefined;
    const content = yield* this.host.call(
      appliance,
      { kind: 'get', url: urlOf(this.manifest, kbps) },
      SEGMENT_TRY_MICROS,
    );
    if (content === undefined) this.sources = this.sources.filter((source) => source.appliance !== appliance);
    return typeof content === 'string' ? { content, kbps, appliance } : undefined;
  }

  /**
   * A last resort when the buffer is running out: requests the lowest bitrate from all appliances at once, and takes
   * the first answer.
   */
  *#fetchFromAnyAppliance(): Task<Segment | undefined> {
    const url = urlOf(this.manifest, BASE_KBPS);
    const answer = yield* askAll(
      this.host,
      this.appliances,
      { kind: 'get', url },
      PATIENCE_MICROS,
      (content, appliance) => {
        this.host.always(content !== null, 'every appliance has the base file of a released version', () => ({
          appliance,
          url,
        }));
        return content !== null;
      },
    );
    return answer && { content: answer.reply!, kbps: BASE_KBPS, appliance: answer.from };
  }

  #observeSwitch(previous: Segment, segment: Segment, sourcesBefore: number): void {
    this.host.sometimes('open-connect: a player fails over in mid-stream', this.sources.length < sourcesBefore);
    this.host.sometimes('open-connect: a player lowers its bitrate', segment.kbps < previous.kbps);
  }
}
