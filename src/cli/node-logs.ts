import { join } from 'node:path';
import type { Run } from '../search/simulate.ts';
import { outputOf } from '../text/output-lines.ts';
import { MICROS_PER_SECOND } from '../units.ts';
import { makeFolderFor, writeAtomically } from '../write-atomically.ts';

/** The flags that print a run's events. */
export interface LogOptions {
  readonly logStderr?: true;
  readonly logNetSend?: true;
  readonly logNetRecv?: true;
}

interface LogLine {
  readonly micros: number;
  readonly text: string;
}

/** The selected events of a traced run, in time order. */
export function logText({ trace }: Run, { logStderr, logNetSend, logNetRecv }: LogOptions): string {
  if (trace === undefined) return '';
  const { messages } = trace;
  const received = (logNetRecv === true ? messages : []).flatMap(({ from, to, text, arrivals }) =>
    arrivals.flatMap(({ micros, isLost }) => (isLost ? [] : [{ micros, text: `recv ${from} → ${to} ${text}` }])),
  );
  const output = (logStderr === true ? outputOf(trace) : []).map(({ micros, node, text }) => {
    return { micros, text: `${node} | ${text}` };
  });
  const sent = (logNetSend === true ? messages : []).map(({ sentMicros, from, to, text }) => {
    return { micros: sentMicros, text: `send ${from} → ${to} ${text}` };
  });
  return format([...received, ...output, ...sent].sort((a, b) => a.micros - b.micros));
}

/** Writes the standard error of each node of a traced run to `NODE.log`. */
export function writeNodeLogs(folder: string, { plan, trace }: Run): void {
  const output = trace === undefined ? [] : outputOf(trace);
  for (const { name } of plan.topology.servers) {
    const file = join(folder, `${name}.log`);
    makeFolderFor(file);
    writeAtomically(file, format(output.filter(({ node }) => node === name)));
  }
}

function format(lines: readonly LogLine[]): string {
  return lines.map(({ micros, text }) => `${(micros / MICROS_PER_SECOND).toFixed(6).padStart(10)} ${text}\n`).join('');
}
