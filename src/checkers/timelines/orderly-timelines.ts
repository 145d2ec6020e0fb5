import { readTimelines, readTweets, type ShownTimeline, type Tweeted } from './timeline-history.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import type { History } from '../../history/history.ts';

export const ORDERLY_TIMELINES: Guarantee = {
  name: 'orderly-timelines',
  promise: 'Every timeline shows the newest tweets first, each of them once, and none that nobody wrote.',
  anomalies: {
    'unsorted-timeline': 'A timeline shows an older tweet above a newer one.',
    'doubled-tweet': 'A timeline shows a tweet twice.',
    'phantom-tweet': 'A timeline shows a tweet that nobody had written.',
  },
  check: checkOrderlyTimelines,
};

/** Ids fall from tweet to tweet in every timeline, whenever it was shown; texts are distinct, and were written before. O(tweets shown). */
export function checkOrderlyTimelines(history: History): Verdict {
  const written = readTweets(history);
  const timelines = readTimelines(history);
  const findings = new Findings();
  for (const timeline of timelines) checkTimeline(timeline, written, findings);
  const shown = timelines.reduce((sum, { tweets }) => sum + tweets.length, 0);
  const exercised = { timelines: timelines.length, tweetsShown: shown };
  return verdictOf(
    findings.all(),
    exercised,
    timelines.every(({ tweets }) => tweets.length < 2) ? 'no timeline had two tweets' : undefined,
  );
}

function checkTimeline(
  { tweets, operation }: ShownTimeline,
  written: ReadonlyMap<string, Tweeted>,
  findings: Findings,
): void {
  const asked = describeInvocation(operation);
  const operations = indicesOf(operation);
  const texts = new Set<string>();
  tweets.forEach(([text, id], nth) => {
    const above = tweets[nth - 1];
    if (texts.has(text))
      findings.add('doubled-tweet', () => ({ message: `${asked} shows ${text} twice.`, operations }));
    else if (above !== undefined && above[1] < id)
      findings.add('unsorted-timeline', () => ({
        message: `${asked} shows ${text} below ${above[0]}, which is older.`,
        operations,
      }));
    texts.add(text);
    const author = written.get(text);
    if (author === undefined || author.operation.invoke.index > (operation.completion?.index ?? Infinity))
      findings.add('phantom-tweet', () => ({
        message: `${asked} shows ${text}, which nobody had written.`,
        operations,
      }));
  });
}
