// The services of test/fixtures/services/races. Each has a variant with one race, and a correct twin.
import { expect, type TestContext } from 'vitest';
import { runVariant, serverOf } from './run-variant.ts';

/** For each service, a part of the headline that its bug must give. */
export const TWINS: Readonly<Record<string, string>> = {
  accrual: 'deliver + overview: lost update in planets',
  advisory: 'lost update in parts',
  'attempt-counter': 'lost update in parts',
  'audit-txid': 'lost update in parts',
  batch: 'add + add: wrong value in albums',
  blob: 'choose + ping: lost update in visits',
  'both-booked': 'book + book: double success',
  'both-saved': 'save + save: double success',
  'cache-500': 'create + create: unexpected error',
  collection: 'link + link',
  'deadlock-500': 'fetch + send: unexpected error',
  deferred: 'append + append',
  duplicate: 'duplicate insert in downloads',
  'function-reads': 'extra row in enrolments',
  'idempotency-key': 'extra row in orders',
  'idempotency-lease': 'extra row in effect:parcel',
  'job-before-commit': 'job of write + write',
  'job-dies': 'job of start + job of start',
  'job-error': 'job of deliver + job of deliver',
  'last-one-out': 'finish + finish: wrong value in orders',
  'late-lost-update': 'job of rate + job of rate',
  'lost-update': 'move + rename: lost update in sources',
  'masked-code': 'invite + invite',
  'masked-hours': 'lost update in rentals',
  'masked-text': 'lost update in tickets',
  'number-500': 'order + order: unexpected error',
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
  positions: 'top + top',
  procedure: 'take + take',
  'procedure-writes-first': 'take + take',
  'random-pick': 'assign + assign',
  'reader-500': 'board + join: unexpected error',
  'reader-total': 'move + total: wrong reply',
  rebuild: 'reset + reset',
  'refused-but-applied': 'take + take: failed but applied',
  'request-job': 'assign + job of upload',
  'retry-by-client': 'pay interrupted',
  'retry-inside': 'repeated write in effect:charge',
  'retry-unrecorded': 'pay interrupted',
  saga: 'book interrupted',
  'saga-grace': 'book interrupted',
  schemas: 'north + south',
  'serialization-500': 'restock + restock: unexpected error',
  'shared-variable': 'show + show: wrong reply',
  'skip-locked': 'claim + claim',
  'skip-locked-edit': 'claim + claim',
  'stale-cache': 'rename + show',
  'trigger-check': 'extra row in bookings',
  'trigger-counter': 'wrong value in topics',
  'trigger-reads': 'add + reprice: wrong value in lines',
  'unique-500': 'view + view: unexpected error',
  'wrong-reply': 'draw + draw: wrong reply',
};

/** An amount that grows with time, or a random choice, cannot be compared exactly. */
const UNKNOWN: readonly string[] = ['accrual/correct', 'random-pick/buggy'];

export async function expectTwins(context: TestContext, name: string, command: 'run' | 'live' = 'run'): Promise<void> {
  const needs = [serverOf('postgres'), serverOf('redis')];
  const file = `test/fixtures/services/races/${name}.ts`;
  const run = (variant: string) =>
    runVariant(context, file, variant, { command, needs, env: { CAPCHECK_REDIS: 'server' } });
  const buggy = await run('buggy');
  expect(buggy).toContain(TWINS[name]);
  expect(buggy).toMatch(UNKNOWN.includes(`${name}/buggy`) ? /exit [12]$/ : /exit 1$/);
  expect(await run('correct')).toMatch(UNKNOWN.includes(`${name}/correct`) ? /exit 2$/ : /exit 0$/);
}
