import { describe, expect, test } from 'vitest';
import type { AcceptedDifference } from '../../../../../src/services/atomicity/checker/accept.ts';
import { EXCEPTIONS } from '../../../../../src/services/atomicity/checker/exceptions.ts';
import { candidatesOf, orderKey } from '../../../../../src/services/atomicity/checker/orders.ts';
import type { Row, RowChange, Trial, TrialCall } from '../../../../../src/services/atomicity/checker/trial.ts';
import {
  checkTrials,
  inserted,
  interruption,
  race,
  serial,
  statement,
  updated,
  withReplies,
} from '../../../../helpers/made-up-trials.ts';
import { A, B, HELD, JOB, POLL, read, scripted, withActor, write } from '../../../../helpers/scripted-trials.ts';

interface Boundary {
  readonly runs: readonly Trial[];
  readonly accept?: readonly AcceptedDifference[];
  readonly inside: Trial;
  /** Trials that miss one condition of the exception. */
  readonly outside: Readonly<Record<string, Trial>>;
}

const LOST = { fate: 'lost', reply: { text: '', isError: true } } as const;
const SLOW = { fate: 'slow' } as const;
const row = (table: string, n = 1) => updated(table, { n });
const key = (value: string): RowChange => ({ ...inserted('key:*', { id: 1, value }), expires: true });
const MAIL: RowChange = { table: 'effect:mail', key: [], before: null, after: { to: 'ann' } };

/** Makes a serial order of two actors in which the first one waits before a call. */
function waitingAt({ name, occurrence }: TrialCall, run: Trial): Trial {
  const steps = [{ actor: 0, until: { name, occurrence } }, { actor: 1 }, { actor: 0 }];
  return { ...run, experiment: { ...run.experiment, steps } };
}

const BOUNDARIES: Readonly<Record<string, () => Boundary>> = {
  'a request was refused as a conflict': () => ({
    runs: [serial('a0', [row('t')]), serial('a0 a1', [row('t', 2)])],
    inside: race('a0 a1:409', [row('t')]),
    outside: {
      'another status': race('a0 a1:403', [row('t')]),
      'a refusal with an effect': race('a0 a1:409', [row('t', 2)]),
    },
  }),
  'a request lost a race and said so'() {
    const losing = (status: number, rows: number, n = 1) =>
      withActor(
        scripted(
          [A, B],
          [read(1, 't'), write(0, 't'), write(1, 't', { ...HELD, reply: { text: '', rows } })],
          [row('t', n)],
        ),
        1,
        { outcome: 'refused', status },
      );
    return {
      runs: [serial('a0', [row('t')])],
      inside: losing(400, 0),
      outside: { 'a claim about the data': losing(404, 0), 'a refusal with an effect': losing(400, 0, 2) },
    };
  },
  'a timer waited between two items'() {
    const list = (rows: number) => read(0, 'u', { reply: { text: '', rows } });
    const second = write(0, 't', { occurrence: 1 });
    const run = (...calls: TrialCall[]) => scripted([POLL, B], calls, [row('t')]);
    const between = [write(0, 't'), write(1, 'u'), { ...second, ...HELD }];
    return {
      runs: [waitingAt(second, run())],
      inside: run(list(2), ...between),
      outside: {
        'two writes for one item': run(list(1), ...between),
        'items in one transaction': run(list(2), ...between.map((call) => ({ ...call, transaction: 1 + call.actor }))),
        'a row that both items and the request write': run(list(2), ...between.with(1, write(1, 't'))),
        'a request before the first item': run(list(2), write(1, 't'), write(0, 't', HELD), second),
      },
    };
  },
  'a poll did nothing'() {
    const during = (call: TrialCall) => [read(0, 't'), call, write(0, 't', HELD)];
    return {
      runs: [serial('a0', [row('t')])],
      inside: scripted([A, POLL], during(read(1, 't')), [row('t')]),
      outside: {
        'a poll that wrote': scripted([A, POLL], during(write(1, 't')), [row('t')]),
        'an idle job': scripted([A, JOB], during(read(1, 't')), [row('t')]),
      },
    };
  },
  'a job waited after claiming its work'() {
    const after = (...calls: TrialCall[]) =>
      scripted([POLL, B], [...calls, write(1, 't'), write(0, 't', HELD)], [row('t')]);
    return {
      runs: [waitingAt(write(0, 't'), scripted([POLL, B], [], [row('t')]))],
      inside: after(write(0, 'queue')),
      outside: {
        'a plain read as the claim': after(read(0, 'queue')),
        'a write that does not hide the row': after(read(0, 'queue'), write(0, 'queue')),
        'a wait after a further read': after(write(0, 'queue'), read(0, 't')),
      },
    };
  },
  'SKIP LOCKED passed over a row'() {
    const lock = read(0, 't', { locks: true, transaction: 1 });
    const skip = read(1, 't', { locks: true, skipsLocked: true });
    const after = (...calls: TrialCall[]) =>
      scripted([A, B], [...calls, write(1, 'u'), write(0, 't', { ...HELD, transaction: 1 })], [row('t')]);
    return {
      runs: [waitingAt(write(0, 't'), serial('a0 b1', [row('t')]))],
      accept: [{ table: 't', damage: 'skipped-row', reason: 'any row will do' }],
      inside: after(lock, skip),
      outside: {
        'a plain read': after(lock, read(1, 't')),
        'a stale read before the lock': after(read(0, 'u'), lock, skip),
        'a table that is not declared': after({ ...lock, reads: ['v'] }, { ...skip, reads: ['v'] }),
      },
    };
  },
  'both deletions succeeded'() {
    const changes = [{ table: 't', key: ['id'], before: { id: 1, code: 'secret' }, after: null }];
    const both = (method: string, body: unknown) =>
      withReplies(race('a0 a1', changes), { methods: [method] }, { methods: [method], body });
    return {
      runs: [serial('a0 a1:404', changes)],
      inside: both('DELETE', { deleted: 1 }),
      outside: { POST: both('POST', 'gone'), 'a reply with a stored value': both('DELETE', 'secret') },
    };
  },
  'a cache entry was missing': () => ({
    runs: [withReplies(serial('a0', [key('new')]), { methods: ['GET'] }), serial('a0 b1', [row('t'), key('new')])],
    inside: race('a0 b1', [row('t')]),
    outside: {
      'a stale entry': race('a0 b1', [row('t'), key('old')]),
      'another missing change': race('a0 b1', [key('new')]),
    },
  }),
  'an interrupted request failed': () => ({
    runs: [serial('a0', [row('t'), row('u')])],
    inside: interruption('a0:500', [row('t'), row('u')]),
    outside: {
      'a partial write': interruption('a0:500', [row('t')]),
      'the failure of another request': interruption('a0 a1:500', [row('t'), row('u')]),
    },
  }),
  'an interrupted actor left a key that expires': () => ({
    runs: [serial('a0', [row('t')]), serial('a0 a1', [row('t')])],
    inside: interruption('a0', [row('t'), key('held')]),
    outside: {
      'a permanent key': interruption('a0', [row('t'), inserted('key:*', { id: 1 })]),
      'a race': race('a0 a1', [row('t'), key('held')]),
    },
  }),
  'a key expired during a slow call': () => ({
    runs: [serial('a0', [inserted('t', { id: 1 }), key('new')])],
    inside: scripted([A], [write(0, 't', SLOW)], [inserted('t', { id: 1 })]),
    outside: {
      'a lost call': scripted([A], [write(0, 't', LOST)], [inserted('t', { id: 1 })]),
      'a permanent row': scripted([A], [write(0, 't', SLOW)], [key('new')]),
    },
  }),
  'an interrupted job failed': () => ({
    runs: [scripted([A, JOB], [write(0, 't'), write(1, 'u'), write(1, 'v')], [row('t'), row('u'), row('v')])],
    inside: scripted([A, JOB], [write(0, 't'), write(1, 'u', LOST)], [row('t')]),
    outside: {
      'half of the work': scripted([A, JOB], [write(0, 't'), write(1, 'u'), write(1, 'v', LOST)], [row('t'), row('u')]),
      'a compensation for undone work': scripted(
        [A, JOB],
        [write(0, 't'), write(1, 'u', LOST), statement(1, 'UPDATE u SET n = n - 9')],
        [row('t'), row('u', -9)],
      ),
      'a request that stored nothing': scripted([A, JOB], [read(0, 't'), write(1, 'u', LOST)], [row('t')]),
    },
  }),
  'a queue recorded an interrupted job'() {
    const claim = statement(1, 'UPDATE queue SET attempts = attempts + 1');
    const run = (fields: Partial<TrialCall>, attempts: number, n: number) =>
      scripted([A, POLL], [write(0, 't'), claim, write(1, 'queue', fields)], [updated('queue', { attempts, n })]);
    return { runs: [run({}, 1, 1)], inside: run(SLOW, 2, 1), outside: { 'a wrong result': run(SLOW, 2, 2) } };
  },
  'an interrupted job still owes an effect'() {
    const job = (after: Row): RowChange => ({ table: 'jobs:mail', key: [], before: null, after });
    const run = (fields: Partial<TrialCall>, ...changes: RowChange[]) =>
      scripted([A, JOB], [write(0, 't'), write(1, 'u', fields)], [row('t'), ...changes]);
    return {
      runs: [run({}, MAIL)],
      inside: run(LOST, job({ '(state)': 'failed' })),
      outside: {
        'a job that no queue lists': run(LOST),
        'a failed job that its queue deleted': run(LOST, job({ '(state)': 'failed', '(removed)': true })),
        'a slow job': run(SLOW, job({ '(state)': 'failed' })),
      },
    };
  },
  'finished jobs were judged by their work'() {
    const finished: RowChange = { table: 'finished-jobs:mail', key: [], before: null, after: { queue: 'mail' } };
    const run = (fields: Partial<TrialCall>, work: TrialCall, ...extra: RowChange[]) =>
      scripted([A, JOB], [write(0, 't', fields), work], [row('t'), finished, ...extra]);
    return {
      runs: [run({}, read(1, 'u'))],
      inside: run(SLOW, write(1, 'u'), finished),
      outside: {
        'jobs that leave no trace': run(SLOW, read(1, 'u'), finished),
        'a waiting job': run(SLOW, write(1, 'u'), { ...finished, table: 'jobs:mail' }),
      },
    };
  },
  'a poller changed its own table while time passed'() {
    const run = (own: string, polled: string) =>
      withActor(scripted([A, POLL], [write(1, polled), write(0, own, SLOW)], [row('t'), row(polled)]), 1, {
        ranOnTimer: true,
      });
    return {
      runs: [serial('a0', [row('t')])],
      inside: run('t', 'ticks'),
      outside: { 'another table': run('t', 'u'), 'a table that the request writes too': run('ticks', 'ticks') },
    };
  },
  'a job was retried beside a poller that keeps changing data'() {
    const run = (fields: Partial<TrialCall>, ...changes: RowChange[]) =>
      scripted([A, JOB], [write(0, 't'), write(1, 'ticks'), write(1, 'u', fields)], [row('t'), ...changes]);
    const retried = (trial: Trial): Trial => ({
      ...trial,
      experiment: { ...trial.experiment, checksOnlyRepeats: true },
    });
    return {
      runs: [run({}, row('ticks'), row('u'))],
      inside: retried(run(SLOW, row('ticks', 7), row('u'))),
      outside: {
        'a repeated update': retried(run(SLOW, row('ticks'), row('u', 2))),
        'a repeated insert': retried(run(SLOW, row('ticks'), row('u'), inserted('u', { id: 2 }))),
        'any other trial': run(SLOW, row('ticks', 7), row('u')),
      },
    };
  },
};

/** A finding needs runs of all serial orders. The orders that a boundary does not give get an unrelated outcome. */
function check(runs: readonly Trial[], trial: Trial, accept: readonly AcceptedDifference[] = []) {
  const others = candidatesOf(trial)
    .filter(
      ({ order }) =>
        order.actors.length > 0 && runs.every(({ experiment }) => orderKey(experiment) !== orderKey(order)),
    )
    .map(({ order }) => ({ ...scripted(order.actors, [], [row('unrelated')]), experiment: order }));
  const trials = [...runs, ...others, trial].flatMap((one) => [{ ...one }, { ...one }, { ...one }]);
  return checkTrials(trials, { accept, scope: { isCase: true, tablesChangedWhileIdle: ['ticks'] } });
}

test.for([
  ['failed', 'holds'],
  ['waiting', 'violated'],
] as const)('if a slow job queues another one, an extra %s job gives the verdict %s', ([state, verdict]) => {
  const job = (own: string): RowChange => ({ table: 'jobs:mail', key: [], before: null, after: { '(state)': own } });
  const run = (fields: Partial<TrialCall>, ...extra: RowChange[]) =>
    scripted([A, JOB], [write(0, 't'), write(1, 'u', fields)], [row('t'), job('waiting'), ...extra]);
  expect(check([run({})], run(SLOW, job(state)))).toMatchObject({ verdict });
});

describe.for(EXCEPTIONS.map(({ name }) => name))('%s', (name) => {
  const { runs, accept, inside, outside } = BOUNDARIES[name]!();

  test('is allowed, and counted in the notes', () => {
    expect(check(runs, inside, accept)).toMatchObject({
      verdict: 'holds',
      notes: expect.stringMatching(`allowed by an exception: (.*; )?${name} \\(3 trials\\)\n`),
    });
  });

  test.for(Object.entries(outside))('does not cover %s', ([, trial]) => {
    expect(check(runs, trial, accept)).toMatchObject({ verdict: 'violated', notes: expect.not.stringContaining(name) });
  });
});
