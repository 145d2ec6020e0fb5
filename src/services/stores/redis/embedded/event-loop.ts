import type * as Library from 'js-redis-server/core';
import { MICROS_PER_MILLI } from '../../../../support/units.ts';
import type { Machine } from '../../../definition/nodes/node-implementation.ts';
import { NotSimulatedError } from '../../../definition/tests/service-error.ts';
import type { DemotableSession, Peer } from '../../../hosts/tcp/session.ts';
import { READ_ONLY_TEXT } from '../demotion.ts';
import type { RedisStartOptions } from '../engine.ts';
import { BlockedClients } from './blocked-clients.ts';
import type { Policy } from './call.ts';
import { ChangedKeys, restoreRecords } from './changed-keys.ts';
import { correctedExecutor } from './executor.ts';

const DATABASES = 16;
const SWEEP_MICROS = 100 * MICROS_PER_MILLI;
/** A replica runs these until they write. */
const SCRIPTS = new Set(['eval', 'evalsha', 'fcall']);

interface Client {
  readonly peer: Peer;
  readonly session: Library.ClientSession;
  /** Commands that have not begun, and the protocol error that ends the input. */
  readonly inbox: (Library.Resp2CommandFrame | Error)[];
  /** The timeout of its blocked command. */
  timer?: { cancel(): void };
}

interface Attempt {
  /** If the command would block, this is its reply after the timeout. */
  readonly result: Library.ExecutorResult;
  readonly blocking: { readonly timeoutMs?: number } | undefined;
}

export function nowMillis(machine: Machine): number {
  return Math.floor(machine.wallClockMicros() / MICROS_PER_MILLI);
}

/** Fails the run by throwing from a separate event, where no script, transaction or promise can catch the error. */
function failRun(machine: Machine, error: Error): void {
  machine.after(0, () => {
    throw error;
  });
}

/** Ends the run with an error that names the real server. */
export function refuseFeature(machine: Machine, feature: string): void {
  const advice = "install Redis (apt-get install redis-server gcc) and use redis({ engine: 'server' })";
  failRun(machine, new NotSimulatedError(`${feature} is not supported with js-redis-server: ${advice}`));
}

/**
 * Runs commands in the same order as Redis: one at a time, each followed by any blocked commands that it unblocks.
 * js-redis-server itself runs connections concurrently, so they would race for new elements.
 */
export class EventLoop {
  readonly #library: typeof Library;
  readonly #machine: Machine;
  readonly #state: Library.RedisServerState;
  readonly #executor: Library.CommandExecutor;
  readonly #changes: ChangedKeys | undefined;
  readonly #blocked = new BlockedClients<Client>();
  readonly #demoted = new WeakSet<object>();
  /**
   * Replies are buffered until the end of the turn, so that a script or transaction is fully logged before its reply is
   * sent.
   */
  readonly #outbox: (() => void)[] = [];
  /** Turns consist of promise jobs, so each ends within the machine's event. */
  #lastTurn: Promise<void> = Promise.resolve();
  #isSweepScheduled = false;

  constructor(library: typeof Library, machine: Machine, { password, records, onRecord }: RedisStartOptions) {
    this.#library = library;
    this.#machine = machine;
    this.#state = new library.RedisServerState({
      databaseCount: DATABASES,
      activeExpiryIntervalMs: false,
      ...(password === undefined ? {} : { requirepass: password }),
    });
    restoreRecords(this.#state, records);
    this.#changes = onRecord && new ChangedKeys(this.#state, onRecord);
    const destroyedGroups: Policy = {
      // The server emits no event for these.
      name: 'destroyed groups',
      afterExecute: ({ definition, rawArgs: [subcommand, key] }, { db }, result) => {
        if (definition.name === 'xgroup' && /^destroy$/i.test(String(subcommand))) this.#blocked.onChange(db, key!);
        return result;
      },
    };
    const readOnly: Policy = {
      name: 'read-only',
      beforeExecute: ({ definition: { name }, flags }, { session }) =>
        this.#demoted.has(session) && flags.includes('write') && !SCRIPTS.has(name)
          ? library.RedisResult.error(READ_ONLY_TEXT, 'READONLY')
          : undefined,
    };
    this.#executor = correctedExecutor(library, {
      policies: [readOnly, destroyedGroups, ...(this.#changes === undefined ? [] : [this.#changes.policy])],
      now: () => nowMillis(machine),
      refuse(feature) {
        refuseFeature(machine, feature);
        throw new library.RedisCommandError(`${feature} is not supported`);
      },
    });
  }

  open(peer: Peer): DemotableSession {
    const decoder = new this.#library.Resp2CommandDecoder();
    const closeConnection = (): void => this.#turn(() => this.#close(client));
    const session = new this.#library.ClientSession({ server: this.#state, executor: this.#executor, closeConnection });
    const client: Client = { peer, session, inbox: [] };
    session.enqueuePush = (message) => this.#reply(client, message);
    return {
      receive: (bytes) => {
        const { frames, error } = decoder.push(bytes);
        for (const input of error ? [...frames, error] : frames) client.inbox.push(input);
        this.#turn(() => this.#drain(client));
      },
      close: closeConnection,
      demote: () => void this.#demoted.add(session),
    };
  }

  #turn(action: () => unknown): void {
    this.#lastTurn = this.#lastTurn
      .then(action)
      .then(() => this.#endTurn())
      .catch((error: Error) => failRun(this.#machine, error));
  }

  #endTurn(): void {
    this.#changes?.flush();
    for (const send of this.#outbox.splice(0)) send();
    this.#scheduleSweep();
  }

  async #drain(client: Client): Promise<void> {
    while (!client.session.signal.aborted && !this.#blocked.has(client)) {
      const input = client.inbox.shift();
      if (input === undefined) return;
      if (input instanceof Error) {
        this.#reply(client, this.#library.RedisResult.error(input.message, 'ERR'));
        return this.#close(client);
      }
      await this.#execute(client, input);
      await this.#serveBlocked();
    }
  }

  async #execute(client: Client, { command, args }: Library.Resp2CommandFrame): Promise<void> {
    const name = command.toString().toLowerCase();
    const { result, blocking } = await this.#attempt(client, name, args);
    if (!(result instanceof this.#library.RedisResult)) {
      for await (const frame of result.frames(client.session.signal)) this.#reply(client, frame);
    } else if (blocking === undefined || !this.#blocked.add(client, client.session.db, name, args)) {
      this.#reply(client, result);
    } else if (blocking.timeoutMs !== undefined) {
      client.timer = this.#machine.after(blocking.timeoutMs * MICROS_PER_MILLI, () => this.#unblock(client, result));
    }
  }

  /** Executes a command without letting it wait. */
  async #attempt({ session }: Client, name: string, args: readonly Buffer[]): Promise<Attempt> {
    let blocking: Attempt['blocking'];
    const context = session.createExecutionContext(undefined, (request) => {
      blocking = request;
      return Promise.resolve(null);
    });
    const result = await this.#executor.executeRaw(name, args, context);
    return { result, blocking };
  }

  async #serveBlocked(): Promise<void> {
    const { RedisResult } = this.#library;
    for (const { client, name, args, hasValue } of this.#blocked.woken()) {
      if (hasValue()) {
        const { result, blocking } = await this.#attempt(client, name, args);
        if (blocking === undefined && result instanceof RedisResult) this.#unblock(client, result);
      } else if (name === 'xreadgroup') {
        this.#unblock(client, RedisResult.error('the stream key no longer exists', 'UNBLOCKED'));
      }
    }
  }

  #unblock(client: Client, result: Library.RedisResult): void {
    this.#blocked.delete(client);
    client.timer?.cancel();
    this.#reply(client, result);
    this.#turn(() => this.#drain(client));
  }

  #reply(client: Client, result: Library.RedisResult): void {
    const { omitReply, afterReply, close, disconnect } = result.options ?? {};
    const bytes = this.#library.encodeRedisResult(result, { version: client.session.protocolVersion });
    if (omitReply !== true) this.#outbox.push(() => client.peer.write(bytes));
    afterReply?.();
    if (close === true || disconnect === true) this.#close(client);
  }

  #close(client: Client): void {
    if (client.session.signal.aborted) return;
    this.#blocked.delete(client);
    client.timer?.cancel();
    client.session.close();
    this.#outbox.push(() => client.peer.close());
  }

  /**
   * Keys normally expire lazily, when read. Sweep for expired keys only while a subscriber or blocked client could
   * notice.
   */
  #scheduleSweep(): void {
    if (this.#isSweepScheduled || (this.#state.notifyKeyspaceEvents === '' && !this.#blocked.awaitsExpiry)) return;
    this.#isSweepScheduled = true;
    this.#machine.after(SWEEP_MICROS, () => {
      this.#isSweepScheduled = false;
      this.#turn(() => {
        this.#state.sweepExpired();
        return this.#serveBlocked();
      });
    });
  }
}
