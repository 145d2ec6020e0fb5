import { cellToParent, gridDisk } from 'h3-js';
import type { Location, Placed } from './messages.ts';
import type { Mechanisms } from './variants.ts';
import type { Host } from '../../simulation/host.ts';
import type { Task } from '../../simulation/task.ts';

/** H3 resolution of the indexed cells: hexagons with edges of 200 metres. */
export const CELL_RESOLUTION = 9;
const DISTRICT_RESOLUTION = 7;
const QUARTER_RESOLUTION = 8;

/** Number of drivers above which a district is split into quarters, and below which it is merged again. */
const SPLIT_ABOVE = 4;
const MERGE_BELOW = 3;
/** Time to move one driver between buckets. It is long, because one driver here stands for many. */
const MOVE_MICROS = 200_000;

type Bucket = Map<string, Placed>;

/**
 * The drivers of a district, normally in one bucket. While the district is hot, each quarter has its own bucket, so
 * that a lookup does not scan all drivers. Drivers are moved one by one; meanwhile, lookups read both sides.
 */
interface District {
  readonly whole: Bucket;
  readonly quarters: Map<string, Bucket>;
  isSplit: boolean;
  isMoving: boolean;
}

/** A cell and the coarser cells that contain it. */
interface CellAncestry {
  readonly cell: string;
  readonly district: string;
  readonly quarter: string;
}

/** A geospatial index in memory: the last known location of each driver, by cell. */
export class CellIndex {
  readonly #host: Host;
  readonly #mechanisms: Mechanisms;
  readonly #districts = new Map<string, District>();
  /** The latest location of each driver, which determines the bucket. */
  readonly #latest = new Map<string, Location>();
  /** By cell: the cells that a lookup covers. Cached, since riders look up the same cells repeatedly. */
  readonly #covered = new Map<string, readonly CellAncestry[]>();

  constructor(host: Host, mechanisms: Mechanisms) {
    this.#host = host;
    this.#mechanisms = mechanisms;
  }

  /** Stores a location, unless a newer one is known. */
  put(location: Location): void {
    const before = this.#latest.get(location.driver);
    if (before !== undefined && !this.#mechanisms.isNewer(location, before)) return;
    if (before !== undefined && before.cell !== null) this.#remove(before);
    this.#latest.set(location.driver, location);
    if (location.cell === null) {
      if (!this.#mechanisms.areTombstonesKept) this.#latest.delete(location.driver);
      return;
    }
    const district = this.#districtOf(location.cell);
    this.#bucketFor(district, location).set(location.driver, location);
    this.#balance(district);
  }

  /** Drivers in a cell and the cells around it. */
  around(cell: string): readonly Placed[] {
    let places = this.#covered.get(cell);
    if (places === undefined) this.#covered.set(cell, (places = gridDisk(cell, 1).map(placeOf)));
    const cells = new Set(places.map((place) => place.cell));
    const buckets = new Set(places.flatMap((place) => this.#bucketsToRead(place)));
    const found = [...buckets].flatMap((bucket) => [...bucket.values()]);
    return found.filter((location) => cells.has(location.cell));
  }

  /** Every location that lookups can find. */
  all(): readonly Placed[] {
    return [...this.#districts.values()].flatMap((district) =>
      bucketsOf(district).flatMap((each) => [...each.values()]),
    );
  }

  /** The drivers that went home, as far as the index remembers them. */
  gone(): readonly Location[] {
    return [...this.#latest.values()].filter(({ cell }) => cell === null);
  }

  #districtOf(cell: string): District {
    const name = cellToParent(cell, DISTRICT_RESOLUTION);
    let district = this.#districts.get(name);
    if (district === undefined) {
      district = { whole: new Map(), quarters: new Map(), isSplit: false, isMoving: false };
      this.#districts.set(name, district);
    }
    return district;
  }

  #bucketFor(district: District, location: Placed): Bucket {
    if (!district.isSplit) return district.whole;
    const quarter = this.#mechanisms.quarterOf(location, QUARTER_RESOLUTION);
    const bucket = district.quarters.get(quarter) ?? new Map<string, Placed>();
    district.quarters.set(quarter, bucket);
    return bucket;
  }

  #bucketsToRead(place: CellAncestry): readonly Bucket[] {
    const district = this.#districts.get(place.district);
    if (district === undefined) return [];
    const quarter = district.quarters.get(place.quarter);
    const isWholeRead = !district.isSplit || (district.isMoving && this.#mechanisms.isReadTwice);
    const isQuarterRead = district.isSplit || (district.isMoving && this.#mechanisms.isReadTwice);
    return [...(isWholeRead ? [district.whole] : []), ...(isQuarterRead && quarter !== undefined ? [quarter] : [])];
  }

  #remove({ driver, cell }: Placed): void {
    const district = this.#districtOf(cell);
    for (const bucket of bucketsOf(district)) bucket.delete(driver);
    this.#balance(district);
  }

  /** Starts to split a hot district, or to merge one that has cooled down. */
  #balance(district: District): void {
    if (district.isMoving) return;
    const drivers = bucketsOf(district).reduce((sum, bucket) => sum + bucket.size, 0);
    const isTooLarge = !district.isSplit && drivers > SPLIT_ABOVE;
    const isTooSmall = district.isSplit && drivers < MERGE_BELOW;
    if (!isTooLarge && !isTooSmall) return;
    district.isMoving = true;
    district.isSplit = isTooLarge;
    this.#host.reachable(`geo: a district was ${isTooLarge ? 'split' : 'merged'}`);
    this.#host.spawn('move drivers', this.#move(district));
  }

  *#move(district: District): Task<void> {
    for (;;) {
      yield* this.#host.sleep(MOVE_MICROS);
      const from = district.isSplit ? [district.whole] : [...district.quarters.values()];
      const next = from.flatMap((bucket) => [...bucket.values()])[0];
      if (next === undefined) break;
      for (const bucket of from) bucket.delete(next.driver);
      this.#bucketFor(district, next).set(next.driver, next);
    }
    district.isMoving = false;
    this.#balance(district);
  }
}

function placeOf(cell: string): CellAncestry {
  return {
    cell,
    district: cellToParent(cell, DISTRICT_RESOLUTION),
    quarter: cellToParent(cell, QUARTER_RESOLUTION),
  };
}

function bucketsOf({ whole, quarters }: District): readonly Bucket[] {
  return [whole, ...quarters.values()];
}
