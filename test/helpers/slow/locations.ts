import type { History, Invocation } from '../../../src/history/history.ts';

interface Answer {
  readonly cell: string;
  readonly index: string;
  readonly drivers: readonly (readonly [driver: string, version: number])[];
}

const answerOf = ({ completion }: Invocation): Answer => completion?.value as Answer;

/** Whether an index shows a driver twice, loses one who stays, or goes back: compares every two answers. */
export function isUnsteady(history: History): boolean {
  const looks = history.of('nearby');
  const reports = history.of('locate').map(({ invoke }) => ({
    index: invoke.index,
    ...(invoke.value as { readonly driver: string; readonly version: number }),
  }));
  const contradicts = (earlier: Invocation, later: Invocation): boolean => {
    const [before, after] = [answerOf(earlier), answerOf(later)];
    const isComparable = before.index === after.index && (earlier.completion?.index ?? Infinity) < later.invoke.index;
    return (
      isComparable &&
      before.drivers.some(([driver, version]) => {
        const shown = after.drivers.find(([name]) => name === driver);
        if (shown !== undefined) return shown[1] < version;
        const hasMoved = reports.some(
          (report) =>
            report.driver === driver &&
            report.version > version &&
            report.index < (later.completion?.index ?? Infinity),
        );
        return before.cell === after.cell && !hasMoved;
      })
    );
  };
  return looks.some((later) => {
    const names = answerOf(later).drivers.map(([driver]) => driver);
    return new Set(names).size < names.length || looks.some((earlier) => contradicts(earlier, later));
  });
}

type Locations = Readonly<Record<string, readonly [version: number, cell: string | null]>>;

/** Whether an acknowledged location is in no store, or some index has not exactly the newest location of each driver in the stores. */
export function isIndexBehind(history: History): boolean {
  const reported = history
    .observations('locations')
    .map(({ value }) => value as { stored: Locations; indexed: Locations });
  const newestOf = (driver: string): readonly [version: number, cell: string | null] | undefined =>
    reported.flatMap(({ stored }) => (driver in stored ? [stored[driver]!] : [])).sort(([a], [b]) => b - a)[0];
  const drivers = new Set(reported.flatMap(({ stored, indexed }) => [...Object.keys(stored), ...Object.keys(indexed)]));
  const isLost = history.of('locate').some(({ invoke, outcome }) => {
    const { driver, version } = invoke.value as { readonly driver: string; readonly version: number };
    return outcome === 'ok' && (newestOf(driver)?.[0] ?? 0) < version;
  });
  const isElsewhere = (driver: string): boolean => {
    const newest = newestOf(driver);
    const expected = newest === undefined || newest[1] === null ? undefined : newest;
    return reported.some(({ indexed }) => JSON.stringify(indexed[driver]) !== JSON.stringify(expected));
  };
  return isLost || [...drivers].some(isElsewhere);
}
