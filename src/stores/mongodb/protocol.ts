import type { Conversation, Request } from '../../definition/calls/protocol.ts';
import { replyOf } from './reply.ts';
import { requestOf, sessionOf } from './request.ts';
import { firstFrame, readMessage, withComment } from './wire.ts';

export function mongodbProtocol(): Conversation {
  /** By request id, which is the second field of a header. The third field of a reply repeats it. */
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
      // Fail points can select a command only by its comment, and they also stop any command without a comment.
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
