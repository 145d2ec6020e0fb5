import { join } from 'node:path';
import type { GuaranteeResult } from '../claims/claim-result.ts';
import type { History } from '../history/history.ts';
import type { Attempt, LiveSession } from '../live-search/attempt.ts';
import { plannerOf } from '../live-search/run-live-test.ts';
import type { LivePlan } from '../live/live-run.ts';
import type { LiveTest } from '../live/live-test.ts';
import {
  type ComparedGuarantee,
  type Comparison,
  countAnswers,
  counterpartPage,
  differencesOf,
} from '../report/counterpart-page.tsx';
import { drawPlan } from '../search/draw-plan.ts';
import type { Plan } from '../search/plan.ts';
import { runPlan } from '../search/run-plan.ts';
import type { ScenarioFile } from '../search/scenario-file.ts';
import type { System } from '../system/system.ts';
import { MICROS_PER_MILLI } from '../units.ts';
import { writeAtomically } from '../write-atomically.ts';
import type { Terminal } from './terminal.ts';

const RUNS = 20;
const OPERATIONS = 1_000;
const DEFAULT_MILLIS = 25_000;

/** A scenario that runs on real servers and on the system that models them. */
export class LiveCounterpart {
  readonly #file: ScenarioFile;
  readonly #system: System;
  readonly #test: LiveTest;
  readonly #variant: string | null;

  /** Undefined unless the scenario names one of these systems. */
  static of(systems: readonly System[], test: LiveTest, file: ScenarioFile): LiveCounterpart | undefined {
    const system = systems.find(({ name }) => name === file.scenario.system);
    return system && new LiveCounterpart(system, test, file);
  }

  private constructor(system: System, test: LiveTest, file: ScenarioFile) {
    this.#file = file;
    this.#system = system;
    this.#test = test;
    this.#variant = file.scenario.variant ?? system.liveVariants?.[test.setting] ?? null;
    // A step that is impossible in the model must not wait until after the real run.
    this.#drawPlan(1);
  }

  /** Real timeouts are longer than simulated ones, so times are scaled until the simulation's faults span the whole run. */
  plannerOf(session: LiveSession, durationMillis: number = DEFAULT_MILLIS): (seed: number) => LivePlan {
    const { healMicros } = this.#system.phases;
    const planOf = plannerOf(session, { durationMillis: healMicros / MICROS_PER_MILLI, scenario: this.#file });
    const stretch = (micros: number): number => Math.round((micros * durationMillis * MICROS_PER_MILLI) / healMicros);
    return (seed) => {
      const { faults, live, ...plan } = planOf(seed);
      return {
        ...plan,
        faults: faults.map((fault) => ({
          ...fault,
          atMicros: stretch(fault.atMicros),
          durationMicros: stretch(fault.durationMicros),
        })),
        live: { ...live, durationMicros: stretch(healMicros) },
      };
    };
  }

  /** Prints the differences from the model, and returns the path of the page that shows both, if it was written. */
  report({ history, result }: Attempt, terminal: Terminal): string | undefined {
    if (history.invocations.length === 0) return undefined;
    const comparison = this.compare(history, result.guarantees);
    const differences = differencesOf(comparison);
    const lines = (differences.length === 0 ? ['no differences'] : differences).map((line) => `  ${line}\n`);
    terminal.err(`${this.#test.name} and its model ${comparison.system}:\n${lines.join('')}`);
    if (result.directory === null) return undefined;
    const page = join(result.directory, 'counterpart.html');
    writeAtomically(page, counterpartPage(this.#test.name, comparison));
    terminal.err(`side by side: ${page}\n`);
    return page;
  }

  /** Runs the scenario in the simulation, with several seeds, and compares the runs with the real one. */
  compare(real: History, results: readonly GuaranteeResult[], count: number = RUNS): Comparison {
    const runs = Array.from({ length: count }, (_, i) => runPlan(this.#system, this.#drawPlan(i + 1)));
    const guarantees = results.map(({ name, verdict }): ComparedGuarantee => {
      const violating = runs.filter(({ result }) =>
        result.claimResult.guarantees.some(
          (checked) => checked.name === name && checked.verdict.verdict === 'violated',
        ),
      );
      return { name, real: verdict.verdict, violated: violating.length };
    });
    return {
      scenario: this.#file.scenario.name,
      description: this.#file.scenario.description,
      system: [this.#system.name, ...(this.#variant === null ? [] : [this.#variant])].join(' '),
      runs: runs.length,
      guarantees,
      real: countAnswers([real]),
      simulated: countAnswers(runs.map(({ run }) => run.history)),
    };
  }

  /** @throws ScenarioError for an impossible step */
  #drawPlan(seed: number): Plan {
    const { scenario } = this.#file;
    const operations = scenario.workload?.operations ?? OPERATIONS;
    try {
      return drawPlan(this.#system, { variant: this.#variant, scenario, operations, seed });
    } catch (error) {
      throw this.#file.locate(error);
    }
  }
}
