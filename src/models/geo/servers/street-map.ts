import { DurableLog } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import type { MapData } from './messages.ts';

/** The map data of a server, on disk. Servers forward any data, valid or not, because they never draw it. */
export class StreetMap {
  /** The stored maps, in version order. */
  readonly #log: DurableLog<MapData>;

  constructor(host: Host) {
    this.#log = new DurableLog(host, 'maps');
  }

  /** The newest map, which may not be durable yet. Null if no map has been published. */
  get newest(): MapData | null {
    return this.#log.entries.at(-1) ?? null;
  }

  /** Returns the newest data once it is durable, so that no app sees a server go back to an older version. */
  *read(): Task<MapData | null> {
    const { newest } = this;
    yield* this.#log.settle();
    return newest;
  }

  /** Stores a map if it is newer than the current map. It becomes durable with the next `read`. */
  adopt(data: MapData): void {
    if (data.version > (this.newest?.version ?? 0)) this.#log.append(data);
  }
}

/** Whether an app can draw the data. An app that draws without this check crashes on invalid data. */
export function canBeDrawn({ streets }: MapData): boolean {
  return Array.isArray(streets) && streets.every((street) => typeof street === 'string');
}
