import type { Run } from '../../definition/run.ts';
import type { History } from '../../history/history.ts';
import type { TracedMessage } from '../../simulation/trace.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import type { CausalEvent } from './explanation.ts';

/** Maximum number of links. A case with more is too large to explain and must be shrunk first. */
const MAX_LINKS = 80;

/**
 * The chain of events from the faults to the anomaly, sorted by time: starts and ends of faults, the operations of the
 * witness, and the messages and state changes that they caused. For a witness without client operations, such as two
 * overlapping leases, the annotations of its servers are included.
 */
export function linksOf(run: Run, witness: readonly number[]): readonly CausalEvent[] {
  const { history, trace } = run;
  const { invocations, servers } = citedBy(history, witness);
  const lastMicros = Math.max(0, ...witness.map((line) => microsOf(history, line)));
  const lines = history.operations
    .filter(({ index, process, f }) => isFault(process, f) || invocations.has(index) || witness.includes(index))
    .map(({ index }): CausalEvent => ({ kind: 'line', atMicros: microsOf(history, index), line: index }));
  const messages = (trace?.messages ?? []).filter(({ operation }) => invocations.has(operation)).map(linkOfMessage);
  const marks = (trace?.annotations ?? [])
    .filter(({ operation, node, name }) => invocations.has(operation) || (servers.has(node) && name !== 'clock'))
    .map(({ micros, node, name, value }): CausalEvent => ({ kind: 'state', atMicros: micros, node, name, value }));
  return [...lines, ...messages, ...marks]
    .filter(({ atMicros }) => atMicros <= lastMicros)
    .sort((a, b) => a.atMicros - b.atMicros)
    .slice(-MAX_LINKS);
}

function citedBy(
  { operations, pairs }: History,
  witness: readonly number[],
): { readonly invocations: ReadonlySet<number>; readonly servers: ReadonlySet<string> } {
  const invocations = new Set<number>();
  const servers = new Set<string>();
  for (const line of witness) {
    const operation = operations[line];
    if (typeof operation?.process === 'string') servers.add(operation.process);
    else if (operation?.type === 'invoke') invocations.add(line);
    else if ((pairs[line] ?? -1) >= 0) invocations.add(pairs[line] ?? -1);
  }
  return { invocations, servers };
}

function isFault(process: number | string, f: string): boolean {
  return process === 'nemesis' && (f.startsWith('start-') || f.startsWith('stop-'));
}

function linkOfMessage({ sentMicros, from, to, kind, text = kind, arrivals }: TracedMessage): CausalEvent {
  const arrivedMicros = arrivals.find(({ isLost }) => !isLost)?.micros ?? null;
  return { kind: 'message', atMicros: sentMicros, from, to, message: text, arrivedMicros };
}

function microsOf({ operations }: History, line: number): number {
  return (operations[line]?.time ?? 0) / NANOS_PER_MICRO;
}
