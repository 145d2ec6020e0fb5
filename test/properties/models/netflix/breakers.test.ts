import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { boundedRetries } from '../../../../src/models/netflix/checks/bounded-retries.ts';
import { breakerContract } from '../../../../src/models/netflix/checks/breaker-contract.ts';
import type { History } from '../../../../src/history/history.ts';
import { CircuitBreaker } from '../../../../src/models/netflix/servers/circuit-breaker.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';

const checkBoundedRetries = boundedRetries({ retryPercent: 50, retryReserve: 1 }).check;

const RULES = {
  windowMicros: 10,
  minCalls: 3,
  failurePercent: 50,
  sleepMicros: 4,
  callsAtOnce: 99,
  maxAttempts: 2,
} as const;
const checkBreakerContract = breakerContract(RULES).check;

type What = 'sent' | 'rejected' | 'answered' | 'unanswered';
type Event = readonly [at: number, call: number, what: What, attempts?: number | undefined];

const recorded = new WeakMap<History, readonly Event[]>();

function record(events: readonly Event[], recording = new Recording().planned(RULES), restarts = 0): Recording {
  for (const [at, call, what, attempts = 1] of events)
    for (const entry of [...Array<string>(attempts - 1).fill('sent'), what])
      recording.observe('gateway', 'dependency-call', { dependency: 'profiles', restarts, call, what: entry, at });
  return recording;
}

function historyOf(events: readonly Event[]): History {
  const history = record(events).history();
  recorded.set(history, events);
  return history;
}

/**
 * In each turn, a call begins or a pending one ends. The breaker decides, and its decision is occasionally overridden.
 */
const turns = fc.array(
  fc.record({
    micros: fc.nat({ max: 3 }),
    isCall: fc.boolean(),
    position: fc.nat({ max: 3 }),
    isFailure: fc.constantFrom(true, true, false),
    attempts: fc.constantFrom(1, 2),
    isWrong: fc.nat({ max: 60 }).map((draw) => draw === 0),
  }),
  { minLength: 20, maxLength: 50 },
);

const events = turns.map((drawn): readonly Event[] => {
  const breaker = new CircuitBreaker(RULES);
  const open: number[] = [];
  let now = 0;
  return drawn.map(({ micros, isCall, position, isFailure, attempts, isWrong }, call): Event => {
    now += micros;
    const [ended] = isCall ? [] : open.splice(position % Math.max(1, open.length), 1);
    if (ended !== undefined) {
      breaker.end(ended, isFailure, now);
      return [now, ended, isFailure ? 'unanswered' : 'answered', attempts];
    }
    if (breaker.admits(call, now) === isWrong) return [now, call, 'rejected'];
    open.push(call);
    return [now, call, 'sent'];
  });
});

/** The events since the breaker last closed or started, the time it then opened, and its pending probe. */
function stateOf(past: readonly Event[]): {
  readonly openedAt: number | undefined;
  readonly probe: number | undefined;
} {
  let since = 0;
  for (let i = 0; i < past.length; i++) {
    const ended = past.slice(since, i + 1).filter(([, , what]) => what === 'answered' || what === 'unanswered');
    const now = past[i]?.[0] ?? 0;
    const recent = ended.filter(([at]) => now - at < RULES.windowMicros);
    const failed = recent.filter(([, , what]) => what === 'unanswered');
    const hasEnded = ended.includes(past[i] ?? [0, 0, 'rejected']);
    if (!hasEnded || recent.length < RULES.minCalls || failed.length < recent.length / 2) continue;
    let openedAt = now;
    let probe: number | undefined;
    let isClosed = false;
    for (i++; i < past.length && !isClosed; i++) {
      const [at, call, what] = past[i] ?? [0, 0, 'rejected'];
      if (what === 'sent' && probe === undefined && at >= openedAt + RULES.sleepMicros) probe = call;
      else if (call === probe && what === 'unanswered') [openedAt, probe] = [at, undefined];
      else if (call === probe && what === 'answered') isClosed = true;
    }
    if (!isClosed) return { openedAt, probe };
    since = i;
    i--;
  }
  return { openedAt: undefined, probe: undefined };
}

/** Some call was decided otherwise than the events before it demand. */
function isDecidedWrongly(all: readonly Event[]): boolean {
  return all.some(([at, , what], i) => {
    if (what !== 'sent' && what !== 'rejected') return false;
    const { openedAt, probe } = stateOf(all.slice(0, i));
    const mayPass = openedAt === undefined || (probe === undefined && at >= openedAt + RULES.sleepMicros);
    return mayPass !== (what === 'sent');
  });
}

const eventsOf = (history: History): readonly Event[] => recorded.get(history) ?? [];

test('breaker-contract agrees with a reference that replays all events before each decision', async () => {
  await expectAgreement(
    events.map(historyOf),
    checkBreakerContract,
    (history) => isDecidedWrongly(eventsOf(history)),
    1_000,
  );
});

test('bounded-retries agrees with a count in every period', async () => {
  const isAmplified = (history: History): boolean => {
    const all = eventsOf(history);
    const isExceeded = (period: readonly Event[]): boolean =>
      period.filter(([, , , attempts]) => attempts === 2).length >
      1 + period.filter(([, , what]) => what === 'sent').length / 2;
    return all.some((_, from) => all.some((__, to) => isExceeded(all.slice(from, to + 1))));
  };
  await expectAgreement(events.map(historyOf), checkBoundedRetries, isAmplified, 1_000);
});

test('the plan limits the attempts of a call', () => {
  const verdict = boundedRetries({ retryPercent: 0, retryReserve: 9 }).check(historyOf([[0, 1, 'sent', 3]]));
  expect(summaryOf(verdict)).toBe('violated too-many-attempts');
});

test.each([
  ['rejected', 'vacuous'],
  ['sent', 'violated bulkhead-exceeded'],
] as const)('a call is %s while the bulkhead is full: %s', (what, summary) => {
  const recording = record(
    [
      [0, 1, 'sent'],
      [0, 2, what],
    ],
    new Recording().planned({ ...RULES, callsAtOnce: 1 }),
  );
  expect(summaryOf(checkBreakerContract(recording.history()))).toBe(summary);
});

const TRIP: readonly Event[] = [1, 2, 3].flatMap((call): Event[] => [
  [call, call, 'sent'],
  [call, call, 'unanswered', 1],
]);

test.each([
  ['admitted-while-open', [[5, 4, 'sent']], 'the breaker should have been open'],
  ['stuck-open', [[7, 4, 'rejected']], 'the breaker should have admitted it as a probe'],
  [
    'second-probe',
    [
      [7, 4, 'sent'],
      [8, 5, 'sent'],
    ],
    'the probe was still pending',
  ],
  [
    'refused-while-closed',
    [
      [7, 4, 'sent'],
      [8, 4, 'answered'],
      [8, 5, 'rejected'],
    ],
    'too few calls had failed to open the breaker',
  ],
] as const)('%s', (kind, after: readonly Event[], reason) => {
  const verdict = checkBreakerContract(historyOf([...TRIP, ...after]));
  expect(summaryOf(verdict)).toBe(`violated ${kind}`);
  expect(messageOf(verdict)).toContain(`to profiles was ${after.at(-1)?.[2]}`);
  expect(messageOf(verdict)).toContain(reason);
});

test('a late answer to a call from before says nothing of a probe', () => {
  const early: Event = [0, 9, 'sent'];
  const history = historyOf([early, ...TRIP, [7, 4, 'sent'], [8, 9, 'answered'], [9, 5, 'rejected']]);
  expect(summaryOf(checkBreakerContract(history))).toBe('holds');
});

test('a restarted caller has a new breaker, and a malformed entry is an error', () => {
  const recording = record([[4, 1, 'sent']], record(TRIP), 1);
  expect(summaryOf(checkBreakerContract(recording.history()))).toBe('holds');
  record([[4, 1, 'lost' as What]], recording, 1);
  expect(() => checkBreakerContract(recording.history())).toThrow('field "what"');
});
