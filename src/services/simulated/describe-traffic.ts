import { clipped } from '../../history/text/plain-text.ts';
import type { Datagram } from '../../simulation/operating-system.ts';
import type { TracedCall, TracedMessage } from '../../simulation/trace.ts';
import type { Protocol, Request } from '../definition/calls/protocol.ts';
import { lineOf } from '../definition/calls/source-line.ts';
import { Transcript } from '../definition/calls/transcript.ts';
import { attributeMessages, type Exchange } from './attribute-messages.ts';

const MAX_CHARACTERS = 300;

const CONTROL_SEGMENTS = { syn: 'connect', 'syn-ack': 'accept', fin: 'close' } as const;

/**
 * Replaces the bytes in the segments and datagrams of a trace by readable text. Segments without data get kinds of their own.
 *
 * @param protocolOf the protocol of connections to a host
 * @param directory the folder to which source locations are made relative
 * @param isCommand whether a host runs an application under the supervisor
 */
export function describeTraffic(
  messages: readonly TracedMessage[],
  protocolOf: (server: string) => Protocol,
  directory: string,
  isCommand: (host: string) => boolean = () => false,
): readonly TracedMessage[] {
  const transcripts = new Map<string, Transcript>();
  /** The description of each segment so far. */
  const texts = new Map<string, string>();
  /** The calls without a reply, by connection. */
  const pending = new Map<string, readonly Request[]>();
  /** The segment that completed each reply. */
  const replies = new Map<TracedCall, string>();
  const delivered = new Set<string>();
  const joined = joinSplitWrites(messages);
  const described = joined.map(({ segment, datagram, ...message }): Exchange => {
    if (datagram !== undefined) return { ...message, ...describeDatagram(datagram, directory) };
    if (segment === undefined) return message;
    if (segment.kind === 'rst') return { ...message, kind: 'reset' };
    if (segment.kind !== 'data') return { ...message, kind: CONTROL_SEGMENTS[segment.kind] };
    const { connection, isFromServer, sequence, data, source, lostBytes } = segment;
    const key = `${connection} ${isFromServer} ${sequence}`;
    const server = isFromServer ? message.from : message.to;
    if (!transcripts.has(connection)) transcripts.set(connection, new Transcript(protocolOf(server)));
    const transcript = transcripts.get(connection)!;
    const earlier = texts.get(key);
    const known = transcript.requests.length;
    const waiting = pending.get(connection) ?? [];
    const text =
      earlier ?? clipped(transcript.read(Buffer.from(data, 'latin1'), isFromServer).join('; '), MAX_CHARACTERS);
    texts.set(key, text);
    const calls = transcript.requests.slice(known);
    pending.set(
      connection,
      [...waiting, ...calls].filter(({ reply }) => reply === undefined),
    );
    for (const call of waiting) if (call.reply !== undefined) replies.set(call, key);
    if (message.arrivals.some(({ isLost }) => !isLost)) delivered.add(key);
    const remark = lostBytes && `(broken off after ${data.length} of ${data.length + lostBytes} bytes)`;
    return {
      ...message,
      kind: earlier !== undefined ? 'retransmission' : isFromServer ? 'response' : 'request',
      text: remark ? `${text} ${remark}`.trim() : text || `(${data.length} bytes)`,
      ...(source !== undefined && { source: lineOf(source, directory) }),
      ...(calls.length > 0 && { calls }),
      ...(isFromServer &&
        earlier === undefined && { answers: waiting.filter((call, i) => i === 0 || replies.has(call)) }),
    };
  });
  const plain = (call: TracedCall): TracedCall => {
    const { text, kind, reads, writes, reply } = call;
    return { text, kind, reads, writes, reply, isReplyLost: replies.has(call) && !delivered.has(replies.get(call)!) };
  };
  const exchanges = described.map((message, i) => ({ ...message, connection: joined[i]!.segment?.connection }));
  return attributeMessages(exchanges, isCommand).map((message) => {
    // Don't attribute opening or closing a connection to any operation, since pooled connections are shared.
    if (Object.values<string>(CONTROL_SEGMENTS).includes(message.kind)) return { ...message, operation: -1 };
    return message.calls === undefined ? message : { ...message, calls: message.calls.map(plain) };
  });
}

function describeDatagram({ kind, from, to, data, source }: Datagram, directory: string): Partial<TracedMessage> {
  if (kind === 'unreachable') return { text: `UDP port ${from.port} is closed` };
  const content = /^[ -~\t\r\n]+$/.test(data) ? data.trim().replaceAll(/\s+/g, ' ') : `(${data.length} bytes)`;
  const text = clipped(`UDP to port ${to.port}: ${content}`, MAX_CHARACTERS);
  return { text, ...(source !== undefined && { source: lineOf(source, directory) }) };
}

/** Merges a write that was split across two segments into one message, which arrives when the later segment does. */
function joinSplitWrites(messages: readonly TracedMessage[]): readonly TracedMessage[] {
  const arrivalOf = ({ arrivals }: TracedMessage): number => arrivals.find(({ isLost }) => !isLost)?.micros ?? Infinity;
  return messages.flatMap((message, i) => {
    const { segment } = message;
    const first = messages[i - 1];
    if (segment?.isContinued === true) return [];
    if (segment === undefined || first?.segment?.isContinued !== true) return [message];
    const later = arrivalOf(first) > arrivalOf(message) ? first : message;
    return [{ ...later, segment: { ...segment, data: first.segment.data + segment.data } }];
  });
}
