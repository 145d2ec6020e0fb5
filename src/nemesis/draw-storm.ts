// Independent faults rarely line up: a sync takes half a millisecond, and a run has few changes of leader. A storm
// repeats one such coincidence for a whole run.
import type { Random } from '../workloads/random.ts';
import { drawFault, type FaultField, isDrawable } from './draw-fault.ts';
import { STARTUP_MICROS } from './draw-faults.ts';
import type { FaultModel } from './fault-model.ts';
import type { Fault, FaultKind } from './faults/catalogue.ts';
import { separate } from './faults/partition.ts';
import type { Grudge } from './partition-shapes.ts';
import type { Preset } from './preset.ts';
import { keepWithinFaultModel } from './within-fault-model.ts';

/** Each round of seeds begins with mixes, so that a short campaign meets as many kinds as possible. */
const MIXES_PER_ROUND = 15;

/** The storms of a round. Under `roles for good`, the last servers to fail never return. */
const THEMES = [
  ...(['writes', 'messages', 'writes', 'roles', 'roles for good'] as const),
  ...(['writes', 'messages', 'writes', 'messages', 'roles for good'] as const),
];

const SEEDS_PER_ROUND = MIXES_PER_ROUND + THEMES.length;

type Aim = Pick<Preset, 'scopes' | 'shapes'>;

const EVERYWHERE: Aim = { scopes: ['all'], shapes: ['random-node'] };
const AT_ROLES: Aim = {
  scopes: ['primaries', 'node'],
  shapes: ['primaries', 'primaries', 'random-node', 'halves', 'one-way', 'link', 'replicas', 'replicas', 'zone'],
};
/** Primaries may be in any region. */
const AT_LOCAL_ROLES: Aim = { scopes: ['node'], shapes: ['replicas', 'replicas', 'one-way', 'link'] };

function themeOf(seed: number): (typeof THEMES)[number] | undefined {
  return THEMES[((seed - 1) % SEEDS_PER_ROUND) - MIXES_PER_ROUND];
}

/** Whether only a core heals after the storm of a seed. A full heal hides a failover that never completes. */
export function stormHealsCoreOnly(seed: number, { hasPermanentFaults = false }: FaultModel): boolean {
  return hasPermanentFaults && themeOf(seed) === 'roles for good';
}

/** The storm of a seed. Empty if the seed has none, or the fault model allows none. */
export function drawStorm(random: Random, field: FaultField): readonly Fault[] {
  const { seed = 1, faultModel } = field;
  const theme = themeOf(seed);
  if (theme === undefined) return [];
  const storm = new Storm(random, field);
  const mayCutPower = storm.allows('power-loss') && faultModel.powerLossesAtOnce === undefined;
  if (theme === 'writes' && mayCutPower) storm.loseWrites();
  else if (theme === 'writes' || theme === 'messages') storm.loseMessages();
  if (storm.faults.length === 0 || random.percent(theme === 'writes' ? 30 : 60)) storm.changeRoles();
  if (storm.faults.length > 0) storm.addBackground(!stormHealsCoreOnly(seed, faultModel));
  return keepWithinFaultModel(
    storm.faults.toSorted((a, b) => a.atMicros - b.atMicros),
    faultModel,
  );
}

/** If each region is a quorum of its own, half of the storms hit only one, which tests that the others keep serving. */
function drawRegion(random: Random, field: FaultField): FaultField | undefined {
  const { topology } = field;
  if (topology.servers.some(({ quorum, region }) => quorum !== region) || random.percent(50)) return undefined;
  const { region } = random.pick(topology.servers);
  const servers = topology.servers.filter((server) => server.region === region);
  return {
    ...field,
    topology: { ...topology, servers },
    targetsOf: (kind) => field.targetsOf(kind).filter((name) => servers.some((server) => server.name === name)),
  };
}

class Storm {
  readonly faults: Fault[] = [];
  readonly #random: Random;
  readonly #field: FaultField;
  readonly #isRegional: boolean;
  readonly #atRoles: Aim;
  /** Includes the servers of regions that the storm spares. */
  readonly #everyServer: readonly string[];

  constructor(random: Random, field: FaultField) {
    const region = drawRegion(random.stream('region'), field);
    this.#random = random;
    this.#field = region ?? field;
    this.#isRegional = region !== undefined;
    this.#atRoles = this.#isRegional ? AT_LOCAL_ROLES : AT_ROLES;
    this.#everyServer = field.topology.servers.map(({ name }) => name);
  }

  allows(kind: FaultKind): boolean {
    return isDrawable(kind, this.#field);
  }

  /** Syncs fall behind on some servers, which then lose power together, with all that they have revealed too early. */
  loseWrites(): void {
    const random = this.#random;
    const { healMicros } = this.#field;
    for (let at = STARTUP_MICROS + random.below(1_000_000); at < healMicros;) {
      const targets = this.#drawVictims();
      // A stall holds a request at its first sync. The other faults let it reach the later ones.
      const kind = random.pick(['stalled-disk', 'slow-disk', 'selective-stall'] as const);
      const maxStallMicros = kind === 'selective-stall' ? 3_500_000 : 1_500_000;
      const micros = Math.min(random.between(300_000, maxStallMicros), healMicros - at - 1);
      const delay = kind === 'slow-disk' && { micros: random.between(30_000, 250_000) };
      this.#add(kind, at, micros + 1, { targets, ...delay });
      // A restarted process reads records that are not durable yet.
      if (random.percent(35)) this.#add('crash', at + (micros >> 1), 1_000, { targets });
      at += micros;
      // If all servers restart, one that has lost records is as likely to lead as the others.
      const victims = random.percent(30) ? random.shuffle(this.#field.targetsOf('power-loss')) : targets;
      for (const target of [victims.slice(0, 1), victims.slice(1)]) {
        // A server that returns late cannot repair what the others have lost.
        const maxMicros = target.length === 1 && random.percent(30) ? 2_000_000 : 100_000;
        this.#add('power-loss', at, random.between(5_000, maxMicros), { targets: target });
      }
      at += random.between(100_000, 1_500_000);
    }
  }

  /** Some steps of the protocol fail for longer than clients retry. Often a leader then fails before it can repeat them. */
  loseMessages(): void {
    if (!this.allows('selective-loss')) return;
    const random = this.#random;
    const servers = this.#field.targetsOf('selective-loss');
    for (let at = STARTUP_MICROS + random.below(1_000_000); at < this.#field.healMicros;) {
      const micros = random.between(500_000, 3_000_000);
      this.#add('selective-loss', at, micros + 1, { targets: random.percent(60) ? servers : this.#drawVictims() });
      at += micros;
      if (random.percent(60)) this.#depose(at, random.between(500_000, 2_000_000));
      at += random.below(1_500_000);
    }
  }

  /** Servers are away for about as long as a failover takes. Most keep their memory, and later regain their roles. */
  changeRoles(): void {
    const random = this.#random;
    for (let at = STARTUP_MICROS + random.below(1_500_000); at < this.#field.healMicros;) {
      const micros = random.between(500_000, random.percent(15) ? 4_000_000 : 2_000_000);
      this.#depose(at, micros);
      // A second fault during the failover interrupts it.
      if (random.percent(25))
        this.#add(
          random.pick(['partition', 'power-loss']),
          at + random.below(micros),
          random.between(5_000, 800_000),
          {},
          this.#atRoles,
        );
      at += micros + random.between(0, 600_000);
    }
  }

  /** Repeated requests meet pending writes, and operators move roles. */
  addBackground(mayRemoveCopies: boolean): void {
    const random = this.#random;
    const { healMicros } = this.#field;
    for (const kind of ['duplication', 'leader-transfer'] as const)
      if (random.percent(60)) this.#add(kind, STARTUP_MICROS, healMicros - STARTUP_MICROS);
    const removals = mayRemoveCopies ? (['membership-change', 'disk-loss'] as const) : [];
    for (const kind of ['loss', 'reordering', 'slow-disk', ...removals] as const)
      if (random.percent(25)) this.#add(kind, STARTUP_MICROS + random.below(healMicros), healMicros >> 2);
  }

  #depose(atMicros: number, micros: number): void {
    const way = this.#random.pick(['partition', 'partition', 'partition', 'pause', 'crash', 'freeze'] as const);
    // A cut within one region would leave paths through the others.
    const isolates = way === 'freeze' || (way === 'partition' && this.#isRegional);
    if (!isolates) return this.#add(way, atMicros, micros, {}, this.#atRoles);
    const [victim = '', ...peers] = this.#random.shuffle(this.#field.topology.servers.map(({ name }) => name));
    const others = [...new Set([...peers, ...this.#everyServer])].filter((name) => name !== victim);
    // A server that wakes up alone meets its clients before it hears of its successor.
    if (way === 'freeze') this.#add('pause', atMicros, micros, { targets: [victim] });
    this.#add('partition', atMicros, micros + 200_000, { shape: 'random-node', grudge: separate([[victim], others]) });
  }

  #drawVictims(): readonly string[] {
    const servers = this.#random.shuffle(this.#field.targetsOf('power-loss'));
    // The writes of one tier need the disks of the tier before it.
    const votes = this.#random.percent(50);
    const tier = servers.filter((name) =>
      this.#field.topology.servers.some((one) => one.name === name && one.votes === votes),
    );
    const pool = tier.length > 0 && this.#random.percent(60) ? tier : servers;
    return this.#random.percent(35) ? pool : pool.slice(0, this.#random.between(1, pool.length));
  }

  #add(
    kind: FaultKind,
    atMicros: number,
    durationMicros: number,
    fields: {
      readonly targets?: readonly string[];
      readonly micros?: number;
      readonly shape?: 'random-node';
      readonly grudge?: Grudge;
    } = {},
    aim = EVERYWHERE,
  ): void {
    if (!this.allows(kind) || atMicros >= this.#field.healMicros) return;
    const targets = fields.targets?.filter((name) => this.#field.targetsOf(kind).includes(name));
    if (targets?.length === 0) return;
    const interval = { id: this.faults.length + 1, atMicros, durationMicros };
    const drawn = drawFault(this.#random, kind, interval, aim, this.#field);
    this.faults.push({ ...drawn, ...fields, ...(targets && { targets }) });
  }
}
