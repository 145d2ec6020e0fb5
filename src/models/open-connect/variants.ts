import type { Task, VariantDefinition } from 'capcheck/unstable/simulation';
import { Player, type Segment } from './clients/player.ts';
import { Appliance } from './servers/appliance.ts';
import { Catalogue } from './servers/catalogue.ts';
import { BASE_KBPS, BITRATES } from './servers/config.ts';
import { type Manifest, type Master, type Url, urlOf } from './servers/messages.ts';
import { Steering } from './servers/steering.ts';

export const VARIANTS: readonly VariantDefinition[] = [
  {
    name: 'no-failover',
    bug: 'A player ends the stream when the appliance to which it was steered does not deliver a segment.',
    anomaly: 'a stream breaks off, although other appliances have the title',
    guarantee: 'total-availability',
    preset: 'chaos-monkey',
    overrides: [
      class extends Player {
        protected override fetch(kbps: number): Task<Segment | undefined> {
          return this.sources.length === 0 ? super.fetch(kbps) : this.fetchFromBestSource(kbps);
        }
      },
    ],
  },
  {
    name: 'any-version',
    bug: 'An appliance that lacks a file serves another version of the same title and bitrate.',
    anomaly: 'a stream mixes two versions of a title',
    guarantee: 'single-version',
    overrides: [
      class extends Appliance {
        protected override read(url: Url): string | undefined {
          const unversioned = (address: Url): string => address.replace(/\/\d+\//, '/');
          return super.read(url) ?? [...this.files].find(([held]) => unversioned(held) === unversioned(url))?.[1];
        }
      },
    ],
  },
  {
    name: 'released-early',
    bug: 'A version is released as soon as one appliance has it.',
    anomaly: 'a device that can reach only an appliance without that version cannot play',
    guarantee: 'total-availability',
    preset: 'core-heal',
    overrides: [
      class extends Steering {
        override isDeployed(master: Master): boolean {
          return this.appliances.some((appliance) => this.holds(appliance, urlOf(master, BASE_KBPS)));
        }
      },
    ],
  },
  {
    name: 'fills-once',
    bug: 'A cache treats a failed video download as still running, so it never retries the download.',
    anomaly: 'an appliance lacks a planned file until it restarts',
    guarantee: 'placement-convergence',
    overrides: [
      class extends Appliance {
        protected override *fill(url: Url): Task<void> {
          yield* super.fill(url);
          if (!this.files.has(url)) this.filling.add(url);
        }
      },
    ],
  },
  {
    name: 'ignores-forecast',
    bug: 'Appliances hosted by providers get the first titles of the catalogue, whatever the predicted demand.',
    anomaly: 'the most popular titles cross the links between providers',
    guarantee: 'sound-steering',
    overrides: [
      class extends Catalogue {
        protected override rankTitles(masters: readonly Master[]): readonly string[] {
          return masters.map(({ title }) => title);
        }
      },
    ],
  },
  {
    name: 'ignores-health',
    bug: 'An appliance that stops answering polls stays in the manifests.',
    anomaly: 'streams begin with a timeout at a dead appliance',
    guarantee: 'sound-steering',
    preset: 'core-heal',
    overrides: [
      class extends Steering {
        override recordPoll(appliance: string, files: readonly Url[] | undefined): void {
          if (files !== undefined) super.recordPoll(appliance, files);
        }
      },
    ],
  },
  {
    name: 'steers-by-distance',
    bug: 'Devices are steered to the nearest healthy appliance, whatever it holds.',
    anomaly: 'less popular titles play only at the lowest bitrate',
    guarantee: 'smooth-playback',
    overrides: [
      class extends Steering {
        override steer(master: Master, local: string): Manifest {
          const manifest = super.steer(master, local);
          return { ...manifest, sources: manifest.sources.map((source) => ({ ...source, bitrates: BITRATES })) };
        }
      },
    ],
  },
  {
    name: 'fixed-bitrate',
    bug: 'A player always requests the highest bitrate on offer.',
    anomaly: 'the picture freezes on a slow connection',
    guarantee: 'smooth-playback',
    overrides: [
      class extends Player {
        protected override chooseBitrate(): number {
          return super.chooseBitrate(Infinity);
        }
      },
    ],
  },
];
