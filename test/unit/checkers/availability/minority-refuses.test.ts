import { describe, expect, test } from 'vitest';
import { minorityRefuses } from '../../../../src/checkers/availability/minority-refuses.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const CHARGE = { charge: { access: 'write', requires: 'quorum', idempotencyKey: 'key' } } as const;
const checkMinorityRefuses = minorityRefuses({ leaseMargin: 1.5 }).check;

/** s1 hears nobody and nobody hears s1. */
const ALONE = { grudge: { s1: ['s2', 's3'], s2: ['s1'], s3: ['s1'] } };

describe('minority-refuses', () => {
  test('an answer from a server that is cut off alone is a violation', () => {
    const history = new Recording().start('partition', 1, ALONE).perform(0, 'write', ['x', 1]).history();
    const verdict = checkMinorityRefuses(history);
    expect(summaryOf(verdict)).toBe('violated answered-in-minority');
    expect(messageOf(verdict)).toBe(
      "client 0's write of 1 to x (operation 2) succeeded, although its client could not reach a majority at any time during the request.",
    );
    expect(verdict.exercised).toEqual({ partitions: 1, operations: 1, minorityOperations: 1, refused: 0 });
  });

  test('if replicas move, the voters at that time count', () => {
    const writeAfter = (...configurations: string[][]): string => {
      const recording = new Recording();
      configurations.forEach((voters, fromSlot) => recording.observe('s1', 'voters', { group: 'g', voters, fromSlot }));
      return summaryOf(
        checkMinorityRefuses(recording.start('partition', 1, ALONE).perform(0, 'write', ['x', 1]).history()),
      );
    };
    expect(writeAfter(['s2'], ['s1'])).toBe('vacuous');
    expect(writeAfter(['s1'], ['s1', 's2'])).toBe('violated answered-in-minority');
  });

  test('a server that can only receive from the majority may serve reads, but not writes', () => {
    const unheard = { grudge: { s2: ['s1'], s3: ['s1'] } };
    const read = new Recording().start('partition', 1, unheard).perform(0, 'read', ['x', null], ['x', 1]).history();
    const write = new Recording().start('partition', 1, unheard).perform(0, 'write', ['x', 1]).history();
    expect(summaryOf(checkMinorityRefuses(read))).toBe('vacuous');
    expect(summaryOf(checkMinorityRefuses(write))).toBe('violated answered-in-minority');
  });

  test('a server that receives nothing may serve neither, even if its own messages arrive', () => {
    const grudge = { grudge: { s1: ['s2', 's3'] } };
    const read = new Recording().start('partition', 1, grudge).perform(0, 'read', ['x', null], ['x', 1]).history();
    expect(summaryOf(checkMinorityRefuses(read))).toBe('violated answered-in-minority');
  });

  test('a processor on the minority side may find no records, but must not write', () => {
    const process = (...steps: unknown[]): string => {
      const cut = new Recording().start('partition', 1, ALONE);
      return summaryOf(
        checkMinorityRefuses(
          cut
            .declare({ process: { access: 'write', requires: 'quorum-to-write', readSteps: ['poll'] } })
            .perform(0, 'process', [['poll']], steps)
            .history(),
        ),
      );
    };
    expect(process(['poll', { p: [] }])).toBe('vacuous');
    expect(process(['poll', { p: [[0, 1]] }], ['send', 'q', [0, 2]])).toBe('violated answered-in-minority');
  });

  test('refusals and unknown outcomes are allowed on the minority side', () => {
    const history = new Recording()
      .start('partition', 1, ALONE)
      .invoke(0, 'write', ['x', 1])
      .complete(0, 'fail')
      .invoke(0, 'write', ['x', 2])
      .complete(0, 'info')
      .history();
    const verdict = checkMinorityRefuses(history);
    expect(summaryOf(verdict)).toBe('holds');
    expect(verdict.exercised).toEqual({ partitions: 1, operations: 2, minorityOperations: 2, refused: 2 });
  });

  test('the majority side may answer; without an operation on the minority side the verdict is vacuous', () => {
    const history = new Recording().start('partition', 1, ALONE).perform(1, 'write', ['x', 1]).history();
    expect(summaryOf(checkMinorityRefuses(history))).toBe('vacuous');
  });

  test('an operation that began before the cut, or ended after it, may have met the majority', () => {
    const before = new Recording().invoke(0, 'write', ['x', 1]).start('partition', 1, ALONE).complete(0, 'ok');
    const after = new Recording()
      .start('partition', 1, ALONE)
      .invoke(0, 'write', ['x', 1])
      .stop('partition', 1)
      .complete(0, 'ok');
    expect(summaryOf(checkMinorityRefuses(before.history()))).toBe('vacuous');
    expect(summaryOf(checkMinorityRefuses(after.history()))).toBe('vacuous');
  });

  test('consecutive cuts do not form a minority if they leave different paths open', () => {
    const left = { grudge: { s1: ['s2'], s2: ['s1'], s3: ['s2'] } };
    const history = new Recording()
      .start('partition', 1, ALONE)
      .invoke(0, 'write', ['x', 1])
      .start('partition', 2, left)
      .stop('partition', 1)
      .complete(0, 'ok')
      .history();
    expect(summaryOf(checkMinorityRefuses(history))).toBe('vacuous');
  });

  test('a bridge joins both sides', () => {
    const bridge = { grudge: { s1: ['s2', 's3'], s2: ['s1'], s3: ['s1'] } };
    const servers = ['s1', 's2', 's3', 's4'];
    const history = new Recording(servers).start('partition', 1, bridge).perform(0, 'write', ['x', 1]).history();
    expect(summaryOf(checkMinorityRefuses(history))).toBe('vacuous');
  });

  test('a server that can receive from the majority but not send to it cannot reach a quorum', () => {
    const oneWay = { grudge: { s2: ['s1'], s3: ['s1'] } };
    const history = new Recording().start('partition', 1, oneWay).perform(0, 'write', ['x', 1]).history();
    expect(summaryOf(checkMinorityRefuses(history))).toBe('violated answered-in-minority');
  });

  test('servers that are down or paused throughout do not count towards a majority', () => {
    const down = new Recording().start('crash', 1, { targets: ['s2'] }).start('pause', 2, { targets: ['s3'] });
    expect(summaryOf(checkMinorityRefuses(down.perform(0, 'write', ['x', 1]).history()))).toBe(
      'violated answered-in-minority',
    );
    const restarted = new Recording()
      .start('crash', 1, { targets: ['s2', 's3'] })
      .invoke(0, 'write', ['x', 1])
      .stop('crash', 1)
      .complete(0, 'ok');
    expect(summaryOf(checkMinorityRefuses(restarted.history()))).toBe('vacuous');
  });

  test('snapshot reads may return past state', () => {
    const history = new Recording()
      .start('partition', 1, ALONE)
      .perform(0, 'snapshot', [['r', 'x', null]])
      .history();
    expect(summaryOf(checkMinorityRefuses(history))).toBe('vacuous');
  });

  test('a read may rest on a lease from before the cut, but not for longer than a lease lasts', () => {
    const lease = { group: 'g', ballot: 1, from: 1_000_000, until: 1_100_000 };
    const soon = new Recording().observe('s1', 'lease', lease).start('partition', 1, ALONE).wait(100);
    expect(summaryOf(checkMinorityRefuses(soon.perform(0, 'read', ['x', null], ['x', 1]).history()))).toBe('vacuous');
    const late = new Recording().observe('s1', 'lease', lease).start('partition', 1, ALONE).wait(151);
    expect(summaryOf(checkMinorityRefuses(late.perform(0, 'read', ['x', null], ['x', 1]).history()))).toBe(
      'violated answered-in-minority',
    );
    const write = new Recording().observe('s1', 'lease', lease).start('partition', 1, ALONE);
    expect(summaryOf(checkMinorityRefuses(write.perform(0, 'write', ['x', 1]).history()))).toBe(
      'violated answered-in-minority',
    );
  });

  test('a read is unknown until the claim says how long a lease lasts', () => {
    const cutOff = (f: string) =>
      new Recording().start('partition', 1, ALONE).wait(100).perform(0, f, ['x', 1]).history();
    const verdictOn = (f: string, options = {}) => minorityRefuses(options).check(cutOff(f));
    expect(verdictOn('read')).toHaveProperty('reason', expect.stringContaining('minorityRefuses({ leaseMicros })'));
    expect(verdictOn('read', { leaseMicros: 0 })).toHaveProperty('hints', [expect.stringContaining('longer lease')]);
    expect(verdictOn('read', { leaseMicros: 200_000 }).verdict).toBe('vacuous');
    expect(verdictOn('write').verdict).toBe('violated');
  });

  test('a charge under a new key changes state, so no lease justifies its success', () => {
    const lease = { group: 'g', ballot: 1, from: 1_000_000, until: 1_100_000 };
    const charge = { key: 'k', merchant: 'm', card: 'good', amount: 1 };
    const first = new Recording().observe('s1', 'lease', lease).start('partition', 1, ALONE);
    expect(summaryOf(checkMinorityRefuses(first.declare(CHARGE).perform(0, 'charge', charge).history()))).toBe(
      'violated answered-in-minority',
    );
    const again = new Recording().declare(CHARGE).observe('s1', 'lease', lease).perform(0, 'charge', charge);
    again.start('partition', 1, ALONE).perform(0, 'charge', charge);
    expect(summaryOf(checkMinorityRefuses(again.history()))).toBe('vacuous');
  });

  test('processes that took over from retired ones belong to the same client', () => {
    const history = new Recording().start('partition', 1, ALONE).perform(3, 'write', ['x', 1]).history();
    expect(summaryOf(checkMinorityRefuses(history))).toBe('violated answered-in-minority');
  });
});

describe('the verdict depends on declarations, never on names', () => {
  const updatedAlone = (f: string): Recording => new Recording().start('partition', 1, ALONE).perform(0, f, ['x', 1]);

  test.each(['write', 'put', 'set', 'constructor'])('an update called %s is violated', (f) => {
    const history = updatedAlone(f)
      .declare({ [f]: { access: 'write', requires: 'quorum' } })
      .history();
    expect(summaryOf(checkMinorityRefuses(history))).toBe('violated answered-in-minority');
  });

  test.each(['set', 'constructor'])('an undeclared %s is an error', (f) => {
    expect(() => checkMinorityRefuses(updatedAlone(f).history())).toThrow(`undeclared operation "${f}"`);
  });

  test('a misspelled requirement is an error', () => {
    const history = updatedAlone('set')
      .declare({ set: { access: 'write', requires: 'qourum' as 'quorum' } })
      .history();
    expect(() => checkMinorityRefuses(history)).toThrow('invalid declaration of "set"');
  });
});
