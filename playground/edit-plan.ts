import { hasTriggers, type Plan, requestOf } from '../src/definition/plan.ts';
import type { Run } from '../src/definition/run.ts';
import { designOf } from '../src/definition/systems/designs.ts';
import { findNamed, incidentsOf, supportedPresets, systemNamed } from '../src/definition/systems/look-up.ts';
import type { System } from '../src/definition/systems/system.ts';
import { observedFaultsIn } from '../src/history/observed-faults.ts';
import { countOf, durationText, listText } from '../src/history/text/plain-text.ts';
import type { Trigger } from '../src/history/trigger.ts';
import { keepWithinFaultModel } from '../src/nemesis/fault-model.ts';
import { eventsOf, type Fault, messageOf } from '../src/nemesis/faults/catalogue.ts';
import { partitionOff } from '../src/nemesis/follow-script.ts';
import { STARTUP_MICROS } from '../src/nemesis/schedules/schedule.ts';
import { drawPlan } from '../src/search/plans/draw-plan.ts';
import { simulate } from '../src/search/plans/run-plan.ts';
import { UsageError } from '../src/support/errors.ts';
import { MICROS_PER_MILLI } from '../src/support/units.ts';
import { parseName } from '../src/support/unknown-name-error.ts';
import { afterDelay } from '../src/workloads/planned-operation.ts';
import { type AddedPartition, faultsSourceOf, isEdited, type RunRequest } from './link.ts';

export interface EditedPlan {
  readonly plan: Plan;
  /** The run that gave the faults, if they are edited. */
  readonly unedited?: Run;
  /** What else had to change. */
  readonly notes: readonly string[];
}

/**
 * The plan that the seed draws, with the user's changes. An ambush makes its faults during the run, so to edit them
 * takes a first run.
 *
 * @throws UnknownNameError or UsageError if the request does not fit the system or the drawn cluster
 */
export function planOf(systems: readonly System[], request: RunRequest): EditedPlan {
  const system = systemNamed(systems, request.system);
  findNamed(`${system.name} preset`, [...supportedPresets(system), ...incidentsOf(system)], request.preset);
  const drawn = drawPlan(system, requestOf(request));
  if (!isEdited(request)) return { plan: drawn, notes: [] };

  const { system: sourceName, variant } = faultsSourceOf(request);
  const source = systemNamed(systems, sourceName);
  if (designOf(source).system !== designOf(system).system)
    throw new UsageError(`${system.name} cannot run with the faults of ${source.name}.`);
  const unedited = simulate(source, drawPlan(source, { ...requestOf(request), variant }));
  const { priorities, ...plan } = { ...unedited.plan, faults: faultsThatStruck(unedited) };
  // Priorities delay messages, but have no row of their own. They go with the last fault.
  const isCleared = request.removed.length > 0 && plan.faults.every(({ id }) => request.removed.includes(id));
  const cued = new Map(plan.operations.map((operation) => [operation.id, operation]));
  const edited: Plan = {
    ...plan,
    ...(priorities && !isCleared && { priorities }),
    system: drawn.system,
    variant: drawn.variant,
    settings: drawn.settings,
    // What the clients do may depend on the settings, so the first run gives only their cues.
    operations: drawn.operations.map((operation) => {
      const { when, thinkMicros } = cued.get(operation.id) ?? operation;
      return when === undefined ? operation : { ...afterDelay(operation, thinkMicros), when };
    }),
    faults: editFaults(system, plan, request),
  };
  const settled = withoutMissedEvents(system, edited, unedited);
  return { plan: settled, unedited, notes: describeChanges(edited.faults, settled.faults) };
}

/** The faults of a run, without those whose ending event came before they could begin. */
export function faultsThatStruck({ plan, history }: Run): readonly Fault[] {
  const struck = new Set(observedFaultsIn(history).map(({ fault }) => fault));
  return plan.faults.filter((fault) => eventsOf(fault).length === 0 || struck.has(fault.id));
}

/**
 * An ambush ties faults and operations to events, such as the third election. An edit can prevent an event, and a plan
 * that waits in vain tests nothing. So whatever misses its event gets the time that it had in the unedited run.
 */
function withoutMissedEvents(system: System, plan: Plan, unedited: Run): Plan {
  const missedEvents = hasTriggers(plan) ? simulate(system, plan).missedEvents : undefined;
  if (missedEvents === undefined) return plan;
  const missed = new Set(missedEvents.map((event) => JSON.stringify(event)));
  const isMissed = (event: Trigger | undefined): boolean => missed.has(JSON.stringify(event));
  const observed = new Map(observedFaultsIn(unedited.history).map((one) => [one.fault, one]));

  const faults = plan.faults.flatMap((fault): Fault | [] => {
    if (!eventsOf(fault).some(isMissed)) return fault;
    // A fault that is aimed at a message means nothing without it.
    if (messageOf(fault) !== undefined) return [];
    const { when: _, until: __, ...timed } = fault;
    const { atMicros, durationMicros } = observed.get(fault.id)!;
    return { ...timed, atMicros, durationMicros };
  });
  const operations = plan.operations.map((operation) =>
    isMissed(operation.when)
      ? { ...afterDelay(operation, 0), earliestMicros: unedited.invokedAt.get(operation.id) ?? 0 }
      : operation,
  );
  // These changes can prevent further events. Each round removes a trigger, so this ends.
  return withoutMissedEvents(system, { ...plan, faults, operations }, unedited);
}

function describeChanges(wanted: readonly Fault[], settled: readonly Fault[]): readonly string[] {
  const timed = settled.filter((fault) => !wanted.includes(fault)).length;
  const dropped = wanted.length - settled.length;
  const changes = [
    ...(timed === 0 ? [] : [`uses the original time for ${countOf(timed, 'fault')}`]),
    ...(dropped === 0 ? [] : [`leaves out ${countOf(dropped, 'fault')} aimed at a message that is no longer sent`]),
  ];
  return changes.length === 0
    ? []
    : [`The edit prevents events that faults wait for, so this run ${listText(changes)}.`];
}

function editFaults(system: System, drawn: Plan, request: RunRequest): readonly Fault[] {
  const unknown = request.removed.find((id) => !drawn.faults.some((fault) => fault.id === id));
  if (unknown !== undefined) throw new UsageError(`cannot remove fault ${unknown}: this plan has no such fault.`);
  const kept = drawn.faults.filter(({ id }) => !request.removed.includes(id));
  if (request.added.length === 0) return kept;

  const firstId = 1 + Math.max(0, ...drawn.faults.map(({ id }) => id));
  const added = request.added.map((partition, i) => faultOf(system, drawn, partition, firstId + i));
  const faults = [...kept, ...added].sort((a, b) => a.atMicros - b.atMicros);
  // Otherwise the page would report an expected violation as a bug of the system.
  const excess = (some: readonly Fault[]): number =>
    some.length - keepWithinFaultModel(some, system.claim.faultModel).length;
  if (request.outsideFaultModel === null && excess(faults) > excess(kept))
    throw new UsageError(
      `${system.name} does not tolerate a partition this close to disk damage. Move it, or remove the disk fault.`,
    );
  return faults;
}

function faultOf(
  system: System,
  { topology }: Plan,
  { side, fromMillis, toMillis }: AddedPartition,
  id: number,
): Fault {
  if (!system.claim.faultModel.faults.includes('partition'))
    throw new UsageError(`partitions are outside the fault model of ${system.name}.`);
  const servers = topology.servers.map(({ name }) => name);
  if (side !== 'primaries') {
    for (const name of side) parseName('server', name, servers);
    if (side.length === 0 || new Set(side).size < side.length || side.length === servers.length)
      throw new UsageError(`a partition cuts off some, but not all, of ${servers.join(', ')}, each named once.`);
  }
  const [atMicros, endMicros] = [fromMillis * MICROS_PER_MILLI, toMillis * MICROS_PER_MILLI];
  const { healMicros } = system.phases;
  if (atMicros < STARTUP_MICROS || atMicros >= endMicros || endMicros > healMicros)
    throw new UsageError(
      `invalid partition from ${fromMillis} to ${toMillis} ms: expected an interval between the startup at ` +
        `${durationText(STARTUP_MICROS)} and the heal at ${durationText(healMicros)}.`,
    );
  return partitionOff({ id, atMicros, durationMicros: endMicros - atMicros }, side, topology);
}
