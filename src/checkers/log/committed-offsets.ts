import type { History, Invocation } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { finalInvocations } from '../core/cluster/phases.ts';
import { clientOf, readTopology } from '../core/cluster/topology.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { resultOf } from '../core/operations/values.ts';
import { partitionsOf, stepsOf } from './steps.ts';

/** A record of a partition that an operation sent or polled. */
interface Mention {
  readonly partition: string;
  readonly offset: number;
  readonly operation: Invocation;
}

/**
 * Checks the committed offsets of a Kafka workload. Each `poll` must commit the highest offset that it read from each
 * partition, and each `assign` completion must have a `committed` field with the server's committed offset for each
 * partition. The server's answer may be stale, and may be one past the committed offset. O(assignments × records per
 * partition).
 */
export const COMMITTED_OFFSETS: Guarantee = {
  name: 'committed-offsets',
  promise: 'A consumer that resumes at a committed offset skips no unprocessed record, and commits are not forgotten.',
  evidence: 'black-box',
  anomalies: {
    'uncommitted-offset': "A partition's committed offset was past a record that no consumer had committed.",
    'lost-commit': 'After recovery, the server had forgotten the latest commit of a partition.',
  },
  check(history) {
    const { commits, records } = readMentions(history);
    const topology = readTopology(history);
    const ownerOf = ({ invoke }: Invocation): unknown =>
      topology ? clientOf(topology, invoke.process) : invoke.process;
    const final = new Set(finalInvocations(history, 'assign'));
    const findings = new Findings();
    let listedCommits = 0;
    for (const assign of history.of('assign').filter(({ outcome }) => outcome === 'ok')) {
      const result = resultOf(assign);
      const listing = new Map(Object.entries(Object(result['committed']) as Record<string, number>));
      for (const partition of partitionsOf(assign)) {
        const listed = listing.get(partition);
        const earlier = (commits.get(partition) ?? []).filter(({ operation }) => operation.invoke.index < result.index);
        const highest = earlier.reduce((max, { offset }) => Math.max(max, offset), -Infinity);
        if (listed !== undefined && earlier.length > 0) listedCommits++;
        const skipped = records
          .get(partition)
          ?.find(({ offset }) => highest < offset && offset < (listed ?? -Infinity));
        if (skipped !== undefined)
          findings.add('uncommitted-offset', () => {
            const limit = earlier.length === 0 ? sentence`anything` : sentence`beyond offset ${highest}`;
            return sentence`${assign} found that offset ${listed!} of ${cite.key(partition)} is committed, but no consumer had committed ${limit}, so it skips the record at offset ${skipped.offset} from ${skipped.operation}.`;
          });
        // Only the client's own commits count: another node, or a sequentially consistent store, may lag forever.
        const acknowledged = earlier.filter(
          ({ operation }) => operation.outcome === 'ok' && ownerOf(operation) === ownerOf(assign),
        );
        const own = acknowledged.at(-1);
        // Any other commit may have overwritten the client's latest, except the client's own earlier commits.
        const current = earlier.filter((commit) => commit === own || !acknowledged.includes(commit));
        if (final.has(assign) && own !== undefined && current.every(({ offset }) => offset > (listed ?? -Infinity)))
          findings.add('lost-commit', () => {
            const found =
              listed === undefined ? sentence`no committed offset` : sentence`the committed offset ${listed}`;
            return sentence`${assign} found ${found} for ${cite.key(partition)} after recovery, although ${own.operation} from the same client had committed offset ${own.offset}.`;
          });
      }
    }
    const whyVacuous = listedCommits === 0 ? 'no assign listed an offset after it was committed' : undefined;
    return findings.verdict({ listedCommits }, whyVacuous);
  },
};

/** The offsets that were or may have been committed, and all known records, by partition. */
function readMentions(history: History): Record<'commits' | 'records', ReadonlyMap<string, readonly Mention[]>> {
  const commits: Mention[] = [];
  const records: Mention[] = [];
  for (const operation of history.of('send', 'poll')) {
    const { sends, polls } = stepsOf(operation);
    for (const { partition, offset } of sends) if (offset !== undefined) records.push({ partition, offset, operation });
    for (const { partition, records: polled } of polls) {
      const offset = polled.reduce((max, [each]) => Math.max(max, each), -Infinity);
      if (polled.length > 0) commits.push({ partition, offset, operation });
    }
  }
  const byPartition = ({ partition }: Mention): string => partition;
  return { commits: Map.groupBy(commits, byPartition), records: Map.groupBy(records, byPartition) };
}
