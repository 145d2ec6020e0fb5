import type { HintStore } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import type { Cache } from './cache.ts';
import { REPLAY_MICROS, SERVER_MICROS } from './config.ts';
import type { CacheMessage, CopyRequest, Entry } from './messages.ts';
import type { RegionPlacement } from './placement.ts';

/**
 * Fills the cache of a restarted server from the other zones. Any one of them may have missed the latest write of a key,
 * so all must answer. The server's own journal may have writes that no other zone has.
 */
export function* warmUp(
  host: Host<CacheMessage>,
  region: RegionPlacement,
  cache: Cache,
  journal: HintStore<Entry>,
): Task<void> {
  const others = region.servers.filter(({ zone }) => zone !== host.zone).map(({ name }) => name);
  const message: CopyRequest = { kind: 'copy' };
  // Read the journal first, because a replay may deliver and remove an entry after a zone has made its copy.
  const own = journal.targets().flatMap((target) => [...journal.heldFor(target).values()]);
  for (;;) {
    const answers = yield* host.quorum(others, message, others.length, SERVER_MICROS, () => true);
    if (answers.accepted.length === others.length) {
      const copies = answers.accepted.map(({ reply: { entries, forgottenUntil } }) => {
        const wanted = entries.filter(({ key }) => region.ownersOf(key).includes(host.name));
        return { entries: wanted, forgottenUntil };
      });
      cache.warm(copies, own);
      host.sometimes('evcache: a restarted server gets its entries back', cache.entries.length > 0);
      // Repeat until every copy is complete. A write that this server acknowledged before its restart is never replayed
      // to it.
      if (answers.accepted.every(({ reply }) => reply.isPartial !== true)) return;
    }
    yield* host.sleep(REPLAY_MICROS);
  }
}
