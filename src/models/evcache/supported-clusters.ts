import { groupBy } from 'capcheck/unstable/checkers';
import type { Cluster, SettingRanges } from 'capcheck/unstable/simulation';
import { JOURNAL_COPIES } from './servers/config.ts';

export const SETTING_RANGES: SettingRanges = {
  lifeMicros: [1_000, 86_400_000_000],
  capacity: [1, 1_000_000],
  missingAnswers: [0, 10],
  waitsForQuorum: 'boolean',
};

export function supports({ topology }: Cluster): true | string {
  for (const [name, servers] of groupBy(topology.servers, ({ region }) => region))
    if (new Set(servers.map(({ zone }) => zone)).size < JOURNAL_COPIES)
      return `a write needs ${JOURNAL_COPIES} zones of its region, but ${name} has fewer`;
  return true;
}
