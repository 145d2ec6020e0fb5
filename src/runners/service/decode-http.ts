import type { Decoder } from '../../definition/nodes/node-implementation.ts';

const START_LINE = /^(?:([A-Z]+ \S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d{3}[^\r]*))\r\n/;
const END_OF_HEAD = '\r\n\r\n';
const NOT_TEXT = /[\u0000-\u0008\u000e-\u001f\ufffd]/;

/**
 * Describes each segment of an HTTP/1 connection: the request or status line and the body, without headers. A message
 * that is written at once is one segment here; the rest of a streamed body, and other protocols, appear as text or a size.
 */
export const decodeHttp: Decoder = () => {
  let isChunked = false;
  return (bytes) => {
    const text = bytes.toString('latin1');
    const start = START_LINE.exec(text);
    let body = text;
    if (start !== null) {
      const end = text.includes(END_OF_HEAD) ? text.indexOf(END_OF_HEAD) + END_OF_HEAD.length : text.length;
      isChunked = /^transfer-encoding: *chunked/im.test(text.slice(0, end));
      body = text.slice(end);
    }
    const content = describeBody(Buffer.from(isChunked ? withoutChunkSizes(body) : body, 'latin1'));
    return [`${start?.[1] ?? start?.[2] ?? ''} ${content}`.trim() || 'end of body'];
  };
};

function withoutChunkSizes(body: string): string {
  let [content, rest] = ['', body];
  for (let size; (size = /^([\da-f]+)\r\n/i.exec(rest)) !== null;) {
    const end = size[0].length + Number.parseInt(size[1]!, 16);
    content += rest.slice(size[0].length, end);
    rest = rest.slice(end + '\r\n'.length);
  }
  return content + rest;
}

function describeBody(bytes: Buffer): string {
  const text = bytes.toString();
  return NOT_TEXT.test(text) ? `(${bytes.length} bytes)` : text.replaceAll(/\s+/g, ' ');
}
