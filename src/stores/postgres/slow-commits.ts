import { serialize } from 'pg-protocol';
import type { Machine } from '../../definition/nodes/node-implementation.ts';
import type { Peer, Session } from '../../hosts/tcp/session.ts';
import { encode, endsRequest, type Message, messageReader, sqlOf } from './wire.ts';

const SYNC = serialize.sync();
/** Each delay costs another turn of the server. */
const DELAYS_ONE_IN = 4;
const MAX_DELAY_MICROS = 4_000;

/** One statement that may write, and that means the same in both protocols. */
const SINGLE_WRITE = /^\s*(insert|update|delete|merge|with)\b[^;$]*(;\s*)?$/i;
/** ParseComplete, BindComplete and NoData, which the reply to a simple query does not have. */
const EXTENDED_REPLIES = new Set(['1', '2', 'n']);

/**
 * Lets statements outside of explicit transactions overlap, although they take no virtual time. In the extended protocol,
 * such a statement commits at the message Sync, so it keeps its locks and hides its writes while that is delayed. To delay
 * the commit of a simple query, it is translated to that protocol.
 *
 * @param open opens a session of the server, and sends its startup message
 */
export function withSlowCommits(open: (peer: Peer) => Session, client: Peer, machine: Machine): Session {
  const [readRequests, readReplies] = [messageReader(), messageReader()];
  /** The requests that ReadyForQuery has not answered yet, at first the startup. */
  let unanswered = 1;
  /** Whether the last message of either side was ReadyForQuery outside of a transaction. */
  let isIdle = false;
  let isTranslated = false;
  let delay: { cancel(): void } | undefined;

  const session = open({
    write(bytes) {
      const replies: Message[] = [];
      for (const reply of readReplies(bytes)) {
        if (!isTranslated || !EXTENDED_REPLIES.has(reply.type)) replies.push(reply);
        isIdle = reply.type === 'Z' && reply.body.toString() === 'I';
        if (reply.type !== 'Z') continue;
        unanswered--;
        isTranslated = false;
      }
      if (replies.length > 0) client.write(encode(...replies));
    },
    close: () => client.close(),
  });
  const commit = (): void => {
    if (delay === undefined) return;
    delay.cancel();
    delay = undefined;
    session.receive(SYNC);
  };
  return {
    receive(bytes) {
      commit();
      const requests = readRequests(bytes);
      const last = requests.at(-1);
      if (last === undefined) return;
      const isAlone = isIdle && unanswered === 0 && requests.length === 1;
      const isWrite = isAlone && last.type === 'Q' && SINGLE_WRITE.test(sqlOf(last)!);
      isIdle = false;
      unanswered += requests.filter(endsRequest).length;
      if ((!isWrite && last.type !== 'S') || machine.host.randomBelow(DELAYS_ONE_IN) > 0)
        return session.receive(encode(...requests));
      isTranslated ||= isWrite;
      session.receive(isWrite ? toExtended(last) : encode(...requests.slice(0, -1)));
      delay = machine.after(machine.host.randomBelow(MAX_DELAY_MICROS), commit);
    },
    close() {
      commit();
      session.close();
    },
    terminate() {
      commit();
      session.terminate?.();
    },
  };
}

/** The messages of a simple query in the extended protocol, without Sync. The text keeps the client's encoding. */
function toExtended({ body }: Message): Buffer {
  const [noName, noParameters] = [Buffer.alloc(1), Buffer.alloc(2)];
  const parse = encode({ type: 'P', body: Buffer.concat([noName, body, noParameters]) });
  return Buffer.concat([parse, serialize.bind(), serialize.describe({ type: 'P' }), serialize.execute()]);
}
