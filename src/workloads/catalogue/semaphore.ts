import { withAssumptions } from '../../checkers/core/assumptions.ts';
import { firstDisruption } from '../../checkers/core/cluster/phases.ts';
import { Findings } from '../../checkers/core/findings.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { assume } from '../../history/assumption.ts';
import { canonicalText } from '../../history/canonical.ts';
import { effectF } from '../../history/effects.ts';
import { show } from '../../history/history-error.ts';
import { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { phrase } from '../../history/text/values.ts';
import { InvalidTestError } from '../../support/errors.ts';
import { MICROS_PER_MILLI, NANOS_PER_MICRO } from '../../support/units.ts';
import type { Workload } from '../workload.ts';
import { checkWorkloadOptions } from './options.ts';

export interface SemaphoreOptions {
  /** The number of simultaneous holders. Default: 1, a lock or lease. */
  readonly permits?: number;
  /**
   * How long a holder may keep running after it loses its permit, not counting pauses. Default: 300, but a shorter
   * overlap before the first fault is `unknown`.
   */
  readonly toleranceMillis?: number;
}

/** The value of a `hold`. */
export interface Hold {
  readonly holder: string;
  readonly steps: number;
  readonly stepMillis: number;
}

const STEP_MILLIS = 100;
const DEFAULT_TOLERANCE_MILLIS = 300;
/** The maximum number of steps that a holder takes beyond the tolerance. */
const MAX_STEPS = 9;

/**
 * A semaphore, lock or lease, as seen by its holders. `hold` takes a {@link Hold}, and acquires a permit or fails with
 * `busy`. While it believes it holds the permit, it calls `recordEffect('held', holder)` and waits `stepMillis`, up to
 * `steps` times. It then releases the permit. See docs/reference/workloads.md.
 *
 * @throws RangeError if `permits` is not a positive integer, or the tolerance is negative
 *
 * @example
 * ```ts
 * import { defineTest, library, redis, workloads } from 'capcheck';
 *
 * // printers.js exports `hold`.
 * export default defineTest({
 *   nodes: { redis: redis(), app: library('./printers.js', { count: 3 }) },
 *   workload: workloads.semaphore({ permits: 2 }),
 * });
 * ```
 */
export function semaphore(options: SemaphoreOptions = {}): Workload<{ hold(request: Hold): unknown }> {
  checkWorkloadOptions('semaphore()', options, ['permits', 'toleranceMillis']);
  const { permits = 1, toleranceMillis = DEFAULT_TOLERANCE_MILLIS } = options;
  const toleratedSteps = Math.ceil(toleranceMillis / STEP_MILLIS);
  const hold = (holder: string, steps: number) =>
    ['hold', { holder, steps: toleratedSteps + steps, stepMillis: STEP_MILLIS }] as const;
  const bounded = boundedHolders(permits, toleranceMillis, toleratedSteps);
  return {
    name: 'semaphore',
    operations: {
      hold: { access: 'write', rejections: ['busy'], describe: ({ holder }: Hold) => phrase`hold by ${holder}` },
    },
    guarantees: [
      validated(options.toleranceMillis === undefined ? doubtingTolerance(bounded, permits) : bounded, {
        insteadOfKey: 'there is only one semaphore',
      }),
    ],
    generator: (random) => ({
      next: (id) => hold(`holder-${id}`, random.between(1, MAX_STEPS)),
      // The final hold takes no steps, because its retries would all share one holder id.
      final: (client) => [hold(`final-${client}`, -toleratedSteps)],
    }),
  };
}

/** The steps between which a holder had its permit, unless it exceeded the tolerance. */
interface Tenure {
  readonly first: Operation;
  readonly confirmed: Operation;
  readonly last: Operation;
}

/** @throws InvalidTestError for a step without its holder, since successive holders would then look like one */
function readSteps(history: History): readonly Operation[] {
  const holders = new Set<unknown>(history.invocations.map(({ invoke }) => (invoke.value as Hold | null)?.holder));
  const steps = history.observations(effectF('held'));
  const stray = steps.find(({ value }) => !holders.has(value));
  // An imported history may contain only steps.
  if (stray === undefined || holders.size === 0) return steps;
  throw new InvalidTestError(
    `${stray.process} recorded the "held" effect for the unknown holder ${show(stray.value)}; call recordEffect('held', holder) with the holder that hold() receives`,
  );
}

/** A fault can take a permit from its holder. Without one, only the user knows whether a lease may run out. */
function doubtingTolerance(guarantee: Guarantee, permits: number): Guarantee {
  const strict = boundedHolders(permits, 0, 0);
  return {
    ...guarantee,
    check(history) {
      const verdict = guarantee.check(history);
      if (verdict.verdict === 'violated') return verdict;
      const firstFault = firstDisruption(history);
      const undisturbed = history.operations.filter(({ index }) => index < firstFault);
      if (strict.check(new History(undisturbed, { approximateTime: true })).verdict !== 'violated') return verdict;
      const guess = assume.guessed(
        `holders may overlap for ${DEFAULT_TOLERANCE_MILLIS} ms even without a fault`,
        `To allow that, add --tolerance ${DEFAULT_TOLERANCE_MILLIS}ms (\`toleranceMillis\`). To see the overlap, add --tolerance 0`,
        'violated',
      );
      return withAssumptions(verdict, [guess]);
    },
  };
}

function boundedHolders(permits: number, toleranceMillis: number, toleratedSteps: number): Guarantee {
  /**
   * A step is confirmed if the holder kept going for the whole tolerance. Counting steps excludes pauses. Elapsed time
   * is checked as well, since a live run may receive several steps at once.
   */
  const tenureOf = (steps: readonly Operation[]): readonly Tenure[] => {
    const last = steps.at(-1)!;
    const latest = last.time - toleranceMillis * MICROS_PER_MILLI * NANOS_PER_MICRO;
    const confirmed = steps
      .slice(0, steps.length - Math.min(toleratedSteps, steps.length))
      .findLast(({ time }) => time <= latest);
    return confirmed === undefined ? [] : [{ first: steps[0]!, confirmed, last }];
  };
  const describe = ({ first, confirmed, last }: Tenure) =>
    sentence`${cite.value(first.value)} on ${cite.node(first.process)} from ${cite.time(first.time)} to ${cite.time(last.time)}${cite.entries(...new Set([first, confirmed, last]))}`;
  return {
    name: 'bounded-holders',
    property: { name: 'consistency', of: 'permits' },
    promise: `The number of concurrent holders never exceeds ${permits}, and a holder that loses its permit stops within ${toleranceMillis} ms of running time.`,
    evidence: 'white-box',
    parameters: { permits, toleranceMicros: toleranceMillis * MICROS_PER_MILLI },
    fields: ['final?'],
    isPrefixClosed: true,
    anomalies: { 'too-many-holders': 'More holders were working at the same time than there are permits.' },
    check(history) {
      const steps = readSteps(history);
      const tenures = [...Map.groupBy(steps, ({ process, value }) => canonicalText([process, value])).values()].flatMap(
        tenureOf,
      );
      const findings = new Findings();
      let active: readonly Tenure[] = [];
      for (const tenure of tenures) {
        const holders = [...active.filter(({ confirmed }) => confirmed.index > tenure.first.index), tenure];
        active = holders;
        if (holders.length > permits)
          findings.add(
            'too-many-holders',
            () =>
              sentence`At ${cite.time(tenure.first.time)}, ${holders.length} holders shared ${cite.count(permits, 'permit')}, and each kept working for at least ${cite.duration(toleranceMillis * MICROS_PER_MILLI)}: ${cite.list(holders.map(describe))}.`,
          );
      }
      const untested =
        steps.length === 0
          ? 'no process recorded the "held" effect'
          : 'too few holders kept their permit for longer than the tolerance';
      return findings.verdict({ holders: tenures.length }, tenures.length > permits ? undefined : untested);
    },
  };
}
