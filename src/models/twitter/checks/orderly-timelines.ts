import { Findings, type Guarantee, type History, sentence, type Verdict, verdictOf } from 'capcheck/checkers';
import { readTimelines, readTweets, type ShownTimeline, type Tweeted } from './timeline-history.ts';

export const ORDERLY_TIMELINES: Guarantee = {
  name: 'orderly-timelines',
  promise: 'Every timeline is ordered newest first, has no duplicates, and shows only tweets that were posted.',
  evidence: 'black-box',
  anomalies: {
    'unsorted-timeline': 'A timeline shows an older tweet above a newer one.',
    'doubled-tweet': 'A timeline shows a tweet twice.',
    'phantom-tweet': 'A timeline shows a tweet that was never posted.',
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
  const texts = new Set<string>();
  tweets.forEach(([text, id], i) => {
    const above = tweets[i - 1];
    if (texts.has(text)) findings.add('doubled-tweet', () => sentence`${operation} shows ${text} twice.`);
    else if (above !== undefined && above[1] < id)
      findings.add(
        'unsorted-timeline',
        () => sentence`${operation} shows ${text} below ${above[0]}, which has a lower id.`,
      );
    texts.add(text);
    const author = written.get(text);
    if (author === undefined || author.operation.invoke.index > (operation.completion?.index ?? Infinity))
      findings.add('phantom-tweet', () => sentence`${operation} shows ${text}, which had not been posted.`);
  });
}
