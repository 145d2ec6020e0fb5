// The leader chase attacks each new leader soon after its election. Each attack (a "strike") pauses or isolates the
// leader.
//
// Logs diverge across several terms, as in figure 8 of the Raft paper, only if several takeovers in a row are
// interrupted. A takeover lasts just a few round trips, so faults at fixed times almost never achieve that.
import { mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { Random } from '../../workloads/random.ts';
import type { FaultDefinition, FaultFields, FieldValues, PlannedFault } from '../fault-definition.ts';
import { atFileOperation } from '../file-operations.ts';
import { type Effect, nodesOf } from '../targets.ts';
import { SLOW_DISK } from './disk.ts';
import { REORDERING } from './messages.ts';
import { PARTITION, separate } from './partition.ts';
import { CRASH, PAUSE, POWER_LOSS } from './process.ts';

const CHASE = purposeOf('leader chase');
const CHASED = 'fault leader-chase: election';

/**
 * Upper bounds for the delay between an election and the strike. The shortest lands before the leader's first message,
 * and the longest allows a few round trips.
 */
const TAKEOVER_MICROS = [100, 3_000, 30_000, 150_000];
const WRITE_WAIT_MICROS = 300_000;
/** A strike ends after this time even if it causes no election. */
const STRIKE_MICROS = [1_200_000, 2_400_000] as const;

/** `perMillion` is the fraction of restarts that are power losses. The rest are crashes. */
const FIELDS = { targets: 'names', perMillion: 'perMillion' } as const;
type PlannedChase = PlannedFault<'leader-chase', typeof FIELDS>;

export const LEADER_CHASE: FaultDefinition<'leader-chase', typeof FIELDS> = {
  kind: 'leader-chase',
  nouns: ['leader chase', 'leader chases'],
  effect:
    'each new leader of one quorum is cut off or paused while its predecessor returns; ' +
    'meanwhile, voters restart, disks slow down and messages are reordered (models only)',
  end: 'the last leader returns',
  frequency: 'storms',
  group: 'waiting',
  takesEffect: { mark: CHASED, otherwise: 'no target reported an election with host.elected()' },
  fields: FIELDS,
  draw({ random, topology, eligible, faultModel }) {
    const servers = random.shuffle(topology.servers.filter(({ name }) => eligible.includes(name)));
    const { quorum, votes } = servers.find((server) => server.votes) ?? servers[0]!;
    return {
      targets: servers.filter((server) => server.quorum === quorum && server.votes === votes).map(({ name }) => name),
      perMillion: faultModel.powerLossesAtOnce === undefined ? 750_000 : 0,
    };
  },
  begin: (simulation, fault) => new Chase(simulation, fault),
  describe: () => 'The nemesis injects a fault after each election. Each of these faults is listed separately.',
};

class Chase implements Effect {
  readonly resolved = { targets: [] };
  readonly #simulation: Simulation;
  readonly #fault: PlannedChase;
  readonly #random: Random;
  readonly #heals: (() => void)[] = [];
  /** Increment this to cancel all pending waits. */
  #step = 0;
  #isAiming = false;
  /**
   * The replication group being chased. Servers may replicate several logs, and the damage only accumulates if every
   * strike hits the same log.
   */
  #group: string | undefined;

  constructor(simulation: Simulation, fault: PlannedChase) {
    this.#simulation = simulation;
    this.#fault = fault;
    this.#random = new Random(String(simulation.kernel.random.bits(fault.id, CHASE)));
    const led = [...simulation.leaders].filter(([, leader]) => fault.targets.includes(leader));
    this.#group = this.#random.shuffle(led)[0]?.[0];
    simulation.electionListeners.add(this.#onElection);
    this.#strikeAtWrite();
  }

  heal(): void {
    this.#simulation.electionListeners.delete(this.#onElection);
    this.#endStrike();
  }

  readonly #onElection = (group: string, leader: string): void => {
    if (this.#isAiming || !this.#fault.targets.includes(leader) || group !== (this.#group ??= group)) return;
    this.#simulation.kernel.coverage.reachable(CHASED);
    this.#isAiming = true;
    this.#step++;
    const random = this.#random;
    if (random.percent(35)) this.#after(random.between(200_000, 1_000_000), () => this.#strikeAtWrite());
    else this.#after(random.below(random.pick(TAKEOVER_MICROS)), () => this.#strike(leader));
  };

  /** Strikes at the leader's next disk write, so that the written entry doesn't reach a majority. */
  #strikeAtWrite(): void {
    const voters = nodesOf(this.#simulation, this.#random.shuffle(this.#fault.targets));
    const elected = this.#simulation.leaders.get(this.#group ?? '');
    const leader = voters.find(({ name }) => name === elected) ?? voters[0]!;
    const wait = { count: 1, timeoutMicros: WRITE_WAIT_MICROS, key: mix(this.#fault.id, this.#step) };
    atFileOperation(
      this.#simulation,
      [leader],
      wait,
      this.#unlessCancelled(() => this.#strike(leader.name)),
    );
  }

  #strike(leader: string): void {
    // Restart first, while a disk slowed by the previous strike still has unsynced records.
    if (this.#random.percent(30)) this.#restartVoters();
    this.#endStrike();
    this.#delayVoters();
    this.#heals.push(
      this.#random.percent(10) || this.#fault.targets.length === 1
        ? this.#inject(PAUSE, { targets: [leader] })
        : this.#inject(PARTITION, this.#drawPartition(leader)),
    );
    this.#isAiming = false;
    this.#after(this.#random.between(...STRIKE_MICROS), () => this.#strikeAtWrite());
  }

  #restartVoters(): void {
    const random = this.#random;
    const { targets, perMillion } = this.#fault;
    const outage = random.below(1_000_000) < perMillion ? POWER_LOSS : CRASH;
    const restart = this.#inject(outage, { targets: random.shuffle(targets).slice(random.below(targets.length)) });
    restart();
  }

  #delayVoters(): void {
    const random = this.#random;
    const { targets } = this.#fault;
    if (random.percent(30)) {
      const micros = random.between(10_000, 400_000);
      this.#heals.push(this.#inject(SLOW_DISK, { targets: [random.pick(targets)], micros }));
    }
    if (random.percent(25))
      this.#heals.push(this.#inject(REORDERING, { targets, perMillion: 200_000, micros: 400_000 }));
  }

  #drawPartition(leader: string): FieldValues<typeof PARTITION.fields> {
    const random = this.#random;
    const others = random.shuffle(this.#fault.targets.filter((name) => name !== leader));
    // Sometimes leave followers on the leader's side, so that their logs get ahead of the rest.
    const side = [leader, ...others.splice(0, random.percent(30) ? random.below(others.length) : 0)];
    // In a one-way partition the leader still receives requests, so it piles up entries that it can't commit.
    return random.percent(35)
      ? { shape: 'one-way', grudge: Object.fromEntries(others.map((name) => [name, side])) }
      : { shape: 'halves', grudge: separate([side, others]) };
  }

  #endStrike(): void {
    this.#step++;
    for (const heal of this.#heals.splice(0)) heal();
  }

  /**
   * Starts an ordinary fault and records it in the history, so checkers need no special case for chases. Returns a
   * function that heals the fault.
   */
  #inject<Kind extends string, F extends FaultFields>(
    definition: FaultDefinition<Kind, F>,
    fields: NoInfer<FieldValues<F>>,
  ): () => void {
    const { kind } = definition;
    const effect = definition.begin(this.#simulation, { ...this.#fault, kind, ...fields });
    const value = { fault: this.#fault.id, ...effect.resolved };
    this.#simulation.recorder.observe('nemesis', `start-${kind}`, value);
    return () => {
      effect.heal();
      this.#simulation.recorder.observe('nemesis', `stop-${kind}`, value);
    };
  }

  #after(micros: number, action: () => void): void {
    const label = mix(CHASE + this.#fault.id, this.#step);
    this.#simulation.kernel.scheduleAction(micros, label, this.#unlessCancelled(action));
  }

  #unlessCancelled(action: () => void): () => void {
    const step = this.#step;
    return () => {
      if (step === this.#step) action();
    };
  }
}
