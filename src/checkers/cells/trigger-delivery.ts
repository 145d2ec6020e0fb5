import type { History } from '../../history/history.ts';
import { finalPhaseStart } from '../cluster/final-phase.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { readCellReadings, readTriggers, type Trigger } from './cell-history.ts';

export const TRIGGER_DELIVERY: Guarantee = {
  name: 'trigger-delivery',
  promise: 'A trigger runs for every cell at least once, and for the cells of a shard in their order.',
  anomalies: {
    'skipped-trigger': 'Triggers of a shard went on past a cell for which none had run.',
    'reordered-trigger': 'Two cells stood in the same place of a shard’s order.',
    'missed-trigger': 'A cell is there, and no trigger ever ran for it.',
  },
  check: checkTriggerDelivery,
};

/**
 * Checks that triggers run at least once and in order. They may restart at an earlier cell, but must not skip one, and
 * every cell that is read at the end must have had its trigger. O(triggers + cells read).
 */
export function checkTriggerDelivery(history: History): Verdict {
  const findings = new Findings();
  const shards = new Map<number, Trigger[]>();
  const triggered = new Set<string>();
  let again = 0;
  for (const trigger of history.view(readTriggers)) {
    const { shard, position, cell, index } = trigger;
    const past = shards.get(shard) ?? [];
    shards.set(shard, past);
    triggered.add(cell.name);
    const known = past[position];
    if (known !== undefined) {
      again++;
      if (known.cell.name !== cell.name)
        findings.add('reordered-trigger', () => ({
          message: `Cell ${position} of shard ${shard} was ${known.cell.name} (observation ${known.index}), and later ${cell.name} (observation ${index}).`,
          operations: [known.index, index],
        }));
      continue;
    }
    if (position > past.length)
      findings.add('skipped-trigger', () => ({
        message: `A trigger ran for cell ${position} of shard ${shard}, ${cell.name} (observation ${index}), and none had run for cell ${past.length}.`,
        operations: [index],
      }));
    past[position] = trigger;
  }
  // Without a server that runs triggers, none are due.
  const isRunning = history.observations('trigger-offsets').length > 0;
  const start = isRunning ? (finalPhaseStart(history) ?? Infinity) : Infinity;
  for (const { read, cells } of history.view(readCellReadings)) {
    if (read.invoke.index < start) continue;
    const missed = cells.find(({ name }) => !triggered.has(name));
    if (missed !== undefined)
      findings.add('missed-trigger', () => ({
        message: `${describeInvocation(read)} found ${missed.name}, for which no trigger ever ran.`,
        operations: indicesOf(read),
      }));
  }
  const exercised = { cells: triggered.size, repeated: again };
  return verdictOf(findings.all(), exercised, triggered.size === 0 ? 'no trigger ran' : undefined);
}
