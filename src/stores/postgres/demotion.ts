import { serialize } from 'pg-protocol';
import type { DemotableSession, Peer, Session } from '../../hosts/tcp/session.ts';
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
 * Opens a session that can be demoted on either engine. Before each later transaction, it changes a setting behind the
 * client's back: the client may have reset it.
 *
 * @param onGreeting receives the process id of the session
 */
export function openDemotable(
  peer: Peer,
  open: (peer: Peer) => Session,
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
        // Notifications and the error that ends a session belong to no request.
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
