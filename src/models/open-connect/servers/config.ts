import type { Master } from './messages.ts';

export const ORIGIN = 'origin';

/**
 * Whether an appliance is hosted by an internet provider. These appliances can store the higher bitrates for only a few
 * titles.
 */
export function isEmbedded(name: string): boolean {
  return name.startsWith('isp-');
}

/** Whether an appliance is at an internet exchange, with room for the whole catalogue. */
export function isExchange(name: string): boolean {
  return name.startsWith('ix-');
}

export const EMBEDDED_TITLES = 2;

export const TITLES: readonly string[] = ['crown', 'dark', 'ozark', 'roma'];
/** The initial catalogue. Appliances come with its base files preloaded. */
export const FIRST_MASTERS: readonly Master[] = TITLES.map((title) => ({
  title,
  version: 0,
  content: `${title}-0`,
  forecast: 0,
}));

/**
 * The lowest bitrate. Files at this bitrate are called base files, and are small enough for every appliance to keep
 * them all.
 */
export const BASE_KBPS = 300;
export const BITRATES: readonly number[] = [BASE_KBPS, 1_500, 6_000];

/** The pause between two polls of an appliance. */
export const POLL_MICROS = 400_000;
/** The timeout for a segment request, and the longer timeout for all other requests, which may cross a continent. */
export const SEGMENT_TRY_MICROS = 250_000;
export const TRY_MICROS = 600_000;
