import type { Bug } from './bug.ts';

export const SCHEMALESS: readonly Bug[] = [
  { bug: 'a failover promotes a lagging replica', variant: 'promotes-lagging-replica' },
  {
    bug: 'a replaced leader still serves reads',
    file: 'schemaless/servers/leader.ts',
    right: 'yield* this.replication.confirm();',
    wrong: '',
  },
  {
    bug: 'triggers never advance their offset',
    file: 'schemaless/servers/triggers.ts',
    right: 'this.#next[shard] = next;\n      this.#offsets',
    wrong: 'this.#offsets',
  },
  {
    bug: 'triggers start from the first cell after a restart',
    file: 'schemaless/servers/triggers.ts',
    right: 'this.#offsets.append({ shard, next });',
    wrong: '',
  },
  {
    bug: 'cells of a moved shard are not indexed by the new owner',
    set: 'recovery',
    file: 'schemaless/servers/index-relay.ts',
    right: "record.type === 'take' ? record.cells : []",
    wrong: '[]',
    invisible:
      'The old cluster keeps the committed cells in its log, and each of its leaders retries until they are indexed.',
  },
  {
    bug: 'a server that lost its disk votes by its empty log',
    set: 'recovery',
    file: 'schemaless/servers/election.ts',
    right: ' && !isBehind(end, this.#state.floor ?? EMPTY)',
    wrong: '',
  },
];
