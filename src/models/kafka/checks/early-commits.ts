import {
  cite,
  fieldsOf,
  type Findings,
  type History,
  type Operation,
  type Sentence,
  sentence,
} from 'capcheck/unstable/checkers';

const SHAPE = '{ partition, inSync: [server, …], epoch?, epochStart?, highWatermark?, ends? }';

/**
 * Checks two rules by comparing a leader's consecutive reports within an epoch:
 * - The high watermark must not advance while too few replicas are in sync (KIP-966).
 * - A replica may join the in-sync set only after reaching the offset at which the epoch began (KAFKA-7128).
 *
 * It would take two more faults before a client noticed either violation. O(n).
 */
export function findEarlyCommits(history: History, minimum: number, findings: Findings): void {
  const previous = new Map<string, Operation>();
  for (const report of history.observations('in-sync-replicas')) {
    const { partition, inSync, epoch, epochStart, highWatermark, ends } = fieldsOf(report, SHAPE);
    if (typeof epoch !== 'number' || typeof partition !== 'string' || !Array.isArray(inSync)) continue;
    const name = `${report.process} ${partition} ${epoch}`;
    const last = previous.get(name);
    previous.set(name, report);
    if (last === undefined) continue;
    const before = fieldsOf(last, SHAPE) as { inSync: unknown[]; highWatermark?: unknown };
    const describe = (action: Sentence): Sentence =>
      sentence`${cite.node(report.process)}, the leader of ${cite.key(partition)} in epoch ${epoch}, ${action}${cite.entries(last, report)}.`;
    if (before.inSync.length < minimum && isBelow(before.highWatermark, highWatermark))
      findings.add('committed-below-minimum', () =>
        describe(
          sentence`moved the high watermark from ${cite.value(before.highWatermark)} to ${cite.value(highWatermark)} with ${cite.count(before.inSync.length, 'in-sync replica')}, although the minimum is ${minimum}`,
        ),
      );
    for (const replica of inSync.filter((server) => !before.inSync.includes(server))) {
      const end = (ends as Readonly<Record<string, unknown>> | undefined)?.[String(replica)];
      if (isBelow(end, epochStart))
        findings.add('early-admission', () =>
          describe(
            sentence`counted ${cite.node(String(replica))} as in sync at offset ${cite.value(end)}, although the epoch began at offset ${cite.value(epochStart)}`,
          ),
        );
    }
  }
}

/** Compares two offsets. Returns false if either is missing from the history. */
function isBelow(offset: unknown, other: unknown): boolean {
  return typeof offset === 'number' && typeof other === 'number' && offset < other;
}
