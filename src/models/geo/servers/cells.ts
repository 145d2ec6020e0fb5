import { cellToBoundary, cellToLatLng, cellToParent, greatCircleDistance, gridDisk, latLngToCell } from 'h3-js';
import type { Circle, Point } from './messages.ts';

/** H3 resolution of a driver's cell: hexagons with edges of 200 metres. */
export const CELL_RESOLUTION = 9;
/** A quarter has seven cells and is the unit of ownership. A district has seven quarters. */
export const QUARTER_RESOLUTION = 8;
const DISTRICT_RESOLUTION = 7;

export function cellAt(point: Point): string {
  return latLngToCell(...point, CELL_RESOLUTION);
}

export function quarterOf(cell: string): string {
  return cellToParent(cell, QUARTER_RESOLUTION);
}

export function districtOf(quarter: string): string {
  return cellToParent(quarter, DISTRICT_RESOLUTION);
}

/** Returns a cache key for a search circle. */
export function nameOf({ at, radiusMeters }: Circle): string {
  return `${at.join()} ${radiusMeters}`;
}

/**
 * Caches the results of `quartersAround`, because the H3 calls are slow and riders keep searching in the same places.
 */
const knownQuarters = new Map<string, readonly string[]>();
const MAX_KNOWN = 256;

/** Returns the quarters that cover a search circle. They extend beyond the circle. */
export function quartersAround(circle: Circle): readonly string[] {
  const key = nameOf(circle);
  const known = knownQuarters.get(key);
  if (known !== undefined) return known;
  const cell = cellAt(circle.at);
  const cells = gridDisk(cell, ringsFor(cell, circle.radiusMeters));
  const quarters = [...new Set(cells.map(quarterOf))];
  if (knownQuarters.size === MAX_KNOWN) knownQuarters.clear();
  knownQuarters.set(key, quarters);
  return quarters;
}

/**
 * Returns how many rings of cells are needed to cover a radius from any point in `cell`. k rings extend at least 1.5 k
 * − 0.5 edge lengths. Cells are irregular, so the edge length is estimated as 95% of the distance to the nearest
 * corner.
 */
function ringsFor(cell: string, radiusMeters: number): number {
  const centre = cellToLatLng(cell);
  const edgeMeters = 0.95 * Math.min(...cellToBoundary(cell).map((corner) => metersBetween(centre, corner)));
  return Math.ceil((radiusMeters / edgeMeters + 0.5) / 1.5);
}

export function metersBetween(a: Point, b: Point): number {
  return greatCircleDistance([...a], [...b], 'm');
}
