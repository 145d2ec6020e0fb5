import { abbreviate, describeBytes, MAX_CALL_LENGTH, MAX_LINE_LENGTH } from './abbreviate.ts';
import { GrpcMessageReader, grpcMethodOf, grpcStatusOf, grpcStatusOfReset } from './grpc.ts';
import { httpRequest } from './http-request.ts';
import { FRAME_TYPE, type Http2Frame, Http2FrameReader, STREAM_MASK } from './http2-frames.ts';
import type { ClientPart, Conversation, ParsedRequest, Protocol, ServerPart, StreamMessage } from './protocol.ts';

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
/** By the type of frame. */
const CONTROL_TEXTS: Readonly<Record<number, string>> = { 4: 'SETTINGS', 6: 'PING', 7: 'GOAWAY', 8: 'WINDOW_UPDATE' };
const REFUSED_STREAM = 7;
/**
 * A reply of this size counts as given. It may never end, and while a fault withholds it, the client would not open
 * its window of 64 KiB for the rest.
 */
const LONG_REPLY_BYTES = 16_384;

/** HTTP/2 without TLS, and gRPC over it. A stream is one call. */
export const http2Protocol: Protocol = () => new Http2Conversation();

/** Whether the first bytes of a connection may be HTTP/2. Its server may send SETTINGS before the client speaks. */
export function mayBeHttp2(first: Buffer, isFromServer: boolean): boolean {
  return isFromServer ? first[0] === 0 : first.toString('latin1', 0, 3) === 'PRI';
}

type Content = Pick<ClientPart, 'request' | 'headers' | 'messages'>;

class Http2Conversation implements Conversation {
  readonly #client = new Http2FrameReader();
  readonly #server = new Http2FrameReader();
  /** The streams that the client has opened, and the server has not ended. */
  readonly #streams = new Map<number, Http2Stream>();
  #lastStream = 0;
  #prefaceBytes = 0;

  readClient(input: Buffer): ClientPart {
    if (this.#prefaceBytes < PREFACE.length) {
      const expected = PREFACE.subarray(this.#prefaceBytes, this.#prefaceBytes + input.length);
      if (!expected.equals(input.subarray(0, expected.length))) throw new Error('not HTTP/2');
      this.#prefaceBytes += expected.length;
      return { length: expected.length, stream: 0 };
    }
    const { length, frame } = this.#client.read(input);
    if (frame?.type === FRAME_TYPE.headers && frame.stream > this.#lastStream) {
      this.#lastStream = frame.stream;
      const isGrpc = /^application\/grpc(?:$|[+;])/.test(frame.fields!.get('content-type') ?? '');
      this.#streams.set(frame.stream, new (isGrpc ? GrpcStream : PlainStream)(frame));
    }
    return { length, ...this.#dispatch(frame, 'fromClient') };
  }

  readServer(input: Buffer): ServerPart {
    const { length, frame } = this.#server.read(input);
    if (!this.#server.hasStarted && this.#prefaceBytes === 0) return { length };
    if (frame?.type === FRAME_TYPE.goAway) {
      const last = frame.payload.readUInt32BE(0) & STREAM_MASK;
      for (const [id, stream] of this.#streams) if (id > last) stream.reset(REFUSED_STREAM, 'fromServer');
    }
    return { length, ...this.#dispatch(frame, 'fromServer') };
  }

  #dispatch(frame: Http2Frame | undefined, side: Side): Content & { readonly stream: number } {
    if (frame === undefined) return { stream: 0 };
    const { type, stream: id, endsStream, payload } = frame;
    const stream = this.#streams.get(id);
    if (type === FRAME_TYPE.reset || (endsStream && side === 'fromServer')) this.#streams.delete(id);
    if (stream && type === FRAME_TYPE.reset)
      return { stream: id, messages: [stream.reset(payload.readUInt32BE(0), side)] };
    if (stream && (type === FRAME_TYPE.data || type === FRAME_TYPE.headers))
      return { stream: id, ...stream[side](frame) };
    return { stream: 0, messages: [{ text: CONTROL_TEXTS[type] ?? '' }] };
  }
}

type Side = 'fromClient' | 'fromServer';

abstract class Http2Stream {
  protected abstract readonly name: string;
  protected request: ParsedRequest | undefined = undefined;
  protected replyBytes = 0;

  /** These take HEADERS and DATA. */
  abstract fromClient(frame: Http2Frame): Content;
  abstract fromServer(frame: Http2Frame): Content;

  reset(code: number, side: Side): StreamMessage {
    const status = this.statusOfReset(code);
    this.answer(status, true);
    return side === 'fromClient'
      ? { kind: `cancel ${this.name}`, text: `cancel ${this.name}` }
      : { kind: `reply to ${this.name}: ${status}`, text: status };
  }

  protected abstract statusOfReset(code: number): string;

  protected answer(text: string, isError: boolean): void {
    if (this.request) this.request.reply ??= { text: abbreviate(text, MAX_LINE_LENGTH), ...(isError && { isError }) };
  }
}

/** A server may act on the headers alone, so they are the call. */
class PlainStream extends Http2Stream {
  protected readonly name: string;
  #status: string | undefined = undefined;
  #hasBody = false;
  /** The first bytes of the response's body. */
  #start: Buffer = Buffer.alloc(0);

  constructor({ stream, fields }: Http2Frame) {
    super();
    const target = fields!.get(':path') ?? fields!.get(':authority') ?? '';
    this.request = { ...httpRequest(fields!.get(':method') ?? '', target, ''), stream };
    this.name = this.request.name;
  }

  fromClient({ fields, payload }: Http2Frame): Content {
    const request = this.request!;
    if (fields?.has(':method'))
      return { request, headers: fields, messages: [{ kind: this.name, text: request.text }] };
    if (fields !== undefined || payload.length === 0) return {};
    const isFirst = !this.#hasBody;
    this.#hasBody = true;
    return { messages: [{ text: `${request.text} ${describeBytes(payload)}`, repeats: isFirst }] };
  }

  fromServer({ fields, payload, endsStream }: Http2Frame): Content {
    const status = fields?.get(':status');
    if (status?.startsWith('1')) return { messages: [{ text: status }] };
    this.#status ??= status;
    const body = fields === undefined ? payload : Buffer.alloc(0);
    const isFirst = this.replyBytes === 0;
    this.replyBytes += body.length;
    if (this.#start.length < MAX_CALL_LENGTH) this.#start = Buffer.concat([this.#start, body]);
    const isEventStream = fields?.get('content-type')?.startsWith('text/event-stream') === true;
    if (endsStream || isEventStream || this.replyBytes >= LONG_REPLY_BYTES)
      this.answer(`${this.#status} ${describeBytes(this.#start)}`, /^[45]/.test(this.#status ?? ''));
    if (status !== undefined) return { messages: [{ kind: `reply to ${this.name}`, text: status }] };
    return body.length === 0
      ? {}
      : { messages: [{ text: `${this.#status} ${describeBytes(body)}`, repeats: isFirst }] };
  }

  protected statusOfReset(code: number): string {
    return `RST_STREAM ${code}`;
  }
}

/**
 * The first message is the call. Clients send the headers of several streams ahead of their messages, so holding the
 * headers of one call would also hold the message of the call before it.
 */
class GrpcStream extends Http2Stream {
  protected readonly name: string;
  readonly #metadata: ReadonlyMap<string, string>;
  readonly #requests: GrpcMessageReader;
  readonly #replies: GrpcMessageReader;
  #firstReply = '';
  #replyCount = 0;

  constructor({ fields }: Http2Frame) {
    super();
    this.name = grpcMethodOf(fields!.get(':path') ?? '');
    this.#metadata = fields!;
    this.#requests = new GrpcMessageReader(this.name);
    this.#replies = new GrpcMessageReader(this.name);
  }

  fromClient({ stream, fields, payload, endsStream }: Http2Frame): Content {
    const { name } = this;
    const contents = fields === undefined ? this.#requests.read(payload) : [];
    const isEmptyCall = endsStream && contents.length === 0 && this.request === undefined;
    const messages = (isEmptyCall ? [''] : contents).map((content) => ({ kind: name, text: lineOf(name, content) }));
    if (this.request !== undefined || messages.length === 0) return { messages };
    this.request = { name, text: messages[0]!.text, kind: 'write', reads: [], writes: [], stream };
    return { request: this.request, headers: this.#metadata, messages };
  }

  fromServer({ fields, payload, endsStream }: Http2Frame): Content {
    const kind = `reply to ${this.name}`;
    const contents = fields === undefined ? this.#replies.read(payload) : [];
    const messages = contents.map((content) => ({ kind, text: lineOf(kind, content) }));
    if (this.#replyCount === 0) this.#firstReply = contents[0] ?? '';
    this.#replyCount += contents.length;
    if (fields === undefined) this.replyBytes += payload.length;
    if (this.#replyCount > 1 || this.replyBytes >= LONG_REPLY_BYTES) this.answer(`stream ${this.#firstReply}`, false);
    if (!endsStream) return { messages };
    const { status, detail } = grpcStatusOf(fields);
    const isUnary = status === 'OK' && this.#replyCount === 1;
    const text = lineOf(status, isUnary ? this.#firstReply : detail);
    this.answer(text, status !== 'OK');
    // Holding the message of a reply also holds its status, so a success is a single event.
    const ending = status === 'OK' ? this.#replyCount === 0 && { kind } : { kind: `${kind}: ${status}` };
    return { messages: [...messages, { text, repeats: isUnary, ...ending }] };
  }

  protected statusOfReset(code: number): string {
    return grpcStatusOfReset(code);
  }
}

function lineOf(name: string, content: string): string {
  return abbreviate(`${name} ${content}`, MAX_CALL_LENGTH);
}
