import { expect, test } from 'vitest';
import { checkClaim } from '../../../../src/claims/check-claim.ts';
import { scoreRuns } from '../../../../src/claims/scorecard.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { formatScore } from '../../../../src/reporters/text/scorecard.ts';
import { completeTest } from '../../../../src/service/harness/define-test.ts';
import { healthCheck } from '../../../../src/service/harness/health-check.ts';
import { checkTrialRun, requireSuccesses } from '../../../../src/service/harness/untested-operations.ts';
import { counter } from '../../../../src/workloads/catalogue/objects.ts';

type Call = readonly [f: string, value: unknown, type: Operation['type'], error?: string];

function historyOf(calls: readonly Call[], ...first: readonly Pick<Operation, 'f' | 'value'>[]): History {
  const entries = [
    ...first.map((entry) => ({ ...entry, process: 'nemesis', type: 'info' as const })),
    ...calls.flatMap(([f, value, type, error], process) => [
      { process, type: 'invoke' as const, f, value },
      { process, type, f, value, ...(error !== undefined && { error }) },
    ]),
  ];
  return new History(entries.map((entry, index) => ({ ...entry, index, time: index })));
}

const recovery = healthCheck().guarantees[0]!;
const RECOVERED: Call = ['check', 5, 'ok'];

test.each<[string, readonly Call[]]>([
  ['holds', [['check', null, 'info'], ['check', 4, 'info'], RECOVERED]],
  ['violated', [RECOVERED, ['check', 5, 'info', 'timeout']]],
  ['vacuous', [['check', null, 'ok']]],
])('recovery is %s for %j', (verdict, calls) => {
  expect(recovery.check(historyOf(calls)).verdict).toBe(verdict);
});

test('a kind of operation that never succeeds makes a pass vacuous, but hides no violation', () => {
  const { check } = requireSuccesses(recovery);
  const reads = ['timeout', '404', '404'].map((error): Call => ['read', null, 'info', error]);
  expect(check(historyOf([...reads, RECOVERED]))).toMatchObject({
    verdict: 'vacuous',
    reason: 'read never succeeded; 2 of 3 attempts ended with: 404',
  });
  expect(check(historyOf([...reads, ['read', null, 'ok'], RECOVERED])).verdict).toBe('holds');
  expect(check(historyOf([...reads, ['check', 5, 'info']])).verdict).toBe('violated');
});

test('a service that answers nothing after the recovery time does not pass', () => {
  const { check } = requireSuccesses(counter().guarantees[0]!);
  const withFinalRead = (type: Operation['type']): History => {
    const { operations } = historyOf([
      ['add', 1, 'ok'],
      ['read', 1, 'ok'],
      ['read', 1, type, 'timeout'],
    ]);
    const final = { process: 'nemesis', type: 'info', f: 'final', value: null } as const;
    const entries = [...operations.slice(0, -2), final, ...operations.slice(-2)];
    return new History(entries.map((entry, index) => ({ ...entry, index, time: index })));
  };
  expect(check(withFinalRead('ok')).verdict).toBe('holds');
  expect(check(withFinalRead('info'))).toMatchObject({
    verdict: 'vacuous',
    reason: expect.stringMatching(/did not answer.*timeout/),
  });
});

test('the trial run names a client function whose result has the wrong shape, and leaves violations to the seeds', () => {
  const shop = completeTest({ nodes: {}, workload: counter(), client: () => ({}) }, 'shop.ts');
  const tryOut = (result: unknown) => () =>
    checkTrialRun(shop, { history: historyOf([['read', result, 'ok']]), trace: undefined });
  expect(tryOut({ count: 5 })).toThrow(
    /shop.ts: client function read returned an invalid result: .*expected an integer/,
  );
  expect(tryOut(5)).not.toThrow();
});

test('the scorecard shows each caveat once, and the reason for a vacuous result', () => {
  const history = historyOf(
    [['check', null, 'ok']],
    ...['Races were not tested.', 'Nothing connected.'].map((caveat) => ({ f: 'caveats', value: [caveat] })),
  );
  const claim = { guarantees: [recovery], tradeoffs: [], operations: healthCheck().operations };
  const claimResult = checkClaim(history, claim);
  const text = formatScore('shop', scoreRuns([1, 2].map((seed) => ({ seed, claimResult }))));
  expect(text.match(/note: .*/g)).toEqual([
    'note: no check ran after the recovery time',
    'note: Races were not tested.',
    'note: Nothing connected.',
  ]);
});
