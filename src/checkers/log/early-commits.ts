import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { Findings } from '../findings.ts';
import { fieldsOf } from '../values.ts';

const SHAPE = '{ partition, inSync: [server, …], minimum, epoch?, epochStart?, highWatermark?, ends? }';

/**
 * Compares each statement of a leader with its previous one in the same epoch. The high watermark stands still while too few
 * replicas are in sync (KIP-966), and an admitted replica has reached the offset at which the epoch began (KAFKA-7128).
 * Clients notice a breach of either rule only after two more faults. O(n).
 */
export function findEarlyCommits(history: History, findings: Findings): void {
  const previous = new Map<string, Operation>();
  for (const statement of history.observations('in-sync-replicas')) {
    const { partition, inSync, epoch, epochStart, highWatermark, ends } = fieldsOf(statement, SHAPE);
    if (typeof epoch !== 'number' || typeof partition !== 'string' || !Array.isArray(inSync)) continue;
    const leader = `${statement.process}, leader of ${partition} in epoch ${epoch},`;
    const last = previous.get(leader);
    previous.set(leader, statement);
    if (last === undefined) continue;
    const before = fieldsOf(last, SHAPE) as { inSync: unknown[]; minimum: number; highWatermark?: unknown };
    const operations = [last.index, statement.index];
    if (before.inSync.length < before.minimum && isBelow(before.highWatermark, highWatermark))
      findings.add('committed-below-minimum', () => ({
        message: `${leader} moved the high watermark from ${String(before.highWatermark)} to ${String(highWatermark)} with ${before.inSync.length} in-sync replicas, and needs ${before.minimum}.`,
        operations,
      }));
    for (const replica of inSync.filter((server) => !before.inSync.includes(server))) {
      const end = (ends as Readonly<Record<string, unknown>> | undefined)?.[String(replica)];
      if (isBelow(end, epochStart))
        findings.add('early-admission', () => ({
          message: `${leader} counted ${String(replica)} as in sync at offset ${String(end)}, although the epoch began at ${String(epochStart)}.`,
          operations,
        }));
    }
  }
}

/** Offsets that a history does not state prove nothing. */
function isBelow(offset: unknown, other: unknown): boolean {
  return typeof offset === 'number' && typeof other === 'number' && offset < other;
}
