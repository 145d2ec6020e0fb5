import type { Host, Task } from 'capcheck/simulation';
import { cellToBoundary, cellToLatLng, cellToParent, greatCircleDistance, gridDisk, latLngToCell } from 'h3-js';
import type { Circle, Location, Placed, Point } from './messages.ts';
import type { Mechanisms } from './variants.ts';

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
  readonly unsplit: Bucket;
  readonly quarters: Map<string, Bucket>;
  isSplit: boolean;
  isMoving: boolean;
}

/** A quarter, and the district that it belongs to. */
interface Quarter {
  readonly district: string;
  readonly quarter: string;
}

/** A geospatial index in memory: the last known location of each driver, by cell. */
export class CellIndex {
  readonly #host: Host;
  readonly #mechanisms: Mechanisms;
  readonly #districts = new Map<string, District>();
  readonly #byCell = new Map<string, District>();
  /** The latest location of each driver, which determines the bucket. */
  readonly #latest = new Map<string, Location>();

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

  /** Drivers in a circle. The cells that cover it reach beyond it, so their drivers are filtered by distance. */
  within(circle: Circle): readonly Placed[] {
    const { isCircleCovered, isDistanceChecked } = this.#mechanisms;
    const places = quartersOf(circle, isCircleCovered);
    const buckets = new Set(places.flatMap((place) => this.#bucketsToRead(place)));
    const found = [...buckets].flatMap((bucket) => [...bucket.values()]);
    return found.filter(({ at }) => !isDistanceChecked || metersBetween(at, circle.at) <= circle.radiusMeters);
  }

  /** Every location that lookups can find. */
  all(): readonly Placed[] {
    return [...this.#districts.values()].flatMap((district) =>
      bucketsOf(district).flatMap((each) => [...each.values()]),
    );
  }

  /** The drivers that signed off, as far as the index remembers them. */
  gone(): readonly Location[] {
    return [...this.#latest.values()].filter(({ cell }) => cell === null);
  }

  #districtOf(cell: string): District {
    const known = this.#byCell.get(cell);
    if (known !== undefined) return known;
    const name = cellToParent(cell, DISTRICT_RESOLUTION);
    let district = this.#districts.get(name);
    if (district === undefined) {
      district = { unsplit: new Map(), quarters: new Map(), isSplit: false, isMoving: false };
      this.#districts.set(name, district);
    }
    this.#byCell.set(cell, district);
    return district;
  }

  #bucketFor(district: District, location: Placed): Bucket {
    if (!district.isSplit) return district.unsplit;
    const quarter = this.#mechanisms.quarterOf(location, QUARTER_RESOLUTION);
    const bucket = district.quarters.get(quarter) ?? new Map<string, Placed>();
    district.quarters.set(quarter, bucket);
    return bucket;
  }

  #bucketsToRead(place: Quarter): readonly Bucket[] {
    const district = this.#districts.get(place.district);
    if (district === undefined) return [];
    const quarter = district.quarters.get(place.quarter);
    const isUnsplitRead = !district.isSplit || (district.isMoving && this.#mechanisms.isReadTwice);
    const isQuarterRead = district.isSplit || (district.isMoving && this.#mechanisms.isReadTwice);
    return [...(isUnsplitRead ? [district.unsplit] : []), ...(isQuarterRead && quarter !== undefined ? [quarter] : [])];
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
      const from = district.isSplit ? [district.unsplit] : [...district.quarters.values()];
      const next = from.flatMap((bucket) => [...bucket.values()])[0];
      if (next === undefined) break;
      for (const bucket of from) bucket.delete(next.driver);
      this.#bucketFor(district, next).set(next.driver, next);
    }
    district.isMoving = false;
    this.#balance(district);
  }
}

/** Equal for equal circles. */
export function nameOf({ at, radiusMeters }: Circle): string {
  return `${at.join()} ${radiusMeters}`;
}

/** Cached because H3 is slow at this, and riders search in the same places repeatedly. */
const knownQuarters = new Map<string, readonly Quarter[]>();
const MAX_KNOWN = 256;

/** The quarters of the cells that cover a circle. */
function quartersOf(circle: Circle, isCircleCovered: boolean): readonly Quarter[] {
  const key = `${nameOf(circle)} ${isCircleCovered}`;
  const known = knownQuarters.get(key);
  if (known !== undefined) return known;
  const { at, radiusMeters } = circle;
  const cell = latLngToCell(...at, CELL_RESOLUTION);
  const cells = gridDisk(cell, isCircleCovered ? ringsFor(cell, radiusMeters) : 1);
  const quarters = new Set(cells.map((each) => cellToParent(each, QUARTER_RESOLUTION)));
  const places = [...quarters].map((quarter) => ({ quarter, district: cellToParent(quarter, DISTRICT_RESOLUTION) }));
  if (knownQuarters.size === MAX_KNOWN) knownQuarters.clear();
  knownQuarters.set(key, places);
  return places;
}

/**
 * The number of rings around a cell that cover a radius from any of its points: k rings reach at least 1.5 k − 0.5
 * edges. Cells are irregular and vary in size, so this uses the distance to the nearest corner, minus 5%.
 */
function ringsFor(cell: string, radiusMeters: number): number {
  const centre = cellToLatLng(cell);
  const edgeMeters = 0.95 * Math.min(...cellToBoundary(cell).map((corner) => metersBetween(centre, corner)));
  return Math.ceil((radiusMeters / edgeMeters + 0.5) / 1.5);
}

function metersBetween(a: Point, b: Point): number {
  return greatCircleDistance([...a], [...b], 'm');
}

function bucketsOf({ unsplit, quarters }: District): readonly Bucket[] {
  return [unsplit, ...quarters.values()];
}
