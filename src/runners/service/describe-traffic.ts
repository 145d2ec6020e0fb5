import type { Protocol } from '../../definition/calls/protocol.ts';
import { lineOf } from '../../definition/calls/source-line.ts';
import { Transcript } from '../../definition/calls/transcript.ts';
import { clipped } from '../../history/text/plain-text.ts';
import type { Datagram } from '../../simulation/operating-system.ts';
import type { TracedMessage } from '../../simulation/trace.ts';

const MAX_CHARACTERS = 300;

const CONTROL_SEGMENTS = { syn: 'connect', 'syn-ack': 'accept', fin: 'close' } as const;

/**
 * Replaces the bytes in the segments and datagrams of a trace by readable text. Segments without data get kinds of their own.
 *
 * @param protocolOf the protocol of connections to a host
 * @param directory the folder to which source locations are made relative
 */
export function describeTraffic(
  messages: readonly TracedMessage[],
  protocolOf: (server: string) => Protocol,
  directory: string,
): readonly TracedMessage[] {
  const transcripts = new Map<string, Transcript>();
  /** The description of each segment so far. */
  const texts = new Map<string, string>();
  return joinSplitWrites(messages).map(({ segment, datagram, ...message }) => {
    if (datagram !== undefined) return { ...message, ...describeDatagram(datagram, directory) };
    if (segment === undefined) return message;
    if (segment.kind === 'rst') return { ...message, kind: 'reset' };
    // Pools share their connections, so opening and closing one is background traffic.
    if (segment.kind !== 'data') return { ...message, kind: CONTROL_SEGMENTS[segment.kind], operation: -1 };
    const { connection, isFromServer, sequence, data, source, lostBytes } = segment;
    const key = `${connection} ${isFromServer} ${sequence}`;
    const server = isFromServer ? message.from : message.to;
    if (!transcripts.has(connection)) transcripts.set(connection, new Transcript(protocolOf(server)));
    const transcript = transcripts.get(connection)!;
    const earlier = texts.get(key);
    const text =
      earlier ?? clipped(transcript.read(Buffer.from(data, 'latin1'), isFromServer).join('; '), MAX_CHARACTERS);
    texts.set(key, text);
    const remark = lostBytes && `(broken off after ${data.length} of ${data.length + lostBytes} bytes)`;
    return {
      ...message,
      kind: earlier !== undefined ? 'retransmission' : isFromServer ? 'response' : 'request',
      text: remark ? `${text} ${remark}`.trim() : text || `(${data.length} bytes)`,
      ...(source !== undefined && { source: lineOf(source, directory) }),
    };
  });
}

function describeDatagram({ kind, from, to, data, source }: Datagram, directory: string): Partial<TracedMessage> {
  if (kind === 'unreachable') return { text: `UDP port ${from.port} is closed` };
  const content = /^[ -~\t\r\n]+$/.test(data) ? data.trim().replaceAll(/\s+/g, ' ') : `(${data.length} bytes)`;
  const text = clipped(`UDP to port ${to.port}: ${content}`, MAX_CHARACTERS);
  return { text, ...(source !== undefined && { source: lineOf(source, directory) }) };
}

/** Shows writes that were split as one message, which arrives with the later of its two segments. */
function joinSplitWrites(messages: readonly TracedMessage[]): readonly TracedMessage[] {
  const arrivalOf = ({ arrivals }: TracedMessage): number => arrivals.find(({ isLost }) => !isLost)?.micros ?? Infinity;
  return messages.flatMap((message, i) => {
    const [{ segment }, first] = [message, messages[i - 1]];
    if (segment?.isContinued === true) return [];
    if (segment === undefined || first?.segment?.isContinued !== true) return [message];
    const later = arrivalOf(first) > arrivalOf(message) ? first : message;
    return [{ ...later, segment: { ...segment, data: first.segment.data + segment.data } }];
  });
}
