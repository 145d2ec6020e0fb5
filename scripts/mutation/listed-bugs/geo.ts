import type { Bug } from './bug.ts';

export const GEO: readonly Bug[] = [
  {
    bug: 'answers are cached by their centre, without the radius',
    file: 'geo/servers/cells.ts',
    right: '`${at.join()} ${radiusMeters}`',
    wrong: 'at.join()',
  },
  {
    bug: 'a repeated answer claims to be fresh',
    file: 'geo/servers/search.ts',
    right: '{ ...earlier.answer, isStale: true }',
    wrong: 'earlier.answer',
  },
  {
    bug: 'an older map replaces a newer one',
    file: 'geo/servers/street-map.ts',
    right: 'data.version > (this.newest?.version ?? 0)',
    wrong: 'data.version !== this.newest?.version',
  },
  {
    bug: 'a repeated handover replaces the quarter',
    file: 'geo/servers/shard.ts',
    right: 'epoch > this.#stateOf(quarter).epoch',
    wrong: 'epoch >= this.#stateOf(quarter).epoch',
  },
  {
    bug: 'a handover leaves out the tombstones',
    file: 'geo/servers/shard.ts',
    right: 'listings: [...listings.values()]',
    wrong: 'listings: [...listings.values()].filter(({ at }) => at !== null)',
  },
  {
    bug: 'a handover is not resumed after a restart',
    file: 'geo/servers/balancer.ts',
    right: "this.host.spawn('handover', this.#transfer(handover));",
    wrong: '',
  },
  {
    bug: 'a booking is acknowledged before its sync',
    file: 'parts/durable-log.ts',
    right: 'yield* this.persist();',
    wrong: '',
  },
  {
    bug: 'a late acknowledgement of a handover drops a quarter that has returned',
    set: 'recovery',
    file: 'geo/servers/shard.ts',
    right: 'if (this.#stateOf(quarter).epoch === epoch) ',
    wrong: '',
  },
];
