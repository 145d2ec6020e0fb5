import * as fc from 'fast-check';
import { cellToLatLng, getPentagons, greatCircleDistance } from 'h3-js';
import { expect, test } from 'vitest';
import { exactGeometry } from '../../../../src/models/geo/checks/exact-geometry.ts';
import { CELL_RESOLUTION, cellAt, quarterOf, quartersAround } from '../../../../src/models/geo/servers/cells.ts';
import { expectSameAnomaly } from '../../../helpers/expect-agreement.ts';
import { Recording } from '../../../helpers/recording.ts';
import { scaled } from '../../../helpers/scale.ts';

const checkExactGeometry = exactGeometry({ toleranceMeters: 1 }).check;

type Point = [latitude: number, longitude: number];

/** San Francisco, Tromsø, the equator, and a pentagon, around which cells are smallest. */
const TOWNS: readonly Point[] = [
  [37.78, -122.42],
  [69.65, 18.96],
  [0, 0],
  cellToLatLng(getPentagons(CELL_RESOLUTION)[3]!),
];
/** Up to a kilometre from the middle of a town, in degrees. */
const offset = fc
  .tuple(fc.integer({ min: -90, max: 90 }), fc.integer({ min: -90, max: 90 }))
  .map(([north, east]): Point => [north / 1e4, east / 1e4]);
const near = (town: Point, [north, east]: Point): Point => [town[0] + north, town[1] + east];

test('the quarters around a circle contain every point in it', async () => {
  let found = 0;
  await fc.assert(
    fc.property(
      fc.constantFrom(...TOWNS),
      offset,
      fc.integer({ min: 50, max: 1500 }),
      fc.array(offset, { minLength: 40, maxLength: 40 }),
      (town, rider, radiusMeters, offsets) => {
        const at = near(town, rider);
        const within = offsets
          .map((each) => near(town, each))
          .filter((point) => greatCircleDistance(point, at, 'm') <= radiusMeters);
        found += within.length;
        const quarters = quartersAround({ at, radiusMeters });
        expect(within.filter((point) => !quarters.includes(quarterOf(cellAt(point))))).toEqual([]);
      },
    ),
    { numRuns: scaled(300) },
  );
  expect(found).toBeGreaterThan(scaled(300));
});

/** Reports of two drivers, and a search that shows some of them, before or after the recovery. */
const STORIES = fc.record({
  town: fc.constantFrom(...TOWNS),
  radiusMeters: fc.integer({ min: 300, max: 1200 }),
  isFinal: fc.boolean(),
  reports: fc.array(
    fc.record({
      driver: fc.constantFrom('d1', 'd2'),
      offset,
      isValid: fc.constantFrom(true, true, true, false),
      outcome: fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info'),
      isShown: fc.constantFrom(true, false, false),
    }),
    { minLength: 1, maxLength: 4 },
  ),
});
type Story = typeof STORIES extends fc.Arbitrary<infer T> ? T : never;
type Report = Story['reports'][number];

const pointOf = ({ town }: Story, report: Report): Point => (report.isValid ? near(town, report.offset) : [91, 0]);
/** Metres beyond the border of the circle, by H3's formula. */
const beyond = (story: Story, report: Report): number =>
  greatCircleDistance(pointOf(story, report), story.town, 'm') - story.radiusMeters;

function check(story: Story): ReturnType<typeof checkExactGeometry> {
  const { town: at, radiusMeters, isFinal, reports } = story;
  const recording = new Recording();
  for (const [version, report] of reports.entries())
    recording
      .invoke(version, 'locate', { driver: report.driver, version, at: pointOf(story, report), cell: 'x' })
      .complete(version, report.outcome, undefined, report.outcome === 'fail' ? { error: 'any text' } : {});
  if (isFinal) recording.heal().final();
  const drivers = reports.flatMap(({ driver, isShown }, version) => (isShown ? [[driver, version]] : []));
  const query = { cell: 'x', at, radiusMeters };
  return checkExactGeometry(recording.perform(9, 'nearby', query, { ...query, drivers }).history());
}

const DEFINITIONS: Readonly<Record<string, (report: Report, story: Story) => boolean>> = {
  'impossible-location': ({ isValid, outcome }) => !isValid && outcome === 'ok',
  'refused-location': ({ isValid, outcome }) => isValid && outcome === 'fail',
  'phantom-driver': ({ isShown, outcome }) => isShown && outcome === 'fail',
  'distant-driver': (report, story) => report.isShown && report.outcome !== 'fail' && beyond(story, report) > 1,
  'overlooked-driver'(report, story) {
    const own = story.reports.filter(({ driver }) => driver === report.driver);
    const isSettled = report.outcome === 'ok' && own.findLast(({ outcome }) => outcome !== 'fail') === report;
    return story.isFinal && isSettled && beyond(story, report) < -1 && !own.some(({ isShown }) => isShown);
  },
};

test.each(Object.entries(DEFINITIONS))('exact-geometry agrees with the definition of %s', async (kind, isWrong) => {
  await expectSameAnomaly(kind, STORIES, check, (story) => story.reports.some((report) => isWrong(report, story)));
});

test.each([
  [['s1', 's2'], 'vacuous'],
  [undefined, 'violated'],
])('a final search overlooks a driver, with the core %j: %s', (core, expected) => {
  const query = { cell: 'x', at: [0, 0], radiusMeters: 300 };
  const recording = new Recording().perform(0, 'locate', { driver: 'd1', version: 0, at: [0, 0], cell: 'x' });
  recording
    .heal(core)
    .final()
    .perform(1, 'nearby', query, { ...query, drivers: [] });
  expect(checkExactGeometry(recording.history()).verdict).toBe(expected);
});
