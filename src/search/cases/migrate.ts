// Converts what earlier releases stored to the current formats. It happens in memory, before validation, so the files
// stay as they are, and whatever is malformed is passed on for the schema to refuse.
import { type Fields, isFields } from '../../history/text/values.ts';
import type { AmbushPlan } from '../../nemesis/ambush/scene.ts';
import { FAULT_SEPARATOR } from '../../nemesis/fault-separator.ts';
import { FAULTS, type FaultKind } from '../../nemesis/faults/catalogue.ts';
import { parseMicros } from '../../support/units.ts';

/** The part of an ambush that comes closest to something that release 1.3 removed. */
interface StandIn {
  readonly tactic: AmbushPlan['tactics'][number];
  /** Only kinds that the original inflicted too, so that the run stays within the same fault model. */
  readonly kinds: readonly FaultKind[];
}

const REMOVED_FAULTS: ReadonlyMap<unknown, StandIn> = new Map<string, StandIn>([
  ['selective-loss', { tactic: 'blackouts', kinds: ['loss'] }],
  ['leader-chase', { tactic: 'reigns', kinds: ['partition', 'crash', 'pause', 'reordering'] }],
]);

/** The exhaustive search named its events by their position in a queue, which any change of the code shifts. */
const DEVIATIONS: ReadonlyMap<unknown, StandIn> = new Map<string, StandIn>([
  ['lose', { tactic: 'blackouts', kinds: ['loss'] }],
  ['delay-3ms', { tactic: 'stragglers', kinds: ['reordering'] }],
  ['delay-10ms', { tactic: 'stragglers', kinds: ['reordering'] }],
  ['power-loss-before', { tactic: 'outages', kinds: ['power-loss'] }],
  ['power-loss-after', { tactic: 'outages', kinds: ['power-loss'] }],
]);

/** Only the case of a run that ended in an error still has its ambush. */
const REMOVED_TACTICS: ReadonlyMap<unknown, StandIn['tactic']> = new Map([
  ['late-news', 'stragglers'],
  ['uneven-links', 'blackouts'],
]);

const REMOVED_NAMES = /^-?(selective-loss|leader-chase|message-storm|musical-chairs)$/;
/** An ambush ends at the heal at the latest. */
const UNTIL_HEAL_MICROS = 1_000_000_000_000;
/** A leader chase struck about this often. */
const CHASE_ROUND_MICROS = 2_000_000;
const MAX_STEP_TIMES = 1000;

/** Converts a case. If its faults had to be replaced, the field `migrated` says how. */
export function migrateCase(stored: unknown): unknown {
  if (!isFields(stored) || !isFields(stored['plan'])) return stored;
  const { plan, migrated } = replaceTactics(stored['plan']) ?? replaceFaults(stored['plan']);
  const { preset, scenario, experiments, faults } = plan;
  if (typeof preset === 'string') plan['preset'] = migratePreset(preset);
  // Only models had the removed faults. In a test, their names are those of custom faults.
  if (scenario !== undefined && plan['runner'] === undefined) plan['scenario'] = migrateScenario(scenario);
  if (isList(experiments)) plan['experiments'] = experiments.map(migrateExperiment);
  if (isList(faults) && String(stored['codeVersion']).startsWith('1.0.')) plan['faults'] = faults.map(withFixedAmounts);
  return migrated === undefined ? { ...stored, plan } : { ...stored, plan, migrated };
}

function isList(value: unknown): value is readonly Fields[] {
  return Array.isArray(value) && value.every(isFields);
}

/** Undefined if the plan has no ambush with a removed tactic. */
function replaceTactics(plan: Fields): { plan: Record<string, unknown>; migrated: string } | undefined {
  const { ambush } = plan;
  if (!isFields(ambush) || !Array.isArray(ambush['tactics'])) return undefined;
  const stored: readonly unknown[] = ambush['tactics'];
  const removed = stored.filter((name) => REMOVED_TACTICS.has(name));
  if (removed.length === 0) return undefined;
  const tactics = [...new Set(stored.map((name) => REMOVED_TACTICS.get(name) ?? name))];
  return {
    plan: { ...plan, ambush: { ...ambush, tactics } },
    migrated: `Another ambush stands in for ${removed.join(' and ')}, which capcheck 1.6 removed.`,
  };
}

/** Replaces removed faults and deviations with one ambush, which hits the same servers and ends when they did. */
function replaceFaults(stored: Fields): { plan: Record<string, unknown>; migrated?: string } {
  const { deviations = [], ...plan } = stored;
  const { faults, topology } = plan;
  const servers = isFields(topology) ? topology['servers'] : undefined;
  if (
    !isList(faults) ||
    !isList(servers) ||
    !isList(deviations) ||
    deviations.some(({ kind }) => !DEVIATIONS.has(kind))
  )
    return { plan: { ...stored } };
  const removed = faults.filter(({ kind }) => REMOVED_FAULTS.has(kind));
  if (removed.length + deviations.length === 0) return { plan };

  const tactics = new Set<string>();
  const targets: Record<string, readonly unknown[]> = {};
  let untilMicros = 0;
  const add = ({ tactic, kinds }: StandIn, names: unknown, endMicros: number): void => {
    tactics.add(tactic);
    for (const kind of kinds) targets[kind] = [...new Set([targets[kind] ?? [], names].flat())];
    untilMicros = Math.max(untilMicros, endMicros);
  };
  for (const { kind, targets: names, atMicros, durationMicros, perMillion } of removed) {
    const endMicros = Number(atMicros) + Number(durationMicros);
    add(REMOVED_FAULTS.get(kind)!, names, endMicros);
    if (kind === 'leader-chase' && perMillion !== 0) add({ tactic: 'reigns', kinds: ['power-loss'] }, names, endMicros);
  }
  const everyServer = servers.map(({ name }) => name);
  for (const { kind } of deviations) add(DEVIATIONS.get(kind)!, everyServer, UNTIL_HEAL_MICROS);
  // A deviation took the power of only one server at a time.
  const ambush = { tactics: [...tactics], untilMicros, targets, ...(deviations.length > 0 && { powerGapMicros: 0 }) };
  const names = new Set(removed.map(({ kind }) => String(kind)));
  if (deviations.length > 0) names.add('the deviations of the exhaustive search');
  return {
    plan: { ...plan, faults: faults.filter((fault) => !removed.includes(fault)), ambush },
    migrated: `An ambush stands in for ${[...names].join(' and ')}, which capcheck 1.3 removed.`,
  };
}

/** A plan has its faults already. Its preset only labels it, and draws the whole plan of a shrunk case again. */
function migratePreset(preset: string): string {
  const names = preset.split(FAULT_SEPARATOR);
  if (names.some((name) => REMOVED_NAMES.test(name) && !name.startsWith('-'))) return 'ambush';
  const kept = names.filter((name) => !REMOVED_NAMES.test(name));
  return kept.length > 0 ? kept.join(FAULT_SEPARATOR) : 'everything';
}

/** Release 1.0 shrank amounts that their fault ignores, and which must now have their fixed value. */
function withFixedAmounts(fault: Fields): Fields {
  return { ...fault, ...FAULTS.find(({ kind }) => kind === fault['kind'])?.fixed };
}

/** Release 1.0 had one shape for races, whose preparing requests were listed apart, and another for interruptions. */
function migrateExperiment(stored: Fields): Fields {
  const { before, isStaggered, at, loses, ...experiment } = stored;
  if ('subjects' in stored) return stored;
  if (at !== undefined) return { ...experiment, subjects: [0], steps: [{ actor: 0, until: at, loses }] };
  const { actors, steps } = experiment;
  if (!isList(before) || !isList(actors) || !isList(steps)) return stored;
  const preparing = before.map((_, actor) => ({ actor }));
  const racing = steps.map((step) => ({ ...step, actor: before.length + Number(step['actor']) }));
  // In a staggered race, the second request came after the first step.
  if (isStaggered === true) racing.splice(1, 0, ...preparing.splice(1));
  const subjects = actors.map((_, i) => before.length + i);
  return { ...experiment, actors: [...before, ...actors], subjects, steps: [...preparing, ...racing] };
}

/**
 * Converts a scenario. Steps keep their positions. If some had to be replaced, the field `migrated` says how.
 *
 * @param customNames the names of custom faults, which may be those of removed ones
 */
export function migrateScenario(stored: unknown, customNames: readonly unknown[] = []): unknown {
  if (!isFields(stored) || !isList(stored['steps'])) return stored;
  const changes = new Set<string>();
  const steps = stored['steps'].map((step) => {
    const { fault } = step;
    if (!REMOVED_FAULTS.has(fault) || customNames.includes(fault)) return step;
    const isChase = fault === 'leader-chase';
    changes.add(`${isChase ? 'partitions of the primaries stand' : 'loss stands'} in for ${String(fault)}`);
    return isChase ? isolatePrimaries(step) : { ...step, fault: 'loss' };
  });
  if (changes.size === 0) return stored;
  return { ...stored, steps, migrated: `in this scenario, ${[...changes].join(' and ')}, which capcheck 1.3 removed` };
}

/** Divides a chase into rounds, unless its step repeats already. */
function isolatePrimaries({ target: _, with: __, ...rest }: Fields): Fields {
  const step = { ...rest, fault: 'partition', shape: 'primaries' };
  // The schema names an invalid duration.
  const micros = parseMicros(String(rest['for'])) ?? 0;
  const times = Math.min(MAX_STEP_TIMES, Math.ceil(micros / CHASE_ROUND_MICROS));
  if ('every' in rest || times <= 1) return step;
  const round = `${Math.floor(micros / times)}us`;
  return { ...step, for: round, every: round, times };
}

/** Converts the formats 1 and 2 of an explanation. Format 1 has no comparison with the correct code. */
export function migrateExplanation(stored: unknown): unknown {
  if (!isFields(stored) || !/^capcheck-explanation\/[12]$/.test(String(stored['format']))) return stored;
  const { faults } = stored;
  // A migrated case has no such faults, so there is nothing for these entries to describe.
  const isRemoved = ({ fault }: Fields): boolean => isFields(fault) && REMOVED_FAULTS.has(fault['kind']);
  const kept = isList(faults) ? faults.filter((entry) => !isRemoved(entry)) : faults;
  return { comparison: null, ...stored, format: 'capcheck-explanation/3', faults: kept };
}
