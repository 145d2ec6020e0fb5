import type { Bug } from './bug.ts';

export const NETFLIX: readonly Bug[] = [
  {
    bug: 'an edge cache never retries a failed fill',
    file: 'netflix/servers/edge-cache.ts',
    right: 'record.fill?.isDone !== false)',
    wrong: 'record.fill?.isDone !== false && !record.isFailed)',
  },
  {
    bug: 'an edge cache keeps records a thousand times too long',
    file: 'netflix/servers/config.ts',
    right: 'FRESH_MICROS = 5_000_000',
    wrong: 'FRESH_MICROS = 5_000_000_000',
  },
  { bug: 'playback is shed first', file: 'netflix/servers/load-shedder.ts', right: 'play: 10,', wrong: 'play: 90,' },
  {
    bug: 'the retry budget is 2,000 %',
    file: 'netflix/servers/config.ts',
    right: 'RETRY_PERCENT = 20;',
    wrong: 'RETRY_PERCENT = 2_000;',
  },
  {
    bug: 'a profile server never renews its lease',
    file: 'netflix/servers/profile-server.ts',
    right: "this.#host.spawn('renew', this.#renew());",
    wrong: '',
  },
  {
    bug: 'the bus redelivers its events forever',
    file: 'netflix/servers/bus.ts',
    right: 'offset += events.length;',
    wrong: '',
  },
  {
    bug: 'a failed refresh overwrites the cached record',
    set: 'recovery',
    file: 'netflix/servers/edge-cache.ts',
    right: 'if (value === undefined) return;\n    record.value = value;',
    wrong: 'record.value = value;\n    if (value === undefined) return;',
  },
  {
    bug: 'a known record ends the processing of a replication batch',
    set: 'recovery',
    file: 'netflix/servers/users.ts',
    right: '(record.user)) continue;',
    wrong: '(record.user)) break;',
  },
];
