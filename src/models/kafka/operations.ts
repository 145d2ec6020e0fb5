import { type Fields, type IsCited, listText, phrase, type Vocabulary } from 'capcheck/unstable/checkers';
import { LEASE, LEASE_UNITS } from 'capcheck/unstable/parts';
import { recordText } from './checks/reported-logs.ts';

export const VOCABULARY: Vocabulary = {
  units: LEASE_UNITS,
  operations: {
    send: { access: 'write' },
    txn: { access: 'write' },
    abort: {
      access: 'write',
      requires: 'dependency',
      rejections: ['aborted by the client'],
      describe: () => 'aborted transaction',
    },
    process: {
      access: 'write',
      requires: 'quorum-to-write',
      rejections: ['no partition assigned'],
      readSteps: ['poll'],
      describe: () => 'processing round',
    },
    poll: { access: 'read', requires: 'dependency' },
    assign: { access: 'local', describe: (partitions) => phrase`assignment of ${partitions}` },
  },
  observations: {
    lease: LEASE,
    'in-sync-replicas': {
      describe: describeInSync,
      leadership: { group: 'partition', label: 'inSync' },
    },
    'partition-state': {
      describe: ({ partition, leader, awaited }: Fields) =>
        leader === undefined
          ? phrase`keeps ${partition} offline, waiting for ${awaited}`
          : phrase`lets ${leader} lead ${partition}`,
    },
    'replica-log': { describe: describeLogs },
    'log-start': { describe: ({ partition, start }: Fields) => phrase`truncates ${partition} before offset ${start}` },
    'restarted-replica': {
      describe: ({ partition, end }: Fields) => phrase`restarts with ${partition} ending at offset ${end}`,
    },
  },
};

interface InSync {
  readonly partition: string;
  readonly inSync: readonly string[];
  readonly ends?: Readonly<Record<string, number>>;
}

function describeInSync({ partition, inSync, ends = {} }: InSync): string {
  const replicas = inSync.map((name) => (name in ends ? `${name} (log end ${ends[name]})` : name));
  return `counts ${listText(replicas)} as in sync for ${partition}`;
}

/** Number of records shown on each side of a cited offset. */
const CONTEXT = 2;

interface Logs {
  readonly partitions: Readonly<Record<string, readonly unknown[]>>;
  /** The first offset of each log that no longer begins at 0. */
  readonly starts?: Readonly<Record<string, number>>;
}

/**
 * Describes each partition that the report cites, by showing the records around the cited offset. If no offset is
 * cited, shows the last records.
 */
function describeLogs({ partitions, starts = {} }: Logs, isCited: IsCited): string | undefined {
  const logs = Object.entries(partitions).filter(([partition]) => isCited(partition));
  const excerpts = logs.map(([partition, records]) => {
    if (records.length === 0) return `no record of ${partition}`;
    const start = starts[partition] ?? 0;
    const cited = records.findIndex((_, i) => isCited(start + i));
    const from = Math.max(0, (cited < 0 ? records.length - 1 : cited) - CONTEXT);
    const excerpt = records.slice(from, from + 2 * CONTEXT + 1).map(recordText);
    return `[${excerpt.join(', ')}] from offset ${start + from} of ${partition}`;
  });
  return excerpts.length === 0 ? undefined : `holds ${listText(excerpts)}`;
}
