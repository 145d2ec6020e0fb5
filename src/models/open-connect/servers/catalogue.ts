import type { Host, Task } from 'capcheck/unstable/simulation';
import { BASE_KBPS, BITRATES, EMBEDDED_TITLES, FIRST_MASTERS, isEmbedded } from './config.ts';
import { type Master, type Url, urlOf } from './messages.ts';

const LOG = 'catalog';

interface Change {
  readonly step: 'published' | 'released';
  readonly master: Master;
}

/**
 * Tracks every title's versions and where their files belong. A version is first published, then copied to the
 * appliances, and only then released to viewers.
 */
export class Catalogue {
  /** Increases with every change, so that appliances can recognise an outdated plan. */
  revision = 0;
  readonly #host: Host;
  readonly #files = new Map<Url, string>();
  readonly #released = new Map<string, Master>();
  #upcoming: readonly Master[] = [];

  constructor(host: Host) {
    this.#host = host;
    for (const master of FIRST_MASTERS) this.#apply({ step: 'released', master });
    for (const change of host.read<Change>(LOG)) this.#apply(change);
  }

  /** The published versions that are newer than the released ones. */
  get upcoming(): readonly Master[] {
    return this.#upcoming;
  }

  released(title: string): Master {
    return this.#released.get(title)!;
  }

  read(url: Url): string | undefined {
    return this.#files.get(url);
  }

  /** Makes a change durable, and then visible. Repeating it has no effect. */
  *commit(change: Change): Task<true> {
    this.#host.append(LOG, change);
    yield* this.#host.sync(LOG);
    this.#apply(change);
    return true;
  }

  /** The files that an appliance should hold: all base files, and all bitrates of as many titles as it has room for. */
  plan(appliance: string): readonly Url[] {
    const masters = [...this.#released.values(), ...this.#upcoming];
    const newest = new Map(masters.map((master) => [master.title, master]));
    const room = isEmbedded(appliance) ? EMBEDDED_TITLES : Infinity;
    const popular = this.rankTitles([...newest.values()]).slice(0, room);
    return masters.flatMap((master) =>
      (popular.includes(master.title) ? BITRATES : [BASE_KBPS]).map((kbps) => urlOf(master, kbps)),
    );
  }

  protected rankTitles(masters: readonly Master[]): readonly string[] {
    return masters.toSorted((a, b) => b.forecast - a.forecast).map(({ title }) => title);
  }

  #apply({ step, master }: Change): void {
    this.revision++;
    const isNew = ({ title, version }: Master): boolean => version > (this.#released.get(title)?.version ?? -1);
    const isKnown = this.#files.has(urlOf(master, BASE_KBPS));
    for (const kbps of BITRATES) this.#files.set(urlOf(master, kbps), master.content);
    if (step === 'released' && isNew(master)) this.#released.set(master.title, master);
    const candidates = isKnown ? this.#upcoming : [...this.#upcoming, master];
    this.#upcoming = candidates.filter(isNew).sort((a, b) => a.version - b.version);
  }
}
