import { cite, sentence } from '../../history/text/sentence.ts';
import { finalInvocations } from '../core/cluster/phases.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { stepsOf } from './steps.ts';

/**
 * Checks that every consumer can read all records after recovery. `no-lost-record` passes if any one consumer reads a
 * record, so it would not notice a single server that is missing records.
 *
 * Each final `poll` must read its partitions from the start until it has caught up, and must list them even if they are
 * empty. O(final polls × records).
 */
export const COMPLETE_POLLS: Guarantee = {
  name: 'complete-polls',
  promise: 'After recovery, every consumer can read the acknowledged records that the others can.',
  evidence: 'black-box',
  anomalies: { 'incomplete-poll': 'After recovery, a consumer could not read a record that another poll returned.' },
  check(history) {
    const keyOf = (partition: string, offset: number | undefined): string => `${offset} ${partition}`;
    const readers = new Map(
      history
        .of('poll')
        .flatMap((poll) =>
          stepsOf(poll).polls.flatMap(({ partition, records }) =>
            records.map(([offset]) => [keyOf(partition, offset), poll] as const),
          ),
        ),
    );
    const acknowledged = history
      .of('send')
      .flatMap((send) => (send.outcome === 'ok' ? stepsOf(send).sends.map((step) => ({ ...step, send })) : []));
    const byPartition = Map.groupBy(acknowledged, ({ partition }) => partition);
    const findings = new Findings();
    let requiredRecords = 0;
    for (const poll of finalInvocations(history, 'poll'))
      for (const { partition, records } of stepsOf(poll).polls) {
        const polled = new Set<number | undefined>(records.map(([offset]) => offset));
        const required = (byPartition.get(partition) ?? []).filter(
          ({ offset, send }) => send.completion!.index < poll.invoke.index && readers.has(keyOf(partition, offset)),
        );
        requiredRecords += required.length;
        const offset = required.find((record) => !polled.has(record.offset))?.offset;
        if (offset !== undefined)
          findings.add(
            'incomplete-poll',
            () =>
              sentence`${poll} is a final poll and is missing the acknowledged record at offset ${offset} of ${cite.key(partition)}, although ${readers.get(keyOf(partition, offset))!} returned it.`,
          );
      }
    const whyVacuous = requiredRecords === 0 ? 'no final poll followed a record that was read' : undefined;
    return findings.verdict({ requiredRecords }, whyVacuous);
  },
};
