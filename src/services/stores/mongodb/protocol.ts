import type { Conversation, Request } from '../../definition/calls/protocol.ts';
import { replyOf } from './reply.ts';
import { requestOf, sessionOf } from './request.ts';
import { firstFrame, readMessage, withComment } from './wire.ts';

export function mongodbProtocol(): Conversation {
  /** Pending requests, keyed by the header's `requestID`. A reply carries the same number in `responseTo`. */
  const unanswered = new Map<number, Request>();
  return {
    readClient(input) {
      const frame = firstFrame(input);
      if (frame === undefined) return undefined;
      const { length } = frame;
      const message = readMessage(frame);
      const request = message && requestOf(message.body);
      if (message === undefined || request === undefined) return { length };
      if (message.expectsReply) unanswered.set(frame.readInt32LE(4), request);
      else request.reply = { text: 'not acknowledged' };
      if (request.kind !== 'write') return { length, request };
      // Tag every write with a comment. Fail points select commands by comment, and would also pause any untagged
      // command.
      return { length, request, replacement: withComment(frame, message, sessionOf(message.body)) };
    },
    readServer(input) {
      const frame = firstFrame(input);
      if (frame === undefined) return undefined;
      const id = frame.readInt32LE(8);
      const request = unanswered.get(id);
      unanswered.delete(id);
      if (request !== undefined) request.reply = replyOf(readMessage(frame)!.body, request.kind === 'write');
      return { length: frame.length, text: request?.reply?.text };
    },
  };
}
