import {
  arrayOf,
  cite,
  finalInvocations,
  finalPhaseStart,
  Findings,
  type Guarantee,
  type History,
  isAcknowledgedBefore,
  type Invocation,
  reachesCore,
  readCore,
  readFields,
  resultOf,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';

export const DURABLE_BOOKINGS: Guarantee = {
  name: 'durable-bookings',
  promise:
    'A booked trip is listed once: immediately by the server that booked it, and after the recovery by all. A refused trip is never listed.',
  evidence: 'black-box',
  anomalies: {
    'lost-booking': 'A server did not list a trip that was booked.',
    'phantom-booking': 'A server listed a trip that was refused, or never requested with that route.',
    'duplicate-booking': 'A server listed a trip twice.',
    'diverged-bookings': 'Two servers listed different trips after the recovery.',
  },
  check: checkDurableBookings,
};

const BOOKING = { trip: 'string', from: 'string', to: 'string' } as const;
const LIST = { bookings: arrayOf(BOOKING) };

/** Completions name the server that answered in `node`. O(lists × bookings). */
function checkDurableBookings(history: History): Verdict {
  const requests = history
    .of('ride', 'travel')
    .filter(({ outcome }) => outcome !== 'fail')
    .map((request) => ({ request, name: nameOf(readFields(request.invoke, BOOKING)) }));
  const possible = new Set(requests.map(({ name }) => name));
  const booked = requests.filter(({ request }) => request.outcome === 'ok');
  const final = new Set(finalInvocations(history, 'bookings'));
  const hasReached = reachesCore(history);
  const recovery = finalPhaseStart(history) ?? -Infinity;
  const isSettled = (request: Invocation): boolean => request.invoke.index < recovery && hasReached(request);
  const findings = new Findings();
  const exercised = { lists: 0, expected: 0 };
  let first: { readonly list: Invocation; readonly listed: ReadonlySet<string> } | undefined;
  for (const list of history.of('bookings').filter(({ outcome }) => outcome === 'ok')) {
    exercised.lists++;
    const listed = new Set<string>();
    for (const name of readFields(resultOf(list), LIST).bookings.map(nameOf)) {
      if (listed.has(name)) findings.add('duplicate-booking', () => sentence`${list} has trip ${name} twice.`);
      if (!possible.has(name))
        findings.add(
          'phantom-booking',
          () => sentence`${list} has trip ${name}, which was refused or never requested.`,
        );
      listed.add(name);
    }
    const { node } = resultOf(list);
    for (const { request, name } of booked) {
      const isDue = resultOf(request)['node'] === node || (final.has(list) && isSettled(request));
      if (!isDue || !isAcknowledgedBefore(request, list)) continue;
      exercised.expected++;
      if (!listed.has(name))
        findings.add(
          'lost-booking',
          () => sentence`${request} succeeded, but ${list} at ${cite.node(String(node))} lacks the trip.`,
        );
    }
    if (!final.has(list) || readCore(history) !== undefined) continue;
    const other = (first ??= { list, listed });
    const disputed = requests.find(
      ({ request, name }) => isSettled(request) && listed.has(name) !== other.listed.has(name),
    );
    if (disputed !== undefined)
      findings.add(
        'diverged-bookings',
        () => sentence`Only one of ${other.list} and ${list} has the trip of ${disputed.request}.`,
      );
  }
  return verdictOf(findings.all(), exercised, exercised.expected === 0 ? 'no booked trip was looked up' : undefined);
}

function nameOf({ trip, from, to }: Readonly<Record<keyof typeof BOOKING, string>>): string {
  return `${trip} from ${from} to ${to}`;
}
