import {
  clientOf,
  faultsWith,
  fieldsOf,
  finalInvocations,
  Findings,
  type Guarantee,
  type History,
  type Invocation,
  readCore,
  readTopology,
  resultOf,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';

export type RecoveryLimits = {
  /** How long a gateway may take to fetch a record after a playback has requested it. */
  readonly fillMicros: number;
  /** How stale a gateway's cached record may be, including the replication delay. */
  readonly maxAgeMicros: number;
  /** A gateway that serves more final home pages than this must personalize one of them. */
  readonly maxFallbackPages: number;
};

/**
 * Guarantees that fallbacks stop after recovery. The generic checkers accept a stale record as a normal answer, so they
 * would miss an edge cache that never refreshes.
 */
export function fallbacksEnd(limits: RecoveryLimits): Guarantee {
  return {
    name: 'fallbacks-end',
    promise:
      'After recovery, devices return to their local gateway, home pages are personalized, and playback uses current records.',
    evidence: 'black-box',
    parameters: limits,
    anomalies: {
      'lasting-fallback': 'A gateway still served fallbacks, although there had been time to reach its services.',
      'outdated-plan':
        "A gateway still used an old version of a viewer's plan, although there had been time to renew it.",
      'lasting-evacuation': 'A device did not return to its local gateway.',
    },
    check: (history) => check(history, limits),
  };
}

/**
 * Checks the final operations. Caches fill on demand, so a playback must use current records only if it repeats an
 * earlier playback at the same gateway. O(final plays × user updates).
 */
function check(history: History, { fillMicros, maxAgeMicros, maxFallbackPages }: RecoveryLimits): Verdict {
  const topology = readTopology(history);
  if (topology === undefined || readCore(history) !== undefined)
    return verdictOf([], { repeatedPlays: 0 }, 'the history records no topology, or some faults never ended');
  const findings = new Findings();
  const plays = finalInvocations(history, 'play').filter(({ outcome }) => outcome === 'ok');
  const valueOf = ({ invoke }: Invocation) => fieldsOf(invoke, '{ profile, title } or { user, version }');
  const keyOf = (play: Invocation): string =>
    JSON.stringify([resultOf(play)['node'], valueOf(play)['profile'], valueOf(play)['title']]);
  let repeatedPlays = 0;
  for (const [first, ...later] of Map.groupBy(plays, keyOf).values()) {
    if (first === undefined) continue;
    const isDue = (write: Invocation): boolean =>
      write.outcome === 'ok' &&
      valueOf(write)['user'] === valueOf(first)['profile'] &&
      resultOf(write).time < first.invoke.time - maxAgeMicros * 1000;
    const due = history.of('set-user').filter(isDue);
    for (const play of later.filter(({ invoke }) => invoke.time > resultOf(first).time + fillMicros * 1000)) {
      repeatedPlays++;
      const { isDegraded, plan } = resultOf(play);
      const missed = due.find((write) => Number(valueOf(write)['version']) > Number(plan));
      if (isDegraded === true)
        findings.add('lasting-fallback', () => sentence`${play} got a fallback after recovery, and after ${first}.`);
      else if (missed !== undefined)
        findings.add('outdated-plan', () => sentence`${play} missed ${missed}, even after ${first}.`);
    }
  }
  // An occasional fallback is fine, because a request may be shed or arrive while a breaker is probing.
  const pages = finalInvocations(history, 'browse').filter(({ outcome }) => outcome === 'ok');
  for (const own of Map.groupBy(pages, (page) => resultOf(page)['node']).values())
    if (own.length > maxFallbackPages && own.every((page) => resultOf(page)['isDegraded'] === true))
      findings.add(
        'lasting-fallback',
        () => sentence`${own.at(-1)!} got a fallback, like all final pages of its gateway.`,
      );
  // A misconfigured gateway stays broken after the fault ends, so its devices are not expected to return.
  const misconfigured = faultsWith(history, 'misconfigured').flatMap(({ targets }) => targets);
  for (const [client, own] of Map.groupBy(plays, ({ invoke }) => clientOf(topology, invoke.process))) {
    const home = topology.homes[client];
    if (own.length > 1 && !misconfigured.includes(home) && own.every((play) => resultOf(play)['node'] !== home))
      findings.add('lasting-evacuation', () => sentence`${own.at(-1)!} still went to a remote gateway.`);
  }
  const reason = repeatedPlays === 0 ? 'no title was played twice at a gateway after recovery' : undefined;
  return findings.verdict({ repeatedPlays }, reason);
}
