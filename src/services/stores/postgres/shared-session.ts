import { serialize } from 'pg-protocol';
import type { Peer, StoreSession } from '../../hosts/tcp/session.ts';
import { sqlRequest } from '../sql/statement.ts';
import { type InspectableServer, INTERNAL, POSTGRES, type Query } from './engine.ts';
import type { LockWait } from './lock-waits.ts';
import { bodiesOf, needsServer, refuseUnsupported } from './unsupported.ts';
import {
  encode,
  endsRequest,
  fatalError,
  messageReader,
  readerOf,
  rowsOf,
  sqlOf,
  stringsOf,
  type WireMessage,
} from './wire.ts';

/** The process id of the first connection. */
const FIRST_PID = 101;

const LISTEN = /(?:^|;)\s*(un)?listen\s+(?:"((?:[^"]|"")+)"|([\w$]+|\*))/gi;
const CUSTOM_SETTING = /\b(?:set\s+(?:(?:session|local)\s+)?|set_config\s*\(\s*'+)("?\w+(?:"?\."?\w+)+)/gi;
/** A read that can tell an empty custom setting from an undefined one. */
const CUSTOM_READ = /(?:(?<!\bnullif\s*\(\s*)\bcurrent_setting\s*\(\s*'|(?:^|;)\s*show\s+)("?\w+(?:\.\w+)+)/gi;
const TRIGGER = /\bcreate\s+(or\s+replace\s+)?(constraint\s+)?(trigger|rule)\b/i;
const SET_OF_UPDATE = /\bupdate\s+(?:[\w."]+\s+){0,3}?set\b/gi;

interface Client {
  readonly peer: Peer;
  /**
   * A fake process id. It tags the client's notifications and prefixes its prepared statement names, which are only
   * unique per connection.
   */
  readonly pid: number;
  readonly state: SessionState;
  /** Set for capcheck's own connections. */
  readonly isInternal: boolean;
  /** Messages that wait for the session. */
  readonly inbox: WireMessage[];
  /** The last SQL text that the client sent. */
  statement?: string;
}

/** Lets connections take turns on the only session of PGlite, a whole transaction at a time. */
export class SharedSession implements InspectableServer {
  readonly #execute: (request: Buffer) => Buffer;
  readonly #greeting: Buffer;
  readonly #onHiddenRace: () => void;
  readonly #settingUses = new SettingUses();
  readonly #clients = new Set<Client>();
  /** The clients with messages, in order of arrival. */
  readonly #waiting = new Set<Client>();
  /** The client that is in a transaction, or has sent part of a request. */
  #owner: Client | undefined = undefined;
  #activeSettings: string | undefined = undefined;
  #hasUnlistened = false;
  #hasTriggers: boolean;
  #connections = 0;

  /**
   * @param greeting the reply to a startup message
   * @param seed of `random()`, between 0 and 1
   * @param schema the SQL that the database has executed
   * @param onHiddenRace called for a request whose steps another connection could come between on a real server
   */
  constructor(
    execute: (request: Buffer) => Buffer,
    greeting: Buffer,
    seed: number,
    schema: readonly string[],
    onHiddenRace: () => void,
  ) {
    this.#onHiddenRace = onHiddenRace;
    this.#execute = execute;
    this.#greeting = greeting;
    for (const sql of schema) this.#settingUses.add(sql);
    this.#hasTriggers = schema.some((sql) => TRIGGER.test(sql));
    // PGlite's session survives a simulated crash, so clear any state left by the previous boot.
    this.#rollBack();
    this.#query('discard all');
    this.#query(`select setseed(${seed})`);
  }

  open(peer: Peer, parameters: Readonly<Record<string, string>>): StoreSession {
    const client: Client = {
      peer,
      pid: FIRST_PID + this.#connections++,
      state: new SessionState(parameters, this.#settingUses),
      isInternal: parameters['application_name'] === INTERNAL,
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

  #serve(client: Client, request: readonly WireMessage[]): void {
    const { state } = client;
    if (this.#activeSettings !== state.settings) this.#query(`reset role; reset all; ${state.settings}`);
    this.#activeSettings = state.settings;
    this.#owner = client;
    for (const sql of request.flatMap((message) => sqlOf(message) ?? [])) {
      refuseUnsupported(sql, 'client');
      state.onStatement(sql);
      this.#hasTriggers ||= TRIGGER.test(sql);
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
    if (this.#clients.size > 1 && !client.isInternal && this.#hasSteps(request, ready)) this.#onHiddenRace();
    if (ready === undefined || !request.some(endsRequest)) return;
    client.peer.write(encode(ready));
    if (ready.body.toString() === 'I') this.#release(client);
  }

  #hasSteps(request: readonly WireMessage[], ready: WireMessage | undefined): boolean {
    const isInTransaction = ready !== undefined && ready.body.toString() !== 'I';
    if (isInTransaction || request.filter(({ type }) => type === 'E').length > 1) return true;
    const statements = request.flatMap((message) => sqlOf(message) ?? []).map((sql) => sqlRequest(sql, 'postgres'));
    return statements.some(({ kind, isCompound }) => isCompound ?? (kind === 'write' && this.#hasTriggers));
  }

  #complete(client: Client, tag: string): void {
    if (!client.state.onComplete(tag)) throw needsServer(`this form of ${tag}`);
    this.#hasUnlistened ||= tag === 'UNLISTEN';
  }

  #notify(notification: WireMessage): void {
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
function withPid({ type, body }: WireMessage, pid: number): WireMessage {
  const copy = Buffer.from(body);
  copy.writeInt32BE(pid);
  return { type, body: copy };
}

/** Renames the prepared statement of a Parse, Bind, Describe or Close message. */
function withPrefix({ type, body }: WireMessage, prefix: string): WireMessage {
  const isAboutStatement = (type === 'D' || type === 'C') && body.toString('latin1', 0, 1) === 'S';
  const at = type === 'P' ? 0 : type === 'B' ? body.indexOf(0) + 1 : isAboutStatement ? 1 : undefined;
  if (at === undefined || body[at] === 0) return { type, body };
  return { type, body: Buffer.concat([body.subarray(0, at), Buffer.from(prefix), body.subarray(at)]) };
}

/**
 * Tracks how SQL uses settings. One instance covers the schema and all connections, because any connection can call a
 * function defined elsewhere.
 */
class SettingUses {
  /** Custom settings, such as `app.tenant`, are missing from `pg_settings`. */
  readonly customNames: Set<string> = new Set();
  /** Whether any statement may change a setting, through a function or because it was prepared earlier. */
  hasIndirectChanges = false;

  add(sql: string): void {
    for (const name of namesIn(sql, CUSTOM_SETTING)) this.customNames.add(name);
    this.hasIndirectChanges ||=
      /\b(set_config|pg_settings)\b/i.test(sql) ||
      bodiesOf(sql).some(({ text }) => /\b(re)?set\b/i.test(text.replace(SET_OF_UPDATE, '')));
  }
}

/**
 * The per-connection state that PostgreSQL keeps between transactions. Tracked here because all connections share
 * PGlite's single session.
 */
class SessionState {
  readonly channels: Set<string> = new Set();
  /** SQL that gives a fresh session this connection's settings. */
  settings: string;
  readonly #uses: SettingUses;
  /** The custom settings that this connection is known to have set. */
  readonly #defined: Set<string>;
  readonly #read = new Set<string>();
  #mayHaveNewSettings = false;
  /** The LISTEN and UNLISTEN statements of the current transaction that have not completed. */
  #listens: { readonly isListen: boolean; readonly channel: string }[] = [];

  /** @param parameters the startup message's parameters */
  constructor({ user, database: _, options = '', ...settings }: Readonly<Record<string, string>>, uses: SettingUses) {
    const flags = [...options.matchAll(/(?:-c\s*|--)([\w.]+)=(\S+)/g)].map((match) => match.slice(1));
    this.settings = assignments([...Object.entries(settings), ...flags, ['role', user === POSTGRES ? 'none' : user]]);
    this.#uses = uses;
    this.#defined = new Set(namesIn(this.settings, CUSTOM_SETTING));
  }

  onStatement(sql: string): void {
    this.#uses.add(sql);
    for (const name of namesIn(sql, CUSTOM_SETTING)) this.#defined.add(name);
    for (const name of namesIn(sql, CUSTOM_READ)) this.#read.add(name);
    for (const [, un, quoted, plain = ''] of sql.matchAll(LISTEN))
      this.#listens.push({ isListen: un === undefined, channel: quoted?.replaceAll('""', '"') ?? plain.toLowerCase() });
  }

  /** Takes the tag of a completed command. Returns false for a LISTEN or UNLISTEN whose channel is not known. */
  onComplete(tag: string): boolean {
    this.#mayHaveNewSettings ||= tag === 'SET' || tag === 'RESET';
    if (tag !== 'LISTEN' && tag !== 'UNLISTEN') return true;
    const statement = this.#listens.shift();
    if (statement === undefined) return false;
    if (statement.isListen) this.channels.add(statement.channel);
    else if (statement.channel === '*') this.channels.clear();
    else this.channels.delete(statement.channel);
    return true;
  }

  /**
   * Reads back the settings at the end of a transaction.
   *
   * @throws ServiceError if the connection has read a custom setting that exists only because another one has set it
   */
  onIdle(query: Query): void {
    this.#listens = [];
    const unknown = [...this.#read].filter((name) => !this.#defined.has(name));
    if (!this.#mayHaveNewSettings && !this.#uses.hasIndirectChanges && unknown.length === 0) return;
    this.#mayHaveNewSettings = false;
    const names = [...new Set([...this.#uses.customNames, ...this.#defined, ...unknown]), 'role'].map(literal).join();
    const others = query(`select name, current_setting(name, true) from unnest(array[${names}]) name`);
    for (const [name, value] of others) {
      if (name && value) this.#defined.add(name);
      // A session cannot forget a custom setting: RESET leaves it empty.
      if (name && value === '' && unknown.includes(name))
        throw needsServer(`reading ${name} without nullif(…, '') on a connection that has not set it`);
    }
    this.settings = assignments([
      ...query("select name, setting from pg_settings where source = 'session' and name !~ '^transaction_'"),
      ...others,
    ]);
  }
}

function namesIn(sql: string, pattern: RegExp): string[] {
  return [...sql.matchAll(pattern)].map(([, name = '']) => name.replaceAll('"', '').toLowerCase());
}

function assignments(pairs: readonly (readonly (string | null | undefined)[])[]): string {
  return pairs
    .flatMap(([name, value]) =>
      name && typeof value === 'string' ? [`select set_config(${literal(name)}, ${literal(value)}, false);`] : [],
    )
    .join('');
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
