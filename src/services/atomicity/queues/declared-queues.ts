import { checkOptionNames } from '../../../support/unknown-name-error.ts';
import type { JobQueue, JobTable } from './job-queue.ts';
import { KNOWN_QUEUES } from './known-queues.ts';

type Rule = readonly [expected: string, fits: (value: unknown) => boolean];

const isName = (value: unknown): boolean => typeof value === 'string' && value !== '';
const isObject = (value: unknown): value is object => Object.prototype.toString.call(value) === '[object Object]';
const isCondition = (value: unknown): boolean => isObject(value) && Object.values(value).every(isPattern);
/** Reject the g and y flags, which make a pattern stateful, so that repeated matches can fail. */
const isPattern = (value: unknown): value is RegExp => value instanceof RegExp && !value.global && !value.sticky;

const NAMES: Rule = ['a list of names', (value) => Array.isArray(value) && value.every(isName)];
const PATTERNS: Rule = [
  'a list of regular expressions without the g or y flag',
  (value) => Array.isArray(value) && value.every(isPattern),
];
const FINDER: Rule = [
  'a regular expression with a capture group',
  (value) => isPattern(value) && new RegExp(`${value.source}|`).exec('')!.length > 1,
];

const QUEUE: Readonly<Record<keyof JobQueue, Rule>> = {
  name: ['a name', isName],
  prefix: ['a string', (value) => typeof value === 'string'],
  signature: FINDER,
  jobs: ['a list', Array.isArray],
  records: NAMES,
  workerKeys: NAMES,
  bookkeeping: PATTERNS,
  dequeues: PATTERNS,
  failures: PATTERNS,
  polledName: FINDER,
};
const CONDITION: Rule = ['like { status: /failed/ }', isCondition];
const TABLE: Readonly<Record<keyof JobTable, Rule>> = {
  table: ['a name', isName],
  columns: NAMES,
  suffixes: NAMES,
  where: CONDITION,
  states: ['an object', isObject],
};
const STATES = { finished: CONDITION, cancelled: CONDITION, failed: CONDITION, retrying: CONDITION };

/**
 * Validates a user's queue declaration. If its name matches a known queue, missing fields are filled in from that
 * queue.
 * @param place how error messages refer to the declaration
 * @throws TypeError or UnknownNameError if the declaration is invalid
 */
export function completeQueue(place: string, declared: JobQueue): JobQueue {
  checkFields(place, declared, QUEUE, 'name');
  for (const [i, table] of (declared.jobs ?? []).entries()) {
    checkFields(`jobs[${i}] of ${place}`, table, TABLE, 'table');
    checkFields(`jobs[${i}].states of ${place}`, table.states ?? {}, STATES);
  }
  if (declared.prefix !== undefined && declared.signature !== undefined)
    throw new TypeError(`${place} can have a "prefix" or a "signature", but not both.`);
  const queue = { ...KNOWN_QUEUES.find(({ name }) => name === declared.name), ...declared };
  if (!queue.jobs?.length) {
    const known = KNOWN_QUEUES.map(({ name }) => name).join(', ');
    throw new TypeError(`${place} needs "jobs" (to detect lost jobs) or the name of a known queue: ${known}.`);
  }
  if ((queue.prefix ?? queue.signature) === undefined) throw new TypeError(`${place} needs a "prefix".`);
  return queue;
}

function checkFields(place: string, value: unknown, rules: Readonly<Record<string, Rule>>, required?: string): void {
  if (!isObject(value)) throw new TypeError(`${place} must be an object.`);
  checkOptionNames(place, value, Object.keys(rules));
  for (const [field, [expected, fits]] of Object.entries(rules)) {
    const given: unknown = Reflect.get(value, field);
    if ((given !== undefined || field === required) && !fits(given))
      throw new TypeError(`"${field}" in ${place} must be ${expected}.`);
  }
}
