// What other programs usually call our fields, operations and outcomes. These words only prompt a proposal.
import { memoized } from '../../support/memoized.ts';
import { errorName } from '../error-names.ts';
import { wordsOfName } from '../mapping/durations.ts';
import { isUnanswered, meaningOf, type WordMeaning } from '../mapping/mapping.ts';

const AT = '(?:ed|d)?(?:at|on)?(?:time|timestamp|ts|utc)?(?:ns|us|ms|s|nanos|unixnano)?';

const UNIT = '(?:[mun]?s|[mun]?secs?|(?:milli|micro|nano)?seconds|millis|micros|nanos)?';

const PROVIDER = 'psp|provider|gateway|processor|acquirer|stripe|external';

/** Each pattern is for a whole name in lower case, without separators. The first that matches counts. */
const USUAL_NAMES: readonly (readonly [field: string, pattern: string])[] = [
  ['f', 'op|operation|action|method|cmd|command|verb|func|function|fn|(?:op|operation)(?:name|type|kind)'],
  [
    'type',
    'event|eventtype|phase|kind|stage|outcome|.*(?:status|state)(?<!sqlstate)(?:code)?|(?:response|result|grpc|http)code',
  ],
  ['success', '(?:is|was)?(?:ok|success|successful|succeeded|paid|captured|settled|applied|committed|acked)'],
  ['failed', '(?:is|has|was)?(?:fail(?:ed|ure)|timed?out|errored|aborted|void(?:ed)?|declined|cancell?ed)(?:at|on)?'],
  ['refunded', '(?:is|amount)?refunded(?:at|on|date|amount)?(?:cents)?|refundamount'],
  ['value', 'val|v|arg|args|argument|input|payload|body|data|request|req|written|element|item'],
  ['result', 'res|ret|output|out|reply|response|resp|got|returned|observed|retval|(?:read|return|result)val(?:ue)?'],
  ['expected', '(?:expect(?:ed)?|old|prev(?:ious)?|compare|ifequals?|ifmatch)(?:val|value)?'],
  ['duration', `.*(?:duration|latency|elapsed|took|rtt|responsetime|timetaken)(?:time)?${UNIT}|dur${UNIT}|ms|millis`],
  ['call', `(?:t|ts|time)?(?:start|begin|began|invoke|call|sent|issue|create|request)${AT}|t0`],
  ['return', `(?:t|ts|time)?(?:end|finish|complete|return|receive|answer|done|stop|update|response)${AT}|t1`],
  ['time', '@?(?:t|ts|at|when|date|datetime|time|timestamp|loggedat)(?:ns|us|ms|s)?'],
  [
    'process',
    '(?:client|worker|thread|session|proc|process|actor|conn|connection|vu|goroutine|caller|owner|holder)(?:id|name)?|tid',
  ],
  ['key', 'k|(?:key|object|register|entity|sku|path|resource|doc|document)(?:id|name)?'],
  ['error', '(?:err|errors?|exception)(?:no|code|msg|message|text|type)?|sqlstate'],
  ['value.from', '(?:from|src|source)(?:account)?(?:id)?'],
  ['value.to', '(?:to|dst|dest|destination|target)(?:account)?(?:id)?'],
  [
    'idempotencyKey',
    '.*idem(?:potency|potence)?(?:key|token|id)?|(?:request|dedupe?)key|(?:merchant|payment)?ref(?:erence)?',
  ],
  ['order', '(?:order|invoice|booking|cart|checkout|purchase)(?:id|no|number|ref|reference)?'],
  ['id', `(?:${PROVIDER})?(?:charge|payment|paymentintent|transaction|txn)id|(?:${PROVIDER}).*(?:id|ref|reference)`],
  ['currency', 'currency(?:code)?|ccy'],
  ['account', '(?:account|customer|payer|user)(?:id)?'],
  ['amount', '(?:amount|total|sum|price|gross)(?:in)?(?:cents|minor|usd|eur)?|cents'],
];

const PATTERNS = USUAL_NAMES.map(([field, pattern]) => [field, new RegExp(`^(?:${pattern})$`)] as const);

/** Whether a name says where, when or by whom a call was made. */
export function isCircumstance(name: string): boolean {
  const last = wordsOfName(name).at(-1) ?? '';
  if (/^(?:seq|row|n|no|level|logger|name|v|msg|message)$/.test(errorName(name))) return true;
  return /^(?:[ptu]?id|uuid|host|hostname|node|server|replica|instance|pod|region|zone|ms|attempt)$/.test(last);
}

/** The field that a name usually stands for. */
export function usualField(name: string): string | undefined {
  const plain = errorName(name.replace(/\s*\(.*\)$|^.*\./g, ''));
  return PATTERNS.find(([, pattern]) => pattern.test(plain))?.[0];
}

/** Names for one operation. A check may have one of the first three of a line, and the earliest is meant. */
const SYNONYMS: readonly (readonly string[])[] = [
  'list-charges list statement',
  'cas compareandset compareandswap compareandexchange cmpxchg',
  'read get select load fetch r list smembers members scan lookup query find',
  'write put set update store upsert save w',
  'add insert sadd append put increment incr incrby inc',
  'decrement decr decrby dec',
  'delete remove del srem',
  'enqueue lpush rpush push produce send publish offer put add',
  'dequeue lpop rpop blpop brpop pop consume receive recv take poll get',
  'release unlock',
  'acquire lock trylock',
  'charge pay payment sale capture purchase',
  'refund reversal',
  'txn transaction tx',
].map((line) => line.split(' '));

/** Goes by the whole word, or else by its parts, as in `TryLock` or `kv.get`. */
export function operationFor(word: string, operations: readonly string[]): string | undefined {
  const parts = wordsOfName(word);
  // In `kv.compare_and_set`, the longest ending counts. Otherwise the verb usually comes first.
  const endings = parts.slice(0, -1).map((_, i) => parts.slice(i).join(''));
  for (const plain of [errorName(word), ...endings, ...(parts.length > 3 ? parts.slice(0, 1) : parts)]) {
    const synonyms = SYNONYMS.filter((line) => line.includes(plain)).flatMap((line) => line.slice(0, 3));
    const found = operations.find((f) => errorName(f) === plain) ?? synonyms.find((f) => operations.includes(f));
    if (found !== undefined) return found;
  }
  return undefined;
}

const NO_ANSWER = /^(?:err|error|exception|pending|noreply|noresponse|noanswer|unavail.*)$/;
const REFUSAL =
  /^(?:busy|held|taken|conten.*|mismatch|conflict|denied|reject.*|refus.*|full|throttled|declin.*|precondition|insufficient|deadlock|serializ.*)$/;
const FAILURE = /^(?:abort.*|expired|fail.*)$/;
const SUCCESS = /^(?:acquired|granted|released|unlocked|swapped|stored|written|enqueued|found|hit|approved)$/;
const NOTHING_THERE = /^(?:empty|notfound|miss|missing|absent|nil|none)$/;

/** What a word of a file probably says about a call. Undefined if it has no hint. */
export function likelyMeaning(word: string): WordMeaning | undefined {
  const parts = [errorName(word), ...wordsOfName(word)];
  const has = (pattern: RegExp): boolean => parts.some((part) => pattern.test(part));
  if (meaningOf(word) !== undefined) return meaningOf(word);
  if (has(NOTHING_THERE) || /not.?found/i.test(word)) return 'not-found';
  if (has(NO_ANSWER) || isUnanswered(word.replace(/\d/g, ''))) return 'info';
  if (has(REFUSAL) || has(FAILURE)) return 'failed';
  return SUCCESS.test(errorName(word)) ? 'ok' : undefined;
}

/** Whether a word says why a server refused a call, which then most likely had no effect. */
export function isRefusal(word: string): boolean {
  return wordsOfName(word).some((part) => REFUSAL.test(part));
}

const MAX_WORD_LENGTH = 80;
const soundsBad = memoized((word: string) => (likelyMeaning(word) ?? 'ok') !== 'ok', 1_024);

/** Whether a text sounds as if a call had not succeeded. A number is more likely a value. */
export function isTrouble(text: string): boolean {
  return text.length <= MAX_WORD_LENGTH && /[a-z]{2}/i.test(text) && soundsBad(text);
}

/** The type that a word of a log with two lines for each call probably stands for. */
export function typeFor(word: string): string | undefined {
  const meaning = likelyMeaning(word);
  if (meaning !== undefined) return meaning;
  if (/return|end|response|reply|complet|finish|done|rec(?:ei)?v|^res/i.test(word) && !/send/i.test(word)) return 'ok';
  return /invo|call|start|begin|req|sen[td]/i.test(word) ? 'invoke' : undefined;
}
