import { isPlainObject } from '../../../history/canonical.ts';
import { parseJson, stringifyJson } from '../../../history/json/exact-json.ts';
import type { Message } from '../../../simulation/request.ts';

/** The body of a Maelstrom message. Integers beyond 2^53 are `bigint`. */
export type Body = Readonly<Record<string, unknown>>;

/**
 * A Maelstrom message, wrapped as a one-way kernel message whose `kind` is the body's `type`. The message is passed as
 * text, so that number formats and key order reach the receiver unchanged.
 */
export interface Envelope extends Message {
  /** The sender according to the message. A node that forwards a request may name the client here. */
  readonly src: string;
  readonly dest: string;
  /** The whole message as one line of JSON, without the newline. */
  readonly line: string;
}

/** Thrown for an output line that isn't a valid message. The caller prefixes the error text with the node's name. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

const FIELDS: readonly string[] = ['src', 'dest', 'body', 'id'];
const MAX_SHOWN_LENGTH = 200;

/** Creates a message of a client or a service. */
export function envelopeOf(src: string, dest: string, body: Body): Envelope {
  return { kind: kindOf(body), src, dest, line: stringifyJson({ src, dest, body }) };
}

/** Parses the body of a message, with exact integers. */
export function bodyOf({ line }: Envelope): Body {
  return (parseJson(line) as { readonly body: Body }).body;
}

/**
 * Parses a line of a node's standard output, without its newline.
 *
 * @param isKnownId whether a node, client or service has this id
 * @throws ProtocolError if the line is not a message between known ids
 */
export function parseOutputLine(line: string, isKnownId: (id: string) => boolean): Envelope {
  const invalid = (problem: string, advice: string): ProtocolError =>
    new ProtocolError(`printed ${problem}: ${excerpt(line)}\n${advice}`);
  const example = 'A message looks like {"src": "n0", "dest": "c1", "body": {"type": "echo_ok", "in_reply_to": 1}}.';
  let message: unknown;
  try {
    message = parseJson(line);
  } catch {
    const advice = /}\s*{\s*"/.test(line)
      ? 'End each message with a newline, and let only one thread print at a time.'
      : 'Print each message on one line, and write logs to stderr.';
    throw invalid('a line that is not JSON', advice);
  }
  if (!isPlainObject(message)) throw invalid('JSON that is not an object', example);
  const unknown = Object.keys(message).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) throw invalid(`a message with the unknown field "${unknown}"`, example);
  const idIn = (field: 'src' | 'dest'): string => {
    const id = message[field];
    if (typeof id === 'string' && isKnownId(id)) return id;
    if (typeof id === 'string' && id !== '')
      throw invalid(`a message with the unknown ${field} "${id}"`, 'Use the id of a node, a client or a service.');
    throw invalid(
      `a message without a ${field}`,
      'A node learns the ids from the init message, and sends nothing before it.',
    );
  };
  const src = idIn('src');
  const dest = idIn('dest');
  const { body } = message;
  if (!isPlainObject(body)) throw invalid('a message whose body is not an object', example);
  // The network assigns ids, so the id of a forwarded message is dropped.
  return 'id' in message ? envelopeOf(src, dest, body) : { kind: kindOf(body), src, dest, line: line.trim() };
}

/** Shortens a text for an error message. */
export function excerpt(text: string): string {
  return text.length > MAX_SHOWN_LENGTH ? `${text.slice(0, MAX_SHOWN_LENGTH)}…` : text;
}

function kindOf({ type }: Body): string {
  return typeof type === 'string' ? type : 'message';
}
