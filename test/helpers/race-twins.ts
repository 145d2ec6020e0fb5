// The services of test/fixtures/services/races. Each has a variant with one race, and a correct twin.
import { expect, type TestContext } from 'vitest';
import { runVariant, serverOf } from './run-variant.ts';
import { simulateVariant } from './simulate-variant.ts';

/** For each service, a part of the headline that its bug must give. */
export const TWINS: Readonly<Record<string, string>> = {
  'aborted-poll': 'deposit + poller: lost update in accounts',
  accrual: 'deliver + overview: lost update in planets',
  advisory: 'lost update in parts',
  'attempt-counter': 'lost update in parts',
  'audit-txid': 'lost update in parts',
  batch: 'add + add: wrong value in albums',
  billing: 'poller interrupted: repeated effect in effect:charge',
  blob: 'choose + ping: lost update in visits',
  'both-booked': 'book + book: double success',
  'both-saved': 'save + save: double success',
  'cache-500': 'create + create: unexpected error',
  'chatty-job': 'comment + comment: lost update in orders',
  'claim-star': 'lost update in budget',
  'cold-cache': 'unexpected error',
  collection: 'link + link',
  'concurrent-batch': 'concurrent parts of poller',
  'deadlock-500': 'fetch + send: unexpected error',
  deferred: 'append + append',
  duplicate: 'duplicate insert in downloads',
  'expired-lease': 'poller with a slow call: repeated write in accounts',
  'function-reads': 'extra row in enrolments',
  'graphile-seats': 'in reservations',
  'idempotency-key': 'extra row in orders',
  'idempotency-lease': 'extra row in effect:parcel',
  'idle-operation': 'vote',
  'job-before-commit': 'job of write + write',
  'job-crash': 'in products',
  'job-dies': 'job of start + job of start',
  'job-error': 'job of deliver + job of deliver',
  'json-set': 'join + join: lost update in rooms',
  'last-one-out': 'finish + finish: wrong value in orders',
  'late-lost-update': 'job of rate + job of rate',
  'lost-update': 'move + rename: lost update in sources',
  'marked-early': 'poller interrupted: missing row in effect:mail',
  'masked-code': 'invite + invite',
  'masked-hours': 'lost update in rentals',
  'masked-text': 'lost update in tickets',
  'number-500': 'order + order: unexpected error',
  'opened-poll': 'vote + vote: lost update in tallies',
  optimistic: 'restock + restock',
  'optional-cache': 'rename + show',
  outbox: 'partial write in outbox',
  'outbox-slow': 'partial write in outbox',
  'outside-twice': 'apply + apply: extra row in effect:comment',
  'padded-number': 'duplicate insert in invoices',
  'parent-500': 'comment + remove: unexpected error',
  partitions: 'lost update in tickets',
  pipeline: 'add + add',
  'poller-request': 'poller + withdraw: lost update in articles',
  'poller-twice': 'poller + poller: extra row in effect:mail',
  pop: 'take + take',
  positions: 'top + top',
  procedure: 'take + take',
  'procedure-writes-first': 'take + take',
  projection: 'in projections',
  'random-pick': 'assign + assign',
  'reader-500': 'board + join: unexpected error',
  'reader-total': 'move + total: wrong reply',
  rebuild: 'reset + reset',
  'rejected-poll': 'empty + poller',
  'refused-but-applied': 'take + take: failed but applied',
  'request-job': 'assign + job of upload',
  reschedule: 'move interrupted',
  'retry-by-client': 'pay interrupted',
  'retry-inside': 'repeated write in effect:charge',
  'retry-unrecorded': 'pay interrupted',
  saga: 'book interrupted',
  'saga-grace': 'book interrupted',
  'save-after-reply': 'in session:*',
  schemas: 'north + south',
  'serialization-500': 'restock + restock: unexpected error',
  'shared-variable': 'show + show: wrong reply',
  'skip-locked': 'claim + claim',
  'skip-locked-edit': 'claim + claim',
  'skip-locked-hides': 'in accounts',
  'sleeping-job': 'lost update in accounts',
  'stale-cache': 'rename + show',
  'stale-owner': 'in job:*',
  stock: 'lost update in stock',
  sweeper: 'checkout + poller',
  'trigger-check': 'extra row in bookings',
  'trigger-counter': 'wrong value in topics',
  'trigger-reads': 'add + reprice: wrong value in lines',
  'two-counters': '2. [lost or repeated] order + order: lost update in counters',
  'unique-500': 'view + view: unexpected error',
  'upsert-unlocked': 'in people',
  'wrong-reply': 'draw + draw: wrong reply',
};

/** The variants with other exit codes than 1 for `buggy` and 0 for `correct`. */
const EXITS: Readonly<Record<string, RegExp>> = {
  // An amount that grows with time, or a random choice, cannot be compared exactly.
  'accrual/correct': /exit 2$/,
  'random-pick/buggy': /exit [12]$/,
  // An operation that never changes anything has not been tested.
  'idle-operation/buggy': /exit 2$/,
};

export async function expectTwins(context: TestContext, name: string, command: 'run' | 'live' = 'run'): Promise<void> {
  const needs = [serverOf('postgres'), serverOf('redis')];
  const file = `test/fixtures/services/races/${name}.ts`;
  const options = { needs, env: { CAPCHECK_REDIS: 'server' } };
  const run = (variant: string) =>
    command === 'run'
      ? simulateVariant(context, file, variant, options)
      : runVariant(context, file, variant, { ...options, command });
  const buggy = await run('buggy');
  expect(buggy).toContain(TWINS[name]);
  expect(buggy).toMatch(EXITS[`${name}/buggy`] ?? /exit 1$/);
  expect(await run('correct')).toMatch(EXITS[`${name}/correct`] ?? /exit 0$/);
}
