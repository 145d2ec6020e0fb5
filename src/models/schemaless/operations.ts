import { type Fields, listText, phrase, plainValue, type Vocabulary } from 'capcheck/unstable/checkers';
import { hashText } from 'capcheck/unstable/simulation';
import { BACKLOG, REPLICA_STATE } from 'capcheck/unstable/parts';

export const VOCABULARY: Vocabulary = {
  operations: {
    'write-cell': {
      access: 'write',
      requires: 'dependency',
      rejections: ['cell exists'],
      describe: ({ row, column, ref, body }: Fields) =>
        `write of (${plainValue(body)}) ` + phrase`to ${row}/${column}/${ref}`,
      keyFields: ['row'],
    },
    'read-latest': {
      access: 'read',
      requires: 'dependency',
      describe: ({ row, column }: Fields) => phrase`read of the latest ${column} of ${row}`,
      describeResult: cellsText,
      keyFields: ['row'],
    },
    'read-row': {
      access: 'read',
      requires: 'dependency',
      describe: ({ row }: Fields) => phrase`read of row ${row}`,
      describeResult: cellsText,
      keyFields: ['row'],
    },
    'find-cells': {
      access: 'read',
      requires: 'dependency',
      describe: ({ driver }: Fields) => phrase`index lookup for ${driver}`,
      describeResult: ({ cells }: { cells: readonly string[] }) => listText(cells) || 'nothing',
      keyFields: ['driver'],
    },
    'move-shard': {
      access: 'write',
      requires: 'dependency',
      describe: ({ shard, to }: Fields) => phrase`move of shard ${shard} to cluster ${to}`,
    },
  },
  observations: {
    backlog: BACKLOG,
    'replica-state': REPLICA_STATE,
    triggered: { describe: ({ row, column, ref }: Fields) => phrase`runs the trigger for ${row}/${column}/${ref}` },
    'offset-saved': { describe: ({ shard, next }: Fields) => phrase`saves offset ${next} of shard ${shard}` },
    'trigger-offsets': {},
  },
};

function cellsText({ cells }: { cells: readonly Fields[] }): string {
  return (
    listText(cells.map(({ body, column, ref }) => `(${plainValue(body)}) ` + phrase`in ${column}/${ref}`)) || 'nothing'
  );
}

/** Returns the number of the shard that holds a row. `move-shard` uses the same numbers. */
export function shardOfRow(row: string, shards: number): number {
  return (hashText(row) >>> 0) % shards;
}
