import { describe, expect, test } from 'vitest';
import type { History } from '../../../../../src/history/history.ts';
import { checkNoLostAddition, LOST_SINGLE_COPIES } from '../../../../../src/models/dynamo/checks/no-lost-addition.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const APPLE = { cart: 'c', item: 'apple' };
const PEAR = { cart: 'c', item: 'pear' };

function seeing(...items: string[]): readonly [string, unknown, unknown] {
  return ['cart', { cart: 'c', items: null }, { cart: 'c', items }];
}

describe('no-lost-addition in carts', () => {
  test('an item in every final read holds', () => {
    const recording = new Recording()
      .perform(0, 'add', APPLE)
      .final()
      .perform(0, ...seeing('apple'));
    const verdict = checkNoLostAddition(recording.perform(1, ...seeing('apple')).history());
    expect(summaryOf(verdict)).toBe('holds');
    expect(verdict.exercised).toEqual({ additions: 1, puts: 0, finalReads: 2, replicas: 0 });
  });

  test('an item missing in one final read is lost', () => {
    const recording = new Recording()
      .perform(0, 'add', APPLE)
      .final()
      .perform(0, ...seeing('apple'));
    const verdict = checkNoLostAddition(recording.perform(1, ...seeing()).history());
    expect(summaryOf(verdict)).toBe('violated lost-addition');
    expect(messageOf(verdict)).toBe(
      "client 0's addition with cart c, item apple (operation 1) was acknowledged and no removal can have undone it, but the item is missing from 1 of 2 final reads.",
    );
  });

  test('an item is lost if an owner lacks it, but not if another server does', () => {
    const recording = new Recording().perform(0, 'add', APPLE).final();
    const owners = ['s1', 's2'];
    recording.state('s1', { c: [owners, [['apple'], ['pear']]] }).state('s3', { c: [owners, [[]]] });
    expect(summaryOf(checkNoLostAddition(recording.history()))).toBe('holds');
    const verdict = checkNoLostAddition(recording.state('s2', { c: [owners, [['pear']]] }).history());
    expect(summaryOf(verdict)).toBe('violated lost-addition');
    expect(messageOf(verdict)).toMatch(/but the item is missing from 1 of 2 owners \(s2\)\.$/);
  });

  test('an attempted removal may have removed the item, unless it was refused', () => {
    const unknown = new Recording().perform(0, 'add', APPLE).invoke(1, 'remove', APPLE).complete(1, 'info');
    expect(
      summaryOf(
        checkNoLostAddition(
          unknown
            .final()
            .perform(0, ...seeing())
            .history(),
        ),
      ),
    ).toBe('vacuous');
    const refused = new Recording().perform(0, 'add', APPLE).invoke(1, 'remove', APPLE).complete(1, 'fail');
    expect(
      summaryOf(
        checkNoLostAddition(
          refused
            .final()
            .perform(0, ...seeing())
            .history(),
        ),
      ),
    ).toBe('violated lost-addition');
  });

  test('a removal may begin before the addition and take effect after it', () => {
    const recording = new Recording().invoke(1, 'remove', APPLE).perform(0, 'add', APPLE).complete(1, 'ok').final();
    expect(summaryOf(checkNoLostAddition(recording.perform(0, ...seeing()).history()))).toBe('vacuous');
  });

  test('a removal that was over before the addition began takes nothing out', () => {
    const recording = new Recording().perform(1, 'remove', APPLE).perform(0, 'add', APPLE).final();
    expect(summaryOf(checkNoLostAddition(recording.perform(0, ...seeing()).history()))).toBe('violated lost-addition');
  });

  test('an update on one disk is lost with that disk, and counted; one on two disks is not', () => {
    const afterLossOf = (server: string, durableOn: readonly string[]): History =>
      new Recording()
        .perform(0, 'add', APPLE, APPLE, { durableOn })
        .start('disk-loss', 1, { targets: [server] })
        .stop('disk-loss', 1, { targets: [server] })
        .final()
        .perform(0, ...seeing())
        .history();
    const alone = afterLossOf('s1', ['s1']);
    expect(summaryOf(checkNoLostAddition(alone))).toBe('vacuous');
    expect(LOST_SINGLE_COPIES.measure(alone)).toMatchObject({ observed: 1, of: 1 });
    expect(summaryOf(checkNoLostAddition(afterLossOf('s2', ['s1'])))).toBe('violated lost-addition');
    expect(summaryOf(checkNoLostAddition(afterLossOf('s1', ['s1', 's2'])))).toBe('violated lost-addition');
  });

  test('unacknowledged updates may be lost', () => {
    const recording = new Recording().invoke(0, 'add', APPLE).complete(0, 'info').perform(1, 'add', PEAR).final();
    expect(summaryOf(checkNoLostAddition(recording.perform(1, ...seeing('pear')).history()))).toBe('holds');
  });

  test('reads before the final phase may be stale', () => {
    const recording = new Recording()
      .perform(0, 'add', APPLE)
      .perform(1, ...seeing())
      .final();
    expect(summaryOf(checkNoLostAddition(recording.perform(1, ...seeing('apple')).history()))).toBe('holds');
  });
});

describe('no-lost-addition in registers', () => {
  const get = (...siblings: number[]): readonly [string, unknown, unknown] => ['get', ['x', null], ['x', siblings]];

  test('the last put is there, alone or among siblings', () => {
    const recording = new Recording().perform(0, 'put', ['x', 1]).perform(1, 'put', ['x', 2]).final();
    const verdict = checkNoLostAddition(
      recording
        .perform(0, ...get(2))
        .perform(1, ...get(1, 2))
        .history(),
    );
    expect(summaryOf(verdict)).toBe('holds');
    expect(verdict.exercised).toEqual({ additions: 0, puts: 1, finalReads: 2, replicas: 0 });
  });

  test('a last put that no final read returns is a lost write', () => {
    const recording = new Recording().perform(0, 'put', ['x', 1]).perform(1, 'put', ['x', 2]).final();
    const verdict = checkNoLostAddition(recording.perform(0, ...get(1)).history());
    expect(summaryOf(verdict)).toBe('violated lost-write');
    expect(messageOf(verdict)).toBe(
      "client 1's write of 2 to x (operation 3) was acknowledged and cannot have been overwritten, but its value is missing from 1 of 1 final read.",
    );
  });

  test('one that only some final reads return is a lost read', () => {
    const recording = new Recording()
      .perform(0, 'put', ['x', 1])
      .final()
      .perform(0, ...get(1))
      .perform(1, ...get());
    expect(summaryOf(checkNoLostAddition(recording.history()))).toBe('violated lost-read');
  });

  test('a put that another one overlapped or followed may have been replaced', () => {
    const overlapped = new Recording().invoke(0, 'put', ['x', 1]).perform(1, 'put', ['x', 2]).complete(0, 'ok').final();
    expect(summaryOf(checkNoLostAddition(overlapped.perform(0, ...get(1)).history()))).toBe('vacuous');
    const unknown = new Recording().perform(0, 'put', ['x', 1]).invoke(1, 'put', ['x', 2]).complete(1, 'info').final();
    expect(summaryOf(checkNoLostAddition(unknown.perform(0, ...get(2)).history()))).toBe('vacuous');
  });

  test('a put whose outcome was unknown before the last one began can not replace it', () => {
    const recording = new Recording()
      .invoke(0, 'put', ['x', 1])
      .complete(0, 'info')
      .perform(1, 'put', ['x', 2])
      .final();
    expect(summaryOf(checkNoLostAddition(recording.perform(1, ...get(1)).history()))).toBe('violated lost-write');
  });
});
