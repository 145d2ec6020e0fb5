import { type SystemWorkload, zipf } from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';
import { TITLES } from './servers/config.ts';

/** Connection speeds, fastest first. Each speed supports one of the bitrates, but not the next higher bitrate. */
const LINES_KBPS = [20_000, 4_000, 1_000];

/**
 * Generates streams, and occasionally publishes a new version of a title with a new forecast. Publishing stops before
 * the faults end, because each new version replaces files and would repair earlier damage. At the end, one device per
 * provider watches every title.
 */
export const WORKLOAD: SystemWorkload = {
  name: 'streams',
  ...VOCABULARY,
  guarantees: CLAIM.guarantees,
  generator(random, { topology: { clients }, count, paceMicros }) {
    const lastPublication = random.between(count >> 2, count);
    return {
      next(id) {
        const schedule = { thinkMicros: random.between(0, paceMicros >> 1) };
        if (id > lastPublication || random.percent(90))
          return ['watch', { title: zipf(random, TITLES), lineKbps: random.pick(LINES_KBPS) }, schedule];
        const title = random.pick(TITLES);
        const version = id + 1;
        const forecast = random.between(1, 1_000);
        return ['publish', { title, version, content: `${title}-${version}`, forecast }, schedule];
      },
      final: (client) =>
        client === clients.findIndex(({ home }) => home === clients[client]!.home)
          ? TITLES.map((title) => ['watch', { title, lineKbps: LINES_KBPS[client % 2] }])
          : [],
    };
  },
};
