import { numericSettings, type Settings } from 'capcheck/unstable/simulation';

/** Settings of the timelines. The field names are those of the plan's settings. */
export interface Config {
  /** Maximum length of a timeline. Twitter's was 800. */
  readonly timelineLength: number;
  /**
   * Tweets of an author with at least this many followers are fetched by readers instead of copied into their
   * timelines.
   */
  readonly celebrityFollowers: number;
  /** Time to copy a tweet into one timeline, or an author's tweets into one that is rebuilt. It is long, because one follower here stands for many. */
  readonly copyMicros: number;
  /** Duration of a worker id lease. */
  readonly leaseMicros: number;
}

export function readConfig(settings: Settings): Config {
  return numericSettings(['timelineLength', 'celebrityFollowers', 'copyMicros', 'leaseMicros'], settings);
}

/**
 * The default worker id lease. A server that is cut off accepts tweets only until it expires.
 */
export const LEASE_MICROS = 30_000_000;

/** Time to read a timeline. */
export const READ_MICROS = 3_000;
/** Limit of the time to copy a batch of tweets, below the timeout of the sender. Above it, a server leaves the copies to reads. */
export const COPYING_MICROS = 200_000;
