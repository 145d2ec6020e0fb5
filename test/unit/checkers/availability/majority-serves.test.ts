import { describe, expect, test } from 'vitest';
import {
  dependenciesSuffice,
  type Limitation,
  majorityServes,
} from '../../../../src/checkers/availability/majority-serves.ts';
import { minorityRefuses } from '../../../../src/checkers/availability/minority-refuses.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const FAILOVER = { failoverMicros: 1_000_000 };
const GUARANTEE = majorityServes(FAILOVER);
const VIOLATED = 'violated majority-unavailable';

const S1_ALONE = { grudge: { s1: ['s2', 's3'], s2: ['s1'], s3: ['s1'] } };
const LOSSY = { targets: ['s1'], perMillion: 300_000 };
const BROKEN_LINK = { grudge: { s1: ['s2'], s2: ['s1'] } };

/** One request for each character, half a second apart: `+` succeeds, `-` is refused, and `~` gets a fallback answer. */
function send(recording: Recording, client: number, outcomes: string, f = 'write'): Recording {
  for (const outcome of outcomes) {
    const extra = { '+': {}, '-': { error: 'no leader' }, '~': { isDegraded: true } }[outcome];
    recording
      .invoke(client, f, ['x', 1])
      .complete(client, outcome === '-' ? 'fail' : 'ok', undefined, extra)
      .wait(500);
  }
  return recording;
}

const afterFailover = (value: Record<string, unknown> = S1_ALONE, kind = 'partition'): Recording =>
  new Recording().start(kind, 1, value).wait(1_000);
const verdictOn = (recording: Recording, guarantee = GUARANTEE): string =>
  summaryOf(guarantee.check(recording.final().history()));

test('a majority that refuses everything until the heal is unavailable', () => {
  const history = send(afterFailover(), 1, '---').stop('partition', 1).final().history();
  expect(messageOf(GUARANTEE.check(history))).toMatch(
    /^Between 1\.003 s and 2\.008 s, 3 requests went unserved\. Their clients could reach enough healthy servers, and the faults had not changed since/,
  );
});

test.each([
  ['all answered', '++++++', 'holds'],
  ['two failures', '+-+++-', 'holds'],
  ['fallback answers', '~~~~~~', VIOLATED],
  ['every third request failing', '-++-++-++', VIOLATED],
  ['an outage that begins late in a long fault', `${'+'.repeat(200)}----`, VIOLATED],
  ['three scattered failures', '-+++++++'.repeat(3), 'holds'],
  ['five scattered failures', '-+++++++'.repeat(5), VIOLATED],
  ['failures of less than a tenth', `-${'+'.repeat(14)}`.repeat(6), 'holds'],
  ['too few requests to show an outage', '++', 'vacuous'],
  ['too few failures to show an outage', '--', 'vacuous'],
])('%s', (_, outcomes, expected) => {
  expect(verdictOn(send(afterFailover(), 1, outcomes))).toBe(expected);
});

test('an interruption that is shorter than the failover time is tolerated', () => {
  const recording = send(afterFailover(), 1, '++++');
  for (let i = 0; i < 10; i++) recording.invoke(1, 'write', ['x', 1]).complete(1, 'fail').wait(50);
  expect(verdictOn(send(recording, 1, '++++'))).toBe('holds');
});

test.each([
  ['one client', 2, 'write'],
  ['one operation', 1, 'read'],
])('an outage of %s is not hidden by many other requests', (_, client, f) => {
  const recording = afterFailover();
  for (let round = 0; round < 3; round++) {
    for (let i = 0; i < 50; i++) recording.perform(1, 'write', ['x', 1]);
    send(recording, client, '-', f);
  }
  expect(verdictOn(recording)).toBe(VIOLATED);
});

test('requests that block until the heal are unanswered, even if they began during the failover', () => {
  const recording = new Recording(['s1', 's2', 's3'], ['s2', 's2', 's3']).start('partition', 1, S1_ALONE);
  for (const client of [0, 1, 2]) recording.invoke(client, 'write', ['x', client]);
  recording.wait(3_000).stop('partition', 1);
  for (const client of [0, 1, 2]) recording.complete(client, 'ok');
  expect(verdictOn(recording)).toBe(VIOLATED);
});

describe('no answer is owed', () => {
  test.each([
    ['during the failover', () => send(new Recording().start('partition', 1, S1_ALONE), 1, '--').stop('partition', 1)],
    ['on the minority side', () => send(afterFailover(), 0, '------')],
    ['if a majority is down', () => send(afterFailover({ targets: ['s1', 's3'] }, 'pause'), 1, '------')],
    ['at the end of a broken link', () => send(afterFailover(BROKEN_LINK), 0, '------')],
    ['if a majority is lossy', () => send(afterFailover({ ...LOSSY, targets: ['s1', 's3'] }, 'loss'), 1, '----')],
    ['during an overload', () => send(afterFailover({ targets: ['s1'] }, 'retry-storm'), 1, '----')],
    ['during a fault of unknown reach', () => send(afterFailover({ targets: ['s1'] }, 'custom-flood'), 1, '----')],
    ['to an operation without a quorum', () => send(afterFailover(), 1, '------', 'poll')],
    ['while links are slowed', () => send(afterFailover(), 1, '------').nemesis('heal', { hadPriorities: true })],
    [
      'if a server of the majority has lost its disk',
      () => {
        const replaced = new Recording().start('disk-loss', 2, { targets: ['s3'] }).stop('disk-loss', 2);
        return send(replaced.start('partition', 1, S1_ALONE).wait(1_000), 1, '------');
      },
    ],
  ])('%s', (_, record) => {
    expect(verdictOn(record())).toBe('vacuous');
  });
});

describe('a client whose local server is unusable', () => {
  const PINNED = { write: { access: 'write', requires: 'quorum', isPinned: true } } as const;

  test.each(['crash', 'pause', 'stalled-disk'])('must fail over during a %s, unless it is pinned', (kind) => {
    const during = (): Recording => afterFailover({ targets: ['s1'] }, kind);
    expect(verdictOn(send(during(), 0, '------'))).toBe(VIOLATED);
    expect(verdictOn(send(during(), 0, '++++++'))).toBe('holds');
    expect(verdictOn(send(during().declare(PINNED), 0, '------'))).toBe('vacuous');
    expect(verdictOn(send(during().declare(PINNED), 1, '------'))).toBe(VIOLATED);
  });

  test('is still cut off with that server', () => {
    const recording = new Recording().start('crash', 2, { targets: ['s1'] }).start('partition', 1, S1_ALONE);
    expect(verdictOn(send(recording.wait(1_000), 0, '------'))).toBe('vacuous');
  });

  test.each([
    [['g1'], VIOLATED],
    [['g1', 'g2'], 'vacuous'],
  ])('can fail over only to a server with the same job: without %j, an outage is %s', (targets, expected) => {
    const servers = [
      ...['s1', 's2', 's3'].map((name) => ({ name, votes: true })),
      ...['g1', 'g2'].map((name) => ({ name, votes: false, role: 'gateway' })),
    ];
    const recording = new Recording([], ['g1'], servers).start('crash', 1, { targets }).wait(1_000);
    expect(verdictOn(send(recording.needing('voters'), 0, '------'))).toBe(expected);
  });
});

describe('a partition between servers', () => {
  const cut = (others: readonly string[], more = {}): Recording =>
    new Recording().start('firewall', 1, { targets: ['s1'], others, ...more }, ['cut-servers']).wait(1_000);

  test.each([{}, { isOneWay: true }])('excuses no client that reaches the majority: %j', (direction) => {
    for (const client of [0, 1]) {
      expect(verdictOn(send(cut(['s2', 's3'], direction), client, '------'))).toBe(VIOLATED);
      expect(verdictOn(send(cut(['s2', 's3'], direction), client, '++++++'))).toBe('holds');
    }
  });

  test('excuses a client that is pinned to the minority, or at the end of a broken link', () => {
    const pinned = { write: { access: 'write', requires: 'quorum', isPinned: true } } as const;
    expect(verdictOn(send(cut(['s2', 's3']).declare(pinned), 0, '------'))).toBe('vacuous');
    expect(verdictOn(send(cut(['s2']), 0, '------'))).toBe('vacuous');
    expect(verdictOn(send(cut(['s2']), 2, '------'))).toBe(VIOLATED);
  });

  test('excuses everyone if it leaves no majority', () => {
    const recording = cut(['s2', 's3']).start('crash', 2, { targets: ['s2'] });
    expect(verdictOn(send(recording.wait(1_000), 2, '------'))).toBe('vacuous');
  });

  test('puts no client on a minority side', () => {
    const history = send(cut(['s2', 's3']), 0, '+++')
      .final()
      .history();
    expect(minorityRefuses().check(history)).toMatchObject({ verdict: 'vacuous', exercised: { partitions: 1 } });
  });

  test('must say which servers it separates', () => {
    expect(() => verdictOn(cut([], { others: 's2' }))).toThrow('expected lists of servers');
  });
});

test('strikes at single messages excuse no later outage', () => {
  const link = { targets: ['s2', 's3'] };
  const outageAfter = (count: number): string => {
    const recording = new Recording().start('copied-message', 1, link).stop('copied-message', 1);
    recording.start('held-message', 2, { ...link, count }).start('crash', 3, { targets: ['s1'] });
    return verdictOn(send(recording.wait(1_000), 1, '------'));
  };
  expect([1, 50].map(outageAfter)).toEqual([VIOLATED, 'vacuous']);
});

describe('a slow or lossy server', () => {
  const DECLARED = majorityServes({ ...FAILOVER, limitations: ['slow-leader'] });
  const elect = (recording: Recording, server: string, group = 'log'): Recording =>
    recording.observe(server, 'elected', { group });
  const outageAfter = (recording: Recording, kind: string): Recording =>
    send(recording.start(kind, 1, { ...LOSSY, micros: 20_000 }).wait(1_000), 1, '----');

  test.each(['loss', 'lost-message', 'server-partition', 'lost-reply', 'delay', 'slow-cpu', 'slow-disk'])(
    'with %s is an excuse only if it leads, and the claim declares that',
    (kind) => {
      const verdictsIfLedBy = (leader: string): readonly string[] =>
        [GUARANTEE, DECLARED].map((one) => verdictOn(outageAfter(elect(new Recording(), leader), kind), one));
      expect(verdictsIfLedBy('s2')).toEqual([VIOLATED, VIOLATED]);
      expect(verdictsIfLedBy('s1')).toEqual(['unknown', 'vacuous']);
    },
  );

  test('needs no declaration if the system serves all the same', () => {
    expect(verdictOn(send(afterFailover(LOSSY, 'loss'), 1, '++++'))).toBe('holds');
  });

  test('does not hide an outage at another time', () => {
    const recording = outageAfter(elect(new Recording(), 's1'), 'loss').stop('loss', 1).wait(1_000);
    expect(verdictOn(send(recording, 1, '----'))).toBe(VIOLATED);
  });

  test.each(['stalled-disk', 'clog'])('with a %s must be replaced even if it leads', (kind) => {
    expect(verdictOn(outageAfter(elect(new Recording(), 's1'), kind), DECLARED)).toBe(VIOLATED);
  });

  test('leads until another server is elected in the same group', () => {
    const after = (group: string): Recording => elect(elect(new Recording(), 's1'), 's2', group);
    expect(verdictOn(outageAfter(after('log'), 'loss'))).toBe(VIOLATED);
    expect(verdictOn(outageAfter(after('locks'), 'loss'))).toBe('unknown');
  });

  test('may become the leader during the fault', () => {
    expect(verdictOn(elect(outageAfter(elect(new Recording(), 's2'), 'loss'), 's1'))).toBe('unknown');
  });

  test('may go on leading after a rival was elected during the fault', () => {
    const recording = elect(new Recording(), 's1').start('loss', 1, LOSSY).wait(10);
    elect(recording, 's2').wait(10).start('duplication', 2, { perMillion: 1_000 }).wait(1_000);
    expect(verdictOn(send(recording, 1, '----'))).toBe('unknown');
  });

  test('leaves a count and a note if it was an excuse', () => {
    const history = outageAfter(elect(new Recording(), 's1'), 'loss').final().history();
    expect(DECLARED.check(history).exercised).toMatchObject({ excused: 4, unanswered: 0 });
    expect(DECLARED.notes!(history)).toEqual([expect.stringContaining('while the leader was slow or lossy')]);
  });

  test.each([
    ['s1', GUARANTEE, /leader, declare limitations: \['slow-leader'\]$/],
    [undefined, GUARANTEE, /leader, declare limitations: \['slow-leader'\], and call host\.elected/],
    [undefined, DECLARED, /leader, call host\.elected/],
  ])('is undecided until the limitation is declared and the leader is known: %#', (leader, guarantee, advice) => {
    const recording = leader === undefined ? new Recording() : elect(new Recording(), leader);
    expect(guarantee.check(outageAfter(recording, 'loss').final().history())).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringMatching(advice),
    });
  });

  test('may be the leader of real servers, which report no elections', () => {
    const hidden = { ...FAILOVER, hasHiddenLeaders: true };
    const verdicts = [majorityServes(hidden), majorityServes({ ...hidden, limitations: ['slow-leader'] })].map((one) =>
      verdictOn(outageAfter(new Recording(), 'stalled-disk'), one),
    );
    expect(verdicts).toEqual(['unknown', 'vacuous']);
  });
});

test.each([
  [['s2'], '----', 'violated needless-outage'],
  [['s2'], '++++', 'holds'],
  [['s1'], '----', 'vacuous'],
  [['s1'], '++++', 'vacuous'],
])('with s1 cut off, a dependency on %j with the outcomes %s: %s', (needs, outcomes, expected) => {
  const recording = afterFailover().declare({ poll: { access: 'read', requires: 'dependency', needs } });
  const history = send(recording, 1, outcomes, 'poll');
  expect(verdictOn(history, dependenciesSuffice(FAILOVER))).toBe(expected);
  expect(verdictOn(history, minorityRefuses())).toBe('vacuous');
});

test('the server that reaches both ends of a broken link must serve', () => {
  expect(verdictOn(send(afterFailover(BROKEN_LINK), 2, '------'))).toBe(VIOLATED);
});

test('a server that can send but not receive is no excuse for the others', () => {
  expect(verdictOn(send(afterFailover({ grudge: { s1: ['s2', 's3'] } }), 1, '------'))).toBe(VIOLATED);
});

test('a system must also serve between faults, but that does not test its choice', () => {
  const restarted = (): Recording =>
    afterFailover({ targets: ['s1'] }, 'crash')
      .stop('crash', 1)
      .wait(1_000);
  expect(verdictOn(send(restarted(), 0, '------'))).toBe(VIOLATED);
  expect(verdictOn(send(restarted(), 0, '++++++'))).toBe('vacuous');
});

describe('groups', () => {
  const SERVERS = [
    ...['a1', 'a2', 'a3'].map((name) => ({ name, votes: true, quorum: 'a' })),
    ...['b1', 'b2', 'b3'].map((name) => ({ name, votes: true, quorum: 'b' })),
    ...['left', 'right'].map((name) => ({ name, votes: false, role: 'cache' })),
  ];
  const NAMES = SERVERS.map(({ name }) => name);

  /** Six requests of a client of a1, while the other servers in `lost` are cut off. */
  function without(lost: readonly string[], needs: unknown, outcome: string) {
    const kept = NAMES.filter((name) => !lost.includes(name));
    const grudge = Object.fromEntries(NAMES.map((name) => [name, lost.includes(name) ? kept : lost]));
    const recording = new Recording(NAMES, ['a1'], SERVERS).start('partition', 1, { grudge }).wait(1_000);
    return send(recording.needing(needs), 0, outcome.repeat(6));
  }

  test.each([
    [['b1', 'b2'], ['a'], VIOLATED],
    [['b1', 'b2'], ['a', 'b'], 'vacuous'],
    [['b1', 'b2'], [['a', 'b']], 'vacuous'],
    [['b1', 'b2'], undefined, 'vacuous'],
    [['a2', 'b1'], ['a', 'b'], VIOLATED],
    [['left'], undefined, VIOLATED],
    [['left', 'right'], undefined, 'vacuous'],
    [['left', 'right'], ['a'], VIOLATED],
  ])('without %j, refusing requests that need %j is %s', (lost, needs, expected) => {
    expect(verdictOn(without(lost, needs, '-'))).toBe(expected);
  });

  test.each([
    [['a', 'b'], 'violated answered-in-minority'],
    [['a'], 'vacuous'],
    [[['a', 'b']], 'vacuous'],
  ])('without a majority of b, committing requests that need %j is %s', (needs, expected) => {
    expect(verdictOn(without(['b1', 'b2'], needs, '+'), minorityRefuses())).toMatch(expected);
  });

  test('an unknown group is refused', () => {
    expect(() => verdictOn(without(['b1'], ['c'], '+'))).toThrow(/unknown server or replica group "c".*a, b, cache/s);
  });
});

test('one request that hangs is an outage, since its client can send no others', () => {
  const hanging = (millis: number) => afterFailover().invoke(1, 'write', ['x', 1]).wait(millis).stop('partition', 1);
  expect(verdictOn(hanging(2_100))).toBe(VIOLATED);
  expect(verdictOn(hanging(1_500))).toBe('vacuous');
});

test('successful reads do not show that writes are served', () => {
  const verdictWith = (writes: string): string => {
    const recording = new Recording().declare({
      write: { access: 'write', requires: 'quorum', rejections: ['no leader'] },
    });
    send(recording, 1, '+').start('partition', 1, S1_ALONE).wait(1_000);
    return verdictOn(send(send(recording, 1, '++++', 'read'), 1, writes));
  };
  expect([verdictWith('----'), verdictWith('--+-')]).toEqual(['vacuous', 'holds']);
});

test('rejections are not an outage, but do not show that a majority serves', () => {
  const declared = afterFailover().declare({
    write: { access: 'write', requires: 'quorum', rejections: ['no leader'] },
  });
  expect(verdictOn(send(declared, 1, '------'))).toBe('vacuous');
});

test('a limitation must answer with a boolean', () => {
  const covers = (() => Promise.resolve(false)) as unknown as Limitation['covers'];
  const limited = majorityServes({ ...FAILOVER, limitations: [{ description: 'waits', source: 'a manual', covers }] });
  expect(() => verdictOn(send(afterFailover(), 1, '---'), limited)).toThrow('must return true or false');
});

describe('a design that needs all servers', () => {
  const ALL = {
    write: { access: 'write', requires: 'all-servers' },
    read: { access: 'read', requires: 'all-servers' },
    // The other writes of a recording.
    ...Object.fromEntries(['txn', 'put', 'send'].map((f) => [f, { access: 'local', requires: 'any-server' }] as const)),
  } as const;

  test('may refuse while one is missing, and must serve once it is back', () => {
    const refusing = (): Recording => send(afterFailover().declare(ALL), 1, '------');
    expect(verdictOn(refusing())).toBe('vacuous');
    expect(verdictOn(send(refusing().stop('partition', 1).wait(1_000), 1, '++++'))).toBe('holds');
    expect(verdictOn(send(refusing().stop('partition', 1).wait(1_000), 1, '----'))).toBe(VIOLATED);
  });

  test('may read without one, but must not write', () => {
    expect(verdictOn(send(afterFailover().declare(ALL), 0, '+', 'read'), minorityRefuses())).toBe('vacuous');
    expect(verdictOn(send(afterFailover().declare(ALL), 1, '+'), minorityRefuses())).toBe(
      'violated answered-in-minority',
    );
  });

  test('must not read without one if writes need only a majority', () => {
    const declared = afterFailover().declare({ ...ALL, write: { access: 'write', requires: 'quorum' } });
    expect(verdictOn(send(declared, 0, '+', 'read'), minorityRefuses({ leaseMicros: 0 }))).toBe(
      'violated answered-in-minority',
    );
  });

  test('is suggested if a minority reads while the majority cannot write', () => {
    const notesOn = (writes: string) => {
      const recording = send(send(afterFailover(), 0, '+', 'read'), 1, writes);
      return minorityRefuses({ leaseMicros: 0 }).notes!(recording.final().history());
    };
    expect(notesOn('-')).toEqual([expect.stringContaining("requires: 'all-servers'")]);
    expect(notesOn('-+')).toEqual([]);
  });

  test('is suggested if a majority serves no write at all', () => {
    const notesOn = (outcomes: string) => GUARANTEE.notes!(send(afterFailover(), 1, outcomes).final().history());
    expect(notesOn('------')).toEqual([expect.stringContaining("requires: 'all-servers'")]);
    expect(notesOn('--+---')).toEqual([]);
  });

  test('is not suggested if a minority writes', () => {
    const recording = send(send(afterFailover(), 0, '+'), 1, '-');
    expect(minorityRefuses().notes!(recording.final().history())).toEqual([]);
  });

  test('is not suggested if the outage goes on once all servers are back', () => {
    const healed = send(afterFailover(), 1, '------').stop('partition', 1).wait(1_000);
    expect(GUARANTEE.notes!(send(healed, 1, '------').final().history())).toEqual([]);
  });

  test('is not suggested to a design that elects leaders', () => {
    const recording = send(afterFailover().observe('n2', 'elected', {}), 1, '------');
    expect(verdictOn(recording)).toBe(VIOLATED);
    expect(GUARANTEE.notes!(recording.history())).toEqual([]);
  });
});

test('a limitation excuses only the requests that it covers, and is printed only then', () => {
  const reads: Limitation = {
    description: 'reads wait',
    source: 'a manual',
    covers: ({ invoke }) => invoke.f === 'read',
  };
  const limited = majorityServes({ ...FAILOVER, limitations: [reads] });
  const historyOf = (read: string, write: string) =>
    send(send(afterFailover(), 1, read, 'read'), 1, write)
      .final()
      .history();
  expect(limited.check(historyOf('----', '++++'))).toMatchObject({ verdict: 'holds', exercised: { excused: 4 } });
  expect(limited.notes!(historyOf('----', '++++'))).toEqual(['known limitation: reads wait (a manual)']);
  expect(limited.notes!(historyOf('++++', '++++'))).toEqual([]);
  expect(summaryOf(limited.check(historyOf('----', '-+--')))).toBe(VIOLATED);
});

test.each([
  ['in the majority excuses it', 's3', S1_ALONE, 'vacuous'],
  ['that the majority still hears leaves it open', 's1', { grudge: { s1: ['s2', 's3'] } }, 'unknown'],
  ['that is cut off is no excuse', 's1', S1_ALONE, VIOLATED],
])('if leaders are hidden, a stalled thread of a server %s', (_, server, partition, expected) => {
  const recording = new Recording().start('stalled-thread', 2, { targets: [server], thread: 7 });
  const guarantee = majorityServes({ ...FAILOVER, hasHiddenLeaders: true });
  expect(verdictOn(send(recording.start('partition', 1, partition).wait(1_000), 1, '----'), guarantee)).toBe(expected);
});
