// When threads stall. Windows are numbered across the seeds, so that each begins its sweep at other sites.
import type { Random } from '../../workloads/random.ts';
import type { FaultField } from '../draw-fault.ts';
import type { Fault } from '../faults/catalogue.ts';
import { aimsAtLeader, hostsHitBy, isDown, isForCap, isOutage } from './combine-faults.ts';
import type { FaultGenerator } from './schedule.ts';

const KIND = 'stalled-thread';
const WINDOW_MICROS = 3_000_000;
/** A stalled thread may block its whole program, which must also get to serve some requests. */
const BREAK_MICROS = 1_000_000;
/** One in this many outages gets a stall. The others show whether the cluster stays available. */
const OUTAGES_PER_STALL = 3;
/** An offset that keeps the ids of stalls distinct from those of other faults. */
const STALL_ID = 1_000_000;

/** Fills a run with windows on all possible hosts. */
export function drawStallSweep(field: FaultField): readonly Fault[] {
  const { healMicros, repetition = 0 } = field;
  const count = Math.ceil(healMicros / (WINDOW_MICROS + BREAK_MICROS));
  return Array.from({ length: count }, (_, i): Fault => {
    const atMicros = i * (WINDOW_MICROS + BREAK_MICROS);
    const interval = { id: i + 1, atMicros, durationMicros: Math.min(WINDOW_MICROS, healMicros - atMicros) };
    const turn = repetition * count + i + 1;
    return { kind: KIND, ...interval, targets: field.targetsOf(KIND), micros: WINDOW_MICROS, turn };
  });
}

/**
 * Extends a generator of turns. If faults may overlap and there are outages, stalls take no turns of their own, but
 * surround some of the outages.
 */
export function withThreadStalls(draw: FaultGenerator['draw']): FaultGenerator['draw'] {
  return (random, preset, field) => {
    if (!preset.kinds.includes(KIND)) return draw(random, preset, field);
    const kinds = preset.kinds.filter((kind) => kind !== KIND);
    const isAround = field.turns!.mayOverlap === true && kinds.some((kind) => isOutage({ kind }));
    const faults = draw(random, isAround ? { ...preset, kinds } : preset, field);
    const all = isAround ? withStallsAround(random.stream('stalls'), faults, field) : faults;
    // Runs differ in their number of windows, so this only estimates how many the earlier seeds had.
    let turn = (field.repetition ?? 0) * Math.ceil(field.healMicros / field.turns!.faultMicros);
    return all.map((fault) => (fault.kind === KIND ? { ...fault, turn: ++turn } : fault));
  };
}

/**
 * Catches a thread shortly before an outage, and holds it until afterwards. It then acts on what it knew before the
 * outage, while the other threads of its process have caught up.
 */
function withStallsAround(random: Random, faults: readonly Fault[], field: FaultField): readonly Fault[] {
  const { faultMicros } = field.turns!;
  const eligible = field.targetsOf(KIND);
  // A crash would end a stall on its own host, so it must be known which host that is.
  const outages = faults.filter(
    (fault) => isOutage(fault) && !(isDown(fault.kind) && aimsAtLeader(fault)) && !isForCap(fault, field.turns!),
  );
  const first = random.below(Math.min(OUTAGES_PER_STALL, Math.max(1, outages.length)));
  const chosen = outages.filter((_, i) => i % OUTAGES_PER_STALL === first);
  const stalls = chosen.map((outage): Fault => {
    const atMicros = Math.max(
      0,
      outage.atMicros - random.between(Math.ceil(faultMicros / 4), Math.ceil(faultMicros / 2)),
    );
    const durationMicros = outage.atMicros + outage.durationMicros + random.below(faultMicros) - atMicros;
    const survives = !isDown(outage.kind);
    const suitable = eligible.filter((name) => hostsHitBy(outage).includes(name) === survives);
    const isAtLeader = aimsAtLeader(outage) && field.turns!.leaders.every((one) => eligible.includes(one));
    const targets = isAtLeader ? 'primaries' : [random.pick(suitable.length > 0 ? suitable : eligible)];
    const interval = { id: STALL_ID + outage.id, atMicros, durationMicros };
    return { kind: KIND, ...interval, targets, micros: durationMicros, catchMicros: outage.atMicros - atMicros };
  });
  return [...faults, ...stalls].sort((a, b) => a.atMicros - b.atMicros);
}
