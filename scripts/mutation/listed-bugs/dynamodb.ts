import type { Bug } from './bug.ts';

export const DYNAMODB: readonly Bug[] = [
  {
    bug: 'a split does not hand over the outcomes of requests',
    file: 'dynamodb/servers/splitter.ts',
    right: 'isLast ? this.table.outcomes : []',
    wrong: '[]',
  },
  {
    bug: 'a plain write changes a prepared item',
    variant: 'puts-ignore-transactions',
  },
  {
    bug: 'no region wins a tie of timestamps',
    file: 'dynamodb/servers/table.ts',
    right: 'stamp.region > held.region',
    wrong: 'false',
  },
  {
    bug: 'routers ignore global admission control',
    file: 'dynamodb/servers/request-router.ts',
    right: 'isAdmitted !== false',
    wrong: 'true',
  },
  {
    bug: 'a partition ignores its throughput limit',
    file: 'dynamodb/servers/partition-replica.ts',
    right: 'isNew && !this.#admission.admits(id, pay)',
    wrong: 'false',
  },
  {
    bug: 'the split point ignores the requests below it',
    file: 'dynamodb/servers/splitter.ts',
    right: 'before += count;',
    wrong: '',
  },
  {
    bug: 'installing a snapshot ignores prepared items',
    set: 'recovery',
    file: 'dynamodb/servers/table.ts',
    right: 'this.#prepared = new Map(snapshot.prepared);',
    wrong: '',
  },
  {
    bug: 'a split sends request outcomes with the first copy instead of the last',
    set: 'recovery',
    file: 'dynamodb/servers/splitter.ts',
    right: 'const outcomes = isLast ?',
    wrong: 'const outcomes = !isLast ?',
  },
];
