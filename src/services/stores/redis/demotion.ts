// Emulates a demoted primary for a single connection. Redis has no read-only connections, but a server with too few
// replicas rejects the same commands as a replica does, even in scripts and transactions. So `min-replicas-to-write` is
// raised for the duration of each request.
import type { DemotableSession, Peer, StoreSession } from '../../hosts/tcp/session.ts';
import { encodeCommand } from './resp.ts';

/** The reply of a replica to a write, without its code. */
export const READ_ONLY_TEXT = "You can't write against a read only replica.";

const NO_REPLICAS = /(?<=(?:^|\r\n)-(?:EXECABORT [^\r]*)?)NOREPLICAS Not enough good replicas to write\./g;

/** Makes the sessions of a real server demotable. `open` must answer each request before it returns. */
export function withDemotion(open: (peer: Peer) => StoreSession, password: string): (peer: Peer) => DemotableSession {
  const requireReplicas = (admin: StoreSession, count: number): void =>
    admin.receive(encodeCommand(['CONFIG', 'SET', 'min-replicas-to-write', count]));
  return (peer) => {
    let isDemoted = false;
    const asReplica = (bytes: Uint8Array): Buffer =>
      Buffer.from(Buffer.from(bytes).toString('latin1').replace(NO_REPLICAS, `READONLY ${READ_ONLY_TEXT}`), 'latin1');
    const session = open({
      write: (bytes) => peer.write(isDemoted ? asReplica(bytes) : bytes),
      close: () => peer.close(),
    });
    return {
      close: () => session.close(),
      demote: () => void (isDemoted = true),
      receive(bytes) {
        if (!isDemoted) return session.receive(bytes);
        const admin = open({ write: () => undefined, close: () => undefined });
        if (password !== '') admin.receive(encodeCommand(['AUTH', Buffer.from(password).toString('latin1')]));
        requireReplicas(admin, 1);
        session.receive(bytes);
        requireReplicas(admin, 0);
        admin.close();
      },
    };
  };
}
