import { clipped, countOf } from '../../history/text/plain-text.ts';
import type { Datagram } from '../../simulation/operating-system.ts';
import type { TracedCall, TracedMessage } from '../../simulation/trace.ts';
import { describeBytes } from '../definition/calls/abbreviate.ts';
import { httpProtocol } from '../definition/calls/http-protocol.ts';
import type { ClientPart, ParsedRequest, Protocol } from '../definition/calls/protocol.ts';
import { lineOf } from '../definition/calls/source-line.ts';
import { Transcript } from '../definition/calls/transcript.ts';
import { ContentNames, type NameFrame } from '../hosts/tcp/content-names.ts';
import { type WebSocketMessage, WebSocketReader } from '../hosts/tcp/web-socket.ts';

const MAX_CHARACTERS = 300;
/** The first bytes of a binary message usually say what kind it is. */
const SHOWN_BYTES = 2;

/** Headers that may hold credentials stay out of the trace, whatever their values look like. */
const PRIVATE_HEADER = /auth|cookie|token|secret|passw|credential|signature|session|jwt|(?<!idempotency-)key/;
/** Headers that say nothing about what a request means, and differ from one attempt to the next. */
const TRANSPORT_HEADER = /^:|^(?:host|date|connection|content-length|grpc-timeout)$|trace|span|b3|telemetry/;

const CONTROL_SEGMENTS = { syn: 'connect', 'syn-ack': 'accept', fin: 'close' } as const;

/** A request that is never answered, for example after a crash, counts as open for this long. */
const MAX_UNANSWERED_MICROS = 5_000_000;

/**
 * A traced message with its decoded content. For a reply, `answers` lists the calls that it fully or partly answers.
 */
export interface DecodedMessage extends TracedMessage {
  readonly answers?: readonly TracedCall[];
}

/** A sequence of messages, each triggered by the previous one. A later message may reveal the chain's operation. */
interface Chain {
  operation: number;
  isGuessed: boolean;
  /**
   * The host on which the chain started, and the operations that were in progress there at the time. Set only for a
   * chain started by a `command()` host, until the chain leads to a reply.
   */
  start?: { readonly host: string; readonly open: readonly number[] } | undefined;
}

interface Arrival {
  readonly chain: Chain;
  /** The connection on which the receiver sent its first message after this arrival. */
  continuedOn?: string | undefined;
}

/** A request for an operation, from its arrival at a host until its reply. */
interface Service {
  readonly operation: number;
  readonly fromMicros: number;
  readonly toMicros: number;
}

/**
 * Replaces the bytes in the segments and datagrams of a trace by readable text. Segments without data get kinds of their own,
 * and each message of a WebSocket or of HTTP/2 is a message of the trace.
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
  nameFrame?: NameFrame,
): readonly TracedMessage[] {
  const readers = new Map<string, { readonly transcript: Transcript; readonly names: ContentNames | undefined }>();
  const webSockets = new Map<string, WebSocketReader>();
  /** The description of each segment so far. */
  const texts = new Map<string, string>();
  /** The calls without a reply, by connection. */
  const pending = new Map<string, readonly ParsedRequest[]>();
  const answered = new Set<TracedCall>();
  /** The id of the message that completed each request. */
  const requests = new Map<TracedCall | undefined, number | undefined>();
  /** The call of each stream of HTTP/2, by connection and stream. */
  const streams = new Map<string, ParsedRequest>();
  const describeStreams = (
    write: TracedMessage,
    parts: readonly ClientPart[],
    isFromServer: boolean,
  ): DecodedMessage[] => {
    const keyOf = (stream: number | undefined): string => `${write.connection} ${stream}`;
    return linesOfStreams(parts).map(({ stream, text, request }, i, { length }) => {
      // A reply refers to its own call by this id, and not to the others of the same write.
      const message = { ...write, ...(write.id !== undefined && { id: write.id + i / length }) };
      if (request !== undefined) {
        streams.set(keyOf(stream), request);
        requests.set(request, message.id);
      }
      if (stream === 0) return { ...message, kind: 'keep-alive', text };
      if (!isFromServer) {
        const own = parts.filter((part) => part.request === request);
        return { ...message, kind: 'request', text, ...(request && { calls: [request], headers: headersOf(own) }) };
      }
      const call = streams.get(keyOf(stream));
      return { ...message, kind: 'response', text, replyTo: requests.get(call), answers: call ? [call] : [] };
    });
  };
  const described = joinSplitWrites(messages).flatMap(({ segment, datagram, ...bare }): readonly DecodedMessage[] => {
    if (datagram !== undefined) return [{ ...bare, ...describeDatagram(datagram, directory) }];
    if (segment === undefined) return [bare];
    const { connection, isFromServer, sequence, data, source, lostBytes } = segment;
    const message = { ...bare, connection, ...(source !== undefined && { source: lineOf(source, directory) }) };
    const webSocket = webSockets.getOrInsertComputed(`${connection} ${isFromServer}`, () => new WebSocketReader());
    const { transcript, names } = readers.getOrInsertComputed(connection, () => {
      const protocol = protocolOf(isFromServer ? message.from : message.to);
      const isStore = protocol !== httpProtocol;
      return { transcript: new Transcript(protocol), names: isStore ? undefined : new ContentNames(nameFrame) };
    });
    const describe = (frame: WebSocketMessage): FrameDescription =>
      describeFrame(frame, names?.ofFrame(frame, isFromServer));
    if (segment.kind === 'rst') {
      const { id: _, ...unsent } = { ...message, copies: 0, arrivals: [] };
      const lost = webSocket.read(segment.lostData ?? '');
      const parts = transcript.readParts(Buffer.from(lost.plain, 'latin1'), isFromServer);
      return [
        ...lost.messages.map((frame) => ({ ...unsent, ...describe(frame) })),
        ...(hasStreams(parts) ? describeStreams(unsent, parts, isFromServer) : []),
        { ...message, kind: 'reset' },
      ];
    }
    if (segment.kind !== 'data') return [{ ...message, kind: CONTROL_SEGMENTS[segment.kind] }];
    const key = `${connection} ${isFromServer} ${sequence}`;
    const earlier = texts.get(key);
    if (earlier !== undefined) return [{ ...message, kind: 'retransmission', text: earlier }];
    const { plain, messages: completed } = webSocket.read(data);
    const name = plain === '' ? undefined : names?.ofWrite(plain, isFromServer);
    const frames = completed.map((frame) => ({ ...message, ...describe(frame) }));
    if (plain === '') {
      texts.set(key, frames.map(({ text }) => text).join('; ') || `(${data.length} bytes)`);
      return frames;
    }
    const known = transcript.requests.length;
    const waiting = pending.get(connection) ?? [];
    const parts = transcript.readParts(Buffer.from(plain, 'latin1'), isFromServer);
    if (hasStreams(parts)) {
      const ofStreams = describeStreams(message, parts, isFromServer);
      texts.set(key, ofStreams.map((one) => one.text).join('; '));
      return ofStreams;
    }
    const content = parts.flatMap((part) => part.text ?? []).join('; ');
    // A page finds the name in HTTP and JSON, but not in bytes that only the test can read.
    const isNameHidden =
      name !== undefined && transcript.isOpaque && !content.startsWith('{"') && !content.includes(name);
    const text = clipped(isNameHidden ? `${name} ${content}` : content, MAX_CHARACTERS);
    const calls = transcript.requests.slice(known);
    for (const call of calls) requests.set(call, message.id);
    pending.set(
      connection,
      [...waiting, ...calls].filter(({ reply }) => reply === undefined),
    );
    for (const call of waiting) if (call.reply !== undefined) answered.add(call);
    const remark = lostBytes && `(broken off after ${data.length} of ${data.length + lostBytes} bytes)`;
    const decoded = {
      ...message,
      kind: isFromServer ? 'response' : 'request',
      text: remark ? `${text} ${remark}`.trim() : text || `(${data.length} bytes)`,
      ...(name !== undefined && !isNameHidden && { name }),
      ...(calls.length > 0 && { calls, headers: headersOf(parts) }),
      ...(isFromServer && { replyTo: requests.get(waiting[0]) }),
      ...(isFromServer && { answers: waiting.filter((call, i) => i === 0 || answered.has(call)) }),
    };
    texts.set(key, [decoded, ...frames].map((one) => one.text).join('; '));
    return [decoded, ...frames];
  });
  const asData = ({ text, kind, reads, writes, reply }: TracedCall): TracedCall => ({
    text,
    kind,
    reads,
    writes,
    reply,
  });
  return attributeMessages(described, isCommand).map((message) => {
    // Don't attribute opening or closing a connection to any operation, since pooled connections are shared.
    if (Object.values<string>(CONTROL_SEGMENTS).includes(message.kind)) return { ...message, operation: -1 };
    return message.calls === undefined ? message : { ...message, calls: message.calls.map(asData) };
  });
}

function hasStreams(parts: readonly ClientPart[]): boolean {
  return parts.length > 0 && parts.every(({ stream }) => stream !== undefined);
}

interface StreamLine extends Pick<ClientPart, 'stream'> {
  readonly text: string;
  readonly request?: ParsedRequest | undefined;
}

/** The messages of the streams in one write. If it has none, a single line names its other frames. */
function linesOfStreams(parts: readonly ClientPart[]): readonly StreamLine[] {
  const lines: StreamLine[] = [];
  const others = new Set<string>();
  for (const { stream = 0, messages = [], request } of parts)
    for (const [i, { text, repeats }] of messages.entries()) {
      if (stream === 0) {
        if (text !== '') others.add(text);
        continue;
      }
      const line = { stream, text: clipped(text, MAX_CHARACTERS) };
      const repeated = repeats ? lines.findLastIndex((one) => one.stream === stream) : -1;
      if (repeated >= 0) lines[repeated] = { ...lines[repeated], ...line };
      else lines.push({ ...line, request: i === 0 ? request : undefined });
    }
  return lines.length > 0 ? lines : [{ stream: 0, text: [...others].join(', ') || 'part of a call' }];
}

function headersOf(parts: readonly ClientPart[]): TracedMessage['headers'] {
  const shown = parts
    .flatMap(({ headers = [] }) => [...headers])
    .filter(([name]) => !PRIVATE_HEADER.test(name) && !TRANSPORT_HEADER.test(name));
  return shown.length === 0 ? undefined : Object.fromEntries(shown);
}

type FrameDescription = Pick<TracedMessage, 'kind' | 'name'> & { readonly text: string };

function describeFrame({ type, payload }: WebSocketMessage, name: string | undefined): FrameDescription {
  if (type === 'text') {
    const text = clipped(describeBytes(payload), MAX_CHARACTERS);
    if (name !== undefined && /^\d+$/.test(text)) return { kind: 'keep-alive', text: name };
    return { kind: 'frame', text, name };
  }
  if (type === 'close') return { kind: 'frame', text: 'close frame' };
  if (type !== 'binary') return { kind: 'keep-alive', text: type };
  const start = [...payload.subarray(0, SHOWN_BYTES)].map((byte) => byte.toString(16).padStart(2, '0'));
  const label = name ?? `binary frame ${start.join(' ')}${payload.length > SHOWN_BYTES ? '…' : ''}`;
  return { kind: 'frame', text: `${label} (${countOf(payload.length, 'byte')})` };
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

/**
 * Corrects which operation each message belongs to. A reply inherits from its request, and any other message from the
 * message that woke its sender. A command can only be working on requests that it hasn't answered yet.
 *
 * The kernel attributes a message to the operation whose event sent it. That is wrong when one request wakes another
 * (say, a commit that releases a lock), and for commands, whose threads all share one timer.
 */
export function attributeMessages(
  messages: readonly DecodedMessage[],
  isCommand: (host: string) => boolean,
): readonly TracedMessage[] {
  const answeredAt = new Map(
    messages.flatMap(({ answers = [], sentMicros }) => answers.map((call) => [call, sentMicros])),
  );
  const ofCalls = new Map<TracedCall | undefined, Chain>();
  const ofConnections = new Map<string | undefined, Chain>();
  /** Message arrivals, keyed by receiver, time and the operation that the kernel assigned. */
  const arrived = new Map<string, Arrival>();
  const services = new Map<string, readonly Service[]>();

  /** The client of each operation, and the time of the reply to its latest request. */
  const clients = new Map<number, { readonly host: string; readonly untilMicros: number }>();

  const chainOfCommand = (
    { from: host, sentMicros, connection }: DecodedMessage,
    trigger: Arrival | undefined,
  ): Chain => {
    const unanswered = services.get(host)!.filter(({ toMicros }) => toMicros > sentMicros);
    services.set(host, unanswered);
    const open = unanswered.filter(({ fromMicros }) => fromMicros <= sentMicros).map(({ operation }) => operation);
    const isOwn = (chain: Chain): boolean =>
      chain.start?.host === host && (chain.operation < 0 || open.includes(chain.operation));
    // An arrival is assumed to trigger messages on only one connection. Messages on other connections may come from
    // another thread.
    const cause = trigger && (trigger.continuedOn ??= connection) === connection ? trigger.chain : undefined;
    if (cause !== undefined && isOwn(cause)) return cause;
    if (cause !== undefined && open.includes(cause.operation)) return { ...cause, start: { host, open } };
    const likely = [ofConnections.get(connection)?.operation, trigger?.chain.operation];
    const operation = open.length === 1 ? open[0]! : (likely.find((one) => open.includes(one ?? -1)) ?? -1);
    return { operation, isGuessed: true, start: { host, open } };
  };

  const chainOf = (message: DecodedMessage): Chain => {
    const { from, sentMicros, operation, answers, kind, connection } = message;
    const trigger = arrived.get(`${from} ${sentMicros} ${operation}`);
    const request = ofCalls.get(answers?.[0]);
    if (request !== undefined && trigger?.chain.start?.host === from) conclude(trigger.chain, request);
    // A reply normally belongs to its request's operation, but only while that operation is still waiting. The reply to
    // a worker's blocking call belongs to the operation that supplied the work.
    const isAwaited = (chain: Chain): boolean =>
      chain.start !== undefined || sentMicros <= (clients.get(chain.operation)?.untilMicros ?? -1);
    if (request !== undefined && isAwaited(request)) return request;
    // The kernel's attribution can only be improved for a command that has received requests in a known protocol.
    if (services.has(from) && (kind === 'request' || kind === 'connect')) return chainOfCommand(message, trigger);
    const earlier = kind === 'retransmission' || kind === 'response' ? ofConnections.get(connection) : undefined;
    // A handshake reply has no call to inherit from, and no trigger either if the server delayed it. Fall back to the
    // connection's previous message.
    return trigger?.chain ?? (earlier?.start === undefined ? { operation, isGuessed: false } : earlier);
  };

  const chains = messages.map((message) => {
    const { from, to, arrivals, operation, connection, calls = [] } = message;
    const chain = chainOf(message);
    ofConnections.set(connection, chain);
    for (const { micros, isLost } of arrivals) if (!isLost) arrived.set(`${to} ${micros} ${operation}`, { chain });
    for (const call of calls) {
      ofCalls.set(call, chain);
      if (chain.operation < 0) continue;
      const host = clients.get(chain.operation)?.host ?? from;
      if (host === from) clients.set(chain.operation, { host, untilMicros: answeredAt.get(call) ?? Infinity });
      if (!isCommand(to)) continue;
      const fromMicros = arrivals[0]?.micros ?? message.sentMicros;
      const toMicros = answeredAt.get(call) ?? fromMicros + MAX_UNANSWERED_MICROS;
      services.set(to, [...(services.get(to) ?? []), { operation: chain.operation, fromMicros, toMicros }]);
    }
    return chain;
  });
  return messages.map(({ answers: _, ...message }, i) => {
    const { operation, isGuessed } = chains[i]!;
    return { ...message, operation, ...(isGuessed && operation >= 0 && { isGuessed }) };
  });
}

/**
 * Assigns a chain to the operation whose reply it led to. The result is marked as a guess if the chain was triggered by
 * a different request, or started before this request arrived.
 */
function conclude(chain: Chain, { operation, isGuessed }: Chain): void {
  const wasOpen = chain.start!.open.includes(operation);
  chain.isGuessed = isGuessed || !wasOpen || (!chain.isGuessed && chain.operation !== operation);
  if (wasOpen) chain.operation = operation;
  chain.start = undefined;
}
