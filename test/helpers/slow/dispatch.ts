import type { History, Invocation } from '../../../src/history/history.ts';

interface TripValue {
  readonly trip: string;
  readonly driver: string | null;
}

/**
 * Whether the store could have decided the dispatches and ends of a history in some order: tries every order that agrees with real
 * time, and gives a driver away only while he has no trip. An end of unknown outcome may have come at any time, or never.
 */
export function canBeDecided(history: History): boolean {
  const events = history.invocations.filter(({ outcome, invoke }) => outcome === 'ok' || invoke.f === 'end-trip');
  return tryAll(events, new Map());
}

function tryAll(left: readonly Invocation[], busy: ReadonlyMap<string, string>): boolean {
  if (left.every(({ outcome }) => outcome !== 'ok')) return true;
  const earliestEnd = Math.min(
    ...left.map((event) => (event.outcome === 'ok' ? (event.completion?.index ?? 0) : Infinity)),
  );
  return left.some((event) => {
    if (event.invoke.index > earliestEnd) return false;
    const after = decide(event, busy);
    return (
      after !== undefined &&
      tryAll(
        left.filter((other) => other !== event),
        after,
      )
    );
  });
}

/** Who is busy afterwards; undefined where the store would have refused. */
function decide(
  { invoke, completion }: Invocation,
  busy: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> | undefined {
  if (invoke.f === 'end-trip')
    return new Map([...busy].filter(([, trip]) => trip !== (invoke.value as TripValue).trip));
  const { trip, driver } = (completion ?? invoke).value as TripValue;
  if (driver === null) return busy;
  return busy.has(driver) ? undefined : new Map([...busy, [driver, trip]]);
}

/**
 * Whether a rider got nobody after the recovery, although a driver had reported and was certainly free at each line of
 * the request. All are in one cell, and all reports are recent and acknowledged at once.
 */
export function isDriverIdle(history: History): boolean {
  const final = history.nemesis().find(({ f }) => f === 'final')?.index ?? Infinity;
  const answers = history
    .of('dispatch', 'end-trip')
    .flatMap(({ outcome, completion }) =>
      outcome === 'ok' && completion !== undefined
        ? [{ ...(completion.value as TripValue & { status: string }), index: completion.index }]
        : [],
    );
  const mayDrive = (driver: string | null, line: number): boolean =>
    history.of('dispatch').some(({ invoke }) => {
      const reported = answers.filter(({ trip }) => trip === (invoke.value as TripValue).trip);
      const isRuledOut = reported.some(
        (answer) =>
          answer.status === 'unmatched' ||
          (answer.driver ?? driver) !== driver ||
          (answer.status === 'ended' && answer.index <= line),
      );
      return invoke.index <= line && !isRuledOut;
    });
  return history.of('dispatch').some(({ invoke, completion = invoke }) => {
    if (!answers.some(({ index, status }) => index === completion.index && status === 'unmatched')) return false;
    const during = history.operations.slice(invoke.index, completion.index);
    return history.of('locate').some((report) => {
      const { driver } = report.invoke.value as TripValue;
      const isLast = history
        .of('locate')
        .every(
          ({ invoke: { index, value } }) =>
            (value as TripValue).driver !== driver || index <= report.invoke.index || index > completion.index,
        );
      const isNear = isLast && report.invoke.index > final && report.invoke.index < invoke.index;
      return isNear && during.every(({ index }) => !mayDrive(driver, index));
    });
  });
}
