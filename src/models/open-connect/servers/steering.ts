import { Component } from 'capcheck/unstable/parts';
import { BASE_KBPS, BITRATES, isExchange } from './config.ts';
import { type Manifest, type Master, type Url, urlOf } from './messages.ts';

/**
 * Tracks each appliance's health and files. This state is kept only in memory, since one round of polls restores it.
 */
export class Steering extends Component<{ appliances: readonly string[] }> {
  readonly #files = new Map<string, readonly Url[]>();
  readonly #healthy = new Set<string>();

  /** @param files the answer to a poll; undefined after a timeout */
  recordPoll(appliance: string, files: readonly Url[] | undefined): void {
    if (files === undefined) return void this.#healthy.delete(appliance);
    this.#healthy.add(appliance);
    this.#files.set(appliance, files);
  }

  /** Whether every appliance has this version's base file, so that a stream can fail over to any of them. */
  isDeployed(master: Master): boolean {
    return this.appliances.every((appliance) => this.holds(appliance, urlOf(master, BASE_KBPS)));
  }

  /** Lists the healthy appliances on a device's route, the nearest first, each with what it can serve. */
  steer(master: Master, local: string): Manifest {
    const sources = [local, ...this.appliances.filter(isExchange)]
      .filter((appliance) => this.#healthy.has(appliance))
      .map((appliance) => ({
        appliance,
        bitrates: BITRATES.filter((kbps) => this.holds(appliance, urlOf(master, kbps))),
      }));
    return { title: master.title, version: master.version, sources };
  }

  protected holds(appliance: string, url: Url): boolean {
    return this.#files.get(appliance)?.includes(url) === true;
  }
}
