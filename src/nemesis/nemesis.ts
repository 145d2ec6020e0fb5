import { mix } from '../simulation/hash.ts';
import { purposeOf } from '../simulation/keyed-random.ts';
import type { Simulation } from '../simulation/simulation.ts';
import { outsideCore } from './core.ts';
import { behaviorOf, type Fault } from './faults/catalogue.ts';
import type { CustomFaultDefinition } from './faults/custom.ts';
import type { Effect } from './targets.ts';

const BEGIN = purposeOf('begin fault');
const END = purposeOf('end fault');

/** Begins and ends the faults of a plan, and records both in the history. All faults end at the heal. */
export class Nemesis {
  readonly #simulation: Simulation;
  readonly #custom: readonly CustomFaultDefinition[];
  readonly #active = new Map<Fault, Effect>();
  #isOver = false;

  constructor(simulation: Simulation, faults: readonly Fault[], custom: readonly CustomFaultDefinition[] = []) {
    this.#custom = custom;
    this.#simulation = simulation;
    for (const fault of faults) {
      const { id, atMicros, durationMicros } = fault;
      simulation.kernel.scheduleAction(atMicros, mix(BEGIN, id), () => this.#beginUnlessOver(fault));
      simulation.kernel.scheduleAction(atMicros + durationMicros, mix(END, id), () => this.#end(fault));
    }
  }

  /**
   * Ends all active faults and the link priorities, and prevents later faults. If a core is given,
   * the effects on other servers stay permanently.
   */
  heal(core?: readonly string[]): void {
    this.#isOver = true;
    const { network } = this.#simulation.kernel;
    const ended = { ...(core && { core }), ...(network.priorities && { hadPriorities: true }) };
    network.priorities = undefined;
    for (const [fault, { resolved }] of [...this.#active]) {
      const staying = core && outsideCore(fault, resolved, new Set(core));
      // The permanent part begins first, so that a server which stays down doesn't restart in between.
      if (staying !== undefined) this.#begin(staying);
      this.#end(fault);
    }
    this.#simulation.recorder.observe('nemesis', 'heal', Object.keys(ended).length === 0 ? null : ended);
  }

  #beginUnlessOver(fault: Fault): void {
    if (!this.#isOver) this.#begin(fault);
  }

  #begin(fault: Fault): void {
    const effect = behaviorOf(fault.kind, this.#custom).begin(this.#simulation, fault);
    this.#active.set(fault, effect);
    const { coverage } = this.#simulation.kernel;
    coverage.reachable(`fault ${fault.kind}`);
    coverage.recordMax('faults at once', this.#active.size);
    this.#simulation.recorder.observe('nemesis', `start-${fault.kind}`, { fault: fault.id, ...effect.resolved });
  }

  #end(fault: Fault): void {
    const effect = this.#active.get(fault);
    if (effect === undefined) return;
    this.#active.delete(fault);
    effect.heal();
    this.#simulation.recorder.observe('nemesis', `stop-${fault.kind}`, { fault: fault.id, ...effect.resolved });
  }
}
