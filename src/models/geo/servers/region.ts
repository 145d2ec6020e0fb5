import { Component } from 'capcheck/unstable/parts';
import { hashText } from 'capcheck/unstable/simulation';
import { districtOf } from './cells.ts';
import type { Ownership } from './messages.ts';

/** The servers of a region. Together they hold one copy of the index. */
export class Region extends Component<{ name: string; servers: readonly string[] }> {
  readonly #initial = new Map<string, Ownership>();

  /**
   * Returns the server responsible for a quarter's district. It takes part in every handover of the quarter, so it
   * always knows the owner.
   */
  districtServerOf(quarter: string): string {
    return this.initialOwnership(quarter).owner;
  }

  /** The ownership of a quarter that was never handed over. */
  initialOwnership(quarter: string): Ownership {
    let ownership = this.#initial.get(quarter);
    if (ownership === undefined) {
      ownership = { owner: this.servers[(hashText(districtOf(quarter)) >>> 0) % this.servers.length]!, epoch: 0 };
      this.#initial.set(quarter, ownership);
    }
    return ownership;
  }
}
