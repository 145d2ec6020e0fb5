import { relative } from 'node:path';
import type { TracedMessage } from '../../simulation/trace.ts';
import { clipped } from '../../text/plain-text.ts';
import type { Decoder } from '../../system/node-definition.ts';

const MAX_CHARACTERS = 300;

const CONTROL_SEGMENTS = { syn: 'connect', 'syn-ack': 'accept', fin: 'close' } as const;

/** One direction of a connection. */
interface Stream {
  readonly decode: ReturnType<Decoder>;
  /** The description of each segment so far, by its sequence number. */
  readonly texts: Map<number, string>;
}

/**
 * Replaces the bytes in the TCP segments of a trace by readable text. Segments without data get kinds of their own.
 *
 * @param decoderOf the decoder for connections to a host
 * @param directory the folder to which source locations are made relative
 */
export function describeTraffic(
  messages: readonly TracedMessage[],
  decoderOf: (server: string) => Decoder,
  directory: string,
): readonly TracedMessage[] {
  const streams = new Map<string, Stream>();
  return messages.map(({ segment, ...message }) => {
    if (segment === undefined) return message;
    if (segment.kind === 'rst') return { ...message, kind: 'reset' };
    // Pools share their connections, so opening and closing one is background traffic.
    if (segment.kind !== 'data') return { ...message, kind: CONTROL_SEGMENTS[segment.kind], operation: -1 };
    const { connection, isFromServer, sequence, data, source } = segment;
    const key = `${connection} ${isFromServer}`;
    const server = isFromServer ? message.from : message.to;
    if (!streams.has(key)) streams.set(key, { decode: decoderOf(server)(isFromServer), texts: new Map() });
    const { decode, texts } = streams.get(key)!;
    const earlier = texts.get(sequence);
    const text = earlier ?? clipped(decode(Buffer.from(data, 'latin1')).join('; '), MAX_CHARACTERS);
    texts.set(sequence, text);
    return {
      ...message,
      kind: earlier !== undefined ? 'retransmission' : isFromServer ? 'response' : 'request',
      text: text === '' ? `(${data.length} bytes)` : text,
      ...(source !== undefined && { source: lineOf(source, directory) }),
    };
  });
}

/** Drops the column: transpiling keeps only lines. */
function lineOf(source: string, directory: string): string {
  return relative(directory, source.replace(/:\d+$/, '')).replaceAll('\\', '/');
}
