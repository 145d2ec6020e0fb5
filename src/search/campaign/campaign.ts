import type { PlanRequest } from '../../definition/plan.ts';
import type { Shard } from '../../support/shard.ts';
import { type SeedRange, type Setting, settingKey, settingOf } from '../plans/setting.ts';

/** The input of a campaign: every setting runs with every seed. Plain data. */
export interface Campaign {
  readonly settings: readonly Setting[];
  readonly seeds: SeedRange;
  /**
   * A variant with a known bug, which runs with the same seeds. Its failures don't count against the campaign; they
   * show that the campaign reports failures.
   */
  readonly canary: Setting | null;
}

/**
 * Numbers the runs of a campaign from 0: all settings for the first seed, with the canary last, then for the next seed.
 * So a campaign that ends early has run each setting about equally often.
 */
export class RunNumbers {
  readonly total: number;
  readonly #settings: readonly Setting[];
  readonly #columns: ReadonlyMap<string, number>;
  readonly #firstSeed: number;

  constructor({ settings, seeds, canary }: Campaign) {
    this.#settings = canary === null ? settings : [...settings, canary];
    this.#columns = new Map(this.#settings.map((setting, column) => [settingKey(setting), column]));
    this.#firstSeed = seeds.first;
    this.total = this.#settings.length * (seeds.last - seeds.first + 1);
  }

  /**
   * The request of a run.
   *
   * @throws RangeError for a number outside the campaign
   */
  requestOf(number: number): PlanRequest {
    const setting = this.#settings[number % this.#settings.length];
    if (setting === undefined || number >= this.total) throw new RangeError(`unknown run ${number}`);
    return { ...setting, seed: this.#firstSeed + Math.floor(number / this.#settings.length) };
  }

  /** The number of a run; undefined if it is not part of the campaign. */
  numberOf(request: PlanRequest): number | undefined {
    const column = this.#columns.get(settingKey(settingOf(request)));
    if (column === undefined) return undefined;
    const number = (request.seed - this.#firstSeed) * this.#settings.length + column;
    return number >= 0 && number < this.total ? number : undefined;
  }

  /**
   * Whether a run belongs to a shard. Shards are diagonals of the table of seeds and settings. So each shard gets an
   * equal share of every setting and every seed, for any number of shards.
   */
  isInShard(number: number, shard: Shard | null): boolean {
    if (shard === null) return true;
    const column = number % this.#settings.length;
    const row = Math.floor(number / this.#settings.length);
    return (row + column) % shard.of === shard.index - 1;
  }

  countInShard(shard: Shard | null): number {
    let runs = 0;
    for (let number = 0; number < this.total; number++) if (this.isInShard(number, shard)) runs++;
    return runs;
  }
}
