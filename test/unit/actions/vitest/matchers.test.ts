import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../src/api/vitest.ts';
import { checkLinearizability } from '../../../../src/checkers/linearizability/check-linearizability.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { systemNamed } from '../../../helpers/bundled.ts';
import { guaranteesNamed } from '../../../helpers/bundled-guarantees.ts';
import { Recording } from '../../../helpers/recording.ts';

function registerHistory(read: number): History {
  const lines: readonly (readonly [number, Operation['type'], string, unknown])[] = [
    [0, 'invoke', 'write', 1],
    [0, 'ok', 'write', 1],
    [1, 'invoke', 'read', null],
    [1, 'ok', 'read', read],
  ];
  return new History(
    lines.map(([process, type, f, value], index) => ({ index, time: index, process, type, f, value })),
  );
}

describe('matchers', () => {
  it('should distinguish linearizable histories from others', () => {
    expect(registerHistory(1)).toBeLinearizable('register', { initial: null });
    expect(registerHistory(2)).not.toBeLinearizable('register', { initial: null });
  });

  it('should report what was found', () => {
    expect(() => expect(registerHistory(2)).toBeLinearizable('register', { initial: null })).toThrow(/thin-air/);
  });

  it('should take operations without index and time, and keys', () => {
    const calls = [
      { f: 'write', value: ['x', 1] },
      { f: 'read', value: ['y', null] },
    ];
    const operationsOf = (...list) =>
      list.flatMap((call) => ['invoke', 'ok'].map((type) => ({ process: 'ann', type, ...call })));
    const operations = operationsOf(...calls);
    expect(operationsOf(...calls, { f: 'read', value: ['x', 1] })).toBeLinearizable('register', { independent: true });
    expect(() => expect(operations).toBeLinearizable('register')).toThrow('(operation 2)');
  });

  it('should reject a value that is not a history', () => {
    expect(() => expect('history.jsonl').toBeLinearizable('register')).toThrow('expected a History');
  });

  it.each([
    ['a history', registerHistory(2)],
    ['operations', registerHistory(2).operations],
    ['a promise', Promise.resolve(checkLinearizability(registerHistory(2), { spec: 'register' }))],
    ['the kind of a verdict', 'violated'],
    ['the result of a guarantee', { verdict: { verdict: 'violated' } }],
    ['nothing', undefined],
  ])('should not take %s for a verdict', (_, value) => {
    expect(() => expect(value).not.toHaveAnomaly('thin-air-read')).toThrow('expected a verdict');
  });

  it('should not let .not pass what was never tested', () => {
    const vacuous = checkLinearizability(new History([]), { spec: 'register' });
    expect(() => expect([]).not.toBeLinearizable('register')).toThrow('vacuous');
    expect(() => expect(vacuous).not.toHaveAnomaly('stale-read')).toThrow('vacuous');
    expect(() => expect(vacuous).not.toHaveAnomaly(undefined as never)).toThrow('the kind of an anomaly');
    expect(registerHistory(2).operations).not.toBeLinearizable('register');
  });

  it('should refuse a claim without guarantees that apply', () => {
    const guarantees = guaranteesNamed('minority-refuses').map((one) => ({ ...one, appliesTo: () => false }));
    expect(() => expect(registerHistory(1)).toSatisfyClaim({ guarantees: [] })).toThrow('at least one guarantee');
    expect(() => expect(registerHistory(1)).toSatisfyClaim({ guarantees })).toThrow('no guarantee applies');
  });

  it('should find an anomaly by its kind', () => {
    const verdict = checkLinearizability(registerHistory(2), { spec: 'register', initial: null });
    expect(verdict).toHaveAnomaly('thin-air-read');
    expect(verdict).not.toHaveAnomaly('stale-read');
  });

  it('should fail both ways for a guarantee that was never exercised', () => {
    const claim = { guarantees: guaranteesNamed('minority-refuses') };
    expect(() => expect(registerHistory(1)).toSatisfyClaim(claim)).toThrow('vacuous');
    expect(() => expect(registerHistory(1)).not.toSatisfyClaim(claim)).toThrow('vacuous');
  });

  it('should count a CAP choice that was never exercised as broken', () => {
    const claim = {
      guarantees: guaranteesNamed('linearizable-registers'),
      operations: { read: { access: 'read' }, write: { access: 'write' } },
    } as const;
    const calm = new Recording().invoke(0, 'write', ['x', 1]).invoke(1, 'read', ['x', null]);
    calm.complete(0, 'ok', ['x', 1]).complete(1, 'ok', ['x', 1]);
    expect(calm.history()).toSatisfyClaim(claim);
    expect(() => expect(calm.history()).toSatisfyClaim({ ...claim, cap: 'CP' })).toThrow('vacuous');
    calm.start('partition', 1, { grudge: { s1: ['s2', 's3'], s2: ['s1'], s3: ['s1'] } });
    calm.invoke(0, 'write', ['x', 2]).complete(0, 'fail');
    expect(calm.history()).toSatisfyClaim({ ...claim, cap: 'CP' });
  });
});

describe('the simulate fixture', () => {
  it.each([[[5, 1]], [[]], [[1]], [[1, 2, 3]], [[1, Number.NaN]], [undefined]])(
    'should refuse the seeds %j',
    (seeds) => {
      const options = { system: systemNamed('spanner'), seeds: seeds as never };
      expect(() => simulate('nothing', options, () => undefined)).toThrow('"seeds"');
    },
  );

  it('should refuse an unknown option', () => {
    const options = { system: systemNamed('spanner'), seeds: [1, 1], varaint: 'a' } as const;
    expect(() => simulate('nothing', options, () => undefined)).toThrow('varaint');
  });

  simulate(
    'runs a system a seed',
    { system: systemNamed('spanner'), seeds: [1, 2], preset: 'chaos-monkey', operations: 40 },
    (run) => {
      expect(run.history).toSatisfyClaim({ guarantees: guaranteesNamed('no-lost-commit', 'liveness') });
    },
  );
});
