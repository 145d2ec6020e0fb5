import { serialize } from 'pg-protocol';
import type { Peer, Session } from '../../hosts/tcp/session.ts';
import type { InspectableServer, Query } from './engine.ts';
import type { LockWait } from './lock-waits.ts';
import { SessionState, SettingUses } from './session-state.ts';
import { needsServer, refuseUnsupported } from './unsupported.ts';
import {
  encode,
  endsRequest,
  fatalError,
  type Message,
  messageReader,
  readerOf,
  rowsOf,
  sqlOf,
  stringsOf,
} from './wire.ts';

/** The process id of the first connection. */
const FIRST_PID = 101;

interface Client {
  readonly peer: Peer;
  /**
   * A fake process id. It tags the client's notifications and prefixes its prepared statement names, which are only
   * unique per connection.
   */
  readonly pid: number;
  readonly state: SessionState;
  /** Messages that wait for the session. */
  readonly inbox: Message[];
  /** The last SQL text that the client sent. */
  statement?: string;
}

/** Lets connections take turns on the only session of PGlite, a whole transaction at a time. */
export class SharedSession implements InspectableServer {
  readonly #execute: (request: Buffer) => Buffer;
  readonly #greeting: Buffer;
  readonly #settingUses = new SettingUses();
  readonly #clients = new Set<Client>();
  /** The clients with messages, in order of arrival. */
  readonly #waiting = new Set<Client>();
  /** The client that is in a transaction, or has sent part of a request. */
  #owner: Client | undefined = undefined;
  #activeSettings: string | undefined = undefined;
  #hasUnlistened = false;
  #connections = 0;

  /**
   * @param greeting the reply to a startup message
   * @param seed of `random()`, between 0 and 1
   * @param schema the SQL that the database has executed
   */
  constructor(execute: (request: Buffer) => Buffer, greeting: Buffer, seed: number, schema: readonly string[]) {
    this.#execute = execute;
    this.#greeting = greeting;
    for (const sql of schema) this.#settingUses.add(sql);
    // PGlite's session survives a simulated crash, so clear any state left by the previous boot.
    this.#rollBack();
    this.#query('discard all');
    this.#query(`select setseed(${seed})`);
  }

  open(peer: Peer, parameters: Readonly<Record<string, string>>): Session {
    const client: Client = {
      peer,
      pid: FIRST_PID + this.#connections++,
      state: new SessionState(parameters, this.#settingUses),
      inbox: [],
    };
    refuseUnsupported(client.state.settings, 'client');
    const read = messageReader();
    this.#clients.add(client);
    const greeting = messageReader()(this.#greeting);
    peer.write(encode(...greeting.map((message) => (message.type === 'K' ? withPid(message, client.pid) : message))));
    return {
      receive: (bytes) => {
        if (!this.#clients.has(client)) return;
        client.inbox.push(...read(bytes));
        this.#waiting.add(client);
        this.#work();
      },
      close: () => {
        this.#disconnect(client);
        this.#work();
      },
      terminate: () => peer.write(fatalError('57P01', 'terminating connection due to administrator command')),
    };
  }

  lockWaits(): readonly LockWait[] {
    const owner = this.#owner;
    if (owner === undefined) return [];
    const holder = { pid: owner.pid, state: 'idle in transaction', statement: owner.statement ?? '' };
    return [...this.#waiting].map(({ pid, inbox }) => {
      const [statement = 'a prepared statement'] = inbox.flatMap((message) => sqlOf(message) ?? []);
      return { pid, statement, lock: 'the only session of PGlite', holder };
    });
  }

  /** Does nothing, since a statement always finishes before a cancel request can arrive. */
  cancel(): void {}

  readonly #query: Query = (sql) => rowsOf(this.#execute(serialize.query(sql)));

  #work(): void {
    for (;;) {
      const [client] = this.#owner === undefined ? this.#waiting : [this.#owner];
      if (client === undefined || !this.#waiting.delete(client)) return;
      const { inbox } = client;
      if (inbox[0]?.type === 'X') {
        this.#disconnect(client);
        continue;
      }
      const last = inbox.findIndex((message, i) => endsRequest(message) || inbox[i + 1]?.type === 'X');
      const request = inbox.splice(0, last < 0 ? inbox.length : last + 1);
      if (inbox.length > 0) this.#waiting.add(client);
      this.#serve(client, request);
    }
  }

  #serve(client: Client, request: readonly Message[]): void {
    const { state } = client;
    if (this.#activeSettings !== state.settings) this.#query(`reset role; reset all; ${state.settings}`);
    this.#activeSettings = state.settings;
    this.#owner = client;
    for (const sql of request.flatMap((message) => sqlOf(message) ?? [])) {
      refuseUnsupported(sql, 'client');
      state.onStatement(sql);
      client.statement = sql;
    }
    const reply = this.#execute(encode(...request.map((message) => withPrefix(message, `${client.pid}:`))));
    const messages = messageReader()(reply);
    for (const message of messages) {
      if (message.type === 'C') this.#complete(client, stringsOf(message, 1)[0] ?? '');
      if (message.type === 'A') this.#notify(withPid(message, client.pid));
      else if (message.type !== 'Z') client.peer.write(encode(message));
    }
    // After an error, PGlite also sends ReadyForQuery before the request has ended.
    const ready = messages.findLast(({ type }) => type === 'Z');
    if (ready === undefined || !request.some(endsRequest)) return;
    client.peer.write(encode(ready));
    if (ready.body.toString() === 'I') this.#release(client);
  }

  #complete(client: Client, tag: string): void {
    if (!client.state.onComplete(tag)) throw needsServer(`this form of ${tag}`);
    this.#hasUnlistened ||= tag === 'UNLISTEN';
  }

  #notify(notification: Message): void {
    const reader = readerOf(notification);
    reader.int32();
    const channel = reader.cstring();
    for (const { state, peer } of this.#clients) if (state.channels.has(channel)) peer.write(encode(notification));
  }

  #release({ state }: Client): void {
    this.#owner = undefined;
    state.onIdle(this.#query);
    this.#activeSettings = state.settings;
    if (!this.#hasUnlistened) return;
    this.#hasUnlistened = false;
    // An UNLISTEN affects the shared session, so listen again on the channels that any client still needs.
    for (const channel of [...this.#clients].flatMap((client) => [...client.state.channels]))
      this.#query(`listen "${channel.replaceAll('"', '""')}"`);
  }

  #disconnect(client: Client): void {
    if (!this.#clients.delete(client)) return;
    this.#waiting.delete(client);
    client.peer.close();
    if (this.#owner !== client) return;
    this.#rollBack();
    this.#release(client);
  }

  /** Rolls back the open transaction. Provokes an error first, since Sync alone would commit an unfinished request. */
  #rollBack(): void {
    this.#execute(Buffer.concat([serialize.parse({ text: 'not a statement' }), serialize.sync()]));
    this.#query('rollback');
  }
}

/** Replaces the process id with which a BackendKeyData or NotificationResponse message begins. */
function withPid({ type, body }: Message, pid: number): Message {
  const copy = Buffer.from(body);
  copy.writeInt32BE(pid);
  return { type, body: copy };
}

/** Renames the prepared statement of a Parse, Bind, Describe or Close message. */
function withPrefix({ type, body }: Message, prefix: string): Message {
  const isAboutStatement = (type === 'D' || type === 'C') && body.toString('latin1', 0, 1) === 'S';
  const at = type === 'P' ? 0 : type === 'B' ? body.indexOf(0) + 1 : isAboutStatement ? 1 : undefined;
  if (at === undefined || body[at] === 0) return { type, body };
  return { type, body: Buffer.concat([body.subarray(0, at), Buffer.from(prefix), body.subarray(at)]) };
}
