import { Component } from 'capcheck/unstable/parts';
import type { Client, Completion, Host, PlannedOperation, Task } from 'capcheck/unstable/simulation';
import { ORIGIN, TRY_MICROS } from '../servers/config.ts';
import type { Manifest, Master, OriginRequest } from '../servers/messages.ts';
import { Player } from './player.ts';

interface Watch {
  readonly title: string;
  readonly lineKbps: number;
}

interface DeviceContext {
  readonly host: Host<OriginRequest>;
  /** The appliance hosted by the device's internet provider. */
  readonly local: string;
  readonly appliances: readonly string[];
}

/** A viewer's device. It also stands in for the studios that publish titles. */
export class Device extends Component<DeviceContext> implements Client {
  readonly #manifests = new Map<string, Manifest>();

  perform({ f, value }: PlannedOperation): Task<Completion> {
    return f === 'publish' ? this.#publish(value as Master) : this.#watch(value as Watch);
  }

  *#publish(master: Master): Task<Completion> {
    const isStored = yield* this.host.call(ORIGIN, { kind: 'publish', master }, TRY_MICROS);
    return isStored
      ? { type: 'ok', value: master }
      : { type: 'info', value: master, error: 'the origin did not answer' };
  }

  /** Without an answer from the origin, the device plays the last version that it knows. */
  *#watch(value: Watch): Task<Completion> {
    const { title, lineKbps } = value;
    const fresh = yield* this.host.call(ORIGIN, { kind: 'steer', title, local: this.local }, TRY_MICROS);
    this.host.sometimes('open-connect: a stream starts without the origin', fresh === undefined);
    const manifest = fresh ?? this.#manifests.get(title) ?? { title, version: 0, sources: [] };
    this.#manifests.set(title, manifest);
    const played = yield* new Player({ host: this.host, manifest, appliances: this.appliances }).play(lineKbps);
    if (played === undefined) return { type: 'fail', value, error: 'no appliance delivered a segment' };
    const { segments, stallMicros } = played;
    return {
      type: 'ok',
      value: {
        ...value,
        version: manifest.version,
        contents: segments.map(({ content }) => content),
        bitrates: segments.map(({ kbps }) => kbps),
        servedBy: segments.map(({ appliance }) => appliance),
        steeredTo: fresh?.sources.map(({ appliance }) => appliance) ?? [],
        stallMicros,
      },
    };
  }
}
