import { expect, test } from 'vitest';
import { checkClaim } from '../../../../src/checkers/core/claims/check-claim.ts';
import { scoreRuns } from '../../../../src/checkers/core/claims/scorecard.ts';
import { verdictOf } from '../../../../src/checkers/core/verdict.ts';
import { RECOVERY } from '../../../../src/checkers/recovery/recovery.ts';
import type { Plan } from '../../../../src/definition/plan.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { formatScore } from '../../../../src/report/reporters/text/scorecard.ts';
import { noUnexpectedExit } from '../../../../src/services/definition/servers/no-unexpected-exit.ts';
import { withAllGuarantees } from '../../../../src/services/definition/tests/describe-test.ts';
import { checkPreflight, Preflight } from '../../../../src/services/simulated/preflight.ts';
import { healthCheck } from '../../../../src/workloads/catalogue/health-check.ts';
import { counter, lock } from '../../../../src/workloads/catalogue/objects.ts';
import type { Workload } from '../../../../src/workloads/workload.ts';
import { serviceTest } from '../../../helpers/service-test.ts';

type Call = readonly [f: string, value: unknown, type: Operation['type'], error?: string];

function historyOf(calls: readonly Call[], ...first: readonly Pick<Operation, 'f' | 'value'>[]): History {
  const entries = [
    ...first.map((entry) => ({ process: 'nemesis', ...entry, type: 'info' as const })),
    ...calls.flatMap(([f, value, type, error], process) => [
      { process, type: 'invoke' as const, f, value },
      { process, type, f, value, ...(error !== undefined && { error }) },
    ]),
  ];
  return new History(entries.map((entry, index) => ({ ...entry, index, time: index })));
}

const FINAL = { f: 'final', value: null };
const TWO_CLIENTS = {
  f: 'topology',
  value: { servers: [], clients: ['c1', 'c2'].map((name) => ({ name, home: 'api' })) },
};

function verdictsOf(workload: Workload, calls: readonly Call[], ...first: Parameters<typeof historyOf>[1][]) {
  const { guarantees } = withAllGuarantees(serviceTest({ nodes: {}, workload, client: () => ({}) }));
  const claim = { guarantees, tradeoffs: [], operations: workload.operations };
  return checkClaim(historyOf(calls, ...first), claim).guarantees.map(({ verdict }) => verdict);
}

const times = (count: number, ...calls: readonly Call[]): Call[] => Array.from({ length: count }, () => calls).flat();
const OK: Call = ['check', null, 'ok'];
const TIMEOUT: Call = ['check', null, 'info', 'timeout'];

test.each<[string, string, readonly Call[]]>([
  ['holds', 'the last attempt succeeds', [...times(11, TIMEOUT), OK, ...times(11, TIMEOUT), OK]],
  ['violated', 'all attempts fail, although another operation succeeds', [...times(12, TIMEOUT), OK]],
  ['violated', 'all attempts are refused', times(12, ['check', null, 'fail', 'unavailable'])],
  ['unknown', 'attempts remain', [OK, TIMEOUT]],
  ['vacuous', 'no final operation ran', []],
])('recovery is %s if %s', (verdict, _, calls) => {
  expect(verdictsOf(healthCheck(), calls, FINAL)).toMatchObject([{ verdict }]);
});

test("one client's answers do not hide the failures of another", () => {
  expect(verdictsOf(healthCheck(), times(12, OK, TIMEOUT), TWO_CLIENTS, FINAL)).toMatchObject([
    { anomalies: [{ message: expect.stringMatching(/^The service did not recover: .* c2's check .* "timeout"/) }] },
  ]);
});

test('recovery is checked with every workload, and accepts rejections in any words', () => {
  const acquire: Call = ['acquire', 'a', 'ok'];
  const recoveryAfter = (type: Operation['type']) =>
    verdictsOf(lock(), [acquire, ...times(12, ['acquire', 'b', type, 'busy'])], FINAL)[1]!.verdict;
  expect(recoveryAfter('info')).toBe('violated');
  expect(recoveryAfter('fail')).toBe('vacuous');
});

test('recovery alone does not make a run pass', () => {
  const untested = { ...RECOVERY, name: 'other', check: () => verdictOf([], {}, 'nothing happened') };
  const verdicts = verdictsOf({ ...healthCheck(), guarantees: [untested] }, [OK], FINAL);
  expect(verdicts).toMatchObject([{ verdict: 'vacuous' }, { verdict: 'vacuous' }]);
});

test('a test without any guarantee does not pass', () => {
  expect(verdictsOf({ ...healthCheck(), guarantees: [] }, [OK], FINAL)).toMatchObject([
    { verdict: 'vacuous', reason: expect.stringContaining('no "guarantees"') },
  ]);
});

test('a kind of operation that never succeeds makes a pass vacuous, but hides no violation', () => {
  const workload = { ...healthCheck(), operations: { ...healthCheck().operations, ...counter().operations } };
  const reads = ['timeout', '404', '404'].map((error): Call => ['read', null, 'info', error]);
  const verdictAfter = (...calls: readonly Call[]) => verdictsOf(workload, [...reads, ...calls], FINAL)[0]!;
  expect(verdictAfter(OK)).toMatchObject({
    verdict: 'vacuous',
    reason: 'read never succeeded; 2 of 3 attempts ended with: 404',
  });
  expect(verdictAfter(['read', null, 'ok'], OK).verdict).toBe('holds');
  expect(verdictAfter(...times(12, TIMEOUT)).verdict).toBe('violated');
});

test('the preflight run names a client function whose result has the wrong shape, and leaves violations to the seeds', () => {
  const shop = serviceTest({ nodes: {}, workload: counter(), client: () => ({}) }, 'shop.ts');
  const tryOut = (result: unknown) => () =>
    checkPreflight(shop, () => ({ history: historyOf([['read', result, 'ok']]), trace: undefined }));
  expect(tryOut({ count: 5 })).toThrow(
    /shop.ts: client function read returned an invalid result: .*read returns an integer/,
  );
  expect(tryOut(5)).not.toThrow();
});

test('the preflight run rejects a test whose operations mostly fail, but not one whose operations are mostly refused', () => {
  const shop = serviceTest({ nodes: {}, workload: healthCheck(), client: () => ({}) }, 'shop.ts');
  const tryOut = (calls: readonly Call[]) => () =>
    checkPreflight(shop, () => ({ history: historyOf(calls), trace: undefined }));
  expect(tryOut([OK, OK, ...times(3, TIMEOUT)])).toThrow(/3 of 5 operations failed.*\n +check: 3 of 3 .* timeout/);
  expect(tryOut([OK, OK, ...times(2, TIMEOUT)])).not.toThrow();
  expect(tryOut([OK, ...times(9, ['check', null, 'fail', 'sold out'])])).not.toThrow();
});

test('the first seed stands for the preflight run only if it works, and is not run twice', () => {
  const shop = serviceTest({ nodes: {}, workload: healthCheck(), client: () => ({}) }, 'shop.ts');
  const planOf = (seed: number, ...kinds: string[]) =>
    ({ seed, topology: { clients: [] }, operations: kinds.map((f) => ({ f, phase: 'final' })) }) as unknown as Plan;
  const seedsRun = (calls: readonly Call[], faultless: Plan): number[] => {
    const seeds: number[] = [];
    const preflight = new Preflight(shop, ({ seed }) => {
      seeds.push(seed);
      return { history: historyOf(seed === 0 ? [OK] : calls), trace: undefined };
    });
    preflight.check(faultless, planOf(1));
    for (const plan of [planOf(1), planOf(2)]) if (preflight.takeOutput(plan, {}) === undefined) seeds.push(plan.seed);
    return seeds;
  };
  expect(seedsRun([OK], planOf(0, 'check'))).toEqual([1, 2]);
  expect(seedsRun([OK, TIMEOUT, TIMEOUT], planOf(0, 'check'))).toEqual([1, 0, 2]);
  expect(seedsRun([OK], planOf(0, 'check', 'other'))).toEqual([1, 0, 2]);
});

test('an error of the first seed is kept, and no preflight run follows it after the deadline', () => {
  const shop = serviceTest({ nodes: {}, workload: healthCheck(), client: () => ({}) }, 'shop.ts');
  let runs = 0;
  const preflight = new Preflight(shop, () => {
    throw new Error(`error of run ${++runs}`);
  });
  preflight.check({ seed: 0 } as Plan, { seed: 1 } as Plan, 0);
  expect(() => preflight.takeOutput({ seed: 1 } as Plan, {})).toThrow('error of run 1');
});

test('the scorecard shows each caveat once, and the reason for a vacuous result', () => {
  const history = historyOf(
    [['check', null, 'ok']],
    ...['Races were not tested.', 'Nothing connected.'].map((caveat) => ({ f: 'caveats', value: [caveat] })),
  );
  const claim = { guarantees: [RECOVERY], tradeoffs: [], operations: healthCheck().operations };
  const claimResult = checkClaim(history, claim);
  const text = formatScore('shop', scoreRuns([1, 2].map((seed) => ({ seed, claimResult }))));
  expect(text.match(/note: .*/g)).toEqual([
    'note: recovery: no final operation ran',
    'note: Races were not tested.',
    'note: Nothing connected.',
  ]);
});

test('the scorecard names an expected exit, and a seed that shows it', () => {
  const exits = noUnexpectedExit({ nodes: { api: { count: 2, expectedExits: true } } });
  const claim = { guarantees: [RECOVERY, exits], tradeoffs: [], operations: healthCheck().operations };
  const exit = { process: 'api1', f: 'exit', value: { code: 1 } };
  const runs = [[], [exit, exit], [exit]].map((entries, i) => ({
    seed: i + 1,
    claimResult: checkClaim(historyOf([OK], ...entries, FINAL), claim),
  }));
  expect(formatScore('shop', scoreRuns(runs)).match(/note: .*/g)).toEqual([
    'note: api1 exited as expected, with code 1. (2 of 3 runs, first with seed 2)',
  ]);
});
