import {
  cite,
  fieldsOf,
  finalInvocations,
  finalPhaseStart,
  Findings,
  type Guarantee,
  type History,
  type Invocation,
  mayPrecede,
  readCore,
  readFields,
  readTopology,
  resultOf,
  sameValue,
  sentence,
  type Verdict,
} from 'capcheck/unstable/checkers';

/** The promised encoding of each title. Not taken from the servers' catalogue, which may be wrong. */
const ENCODINGS: Readonly<Record<string, string>> = {
  crown: '4k-hdr',
  dark: '4k',
  ozark: '1080p-hdr',
  roma: '1080p',
  witcher: '720p',
};
const FALLBACK_ENCODING = 'sd';

/**
 * Guarantees that responses are correct or marked as fallbacks. The generic `noPhantomValues` would miss an unmarked
 * fallback, or a page in the wrong order.
 */
export function validAnswers({ pageLength }: { readonly pageLength: number }): Guarantee {
  return {
    name: 'valid-answers',
    promise:
      'A response either contains the data for the requested title, profile or user, or is marked as a fallback.',
    evidence: 'black-box',
    parameters: { pageLength },
    anomalies: {
      'wrong-encoding': "A title was played using another title's encoding.",
      'phantom-version': 'An answer had a version that was never written for its user.',
      'mislabelled-fallback': 'A fallback was not marked as a fallback, or a normal response was.',
      'wrong-page': 'A home page did not list the titles that its profile had played last.',
    },
    check: (history) => check(history, pageLength),
  };
}

/** O(operations), plus the views of a profile for each final page. */
function check(history: History, pageLength: number): Verdict {
  const findings = new Findings();
  const writes = firstOf(history, 'set-user', 'user', 'version');
  const isWritten = (user: unknown, version: unknown, read: Invocation): boolean =>
    version === 0 || precedes(writes.get(JSON.stringify([user, version])), read);
  const answers = history.of('play', 'get-user', 'set-user').filter(({ outcome }) => outcome === 'ok');
  for (const answer of answers) {
    const result = resultOf(answer);
    const { profile, title, user = profile, version } = fieldsOf(result, '{ profile, title } or { user, version }');
    const { encoding, plan, isDegraded } = result;
    const seen = answer.invoke.f === 'play' ? plan : version;
    if (seen !== null && !isWritten(user, seen, answer))
      findings.add(
        'phantom-version',
        () => sentence`${answer} got version ${cite.literal(seen)}, which was never written for that user.`,
      );
    if (answer.invoke.f !== 'play') continue;
    if (encoding !== FALLBACK_ENCODING && encoding !== ENCODINGS[String(title)])
      findings.add('wrong-encoding', () => sentence`${answer} was played in ${cite.literal(encoding)}.`);
    if (isDegraded !== (encoding === FALLBACK_ENCODING || plan === null))
      findings.add('mislabelled-fallback', () => sentence`${answer} misreported whether it was a fallback.`);
  }
  const pages = checkPages(history, pageLength, findings);
  const exercised = { answers: answers.length, pages };
  return findings.verdict(exercised, answers.length + pages === 0 ? 'no request was answered' : undefined);
}

/**
 * Checks the home pages and returns their number. A personalized page must come from a profile server in the gateway's
 * region.
 */
function checkPages(history: History, pageLength: number, findings: Findings): number {
  const plays = firstOf(history, 'play', 'profile', 'title');
  const regions = new Map<unknown, unknown>(readTopology(history)?.servers.map(({ name, region }) => [name, region]));
  const finalTitles = readFinalTitles(history);
  const pages = history.of('browse').filter(({ outcome }) => outcome === 'ok');
  for (const page of pages) {
    const result = resultOf(page);
    const { profile, titles } = readFields(result, { profile: 'string', titles: 'array' });
    const { node, server, isDegraded } = result;
    if (isDegraded === true ? server !== null : regions.get(server) !== regions.get(node))
      findings.add('mislabelled-fallback', () => sentence`${page} misreported where it came from.`);
    const isListed = (title: unknown): boolean =>
      isDegraded === true ? String(title) in ENCODINGS : precedes(plays.get(JSON.stringify([profile, title])), page);
    const played = isDegraded === true ? undefined : finalTitles(page, profile, server);
    const isWellFormed = new Set(titles).size === titles.length && titles.length <= pageLength;
    const isEmptyFallback = isDegraded === true && titles.length === 0;
    const isOutdated = played !== undefined && !sameValue(titles, played.slice(0, pageLength));
    if (!isWellFormed || isEmptyFallback || isOutdated || !titles.every(isListed))
      findings.add('wrong-page', () => sentence`${page} did not list the titles that ${profile} had played last.`);
  }
  return pages.length;
}

/**
 * Returns a function that finds the expected titles for a final page, newest first, using a final `activity` read from
 * the same server. The result is undefined if there is no such read, or if the views may have changed in between.
 */
function readFinalTitles(
  history: History,
): (page: Invocation, profile: string, server: unknown) => readonly unknown[] | undefined {
  const start = readCore(history) === undefined ? (finalPhaseStart(history) ?? Infinity) : Infinity;
  const valueOf = ({ invoke }: Invocation) => fieldsOf(invoke, '{ profile }');
  const plays = Map.groupBy(history.of('play'), (play) => valueOf(play)['profile']);
  const activities = finalInvocations(history, 'activity').filter(({ outcome }) => outcome === 'ok');
  return (page, profile, server) => {
    if (page.invoke.index < start) return undefined;
    const activity = activities.find((it) => valueOf(it)['profile'] === profile && resultOf(it)['node'] === server);
    if (activity === undefined) return undefined;
    const own = plays.get(profile) ?? [];
    const isSettled = (play: Invocation): boolean =>
      (play.completion?.index ?? Infinity) < start || !(mayPrecede(play, page) || mayPrecede(play, activity));
    if (!own.every(isSettled)) return undefined;
    const titles = new Map(own.map(valueOf).map(({ view, title }) => [view, title]));
    const { views } = readFields(resultOf(activity), { views: 'array' });
    return [...new Set(views.map((view) => titles.get(view)).toReversed())];
  };
}

/** The first operation for each combination of two fields. */
function firstOf(history: History, f: string, key: string, value: string): ReadonlyMap<string, Invocation> {
  const entries = history.of(f).map((operation) => {
    const fields = fieldsOf(operation.invoke, `{ ${key}, ${value} }`);
    return [JSON.stringify([fields[key], fields[value]]), operation] as const;
  });
  return new Map(entries.toReversed());
}

function precedes(write: Invocation | undefined, read: Invocation): boolean {
  return write !== undefined && mayPrecede(write, read);
}
