import type { Operation } from '../../history/operation.generated.ts';
import type { OutputLine } from '../../text/output-lines.ts';
import type { Ending, LivePlan } from '../live-run.ts';

/** A message to the runner. */
export type Request =
  | { readonly type: 'run'; readonly file: string; readonly plan: LivePlan; readonly proxies: boolean }
  | { readonly type: 'archive'; readonly path: string }
  | { readonly type: 'stop' }
  | { readonly type: 'exit' };

/** A message from the runner. `origin` is time 0 of the history. */
export type Report =
  | { readonly type: 'progress'; readonly message: string }
  | { readonly type: 'origin'; readonly nanos: number }
  | { readonly type: 'output'; readonly line: StampedLine }
  | { readonly type: 'operation'; readonly operation: Operation }
  | { readonly type: 'ended'; readonly ending: Ending }
  | { readonly type: 'archived' };

export interface StampedLine extends Pick<OutputLine, 'node' | 'stream' | 'text'> {
  readonly nanos: number;
}

/** The machine's monotonic clock, which is the same in all processes. */
export function monotonicNanos(): number {
  return Number(process.hrtime.bigint());
}

/** Enough for a stack trace of Node. */
export const MAX_LAST_LINES = 20;

/** The end of an error message: the last of these lines of output. */
export function formatLastOutput(lines: readonly string[]): string {
  return lines.length === 0 ? '' : [' Last output:', ...lines.slice(-MAX_LAST_LINES)].join('\n  ');
}
