// Fault generators for simulated services. A campaign can afford only a few service runs, so each generator varies its
// fault kinds from run to run.
import type { Random } from '../../workloads/random.ts';
import { drawFault, type FaultField } from '../draw-fault.ts';
import { type Fault, type FaultKind, isCallFault } from '../faults/catalogue.ts';
import type { Preset } from '../preset.ts';
import { drawDuringStartup, drawEpisodes } from './episodes.ts';
import { drawSwarm } from './modifiers.ts';
import type { FaultGenerator } from './schedule.ts';
import { drawStallSweep } from './thread-stalls.ts';

/** Ranges for how long a deployment keeps a host down, and how long it waits afterwards. */
const DOWN_MICROS = [50_000, 300_000] as const;
const DEPLOYED_MICROS = [400_000, 1_000_000] as const;
/** The percentage of a run spent on deployments, when lost calls follow them. */
const DEPLOYMENTS_PERCENT = 60;

const isTimed = (kind: FaultKind): boolean => !isCallFault(kind);
const lacksOwnGenerator = (kind: FaultKind): boolean => kind !== 'shutdown' && isTimed(kind);

function servicesWith(
  what: string,
  isWanted = (kind: FaultKind) => kind === what,
): NonNullable<FaultGenerator['supports']> {
  return ({ kinds }, { startMicros, turns }) => {
    if (startMicros === undefined || turns !== undefined) return 'simulated services whose faults may overlap';
    return kinds.some(isWanted) || `${what} among the faults`;
  };
}

const supportsEpisodes = servicesWith('a fault of servers or links, such as crash,', isTimed);

export const SERVICE_GENERATORS: readonly FaultGenerator[] = [
  {
    name: 'episodes',
    description:
      'up to three faults at once, chosen from a random half of the fault kinds, followed by time to recover and serve requests',
    supports: supportsEpisodes,
    draw: (random, preset, field) => drawMix(random, preset, field, []),
  },
  {
    name: 'third-of-kinds',
    description: 'episodes that begin with a third of the fault kinds, so three runs cover every kind',
    supports: supportsEpisodes,
    draw(random, preset, field) {
      const third = (field.repetition ?? 0) % 3;
      const leading = preset.kinds.filter(lacksOwnGenerator).filter((_, i) => i % 3 === third);
      // Include call faults in only every third run, because intercepting calls hides back pressure.
      return drawMix(random, preset, field, [...leading, ...(third === 2 ? preset.kinds.filter(isCallFault) : [])]);
    },
  },
  {
    name: 'half-of-kinds',
    description: 'episodes with half of the fault kinds, so two runs cover every kind',
    supports: supportsEpisodes,
    draw: (random, preset, field) => drawShare(random, preset, field, preset.kinds.filter(isTimed), 2),
  },
  {
    name: 'single-kind',
    description: 'episodes with a single fault kind, which changes from run to run',
    supports: servicesWith('a kind other than shutdown, lost-call and stalled-call', lacksOwnGenerator),
    draw: (random, preset, field) => drawShare(random, preset, field, preset.kinds.filter(lacksOwnGenerator), Infinity),
  },
  {
    name: 'deployments',
    description: 'the hosts shut down one after another; lost calls follow, so that no restart repairs their damage',
    supports: servicesWith('shutdown'),
    draw(random, preset, field) {
      if (!preset.kinds.includes('lost-call')) return drawDeployments(random, field);
      const healMicros = Math.floor((field.healMicros * DEPLOYMENTS_PERCENT) / 100);
      return [
        ...drawDeployments(random, { ...field, healMicros }),
        ...drawSweep(random, preset, field, 'lost-call', healMicros),
      ];
    },
  },
  ...(['lost-call', 'stalled-call'] as const).map((kind): FaultGenerator => ({
    name: `${kind}-sweep`,
    description: `${kind} for the whole run, and no other fault`,
    supports: servicesWith(kind),
    draw: (random, preset, field) => drawSweep(random, preset, field, kind, 0),
  })),
  {
    name: 'stalled-thread-sweep',
    description: 'stalled-thread with short breaks for the whole run, and no other fault',
    supports: servicesWith('stalled-thread'),
    draw: (_random, _preset, field) => drawStallSweep(field),
  },
];

export const COLD_START: FaultGenerator = {
  name: 'cold-start',
  description: 'up to three faults while the services start for the first time',
  supports: supportsEpisodes,
  draw: drawDuringStartup,
};

function drawMix(random: Random, preset: Preset, field: FaultField, leading: readonly FaultKind[]): readonly Fault[] {
  const candidates = preset.kinds.filter((kind) => isTimed(kind) || leading.includes(kind));
  const enabled = [...leading, ...drawSwarm(random.stream('swarm'), candidates)];
  return drawEpisodes(
    random,
    { ...preset, kinds: candidates.filter((kind) => enabled.includes(kind)) },
    field,
    leading,
  );
}

/** Splits the kinds into at most `maxShares` groups, and generates episodes from this run's group. */
function drawShare(
  random: Random,
  preset: Preset,
  field: FaultField,
  all: readonly FaultKind[],
  maxShares: number,
): readonly Fault[] {
  const shares = Math.min(maxShares, all.length);
  const kinds = all.filter((_, i) => i % shares === (field.repetition ?? 0) % shares);
  return drawEpisodes(random, { ...preset, kinds }, field, kinds);
}

function drawSweep(
  random: Random,
  preset: Preset,
  field: FaultField,
  kind: FaultKind,
  atMicros: number,
): readonly Fault[] {
  const interval = { id: 1, atMicros, durationMicros: field.healMicros - atMicros };
  return preset.kinds.includes(kind) ? [drawFault(random, kind, interval, preset, field)] : [];
}

/** Generates deployment shutdowns. Hosts take turns, and each is back up before the next one stops. */
function drawDeployments(random: Random, field: FaultField): readonly Fault[] {
  const { healMicros, startMicros = 0 } = field;
  const hosts = random.shuffle(field.targetsOf('shutdown'));
  const faults: Fault[] = [];
  let atMicros = Math.min(random.between(...DEPLOYED_MICROS), Math.floor(healMicros / 2));
  while (atMicros < healMicros && hosts.length > 0) {
    const interval = { id: 1_000 * (faults.length + 1), atMicros, durationMicros: random.between(...DOWN_MICROS) };
    faults.push({ kind: 'shutdown', ...interval, targets: [hosts[faults.length % hosts.length]!] });
    atMicros += interval.durationMicros + 2 * startMicros + random.between(...DEPLOYED_MICROS);
  }
  return faults;
}
