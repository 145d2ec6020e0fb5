import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { goodputRecovery } from '../../../../src/checkers/recovery/goodput-recovery.ts';
import type { History } from '../../../../src/history/history.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';

const OBJECTIVE = { withinMicros: 50_000, recoveryMicros: 20_000, percent: 75 };
const checkGoodputRecovery = goodputRecovery(OBJECTIVE).check;

/** A request after the heal, and how it was served. */
interface Served {
  readonly type: 'ok' | 'fail' | 'info';
  readonly isDegraded: boolean;
  readonly millis: number;
}

const WELL: Served = { type: 'ok', isDegraded: false, millis: 5 };

/** A crash, its end, so many milliseconds, then one request after the other, then one of the final phase that fails. */
function historyOf(
  served: readonly Served[],
  pauseMillis = 30,
  heal = (it: Recording): Recording => it.heal(),
): History {
  const recording = new Recording().start('crash', 1, { targets: ['s1'] });
  heal(recording.stop('crash', 1)).wait(pauseMillis);
  served.forEach(({ type, isDegraded, millis }, process) =>
    recording.invoke(process, 'get', ['x', null]).wait(millis).complete(process, type, ['x', []], { isDegraded }),
  );
  return recording.final().invoke(99, 'get', ['x', null]).complete(99, 'fail').history();
}

const times = (count: number, served: Served): readonly Served[] => Array.from({ length: count }, () => served);

test('nearly all requests are served well again', () => {
  const verdict = checkGoodputRecovery(historyOf([...times(9, WELL), ...times(3, { ...WELL, type: 'fail' })]));
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ requests: 12, servedWell: 9 });
});

test.each([
  ['failed', { ...WELL, type: 'fail' }],
  ['were late', { ...WELL, millis: 60 }],
  ['were degraded', { ...WELL, isDegraded: true }],
] as const)('too many %s, although all faults had ended', (_, badly) => {
  const verdict = checkGoodputRecovery(historyOf([...times(8, WELL), ...times(3, badly)]));
  expect(summaryOf(verdict)).toBe('violated metastable-failure');
  expect(messageOf(verdict)).toMatch(/^More than 20 ms after the last fault, 8 of 11 requests met the objective/);
});

test('a backlog that drains is a slow recovery', () => {
  const recording = new Recording().start('crash', 1, { targets: ['s1'] });
  recording.stop('crash', 1).heal().wait(30);
  for (const millis of [150, 120, 90, 80, 70, 60])
    recording.invoke(0, 'get', ['x', null]).wait(millis).complete(0, 'ok');
  expect(summaryOf(checkGoodputRecovery(recording.history()))).toBe('violated slow-recovery');
});

test('a request that waits for four response times counts four times', () => {
  const verdictAfter = (millis: number): string =>
    checkGoodputRecovery(historyOf([...times(9, WELL), { ...WELL, millis }])).verdict;
  expect([verdictAfter(150), verdictAfter(200)]).toEqual(['holds', 'violated']);
});

test('what happens before the recovery time is over does not count', () => {
  const early = times(6, { ...WELL, type: 'fail', millis: 1 });
  expect(summaryOf(checkGoodputRecovery(historyOf([...early, ...times(10, WELL)], 0)))).toBe('holds');
});

test('clients that have waited since before the recovery are not served', () => {
  const recording = new Recording().start('crash', 1, { targets: ['s1'] });
  for (let process = 0; process < 6; process++) recording.invoke(process, 'get', ['x', null]);
  const verdict = checkGoodputRecovery(recording.stop('crash', 1).heal().wait(200).final().history());
  expect(summaryOf(verdict)).toBe('violated metastable-failure');
});

test('the recovery time begins with the end of the last fault, not with the heal', () => {
  const failing = times(9, { ...WELL, type: 'fail' });
  const longOver = historyOf(failing, 0, (it) => it.wait(30).heal());
  expect(summaryOf(checkGoodputRecovery(longOver))).toBe('violated metastable-failure');
});

test('is vacuous without a fault, an end of all faults, or enough requests', () => {
  const failing = times(9, { ...WELL, type: 'fail' });
  expect(summaryOf(checkGoodputRecovery(historyOf(failing)))).toMatch(/^violated/);
  expect(summaryOf(checkGoodputRecovery(historyOf(failing.slice(4))))).toBe('vacuous');
  expect(summaryOf(checkGoodputRecovery(historyOf(failing, 30, (it) => it.heal(['s2']))))).toBe('vacuous');
  expect(summaryOf(checkGoodputRecovery(new Recording().heal().history()))).toBe('vacuous');
});

test('counts agree with the definition', async () => {
  const served = fc.record({
    type: fc.constantFrom('ok' as const, 'ok' as const, 'ok' as const, 'ok' as const, 'info' as const),
    isDegraded: fc.constantFrom(false, false, false, false, true),
    millis: fc.constantFrom(1, 2, 3, 70),
  });
  const histories = fc
    .tuple(fc.array(served, { minLength: 8, maxLength: 20 }), fc.nat({ max: 25 }))
    .map(([all, pause]) => historyOf(all, pause));
  await expectAgreement(histories, checkGoodputRecovery, staysDown, 500);
});

/** Of the requests between recovery and the final phase, more than a quarter had no good answer: each is looked up on its own. */
function staysDown({ operations }: History): boolean {
  const at = (f: string): number => operations.find((operation) => operation.f === f)?.time ?? 0;
  const recovered = at('stop-crash') + 20_000_000;
  const hasWaited = (process: unknown): boolean =>
    operations.some((end) => end.process === process && end.type !== 'invoke' && end.time > recovered + 50_000_000);
  const asked = operations.filter(
    ({ type, time, process }) => type === 'invoke' && time < at('final') && (time >= recovered || hasWaited(process)),
  );
  const well = asked.filter(({ process, time }) =>
    operations.some(
      (end) =>
        end.process === process && end.type === 'ok' && end['isDegraded'] === false && end.time - time <= 50_000_000,
    ),
  );
  return asked.length >= 6 && well.length < 0.75 * asked.length;
}

test('where links had priorities, the recovery time begins with the heal', () => {
  const served = [...times(6, { ...WELL, type: 'fail', millis: 1 }), ...times(10, WELL)];
  const verdictAfter = (value: unknown): string =>
    checkGoodputRecovery(historyOf(served, 0, (it) => it.wait(30).nemesis('heal', value))).verdict;
  expect([verdictAfter(null), verdictAfter({ hadPriorities: true })]).toEqual(['violated', 'holds']);
});

test('one request that waits for six response times is enough for a verdict', () => {
  const verdictAfter = (millis: number): string => checkGoodputRecovery(historyOf([{ ...WELL, millis }])).verdict;
  expect([verdictAfter(250), verdictAfter(300)]).toEqual(['vacuous', 'violated']);
});
