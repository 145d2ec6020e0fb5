import {
  cite,
  Findings,
  type Guarantee,
  type History,
  type Sentence,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/checkers';
import { type CallEvent, type DependencyRules, readDependencyCalls } from './dependency-calls.ts';

export const BREAKER_CONTRACT: Guarantee = {
  name: 'breaker-contract',
  promise:
    'A circuit breaker opens when too many recent calls have failed, rejects calls for a while, and closes when one probe succeeds.',
  evidence: 'white-box',
  anomalies: {
    'admitted-while-open': 'A circuit breaker admitted a call while it should have been open.',
    'second-probe': 'A half-open circuit breaker admitted another call during its probe.',
    'refused-while-closed': 'A circuit breaker rejected a call although too few calls had failed to open it.',
    'stuck-open': 'A circuit breaker rejected a call that should have been its probe.',
  },
  check: checkBreakerContract,
};

/** The expected state of a circuit breaker, according to its caller's reports. */
class ExpectedBreaker {
  readonly #rules: DependencyRules;
  /** Results since the breaker closed. The rolling window begins at `#first`. */
  #ended: CallEvent[] = [];
  #first = 0;
  #failures = 0;
  #openedAt: number | undefined;
  #probe: number | undefined;
  trips = 0;
  probes = 0;

  constructor(rules: DependencyRules) {
    this.#rules = rules;
  }

  /** Applies an event. Returns the kind of its anomaly, or undefined if the event is correct. */
  next(event: CallEvent): string | undefined {
    if (event.what === 'admitted') return this.#admit(event);
    if (event.what === 'refused') return this.#refuse(event);
    this.#end(event);
    return undefined;
  }

  #admit({ call, at }: CallEvent): string | undefined {
    if (this.#openedAt === undefined) return undefined;
    if (this.#probe !== undefined) return 'second-probe';
    if (!this.#isProbeDue(this.#openedAt, at)) return 'admitted-while-open';
    this.#probe = call;
    this.probes++;
    return undefined;
  }

  #refuse({ at }: CallEvent): string | undefined {
    if (this.#openedAt === undefined) return 'refused-while-closed';
    return this.#probe === undefined && this.#isProbeDue(this.#openedAt, at) ? 'stuck-open' : undefined;
  }

  #isProbeDue(openedAt: number, at: number): boolean {
    return at - openedAt >= this.#rules.sleepMicros;
  }

  /** Only the result of the probe changes the state of an open breaker. */
  #end(event: CallEvent): void {
    if (this.#openedAt === undefined) return this.#count(event);
    if (event.call !== this.#probe) return;
    this.#probe = undefined;
    this.#openedAt = event.what === 'failed' ? event.at : undefined;
  }

  #count(event: CallEvent): void {
    const { windowMicros, leastCalls, failurePercent } = this.#rules;
    this.#ended.push(event);
    if (event.what === 'failed') this.#failures++;
    for (let oldest = this.#ended[this.#first]; oldest !== undefined; oldest = this.#ended[this.#first]) {
      if (event.at - oldest.at < windowMicros) break;
      if (oldest.what === 'failed') this.#failures--;
      this.#first++;
    }
    const calls = this.#ended.length - this.#first;
    if (calls < leastCalls || this.#failures * 100 < calls * failurePercent) return;
    this.#openedAt = event.at;
    this.trips++;
    this.#ended = [];
    this.#first = 0;
    this.#failures = 0;
  }
}

/**
 * Replays the calls of each caller, as it reports them in `dependency-call`, on the state machine of a circuit breaker with
 * the thresholds in `dependency`. Times are those of the caller's clock, because the breaker uses it, too. O(calls).
 */
export function checkBreakerContract(history: History): Verdict {
  const exercised = { calls: 0, trips: 0, probes: 0, refused: 0 };
  const findings = new Findings();
  for (const { caller, dependency, rules, events } of history.view(readDependencyCalls)) {
    const breaker = new ExpectedBreaker(rules);
    for (const event of events) {
      const { call, what, line } = event;
      if (what === 'refused') exercised.refused++;
      if (what === 'admitted') exercised.calls++;
      const kind = breaker.next(event);
      if (kind === undefined) continue;
      findings.add(
        kind,
        () =>
          sentence`Call ${call} from ${cite.node(caller)} to ${dependency} was ${what}${cite.entries(line)}, although ${REASONS[kind]!}.`,
      );
    }
    exercised.trips += breaker.trips;
    exercised.probes += breaker.probes;
  }
  return verdictOf(
    findings.all(),
    exercised,
    exercised.trips === 0 ? 'too few calls failed to open a breaker' : undefined,
  );
}

const REASONS: Readonly<Record<string, Sentence>> = {
  'admitted-while-open': sentence`the breaker should have been open`,
  'second-probe': sentence`the probe was still pending`,
  'refused-while-closed': sentence`too few calls had failed to open the breaker`,
  'stuck-open': sentence`the breaker should have admitted it as a probe`,
};
