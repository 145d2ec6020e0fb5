import { NO_LIVELOCK } from '../../checkers/core/implicit-guarantees.ts';
import { hasTriggers } from '../../definition/plan.ts';
import type { Run } from '../../definition/run.ts';
import { costOf } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { lostChangesOf } from '../../history/lost-changes.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { reportShrinking } from '../../report/progress.ts';
import type { Terminal } from '../../report/terminal.ts';
import { LOST_WRITE_RUNS } from '../../search/shrink/lost-writes.ts';
import { type ShrunkRun, traceShrunk } from '../../search/shrink/shrink-case.ts';
import { shrinkPlan } from '../../search/shrink/shrink-plan.ts';
import type { Signature } from '../../search/shrink/signature.ts';
import { hasPassed } from '../../support/deadline.ts';

/** Run budgets shared by all of a system's failures. Unlike time limits, they give the same cases on every machine. */
const MAX_RUNS = { fast: 150, medium: 100, slow: 25 };
/** A run that ends in a livelock takes over a million steps, so each attempt counts as this many runs. */
const RUNS_PER_LIVELOCK = 5;
/** A plan from an ambush needs more attempts. Most of them are short, but real code must still start for each. */
const RUNS_PER_AMBUSH = { fast: 0.2, medium: 0.5, slow: 0.5 };

/** Shrinks the failures of one system, as far as a search can afford. */
export class ShrinkBudget {
  readonly #system: System;
  readonly #terminal: Terminal;
  readonly #deadline: number;
  #runs: number;

  /** @param deadline the command's deadline. Reports matter more, so they get at least half the remaining time. */
  constructor(
    system: System,
    terminal: Terminal,
    deadline: number = Infinity,
    runs: number = MAX_RUNS[costOf(system)],
  ) {
    this.#system = system;
    this.#terminal = terminal;
    this.#deadline = (Date.now() + deadline) / 2;
    this.#runs = runs;
  }

  get isSpent(): boolean {
    return this.#runs <= 0 || hasPassed(this.#deadline) || this.#terminal.signal.aborted;
  }

  /** The smallest run found, with its trace; undefined if there is none that can be replayed. */
  async shrink(firstRun: Run, signature: Signature): Promise<ShrunkRun | undefined> {
    const system = this.#system;
    const terminal = this.#terminal;
    const { plan } = firstRun;
    const usualCost = hasTriggers(plan) ? RUNS_PER_AMBUSH[costOf(system)] : 1;
    const cost = signature.guarantee === NO_LIVELOCK.name ? RUNS_PER_LIVELOCK : usualCost;
    const budget = Math.ceil(this.#runs / cost) + (lostChangesOf(firstRun.history).length > 0 ? LOST_WRITE_RUNS : 0);
    terminal.err(
      `shrinking seed ${plan.seed} in at most ${countOf(budget, 'run')}; Ctrl-C or --no-shrink skips this\n`,
    );
    const reporter = reportShrinking(terminal);
    const timeLimit = new AbortController();
    const found = await shrinkPlan(system, plan, {
      signature,
      firstRun,
      onlyRemoves: true,
      budget,
      signal: AbortSignal.any([terminal.signal, timeLimit.signal]),
      onDecision: (progress) => {
        reporter.report(progress);
        if (hasPassed(this.#deadline)) timeLimit.abort();
      },
    }).finally(reporter.stop);
    this.#runs -= cost * (found?.runs ?? 0);
    if (found === undefined || (found.plan === plan && found.end !== 'minimal')) return undefined;
    const end = timeLimit.signal.aborted ? 'budget' : found.end;
    // The original run is still there to be reported, whatever becomes of this one.
    const smallest = await traceShrunk(system, plan, { ...found, end }, signature).catch(() => undefined);
    return smallest?.run.unreplayable === undefined ? smallest : undefined;
  }
}
