import { abbreviate, MAX_LINE_LENGTH } from '../../definition/calls/abbreviate.ts';
import type { ClientPart, Conversation, ParsedRequest, Protocol, ServerPart } from '../../definition/calls/protocol.ts';
import { redisRequest } from './command.ts';
import { parseValue, type RespValue, showReply } from './resp.ts';

const SUBSCRIPTION = /^([ps]?)(un)?subscribe$/;
const MESSAGE = /^[ps]?message$/;

/** RESP2 and RESP3. */
export const redisProtocol: Protocol = () => new RedisConversation();

class RedisConversation implements Conversation {
  /** Requests awaiting a reply. We track the argument count because pub/sub commands get one reply per argument. */
  readonly #unanswered: { readonly request: ParsedRequest; argumentCount: number }[] = [];
  /** The channels, patterns and shard channels, by the prefix of their commands. */
  readonly #subscriptions = new Map(['', 'p', 's'].map((prefix) => [prefix, new Set<string>()]));
  #usesPushes = false;
  #replyMode = 'ON';

  readClient(input: Buffer): ClientPart | undefined {
    const command = readCommand(input);
    if (command === undefined) return undefined;
    const { length, words } = command;
    if (words.length === 0) return { length };
    const request = redisRequest(words);
    if (/^(?:MONITOR|P?SYNC)$/.test(request.name)) throw new Error('a stream follows');
    const isSkipped = this.#replyMode === 'SKIP';
    const mode = /^CLIENT REPLY (ON|OFF|SKIP)$/i.exec(request.text)?.[1]?.toUpperCase();
    if (isSkipped || request.name === 'RESET') this.#replyMode = 'ON';
    if (mode === 'ON' || this.#replyMode !== 'OFF') this.#replyMode = mode ?? this.#replyMode;
    if (this.#replyMode !== 'ON' || (isSkipped && mode !== 'ON')) request.reply = { text: 'no reply' };
    else this.#unanswered.push({ request, argumentCount: words.length - 1 });
    return { length, request };
  }

  readServer(input: Buffer): ServerPart | undefined {
    const value = parseValue(input, 0);
    if (value === undefined) return undefined;
    const text = abbreviate(showReply(value), MAX_LINE_LENGTH);
    const request = this.#endsReply(value) ? this.#unanswered.shift()?.request : undefined;
    if (request === undefined)
      return { length: value.end, text, isPush: MESSAGE.test(String(value.items?.[0]?.bytes)) };
    // The reply to EXEC is null if a watched key has changed.
    const isError =
      value.type === '-' || value.type === '!' || (request.kind === 'commit' && value.items === undefined);
    request.reply = isError ? { text, isError } : { text };
    if (request.name === 'RESET') for (const names of this.#subscriptions.values()) names.clear();
    return { length: value.end, text };
  }

  #endsReply({ type, items }: RespValue): boolean {
    if (type !== '*' && type !== '>') return type !== '|';
    const first = this.#unanswered[0];
    const event = String(items?.[0]?.bytes);
    const [change, prefix = '', isRemoval] = SUBSCRIPTION.exec(event) ?? [];
    if (change !== undefined && first?.request.name === change.toUpperCase()) {
      this.#usesPushes = type === '>';
      const names = this.#subscriptions.get(prefix)!;
      names[isRemoval ? 'delete' : 'add'](String(items?.[1]?.bytes));
      return first.argumentCount === 0 ? names.size === 0 : --first.argumentCount === 0;
    }
    if (type === '>' || this.#usesPushes) return type !== '>';
    return !MESSAGE.test(event) || [...this.#subscriptions.values()].every(({ size }) => size === 0);
  }
}

/** A command is an array, or a line of words. */
export function readCommand(input: Buffer): { readonly length: number; readonly words: readonly Buffer[] } | undefined {
  const start = input.toString('latin1', 0, 1);
  if (start === '*') {
    const value = parseValue(input, 0);
    return value && { length: value.end, words: (value.items ?? []).flatMap(({ bytes }) => bytes ?? []) };
  }
  if (!/[a-z\s]/i.test(start)) throw new Error('not RESP');
  const length = input.indexOf('\n') + 1;
  const words = input.toString('utf8', 0, length).match(/\S+/g) ?? [];
  return length === 0 ? undefined : { length, words: words.map((word) => Buffer.from(word)) };
}
