import {
  type EntryAccessor,
  fieldsOf,
  type Invocation,
  staleReads,
  type Tradeoff,
  visibility,
} from 'capcheck/unstable/checkers';
import { latestWrites } from 'capcheck/unstable/parts';

/**
 * Measures personalized home pages that lack the profile's most recently played title. Degraded pages are skipped,
 * because they do not read the profile.
 */
export const STALE_HOME_PAGES: Tradeoff = staleReads((history) => {
  const playOf = ({ invoke }: Invocation) => fieldsOf(invoke, '{ profile, title }');
  const plays = history.of('play').flatMap((operation) => (operation.outcome === 'fail' ? [] : { operation }));
  const latestPlay = latestWrites(Map.groupBy(plays, ({ operation }) => String(playOf(operation)['profile'])));
  const browse: EntryAccessor = (result, read) => {
    if (result['isDegraded'] === true) return [];
    const { profile, titles } = fieldsOf(result, '{ profile, titles }');
    const play = latestPlay(String(profile), read)?.operation;
    return play === undefined ? [] : visibility(play, Array.isArray(titles) && titles.includes(playOf(play)['title']));
  };
  return {
    versioned: true,
    operations: {
      reads: { browse },
      writes: { play: (_, play) => visibility(play) },
      ignore: ['activity', 'get-user', 'set-user'],
    },
  };
});
