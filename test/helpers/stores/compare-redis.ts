// Compares two engines of `redis()` on a sequence of commands. What it tolerates is in docs/reference/service-stores.md.
import type { RedisEngine } from '../../../src/services/stores/redis/engine.ts';
import { type RedisConnection, type Reply, withRedis } from './redis-connection.ts';
import { SCANS, type Sequence, type Step, WAIT_MILLIS } from './redis-sequences.ts';

/** Returns the type, time to live and content of each key, and the pending entries of streams. */
const DUMP = `
local function sorted(list) table.sort(list) return list end
local read = {
  string = function(key) return redis.call('get', key) end,
  list = function(key) return redis.call('lrange', key, 0, -1) end,
  set = function(key) return sorted(redis.call('smembers', key)) end,
  zset = function(key) return redis.call('zrange', key, 0, -1, 'withscores') end,
  hash = function(key) return redis.call('hmget', key, unpack(sorted(redis.call('hkeys', key)))) end,
  stream = function(key)
    local pending = redis.pcall('xpending', key, 'g', '-', '+', 100)
    return {redis.call('xrange', key, '-', '+'), pending.err and 0 or pending}
  end,
}
local dump = {}
for i, key in ipairs(sorted(redis.call('keys', '*'))) do
  dump[i] = {key, redis.call('pttl', key), read[redis.call('type', key).ok](key)}
end
return dump`;

/** Describes the first step at which the engines differ, with the steps that lead to it; undefined if they agree. */
export async function compareRedis(
  embedded: RedisEngine,
  real: RedisEngine,
  sequence: Sequence,
): Promise<string | undefined> {
  const [found, expected] = [await transcriptOf(embedded, sequence), await transcriptOf(real, sequence)];
  const at = expected.findIndex((line, i) => line !== found[i]);
  if (at < 0) return undefined;
  const steps = sequence.steps.slice(0, at + 1).map(describeStep);
  if (at >= sequence.steps.length) steps.push('(dump)');
  return [`RESP${sequence.protocol}`, ...steps, `${embedded.name}: ${found[at]}`, `${real.name}: ${expected[at]}`].join(
    '\n',
  );
}

function describeStep(step: Step): string {
  if (step.kind === 'send') return `${step.connection}: ${step.commands.map((words) => words.join(' ')).join(' & ')}`;
  if (step.kind === 'unordered') return step.command.join(' ');
  return Object.values(step).join(' ');
}

/** For each step, what all connections have received. The last line has the data. */
function transcriptOf(engine: RedisEngine, { protocol, isMalformed, steps }: Sequence): Promise<string[]> {
  return withRedis(engine, async (redis) => {
    const connections = new Map<number, RedisConnection>();
    const observer = redis.connect();

    async function perform(step: Step): Promise<Reply> {
      if (step.kind === 'scan') return scanAndDelete(observer, step.command, step.size);
      if (step.kind === 'unordered') return (await observer.send(step.command)).flat().map(String).sort();
      if (step.kind === 'send') {
        if (!connections.has(step.connection)) {
          connections.set(step.connection, redis.connect());
          await connections.get(step.connection)!.send(['hello', String(protocol)]);
        }
        return connections.get(step.connection)!.send(...step.commands);
      }
      if (step.kind === 'disconnect') {
        connections.get(step.connection)?.close();
        connections.delete(step.connection);
      }
      await redis.sleep(step.kind === 'wait' ? WAIT_MILLIS : 0);
      return null;
    }

    const lines: Reply[] = [];
    for (const step of steps) {
      const own = await perform(step);
      const others = [...connections].flatMap(([id, connection]) => connection.take().map((one) => [`to ${id}`, one]));
      lines.push([own, ...others]);
    }
    lines.push(await observer.send(['eval', DUMP, '0'], ['select', '1'], ['eval', DUMP, '0']));
    return lines.map((line) =>
      JSON.stringify(line, (_, value: unknown) => (typeof value === 'string' ? normalize(value, isMalformed) : value)),
    );
  });
}

function normalize(text: string, isMalformed: boolean): string {
  // The wording of errors differs between versions of Redis. A malformed command can have two errors, and report either.
  const code = /^-[A-Z]+(?= )/.exec(text)?.[0];
  if (code !== undefined) return isMalformed && /WRONGTYPE|NOGROUP/.test(code) ? '-ERR' : code;
  // Redis 7.0 prints a score with 17 digits, and later versions with the fewest that identify it.
  const [, mark = '', digits = ''] = /^(,?)(-?\d+(?:\.\d+)?(?:e[+-]\d+)?)$/.exec(text) ?? [];
  const isScore =
    digits.includes('e') ||
    digits ===
      Number(digits)
        .toPrecision(17)
        .replace(/(?<=\.\d+?)0+$/, '');
  return isScore ? mark + String(Number(digits)) : text;
}

/** Returns the number of distinct elements that a full iteration has returned. */
async function scanAndDelete(connection: RedisConnection, command: keyof typeof SCANS, size: number): Promise<string> {
  const commandsFor = SCANS[command];
  await connection.send(...Array.from({ length: size }, (_, i) => commandsFor(`element${i}`)[0]!));
  const seen = new Set<string>();
  let cursor = '0';
  do {
    const start = command === 'scan' ? [command] : [command, 'big'];
    const [[next, page]] = (await connection.send([...start, cursor, 'match', 'element*'])) as [[string, string[]]];
    const elements = page.filter((text) => text.startsWith('element'));
    for (const element of elements) seen.add(element);
    if (elements.length > 0) await connection.send(...elements.map((element) => commandsFor(element)[1]!));
    cursor = next;
  } while (cursor !== '0');
  return `${seen.size} elements`;
}
