import {
  fieldsOf,
  Findings,
  type Guarantee,
  type History,
  type Invocation,
  mayPrecede,
  type Sentence,
  sentence,
  type Verdict,
} from 'capcheck/unstable/checkers';
import { readTrips, type TripReport } from './trips.ts';

export const TRIP_LIFE_CYCLE: Guarantee = {
  name: 'trip-life-cycle',
  promise: "A trip begins and ends when a client requests it, and its driver has reported from the rider's cell.",
  evidence: 'black-box',
  anomalies: {
    'impossible-state': 'A trip was in a state that no request explains.',
    'distant-driver': "A trip was assigned to a driver who had never reported from the rider's cell.",
  },
  check: checkTripLifeCycle,
};

/** O(answers × requests for their trip × reports of their driver). */
function checkTripLifeCycle(history: History): Verdict {
  const field = ({ invoke }: Invocation, name: string): unknown => fieldsOf(invoke, `{ ${name} }`)[name];
  const requests = Map.groupBy(history.of('dispatch', 'end-trip'), (request) => field(request, 'trip'));
  const reports = Map.groupBy(history.of('locate', 'resend-location'), (report) => field(report, 'driver'));
  const answers = [...history.view(readTrips).values()].flat();
  const findings = new Findings();
  for (const answer of answers) {
    const { invocation, trip, driver, status } = answer;
    const earlier = (requests.get(trip) ?? []).filter((request) => mayPrecede(request, invocation));
    const why =
      trip === field(invocation, 'trip') ? whyImpossible(answer, earlier) : sentence`that is a different trip`;
    if (why !== undefined)
      findings.add('impossible-state', () => sentence`${invocation} returned trip ${trip} as ${status}, but ${why}.`);
    const cells = earlier.map((request) => field(request, 'cell'));
    const isNear = (report: Invocation): boolean =>
      mayPrecede(report, invocation) && cells.includes(field(report, 'cell'));
    if (driver !== null && reports.get(driver)?.some(isNear) !== true)
      findings.add(
        'distant-driver',
        () => sentence`${invocation} returned driver ${driver}, who had not reported from the rider's cell.`,
      );
  }
  return findings.verdict({ answers: answers.length }, answers.length === 0 ? 'no trip was decided' : undefined);
}

/** @param earlier the requests for the trip that began before the answer */
function whyImpossible(
  { invocation, driver, status }: TripReport,
  earlier: readonly Invocation[],
): Sentence | undefined {
  const wasRequested = (f: string): boolean => earlier.some(({ invoke }) => invoke.f === f);
  if (status === 'ended') return wasRequested('end-trip') ? undefined : sentence`no client had asked to end it`;
  if (invocation.invoke.f === 'end-trip') return sentence`it must have ended`;
  if ((status === 'under-way') !== (driver !== null)) return sentence`only a trip that is under way has a driver`;
  if (status === 'unknown') return invocation.invoke.f === 'dispatch' ? sentence`it must have been decided` : undefined;
  return wasRequested('dispatch') ? undefined : sentence`no client had requested it`;
}
