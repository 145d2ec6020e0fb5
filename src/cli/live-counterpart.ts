import type { History } from '../history/history.ts';
import type { Topology } from '../simulation/topology.ts';
import type { System } from '../system/system.ts';
import { followScript } from '../nemesis/follow-script.ts';
import { topologyOf } from '../live/cluster.ts';
import { LIVE_FAULTS } from '../live/faults.ts';
import type { LiveOptions } from '../live/run-store.ts';
import type { Store } from '../live/store.ts';
import { type Comparison, type ComparedGuarantee, countAnswers } from '../report/counterpart-page.tsx';
import { drawPlan } from '../search/draw-plan.ts';
import { runPlan } from '../search/run-plan.ts';
import { ScenarioFile } from '../search/scenario-file.ts';
import { Random } from '../workloads/random.ts';
import { parseName, UsageError } from './arguments.ts';
import { systemNamed } from '../system/look-up.ts';
import type { Finding } from './check-types.ts';

const RUNS = 20;
const OPERATIONS = 1_000;

/** A scenario that runs on a real store and on the system that models it. */
export class LiveCounterpart {
  readonly #file: ScenarioFile;
  readonly #system: System;
  readonly #variant: string | null;
  readonly #topology: Topology;

  /** @throws UsageError if the store has no model; ScenarioError for an invalid file */
  constructor(systems: readonly System[], store: Store, setting: string, path: string) {
    if (store.counterpart === undefined && !systems.some(({ name }) => name === store.name))
      throw new UsageError(`${store.name} has no simulated counterpart, so --scenario is not supported.`);
    this.#file = ScenarioFile.read(systems, path);
    this.#system = systemNamed(systems, store.counterpart ?? store.name);
    this.#variant = this.#system.liveVariants?.[setting] ?? null;
    this.#topology = topologyOf(store);
    for (const { fault } of this.#file.scenario.steps)
      parseName(
        'live fault',
        fault,
        LIVE_FAULTS.map(({ kind }) => kind),
      );
  }

  /**
   * The scenario's faults as options of a live run. Real timeouts are longer than simulated ones, so times are scaled
   * until the simulation's fault phase spans the whole run.
   */
  faultsFor({ seed, runMillis }: LiveOptions): Pick<LiveOptions, 'faults' | 'script'> {
    const { claim, phases } = this.#system;
    const topology = this.#topology;
    const names = topology.servers.map(({ name }) => name);
    const field = { contract: claim.contract, topology, healMicros: phases.healMicros, targetsOf: () => names };
    const stretch = (runMillis * 1000) / phases.healMicros;
    const script = this.#draw(() => followScript(new Random(`live/script/${seed}`), this.#file.scenario.steps, field));
    return {
      faults: LIVE_FAULTS.filter(({ kind }) => script.some((fault) => fault.kind === kind)),
      script: script.map((fault) => ({
        ...fault,
        atMicros: fault.atMicros * stretch,
        durationMicros: fault.durationMicros * stretch,
      })),
    };
  }

  /** @throws ScenarioError for an impossible step */
  #draw<T>(draw: () => T): T {
    try {
      return draw();
    } catch (error) {
      throw this.#file.locate(error);
    }
  }

  /** Runs the scenario in the simulation, with several seeds, and compares the runs with the real one. */
  compare(real: History, findings: readonly Finding[], count: number = RUNS): Comparison {
    const { scenario } = this.#file;
    const operations = scenario.workload?.operations ?? OPERATIONS;
    const request = { variant: this.#variant, scenario, operations };
    const runs = Array.from({ length: count }, (_, i) =>
      runPlan(
        this.#system,
        this.#draw(() => drawPlan(this.#system, { ...request, seed: i + 1 })),
      ),
    );
    const guarantees = findings.map(({ name, verdict }): ComparedGuarantee => {
      const verdicts = runs.map(
        ({ result }) => result.claimResult.guarantees.find((checked) => checked.name === name)?.verdict,
      );
      return {
        name,
        real: verdict.verdict,
        violated: verdicts.filter((simulated) => simulated?.verdict === 'violated').length,
      };
    });
    return {
      scenario: scenario.name,
      description: scenario.description,
      system: [this.#system.name, ...(this.#variant === null ? [] : [this.#variant])].join(' '),
      runs: runs.length,
      guarantees,
      real: countAnswers([real]),
      simulated: countAnswers(runs.map(({ run }) => run.history)),
    };
  }
}
