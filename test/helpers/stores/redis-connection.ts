// Talks to an engine of `redis()` without a client library or a network, so that both engines see the same times.
import type { Machine } from '../../../src/services/definition/nodes/node-implementation.ts';
import type { RedisEngine } from '../../../src/services/stores/redis/engine.ts';
import { parseValue, type RespValue } from '../../../src/services/stores/redis/resp.ts';
import { MICROS_PER_MILLI } from '../../../src/support/units.ts';
import { runHosts } from '../service-run.ts';

/** A string is the text of a bulk string. Other scalars keep the mark of their type: `:1`, `+OK`, `-ERR …`. */
export type Reply = string | null | readonly Reply[];

export interface RedisConnection {
  /** Sends commands in one segment, and returns the replies that have arrived when the server is idle. */
  send(...commands: readonly (readonly string[])[]): Promise<Reply[]>;
  /** The replies that have arrived since the last call. */
  take(): Reply[];
  close(): void;
}

export interface RedisUnderTest {
  connect(): RedisConnection;
  sleep(millis: number): Promise<void>;
}

/** Runs an action with a new server of an engine. */
export async function withRedis<T>(engine: RedisEngine, action: (redis: RedisUnderTest) => Promise<T>): Promise<T> {
  let outcome: PromiseSettledResult<T> | undefined;
  async function run(machine: Machine): Promise<void> {
    const open = engine.start(machine, { password: undefined, records: [], onRecord: undefined });
    const sleep = (millis: number): Promise<void> =>
      new Promise((resolve) => machine.after(millis * MICROS_PER_MILLI, resolve));
    [outcome] = await Promise.allSettled([action({ connect: () => connect(open, sleep), sleep })]);
    machine.log('stdout', 'done');
  }
  await runHosts({ redis: { boot: (machine) => void run(machine) } }, { untilLine: 'done', untilMs: 60_000 });
  if (outcome === undefined) throw new Error('the action did not finish');
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}

function connect(open: ReturnType<RedisEngine['start']>, sleep: RedisUnderTest['sleep']): RedisConnection {
  let input = Buffer.alloc(0);
  const session = open({ write: (bytes) => (input = Buffer.concat([input, bytes])), close: () => undefined });
  function take(): Reply[] {
    const replies: Reply[] = [];
    for (let value; (value = parseValue(input, 0)) !== undefined; input = input.subarray(value.end))
      replies.push(replyOf(value));
    return replies;
  }
  return {
    async send(...commands) {
      session.receive(Buffer.from(commands.map(encode).join('')));
      await sleep(0);
      return take();
    },
    take,
    close: () => session.close(),
  };
}

function encode(command: readonly string[]): string {
  return `*${command.length}\r\n${command.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;
}

function replyOf({ type, bytes, items }: RespValue): Reply {
  if (items !== undefined) return items.map(replyOf);
  return bytes === undefined ? null : (type === '$' ? '' : type) + bytes.toString();
}
