import { Component } from 'capcheck/unstable/parts';
import type { Host, Program, Request, Task } from 'capcheck/unstable/simulation';
import { isBaseFile } from './appliance.ts';
import { Catalogue } from './catalogue.ts';
import { POLL_MICROS, TRY_MICROS } from './config.ts';
import type { ApplianceRequest, Manifest, OriginRequest } from './messages.ts';
import { Steering } from './steering.ts';

/** The part that runs in the cloud: it stores the masters, tells appliances what to hold, and tells devices where to go. */
export class Origin
  extends Component<{ host: Host<ApplianceRequest>; appliances: readonly string[] }>
  implements Program
{
  readonly #catalogue = new Catalogue(this.host);
  readonly #steering = new Steering(this);

  start(): void {
    for (const appliance of this.appliances) this.host.spawn(`poll ${appliance}`, this.#poll(appliance));
    this.host.spawn('release', this.#release());
  }

  receive(request: Request<OriginRequest>): void {
    const { kind, message } = request;
    switch (kind) {
      case 'publish':
        return this.host.serve(request, this.#catalogue.commit({ step: 'published', master: message.master }));
      case 'steer':
        return request.reply(this.#steer(message.title, message.local));
      case 'get':
        return request.reply(this.#catalogue.read(message.url) ?? null);
    }
  }

  report(): void {
    const plans = this.appliances.map((name) => [name, this.#catalogue.plan(name).filter((url) => !isBaseFile(url))]);
    this.host.observe('placement', Object.fromEntries(plans));
  }

  #steer(title: string, local: string): Manifest {
    const manifest = this.#steering.steer(this.#catalogue.released(title), local);
    const isDiverted = manifest.sources.length > 0 && manifest.sources[0]?.appliance !== local;
    this.host.sometimes('open-connect: a device is steered around an unhealthy appliance', isDiverted);
    return manifest;
  }

  /** Polls an appliance forever. Every poll carries the whole plan, so a lost poll does no harm. */
  *#poll(appliance: string): Task<void> {
    // Sync first, because the catalogue may have unsynced changes after a crash. A power loss must not undo a revision
    // that was already sent.
    yield* this.host.sync();
    for (;;) {
      const { revision } = this.#catalogue;
      const poll = { kind: 'poll', revision, planned: this.#catalogue.plan(appliance) } as const;
      this.#steering.recordPoll(appliance, yield* this.host.call(appliance, poll, TRY_MICROS));
      yield* this.host.sleep(POLL_MICROS);
    }
  }

  *#release(): Task<void> {
    for (;;) {
      yield* this.host.sleep(POLL_MICROS);
      for (const master of this.#catalogue.upcoming) {
        if (!this.#steering.isDeployed(master)) continue;
        yield* this.#catalogue.commit({ step: 'released', master });
        this.host.reachable('open-connect: a new version is released');
      }
    }
  }
}
