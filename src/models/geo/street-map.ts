import type { Host, Task } from 'capcheck/simulation';
import type { MapData } from './messages.ts';

const LOG = 'maps';

/** The newest map data of a server, on disk. Servers forward any data, valid or not, because they never draw it. */
export class StreetMap {
  readonly #host: Host;
  #newest: MapData | undefined;

  constructor(host: Host) {
    this.#host = host;
    for (const data of host.read<MapData>(LOG)) this.#take(data);
  }

  /** Undefined until map data is published. */
  get newest(): MapData | undefined {
    return this.#newest;
  }

  *adopt(data: MapData): Task<void> {
    if (!this.#take(data)) return;
    this.#host.append(LOG, data);
    yield* this.#host.sync(LOG);
  }

  #take(data: MapData): boolean {
    if (data.version <= (this.#newest?.version ?? 0)) return false;
    this.#newest = data;
    return true;
  }
}

/** Whether an app can draw the data. An app that draws without this check crashes on invalid data. */
export function canBeDrawn({ streets }: MapData): boolean {
  return Array.isArray(streets) && streets.every((street) => typeof street === 'string');
}
