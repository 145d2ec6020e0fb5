import { BroadcastLog } from 'capcheck/parts';
import type { Host, Task } from 'capcheck/simulation';
import type { CellIndex } from './cell-index.ts';
import type { GeoMessage, Location } from './messages.ts';
import type { StreetMap } from './street-map.ts';
import type { Mechanisms } from './variants.ts';

/** The locations that this server accepted. The indexes of all servers follow them. */
export class LocationStore {
  readonly #index: CellIndex;
  readonly #log: BroadcastLog<Location>;

  /** @param map sent to the other servers together with the locations */
  constructor(host: Host<GeoMessage>, mechanisms: Mechanisms, index: CellIndex, map: StreetMap) {
    this.#index = index;
    this.#log = new BroadcastLog<Location>(host, {
      ...mechanisms,
      name: 'locations',
      feed: (server, locations, micros) =>
        host.call(server, { kind: 'feed', map: map.newest ?? null, locations }, micros),
      mark: 'geo: an index was rebuilt after a restart',
    });
    for (const location of this.#log.entries) index.put(location);
  }

  *accept(location: Location): Task<void> {
    yield* this.#log.add(location);
    this.#index.put(location);
  }

  /** The newest stored location of each driver. */
  newest(): readonly Location[] {
    const newest = new Map<string, Location>();
    for (const location of this.#log.entries)
      if (location.version >= (newest.get(location.driver)?.version ?? 0)) newest.set(location.driver, location);
    return [...newest.values()];
  }

  /**
   * Sends locations to one server's index. Never returns.
   *
   * @param heard called for each answer
   */
  relay(server: string, heard: () => void): Task<void> {
    return this.#log.relay(server, heard);
  }
}
