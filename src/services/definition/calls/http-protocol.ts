// Existing HTTP parsers don't report the byte at which a message ends, and that is all we need here.
import type { Plan } from '../../../definition/plan.ts';
import { abbreviate, describeBytes, MAX_CALL_LENGTH, MAX_LINE_LENGTH } from './abbreviate.ts';
import { httpRequest, READ_METHODS } from './http-request.ts';
import { http2Protocol, mayBeHttp2 } from './http2-protocol.ts';
import type { ClientPart, Conversation, ParsedRequest, Protocol, ServerPart } from './protocol.ts';

const WRITE_METHODS = 'POST PUT PATCH DELETE CONNECT PURGE COPY MOVE MKCOL PROPPATCH LOCK UNLOCK'.split(' ');
const REQUEST_STARTS = [...READ_METHODS, ...WRITE_METHODS].map((method) => `${method} `);
const REQUEST_LINE = /^(\S+) (\S+) HTTP\/1\.[01]\r?\n/;
const STATUS_LINE = /^HTTP\/1\.[01] ((\d{3}).*)\r?\n/;
const MAX_HEAD_BYTES = 65_536;

/** HTTP/1. Traffic after a protocol upgrade is not parsed. */
const http1Protocol: Protocol = () => new HttpConversation();

/** HTTP/1 or HTTP/2, whichever the first bytes are. */
export const httpProtocol: Protocol = () => {
  const first = http1Protocol();
  let chosen: Conversation | undefined;
  const read = (input: Buffer, side: 'readClient' | 'readServer'): ClientPart | ServerPart | undefined => {
    if (chosen === undefined && mayBeHttp2(input, side === 'readServer')) chosen = http2Protocol();
    const part = (chosen ?? first)[side](input);
    if (part !== undefined) chosen ??= first;
    return part;
  };
  return {
    readClient: (input) => read(input, 'readClient'),
    readServer: (input) => read(input, 'readServer'),
    end: () => chosen?.end?.(),
  };
};

/** The versions of HTTP in which a run finds calls. */
export function httpProtocolOf({ decodesMessages }: Plan): Protocol {
  return decodesMessages ? httpProtocol : http1Protocol;
}

interface Response {
  readonly status: string;
  readonly body: HttpBody;
  /** The first bytes of the body. */
  start: Buffer;
}

class HttpConversation implements Conversation {
  readonly #unanswered: ParsedRequest[] = [];
  #requestBody = new HttpBody(0);
  #response: Response | undefined = undefined;
  #isUpgraded = false;

  readClient(input: Buffer): ClientPart | undefined {
    if (this.#isUpgraded) throw new Error('no longer HTTP');
    if (!this.#requestBody.isComplete) {
      const { length, content } = this.#requestBody.read(input, 0);
      return length === 0 ? undefined : { length, text: describeBytes(content) || 'end of body' };
    }
    const head = readHead(input, REQUEST_STARTS, REQUEST_LINE);
    if (head === undefined) return undefined;
    const size = bodyLengthOf(head) ?? 0;
    // Wait for the start of the body, so that it can be shown. Don't wait if the client may need a response before it
    // sends the body.
    const shown = size === 'chunked' || /^expect:/im.test(head) ? 0 : Math.min(size, MAX_CALL_LENGTH);
    if (input.length < head.length + shown) return undefined;
    this.#requestBody = new HttpBody(size);
    const { length, content } = this.#requestBody.read(input, head.length);
    const [, method = '', target = ''] = REQUEST_LINE.exec(head)!;
    const request = httpRequest(method, target, describeBytes(content));
    this.#unanswered.push(request);
    return { length, request, headers: headersIn(head) };
  }

  readServer(input: Buffer): ServerPart | undefined {
    if (this.#isUpgraded) throw new Error('no longer HTTP');
    if (this.#response !== undefined) return this.#readBody(this.#response, input, 0);
    const head = readHead(input, ['HTTP/1.'], STATUS_LINE);
    if (head === undefined) return undefined;
    const [, status = '', code = ''] = STATUS_LINE.exec(head)!;
    const method = this.#unanswered[0]?.name.split(' ')[0];
    this.#isUpgraded = code === '101' || (method === 'CONNECT' && code.startsWith('2'));
    if (code.startsWith('1') && !this.#isUpgraded) return { length: head.length, text: status, isInterim: true };
    const isEmpty = this.#isUpgraded || method === 'HEAD' || code === '204' || code === '304';
    const body = new HttpBody(isEmpty ? 0 : (bodyLengthOf(head) ?? Infinity));
    this.#response = { status, body, start: Buffer.alloc(0) };
    // An event stream never ends, so don't wait for it.
    if (/^content-type:\s*text\/event-stream/im.test(head)) this.#answer(this.#response);
    return this.#readBody(this.#response, input, head.length);
  }

  end(): void {
    if (this.#response?.body.endsWithConnection) this.#answer(this.#response);
  }

  #readBody(response: Response, input: Buffer, offset: number): ServerPart | undefined {
    const { length, content } = response.body.read(input, offset);
    if (length === 0) return undefined;
    if (response.start.length < MAX_CALL_LENGTH) response.start = Buffer.concat([response.start, content]);
    if (response.body.isComplete) {
      this.#answer(response);
      this.#unanswered.shift();
      this.#response = undefined;
    }
    return { length, text: `${offset > 0 ? response.status : ''} ${describeBytes(content)}`.trim() || 'end of body' };
  }

  #answer({ status, start }: Response): void {
    const request = this.#unanswered[0];
    // A server may send 408 on an idle connection.
    if (request === undefined) return;
    const text = abbreviate(`${status} ${describeBytes(start)}`, MAX_LINE_LENGTH);
    request.reply ??= { text, ...(/^[45]/.test(status) && { isError: true }) };
  }
}

/**
 * Reads a message's start line and headers, or returns undefined if they are incomplete. Throws as soon as the input
 * cannot be HTTP, because waiting for more would hang a sender that expects an answer.
 */
function readHead(input: Buffer, starts: readonly string[], firstLine: RegExp): string | undefined {
  const text = input.toString('latin1', 0, MAX_HEAD_BYTES);
  const isPossible = text.includes('\n')
    ? firstLine.test(text)
    : starts.some((start) => text.startsWith(start) || start.startsWith(text));
  const end = /\n\r?\n/.exec(text);
  if (!isPossible || (end === null && text.length === MAX_HEAD_BYTES)) throw new Error('not HTTP');
  return end === null ? undefined : text.slice(0, end.index + end[0].length);
}

/** Parses only on demand, since only a page needs the headers. */
function* headersIn(head: string): Iterable<readonly [name: string, value: string]> {
  for (const [, name, value] of head.matchAll(/\n([^\s:]+):(.*)/g)) yield [name!.toLowerCase(), value!.trim()];
}

function bodyLengthOf(head: string): number | 'chunked' | undefined {
  if (/^transfer-encoding:.*chunked/im.test(head)) return 'chunked';
  const length = /^content-length:\s*(\d+)/im.exec(head);
  return length === null ? undefined : Number(length[1]);
}

/** Finds where an HTTP/1 message body ends. */
class HttpBody {
  /** The bytes that remain of the whole body, or of the current chunk. */
  #remaining: number;
  #nextLine: 'size' | 'end-of-chunk' | 'trailer' | undefined;

  /** @param length Infinity if the body ends with the connection */
  constructor(length: number | 'chunked') {
    this.#remaining = length === 'chunked' ? 0 : length;
    this.#nextLine = length === 'chunked' ? 'size' : undefined;
  }

  get isComplete(): boolean {
    return this.#remaining === 0 && this.#nextLine === undefined;
  }

  get endsWithConnection(): boolean {
    return this.#remaining === Infinity;
  }

  /** Reads as far as it can. Returns the offset that it has reached, and the bytes without their framing. */
  read(input: Buffer, start: number): { readonly length: number; readonly content: Buffer } {
    const chunks: Buffer[] = [];
    let offset = start;
    while (offset < input.length && !this.isComplete) {
      if (this.#remaining > 0) {
        const count = Math.min(this.#remaining, input.length - offset);
        chunks.push(input.subarray(offset, (offset += count)));
        this.#remaining -= count;
        continue;
      }
      const end = input.indexOf('\n', offset);
      if (end < 0) break;
      this.#readLine(input.toString('latin1', offset, end).trim());
      offset = end + 1;
    }
    return { length: offset, content: Buffer.concat(chunks) };
  }

  #readLine(line: string): void {
    if (this.#nextLine === 'size') {
      if (!/^[\da-f]/i.test(line)) throw new Error('invalid size of a chunk');
      this.#remaining = Number.parseInt(line, 16);
      this.#nextLine = this.#remaining === 0 ? 'trailer' : 'end-of-chunk';
    } else if (this.#nextLine === 'end-of-chunk') this.#nextLine = 'size';
    else if (line === '') this.#nextLine = undefined;
  }
}
