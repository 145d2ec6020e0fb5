// What other programs usually call our fields. These names only prompt a question or a suggestion; they never map a field.
import { errorName } from '../error-names.ts';

const AT = '(?:ed|d)?(?:at|on)?(?:time|timestamp|ts|utc)?(?:ns|us|ms|s|nanos|unixnano)?';

const UNIT = '(?:[mun]?s|[mun]?secs?|(?:milli|micro|nano)?seconds|millis|micros|nanos)?';

/** Each pattern is for a whole name in lower case, without separators. The first that matches counts. */
const USUAL_NAMES: readonly (readonly [field: string, pattern: string])[] = [
  ['f', 'op|operation|action|method|cmd|command|verb|func|function|fn|(?:op|operation)(?:name|type|kind)'],
  ['type', 'event|eventtype|phase|kind|stage|outcome|status|state|success|ok'],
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
  ['idempotencyKey', 'idem(?:potency)?key|ref|reference'],
  ['account', '(?:account|customer|payer|user)(?:id)?'],
  ['amount', '(?:amount|total|sum|price)(?:cents|minor)?'],
];

const PATTERNS = USUAL_NAMES.map(([field, pattern]) => [field, new RegExp(`^(?:${pattern})$`)] as const);

/** Whether a name says where, when or by whom a call was made. */
export function isCircumstance(name: string): boolean {
  return /^(?:seq|row|n|no|level|logger|name|v|msg|message)$|(?:id|host|hostname|node|server|replica|region|zone|ms|attempt)$/.test(
    errorName(name),
  );
}

/** The field that a name usually stands for. */
export function usualField(name: string): string | undefined {
  const plain = errorName(name.replace(/\s*\(.*\)$|^.*\./g, ''));
  return PATTERNS.find(([, pattern]) => pattern.test(plain))?.[0];
}
