import fc from 'fast-check';
import { expect, test } from 'vitest';
import { boundedRetries } from '../../../../src/models/netflix/checks/bounded-retries.ts';
import { checkBreakerContract } from '../../../../src/models/netflix/checks/breaker-contract.ts';
import type { History } from '../../../../src/history/history.ts';
import { CircuitBreaker } from '../../../../src/models/netflix/circuit-breaker.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { expectAgreement } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import { CORRECT } from '../../../../src/models/netflix/variants.ts';

const checkBoundedRetries = boundedRetries({ retryPercent: 50, retryReserve: 1 }).check;

const RULES = {
  windowMicros: 10,
  leastCalls: 3,
  failurePercent: 50,
  sleepMicros: 4,
  retryPercent: 50,
  retryReserve: 1,
} as const;

type What = 'admitted' | 'refused' | 'succeeded' | 'failed';
type Event = readonly [at: number, call: number, what: What, attempts?: number | undefined];

function historyOf(events: readonly Event[]): History {
  const recording = new Recording().observe('gateway', 'dependency', { dependency: 'profiles', ...RULES });
  for (const [at, call, what, attempts] of events)
    recording.observe('gateway', 'dependency-call', { dependency: 'profiles', call, what, at, attempts });
  return recording.history();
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
  const breaker = new CircuitBreaker(RULES, CORRECT);
  const open: number[] = [];
  let now = 0;
  return drawn.map(({ micros, isCall, position, isFailure, attempts, isWrong }, call): Event => {
    now += micros;
    const [ended] = isCall ? [] : open.splice(position % Math.max(1, open.length), 1);
    if (ended !== undefined) {
      breaker.end(ended, isFailure, now);
      return [now, ended, isFailure ? 'failed' : 'succeeded', attempts];
    }
    if (breaker.admits(call, now) === isWrong) return [now, call, 'refused'];
    open.push(call);
    return [now, call, 'admitted'];
  });
});

/** The events since the breaker last closed or started, the time it then opened, and its pending probe. */
function stateOf(past: readonly Event[]): {
  readonly openedAt: number | undefined;
  readonly probe: number | undefined;
} {
  let since = 0;
  for (let i = 0; i < past.length; i++) {
    const ended = past.slice(since, i + 1).filter(([, , what]) => what === 'succeeded' || what === 'failed');
    const now = past[i]?.[0] ?? 0;
    const recent = ended.filter(([at]) => now - at < RULES.windowMicros);
    const failed = recent.filter(([, , what]) => what === 'failed');
    const hasEnded = ended.includes(past[i] ?? [0, 0, 'refused']);
    if (!hasEnded || recent.length < RULES.leastCalls || failed.length < recent.length / 2) continue;
    let openedAt = now;
    let probe: number | undefined;
    let isClosed = false;
    for (i++; i < past.length && !isClosed; i++) {
      const [at, call, what] = past[i] ?? [0, 0, 'refused'];
      if (what === 'admitted' && probe === undefined && at >= openedAt + RULES.sleepMicros) probe = call;
      else if (call === probe && what === 'failed') [openedAt, probe] = [at, undefined];
      else if (call === probe && what === 'succeeded') isClosed = true;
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
    if (what !== 'admitted' && what !== 'refused') return false;
    const { openedAt, probe } = stateOf(all.slice(0, i));
    const mayPass = openedAt === undefined || (probe === undefined && at >= openedAt + RULES.sleepMicros);
    return mayPass !== (what === 'admitted');
  });
}

const eventsOf = (history: History): readonly Event[] =>
  history.observations('dependency-call').map(({ value }): Event => {
    const { at, call, what, attempts } = value as { at: number; call: number; what: What; attempts?: number };
    return [at, call, what, attempts];
  });

test('breaker-contract agrees with a reference that replays all events before each decision', () => {
  expectAgreement(events.map(historyOf), checkBreakerContract, (history) => isDecidedWrongly(eventsOf(history)), 1_000);
});

test('retries are bounded: by sums as by counting again at every end', () => {
  const isAmplified = (history: History): boolean => {
    const all = eventsOf(history);
    return all.some((_, i) => {
      const past = all.slice(0, i + 1);
      const calls = past.filter(([, , what]) => what === 'admitted').length;
      const again = past.filter(([, , , attempts]) => attempts === 2).length;
      return (all[i]?.[3] ?? 0) > 1 && again > 1 + calls / 2;
    });
  };
  expectAgreement(events.map(historyOf), checkBoundedRetries, isAmplified, 1_000);
});

const TRIP: readonly Event[] = [1, 2, 3].flatMap((call): Event[] => [
  [call, call, 'admitted'],
  [call, call, 'failed', 1],
]);

test.each([
  ['admitted-while-open', [[5, 4, 'admitted']], 'the breaker should have been open'],
  ['stuck-open', [[7, 4, 'refused']], 'the breaker should have admitted it as a probe'],
  [
    'second-probe',
    [
      [7, 4, 'admitted'],
      [8, 5, 'admitted'],
    ],
    'the probe was still pending',
  ],
  [
    'refused-while-closed',
    [
      [7, 4, 'admitted'],
      [8, 4, 'succeeded'],
      [8, 5, 'refused'],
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
  const early: Event = [0, 9, 'admitted'];
  const history = historyOf([early, ...TRIP, [7, 4, 'admitted'], [8, 9, 'succeeded'], [9, 5, 'refused']]);
  expect(summaryOf(checkBreakerContract(history))).toBe('holds');
});

test('a caller that starts again has a new breaker, and a statement that is none is refused', () => {
  const first = { dependency: 'profiles', ...RULES };
  const recording = new Recording().observe('gateway', 'dependency', first);
  for (const [at, call, what] of TRIP)
    recording.observe('gateway', 'dependency-call', { dependency: 'profiles', call, what, at });
  recording.observe('gateway', 'dependency', first);
  recording.observe('gateway', 'dependency-call', { dependency: 'profiles', call: 1, what: 'admitted', at: 4 });
  expect(summaryOf(checkBreakerContract(recording.history()))).toBe('holds');
  recording.observe('gateway', 'dependency-call', { dependency: 'profiles', call: 1, what: 'lost', at: 4 });
  expect(() => checkBreakerContract(recording.history())).toThrow(/expected \{ dependency, call, what, at \}/);
});
