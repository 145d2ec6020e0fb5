import type { Bug } from './bug.ts';

export const SCHEMALESS: readonly Bug[] = [
  { bug: 'a failover promotes a lagging replica', variant: 'promotes-lagging-replica' },
  {
    bug: 'a replaced leader still serves reads',
    file: 'schemaless/leader.ts',
    right: 'yield* this.replication.confirm();',
    wrong: '',
  },
];
