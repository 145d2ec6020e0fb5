import { countOf, type Fields, found, type IsCited, listText, phrase, shown, type Vocabulary } from 'capcheck/checkers';

export const VOCABULARY: Vocabulary = {
  operations: {
    locate: {
      access: 'write',
      rejections: ['invalid coordinates'],
      describe: ({ driver, cell }: Fields) =>
        cell === null ? phrase`sign-off of ${driver}` : `location update of ${shown(driver)} to ${cellText(cell)}`,
      keyFields: ['driver'],
    },
    nearby: {
      access: 'read',
      describe: ({ cell }: Fields) => `search for drivers near ${cellText(cell)}`,
      describeResult: ({ drivers }: { drivers: readonly (readonly unknown[])[] }) =>
        found(drivers.map(([name]) => name)),
      keyFields: ['cell'],
    },
    ride: {
      access: 'write',
      describe: ({ trip, to }: Fields) => phrase`booking of trip ${trip} within ${to}`,
      keyFields: ['trip'],
    },
    travel: {
      access: 'write',
      requires: 'dependency',
      describe: ({ trip, from, to }: Fields) => phrase`booking of trip ${trip} from ${from} to ${to}`,
      keyFields: ['trip'],
    },
    'publish-map': { access: 'write', describe: ({ version }: Fields) => phrase`release of map version ${version}` },
  },
  observations: {
    locations: { describe: describeLocations },
  },
};

/** An H3 cell by its last significant digits, which are unique within a city. */
function cellText(cell: unknown): string {
  return `cell ${String(cell).replace(/f+$/, '').slice(-4)}`;
}

/** The version and cell of each driver's location. */
type Locations = Readonly<Record<string, readonly [number, string | null]>>;

function describeLocations({ stored, indexed }: Record<'stored' | 'indexed', Locations>, isCited: IsCited): string {
  const drivers = Object.keys({ ...stored, ...indexed }).filter(isCited);
  const entries = drivers.map((driver) => {
    const [version, cell] = indexed[driver] ?? [];
    if (version === undefined) return `no entry for ${driver}`;
    return `${driver} ${cell === null ? 'signed off' : `in ${cellText(cell)}`} at version ${version}`;
  });
  return `has ${listText(entries) || countOf(Object.keys(indexed).length, 'driver')} in its index`;
}
