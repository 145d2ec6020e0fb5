// Guesses that replace all faults by one. A random run often needs further faults only to bring about a coincidence,
// such as that the server which crashes is the leader, and removing them one by one can't discover that.
import type { Plan } from '../../definition/plan.ts';
import { presetNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { asOccurred } from '../../nemesis/fault-model.ts';
import { type Fault, messageOf } from '../../nemesis/faults/catalogue.ts';
import { attempt } from '../../support/attempt.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import { afterDelay } from '../../workloads/planned-operation.ts';
import { invocationMicros, isAmong, kindOfOperation } from './operations.ts';
import { type Best, type Pass, tryUntilFailing } from './pass.ts';

const MAX_NEAR_FAULTS = 3;
const MAX_TARGETS = 3;
/** The faults that leave every disk intact, and so may hit any server. */
const RETARGETED_KINDS: ReadonlySet<string> = new Set(['crash', 'power-loss', 'restart-loop', 'pause']);
/** Without the other faults, an operation reaches the moment at which it was hit sooner or later, by such factors. */
const SHIFTS = [0.9, 0.8, 0.65, 1.2];
/** Enough for an operation to reach the disk of each replica. */
const TURN_MICROS = 100_000;
/** It begins when the change has been acknowledged, but before the next operation could sync it. */
const OUTAGE = { atMicros: TURN_MICROS / 2, durationMicros: TURN_MICROS };
const LOSS_DRAWS = 8;

/** Keeps only one of the faults near the witness: as it was, on other servers, or at slightly other times. */
export function guessLoneFault(system: System): Pass {
  const guessesOf = (best: Best): readonly Plan[] => {
    const { plan, citedSpans, observedFaults } = best;
    if (plan.faults.length < 2 || citedSpans.length === 0) return [];
    const distanceOf = ({ atMicros }: Fault): number =>
      Math.min(...citedSpans.map(([start, end]) => Math.max(0, start - atMicros, atMicros - end)));
    const timed = plan.faults.filter((fault) => messageOf(fault) === undefined);
    const near = asOccurred(timed, observedFaults)
      .toSorted((a, b) => distanceOf(a) - distanceOf(b))
      .slice(0, MAX_NEAR_FAULTS);
    const [nearest] = near;
    if (nearest === undefined) return [];
    const retargeted = [nearest, ...withOtherTargets(system, plan, nearest)];
    const [start] = citedSpans.findLast(([from, to]) => from <= nearest.atMicros && nearest.atMicros <= to) ?? [];
    const times =
      start === undefined ? [] : SHIFTS.map((factor) => start + Math.round(factor * (nearest.atMicros - start)));
    const shifted = retargeted.flatMap((fault) => times.map((atMicros) => ({ ...fault, atMicros })));
    return [...retargeted, ...near, ...shifted].map((fault) => withOnly(best, fault));
  };
  return { name: 'all faults but one', begin: tryUntilFailing(guessesOf) };
}

/**
 * For a failure that has lost a change to a file: cuts the power just after the first change of the same kind, which
 * takes the fewest operations to reach. Another replica would restore the data, so all of them lose power, and the
 * operations run one at a time, which keeps their disks in step.
 */
export function guessFirstLoss(system: System): Pass {
  const guessesOf = (best: Best): readonly Plan[] => {
    const { plan, lostChanges, observedFaults, winners, witness } = best;
    // A change that was about to be synced is lost in correct programs too.
    const [oldest] = lostChanges.toSorted((a, b) => (b.ageMicros ?? 0) - (a.ageMicros ?? 0));
    const loss = observedFaults.find(
      ({ kind, atMicros }) => kind === 'power-loss' && atMicros * NANOS_PER_MICRO === oldest?.nanos,
    );
    if (loss === undefined || oldest?.event === undefined) return [];
    const { host, event: kind } = oldest;
    const cited = new Set(plan.operations.filter(isAmong(best, witness)).map(kindOfOperation));
    const inTurn = plan.operations
      .filter((operation) => operation.phase === 'chaos' && cited.has(kindOfOperation(operation)))
      .map((operation, i) => ({ ...afterDelay(operation, 0), earliestMicros: (i + 1) * TURN_MICROS }));
    const operations = [...inTurn, ...plan.operations.filter(({ phase }) => phase === 'final')];
    const when = { event: 'write', node: host, kind, round: Math.min(1, winners.length), number: 1 } as const;
    // The id decides which unsynced changes survive.
    return Array.from({ length: LOSS_DRAWS }, (_, id) => {
      const fault = {
        kind: 'power-loss',
        id,
        targets: loss.resolved['targets'] as readonly string[],
        when,
        ...OUTAGE,
      } as const;
      const wider = withOtherTargets(system, plan, fault).find(
        (one) => 'targets' in one && one.targets.length > fault.targets.length,
      );
      return { ...plan, faults: [wider ?? fault], operations };
    });
  };
  return { name: 'all faults but one', begin: tryUntilFailing(guessesOf) };
}

/** The fault on all servers if the search could have drawn that, or else on each of the first few. */
function withOtherTargets(system: System, { preset, topology, core }: Plan, fault: Fault): readonly Fault[] {
  const isLimited = core !== undefined || system.faultLimits?.powerLossHosts !== undefined;
  if (isLimited || !RETARGETED_KINDS.has(fault.kind)) return [];
  const servers = system.faultTargets?.(fault.kind, topology) ?? topology.servers.map(({ name }) => name);
  const drawn = attempt(() => presetNamed(system, preset));
  const mayHitAll = (drawn?.styles?.[fault.kind] ?? drawn)?.scopes.includes('all') === true;
  const choices = mayHitAll ? [servers] : servers.slice(0, MAX_TARGETS).map((server) => [server]);
  return choices.map((targets) => ({ ...fault, targets }) as Fault);
}

/**
 * The operations start when they did, although the faults that delayed them are gone. Their ids become multiples of
 * four, which gives them the long timeout, so that they still retry.
 */
function withOnly(best: Best, fault: Fault): Plan {
  const { priorities: _, ...plan } = best.plan;
  const operations = plan.operations.flatMap((operation) => {
    const id = 4 * operation.id;
    if (operation.phase === 'final') return { ...operation, id };
    const earliestMicros = invocationMicros(best, operation);
    return earliestMicros === Infinity ? [] : { ...afterDelay(operation, 0), id, earliestMicros };
  });
  return { ...plan, faults: [fault], operations };
}
