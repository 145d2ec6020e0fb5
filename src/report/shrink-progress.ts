import type { System } from '../definition/systems/system.ts';
import type { ShrinkProgress } from '../search/shrink/shrink-plan.ts';
import { type PlanSize, sizeOf } from '../search/shrink/shrunk-from.ts';
import { runsPerLine } from './progress.ts';
import { count } from './reporters/text/words.ts';
import type { Terminal } from './terminal.ts';

/** Such as `2 faults, 1 operation, 1 client, 3 servers`. The plan of a live run has no operations. */
export function describeSize({ faults, operations, clients, servers }: PlanSize): string {
  return [
    count(faults, 'fault'),
    ...(operations === 0 ? [] : [count(operations, 'operation')]),
    count(clients, 'client'),
    count(servers, 'server'),
  ].join(', ');
}

const CLEAR_LINE = '\r\u001B[K';

/** Reports the progress of a search on standard error. */
interface ShrinkReporter {
  report(progress: ShrinkProgress): void;
  stop(): void;
}

/** On a terminal, updates one line. In a log, writes a line for each successful pass. */
export function reportShrinking(terminal: Terminal, system: System): ShrinkReporter {
  let reportedSize = '';
  let reportedPass = '';
  return {
    report: ({ plan, runs, pass }) => {
      const size = describeSize(sizeOf(plan));
      const line = `${count(runs, 'run')}: ${size}; simplifying ${pass}`;
      if (terminal.isInteractive) {
        terminal.err(`${CLEAR_LINE}${line}`);
        return;
      }
      if ((pass === reportedPass || size === reportedSize) && runs % runsPerLine(system) !== 0) return;
      terminal.err(`${line}\n`);
      [reportedPass, reportedSize] = [pass, size];
    },
    stop: () => {
      if (terminal.isInteractive) terminal.err(CLEAR_LINE);
    },
  };
}
