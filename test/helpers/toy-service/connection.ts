// The connections of a toy service. They pass through the real call layer, which holds, stalls and loses their calls.
import { crc32 } from 'node:zlib';
import type { Row } from '../../../src/services/atomicity/checker/trial.ts';
import type { CallReply } from '../../../src/services/definition/calls/call.ts';
import type { CallConnection } from '../../../src/services/definition/calls/call-connection.ts';
import type { CallLayer } from '../../../src/services/definition/calls/call-layer.ts';
import type { ParsedRequest, Protocol } from '../../../src/services/definition/calls/protocol.ts';
import { Session, type ToyStore } from './store.ts';

/** A request, with what its server does. */
export interface Statement extends ParsedRequest {
  readonly execute: (store: ToyStore, session: Session) => readonly Row[] | Promise<readonly Row[]>;
}

/** Each line is a `ParsedRequest` or a `CallReply` as JSON. */
export const toyProtocol: Protocol = () => {
  const unanswered: ParsedRequest[] = [];
  return {
    readClient(input) {
      const [line] = linesOf(input);
      unanswered.push(JSON.parse(line!) as ParsedRequest);
      return { length: Buffer.byteLength(line!) + 1, request: unanswered.at(-1)! };
    },
    readServer(input) {
      const [line] = linesOf(input);
      unanswered.shift()!.reply = JSON.parse(line!) as CallReply;
      return { length: Buffer.byteLength(line!) + 1 };
    },
  };
};

/** Both ends of one connection. Calls may be pipelined, and are answered in order. */
export class ToyConnection {
  readonly #store: ToyStore;
  readonly #wire: CallConnection;
  readonly #session = new Session();
  /** The statements that have not reached the server, and the callers that have not received their reply. */
  readonly #sent: Statement[] = [];
  readonly #callers: ((reply: CallReply) => void)[] = [];
  #server = Promise.resolve();

  constructor(calls: CallLayer, store: ToyStore, from: string, to: string) {
    this.#store = store;
    this.#wire = calls.open(
      { from, to },
      {
        toServer: (bytes) => {
          for (const statement of this.#sent.splice(0, linesOf(bytes).length))
            this.#server = this.#server.then(() => this.#answer(statement));
        },
        toClient: (bytes) => {
          for (const line of linesOf(bytes)) this.#callers.shift()!(JSON.parse(line) as CallReply);
        },
        reset: () => {
          this.#session.isClosed = true;
          store.end(this.#session, 'rollback');
          for (const caller of this.#callers.splice(0)) caller({ text: 'connection reset', isError: true });
        },
        endToServer() {},
        endToClient() {},
      },
    );
  }

  get isClosed(): boolean {
    return this.#session.isClosed;
  }

  async send(statement: Statement): Promise<Row[]> {
    if (this.isClosed) throw new Error('connection reset');
    const { text, isError } = await new Promise<CallReply>((resolve) => {
      this.#sent.push(statement);
      this.#callers.push(resolve);
      this.#wire.fromClient(lineOf(statement));
    });
    if (isError) throw new Error(text);
    return JSON.parse(text) as Row[];
  }

  async #answer({ execute }: Statement): Promise<void> {
    let reply: CallReply;
    try {
      const rows = await execute(this.#store, this.#session);
      const text = JSON.stringify(rows);
      reply = { text, rows: rows.length, checksum: crc32(text) };
    } catch (error) {
      reply = { text: (error as Error).message, isError: true };
    }
    if (reply.isError ?? !this.#session.isInTransaction)
      this.#store.end(this.#session, reply.isError ? 'rollback' : 'commit');
    this.#wire.fromServer(lineOf(reply));
  }
}

function lineOf(message: object): Buffer {
  return Buffer.from(`${JSON.stringify(message)}\n`);
}

function linesOf(bytes: Buffer): readonly string[] {
  return bytes.toString().split('\n').slice(0, -1);
}
