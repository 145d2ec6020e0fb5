import type { Run } from '../../definition/run.ts';
import { formatLogLine, outputOf } from '../../history/text/output-lines.ts';
import type { Flags } from '../options/table.ts';

/** The selected events of a traced run, in time order. */
export function logText({ trace, output: real }: Run, { logStderr, logNetSend, logNetRecv }: Flags): string {
  const messages = trace?.messages ?? [];
  const received = (logNetRecv === true ? messages : []).flatMap(({ from, to, text, arrivals }) =>
    arrivals.flatMap(({ micros, isLost }) => (isLost ? [] : [{ micros, text: `recv ${from} → ${to} ${text}` }])),
  );
  const output = (logStderr === true ? (real ?? (trace ? outputOf(trace) : [])) : []).map(({ micros, node, text }) => {
    return { micros, text: `${node} | ${text}` };
  });
  const sent = (logNetSend === true ? messages : []).map(({ sentMicros, from, to, text }) => {
    return { micros: sentMicros, text: `send ${from} → ${to} ${text}` };
  });
  const lines = [...received, ...output, ...sent].sort((a, b) => a.micros - b.micros);
  return lines.map((line) => `${formatLogLine(line)}\n`).join('');
}
