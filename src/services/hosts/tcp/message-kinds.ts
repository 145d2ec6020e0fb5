// Names what a program sends, so that faults can tell the steps of its protocol apart. All that one event writes to a
// connection counts as one message.
import type { NameBinary, WebSocketMessage } from './web-socket.ts';

const REQUEST_LINE = /^([A-Z]{3,7}) ([^\s?]+)\S* HTTP\/1/;
const TYPE = /"type": ?"([\w./-]{1,60})"/;
/** A part of a path with a digit is usually an id, unless it is a version. */
const ID = /\/(?!v\d+\b)[^/]*\d[^/]*/g;
const MAX_SCANNED = 1_024;

/** The HTTP route and the first `type` in JSON, or else the port. */
export function kindOfRequest(data: string, port: number): string {
  const head = data.slice(0, MAX_SCANNED);
  const [, method, path] = REQUEST_LINE.exec(head) ?? [];
  const parts = [method, path?.replaceAll(ID, '/*'), TYPE.exec(head)?.[1]];
  return parts.filter((part) => part !== undefined).join(' ') || `port ${port}`;
}

/** What the accepting side writes is a reply, unless it has a `type` of its own and is not HTTP. */
export function kindOfReply(data: string, request: string): string {
  const type = data.startsWith('HTTP/1') ? undefined : TYPE.exec(data.slice(0, MAX_SCANNED))?.[1];
  return type ?? `reply to ${request}`;
}

/** The `type` in JSON, the test's name for binary data, or else the type of the frame. */
export function kindOfFrame({ type, payload }: WebSocketMessage, nameBinary: NameBinary | undefined): string {
  const inJson = TYPE.exec(payload.toString('latin1', 0, MAX_SCANNED))?.[1];
  return (type === 'binary' ? nameBinary?.(payload) : undefined) ?? inJson ?? `${type} frame`;
}
