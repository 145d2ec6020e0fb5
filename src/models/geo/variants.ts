import { cellToParent, latLngToCell } from 'h3-js';
import type { Location, Placed } from './messages.ts';
import type { Variant } from '../system.ts';

/** Mechanisms on which the claim depends. Each variant breaks one. */
export interface Mechanisms {
  /** Whether an index replaces the location `than` by `location`. */
  isNewer(location: Location, than: Location): boolean;
  /** The quarter of a district that contains a location. */
  quarterOf(location: Placed, resolution: number): string;
  /** Whether lookups read both buckets while drivers move between them. */
  readonly isReadTwice: boolean;
  /** Whether the number of rings that a lookup reads depends on its radius. */
  readonly isCircleCovered: boolean;
  /** Whether a lookup leaves out the drivers beyond its radius. */
  readonly isDistanceChecked: boolean;
  /** Whether coordinates are validated before they are stored. */
  readonly arePointsChecked: boolean;
  /** Whether a location is synced to disk before it is acknowledged or sent. */
  readonly isSyncedFirst: boolean;
  /** Whether locations are resent to an index until it has them, and again after its restart. */
  readonly hasOutbox: boolean;
  /** Whether a trip to another region is booked only after an answer from there. */
  readonly isExpectedAbroad: boolean;
  /** Whether a server books trips to a region again after the region was cut off. */
  readonly isRejoining: boolean;
  /** Whether an index keeps the last version of drivers who went home. */
  readonly areTombstonesKept: boolean;
  /** Whether apps validate map data before they draw it. */
  readonly isMapChecked: boolean;
  /** Whether apps read map data through a circuit breaker, and with few retries. */
  readonly hasMapBreaker: boolean;
  /** Whether an overloaded server repeats earlier answers. */
  readonly isLoadShed: boolean;
  /** Whether only recent answers are repeated. */
  readonly doAnswersExpire: boolean;
  /** Number of attempts that each app of a crowd makes. */
  readonly triesOfCrowd: number;
}

const CORRECT: Mechanisms = {
  isNewer: (location, than) => location.version > than.version,
  quarterOf: ({ cell }, resolution) => cellToParent(cell, resolution),
  isReadTwice: true,
  isCircleCovered: true,
  isDistanceChecked: true,
  arePointsChecked: true,
  isSyncedFirst: true,
  hasOutbox: true,
  isExpectedAbroad: true,
  isRejoining: true,
  areTombstonesKept: true,
  isMapChecked: true,
  hasMapBreaker: true,
  isLoadShed: true,
  doAnswersExpire: true,
  triesOfCrowd: 2,
};

interface GeoVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly GeoVariant[] = [
  {
    name: 'dual-write',
    mistake: 'A server writes a location to its store and sends it to each index once, without an outbox.',
    anomaly: 'index unlike its store',
    guarantee: 'location-agreement',
    preset: 'split-brain',
    mechanisms: { hasOutbox: false },
  },
  {
    name: 'acknowledged-before-synced',
    mistake: 'A server acknowledges a location that is not yet on its disk.',
    anomaly: 'lost location',
    guarantee: 'location-agreement',
    preset: 'chaos-monkey',
    mechanisms: { isSyncedFirst: false },
  },
  {
    name: 'applied-as-they-come',
    mistake: 'An index accepts every location that it is sent, even if it already has a later one.',
    anomaly: 'newer location replaced by an older one',
    guarantee: 'steady-index',
    preset: 'everything',
    mechanisms: { isNewer: () => true },
  },
  {
    name: 'split-without-hand-over',
    mistake: 'While a crowded cell is split, lookups read only the new parts, to which not all drivers have moved yet.',
    anomaly: 'drivers vanish during a split',
    guarantee: 'steady-index',
    preset: 'none',
    mechanisms: { isReadTwice: false },
  },
  {
    name: 'quarters-from-coordinates',
    mistake:
      'When a cell is split, the part of a driver is computed from his coordinates, although parts of a hexagon reach beyond its border.',
    anomaly: 'drivers vanish after a split',
    guarantee: 'steady-index',
    preset: 'none',
    mechanisms: { quarterOf: ({ at }, resolution) => latLngToCell(...at, resolution) },
  },
  {
    name: 'one-ring',
    mistake: 'A lookup reads the cell of its rider and the six around it, whatever its radius.',
    anomaly: 'drivers within the radius are overlooked',
    guarantee: 'exact-geometry',
    preset: 'none',
    mechanisms: { isCircleCovered: false },
  },
  {
    name: 'no-distance-filter',
    mistake: 'A lookup shows every driver in the parts of the index that it reads.',
    anomaly: 'drivers beyond the radius are shown',
    guarantee: 'exact-geometry',
    preset: 'none',
    mechanisms: { isDistanceChecked: false },
  },
  {
    name: 'unchecked-coordinates',
    mistake: 'A server stores every point for which H3 returns a cell.',
    anomaly: 'a driver at a latitude that does not exist',
    guarantee: 'exact-geometry',
    preset: 'none',
    mechanisms: { arePointsChecked: false },
  },
  {
    name: 'answers-never-expire',
    mistake: 'An overloaded server repeats its last answer, however old that is.',
    anomaly: 'riders see where drivers were long ago',
    guarantee: 'fresh-locations',
    preset: 'new-years-eve-2016',
    mechanisms: { doAnswersExpire: false },
  },
  {
    name: 'booked-blindly',
    mistake: 'A trip into another region is booked although nobody there has answered.',
    anomaly: 'promise on behalf of a region that was out of reach',
    guarantee: 'regional-refusal',
    preset: 'split-brain',
    mechanisms: { isExpectedAbroad: false },
  },
  {
    name: 'stays-local',
    mistake: 'A server that has once found a region cut off never books trips into it again.',
    anomaly: 'requests refused long after the heal',
    guarantee: 'liveness',
    preset: 'chaos-kong',
    mechanisms: { isRejoining: false },
  },
  {
    name: 'no-tombstones',
    mistake: 'When a driver goes home, an index forgets him completely, so that a late report puts him back.',
    anomaly: 'a driver who went home is offered to riders',
    guarantee: 'location-agreement',
    preset: 'chaos-monkey',
    mechanisms: { areTombstonesKept: false },
  },
  {
    name: 'unvalidated-map-data',
    mistake: 'Apps don’t validate map data: malformed data crash them, and they ask for the same again at once.',
    anomaly: 'malformed map data put an end to dispatch',
    guarantee: 'total-availability',
    preset: 'none',
    mechanisms: { isMapChecked: false, hasMapBreaker: false },
  },
  {
    name: 'no-load-shedding',
    mistake: 'Servers never reject requests, however long the queue, and apps retry until they are answered.',
    anomaly: 'a crowd that has long gone keeps the system down',
    guarantee: 'goodput-recovery',
    preset: 'new-years-eve-2016',
    mechanisms: { isLoadShed: false, triesOfCrowd: Infinity },
  },
];

export const GEO_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
