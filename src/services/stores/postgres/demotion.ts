import { serialize } from 'pg-protocol';
import type { DemotableSession, Peer, StoreSession } from '../../hosts/tcp/session.ts';
import { encode, endsRequest, messageReader } from './wire.ts';

const NAME = 'capcheck read-only';
/** A named statement, since a simple query would destroy the client's unnamed one. */
const MAKE_READ_ONLY = Buffer.concat([
  serialize.parse({ name: NAME, text: 'set default_transaction_read_only = on' }),
  serialize.bind({ statement: NAME }),
  serialize.execute(),
  serialize.close({ type: 'S', name: NAME }),
  serialize.sync(),
]);

/**
 * Opens a session that can be demoted to read-only, on a real server or on PGlite. Once demoted, the session silently
 * sets `default_transaction_read_only` before every transaction, because the client may have reset it.
 * @param onGreeting receives the session's process id
 */
export function openDemotable(
  peer: Peer,
  open: (peer: Peer) => StoreSession,
  onGreeting: (pid: number) => void,
): DemotableSession {
  const read = messageReader();
  let isDemoted = false;
  let isHidingReply = false;
  /** The server owes a ReadyForQuery for each request, and for the startup message. */
  let unanswered = 1;
  let isInTransaction = false;
  let isInRequest = false;
  const session = open({
    close: () => peer.close(),
    write(bytes) {
      const shown = read(bytes).filter(({ type, body }) => {
        // Always forward notifications and session-ending errors: they are not replies to the hidden request.
        if (isHidingReply && type !== 'A' && type !== 'E') {
          isHidingReply = type !== 'Z';
          return false;
        }
        if (type === 'K') onGreeting(body.readInt32BE());
        if (type === 'Z') [unanswered, isInTransaction] = [unanswered - 1, body.toString() !== 'I'];
        return true;
      });
      if (shown.length > 0) peer.write(encode(...shown));
    },
  });
  return {
    close: () => session.close(),
    terminate: () => session.terminate?.(),
    demote: () => void (isDemoted = true),
    receive(bytes) {
      if (isDemoted && unanswered === 0 && !isInTransaction && !isInRequest) {
        isHidingReply = true;
        session.receive(MAKE_READ_ONLY);
      }
      const messages = messageReader()(bytes);
      unanswered += messages.filter(endsRequest).length;
      isInRequest = !endsRequest(messages.at(-1)!);
      session.receive(bytes);
    },
  };
}
