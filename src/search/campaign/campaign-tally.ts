import { type Score, ScoreTally } from '../../checkers/core/claims/scorecard.ts';
import { requestOf } from '../../definition/plan.ts';
import { systemNamed, variantNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import type { BrokenRun, RunOutcome, SeedResult } from '../executors/run-batch.ts';
import { type RunResult, violationsOf } from '../plans/run-result.ts';
import { faultsName, type SeedRange, type Setting, settingKey, settingOf } from '../plans/setting.ts';
import type { Campaign } from './campaign.ts';
import { type FailureGroup, FailureGroups } from './failure-groups.ts';
import { type MarkCount, MarkTally } from './mark-counts.ts';

/** Results of the canary's runs. */
export interface CanaryTally {
  readonly setting: Setting;
  readonly guarantee: string;
  readonly runs: number;
  readonly caught: number;
  /** The canary's failures, grouped in the same way as other systems' failures. */
  readonly groups: readonly FailureGroup[];
}

/**
 * Aggregates the outcomes of a campaign, which must be added in the order of its runs. Keeps only the data of the final
 * summary.
 */
export class CampaignTally {
  readonly broken: BrokenRun[] = [];
  readonly #settings = new Map<string, { readonly setting: Setting; readonly tally: SettingTally }>();
  readonly #systems = new Map<string, { readonly presets: Set<string>; readonly tally: SettingTally; of: Setting }>();
  readonly #groups = new FailureGroups();
  readonly #canary: Canary | undefined;
  #finished = 0;

  constructor(systems: readonly System[], { settings, canary }: Campaign) {
    for (const setting of settings) this.#settings.set(settingKey(setting), { setting, tally: new SettingTally() });
    if (canary !== null) this.#canary = new Canary(systemNamed(systems, canary.system), canary);
  }

  /** @param reproduce the command that replays the run */
  add(outcome: RunOutcome, reproduce?: string): void {
    this.#finished++;
    if ('broken' in outcome) {
      this.broken.push(outcome.broken);
      return;
    }
    const { result } = outcome;
    if (this.#canary?.isOf(result) === true) this.#canary.add(result);
    else this.#count(result, reproduce);
  }

  #count(result: SeedResult, reproduce: string | undefined): void {
    const setting = settingOf(requestOf(result));
    this.#settings.get(settingKey(setting))?.tally.add(result, reproduce);
    const { system, variant, outsideFaultModel } = result;
    const key = JSON.stringify([system, variant, outsideFaultModel]);
    const known = this.#systems.get(key) ?? { presets: new Set(), tally: new SettingTally(), of: setting };
    this.#systems.set(key, known);
    known.presets.add(faultsName(result));
    known.tally.add(result, reproduce);
    this.#groups.add(result);
  }

  /** Number of runs with an outcome. */
  get finished(): number {
    return this.#finished;
  }

  /** The settings that were run. */
  get settings(): readonly { readonly setting: Setting; readonly tally: SettingTally }[] {
    return [...this.#settings.values()].filter(({ tally }) => tally.runs > 0);
  }

  /** The systems and variants that were run. */
  get systems(): readonly {
    readonly of: Setting;
    /** Names of presets or scenarios. */
    readonly presets: ReadonlySet<string>;
    readonly tally: SettingTally;
  }[] {
    return [...this.#systems.values()];
  }

  get groups(): readonly FailureGroup[] {
    return this.#groups.list();
  }

  get canary(): CanaryTally | undefined {
    return this.#canary?.total();
  }
}

/** Counts the runs of the canary, a variant with a known bug. */
class Canary {
  readonly #setting: Setting;
  readonly #guarantee: string;
  readonly #groups = new FailureGroups();
  #runs = 0;
  #caught = 0;

  constructor(system: System, setting: Setting) {
    this.#setting = setting;
    this.#guarantee = variantNamed(system, setting.variant ?? '').guarantee;
  }

  isOf(result: SeedResult): boolean {
    return settingKey(settingOf(requestOf(result))) === settingKey(this.#setting);
  }

  add(result: SeedResult): void {
    this.#runs++;
    if (violationsOf(result).some(({ guarantee }) => guarantee === this.#guarantee)) this.#caught++;
    this.#groups.add(result);
  }

  total(): CanaryTally {
    const groups = this.#groups.list().filter(({ signature }) => signature.guarantee === this.#guarantee);
    return { setting: this.#setting, guarantee: this.#guarantee, runs: this.#runs, caught: this.#caught, groups };
  }
}

/** A run that violated a guarantee. */
export interface FailedSeed {
  readonly seed: number;
  readonly guarantees: readonly string[];
}

/** Aggregates runs, and lists the seeds that failed. */
export class SettingTally {
  readonly failures: FailedSeed[] = [];
  readonly #score = new ScoreTally();
  readonly #marks = new MarkTally();
  #runs = 0;
  #first = Infinity;
  #last = -Infinity;

  add(result: RunResult, reproduce?: string): void {
    this.#runs++;
    this.#score.add({ ...result, reproduce });
    this.#marks.add(result);
    this.#first = Math.min(this.#first, result.seed);
    this.#last = Math.max(this.#last, result.seed);
    const guarantees = [...new Set(violationsOf(result).map(({ guarantee }) => guarantee))];
    if (guarantees.length > 0) this.failures.push({ seed: result.seed, guarantees });
  }

  get runs(): number {
    return this.#runs;
  }

  get seeds(): SeedRange {
    return { first: this.#first, last: this.#last };
  }

  /** Coverage marks of models and of the nemesis. */
  marks(): readonly MarkCount[] {
    return this.#marks.counts();
  }

  score(): Score {
    return this.#score.score();
  }
}
