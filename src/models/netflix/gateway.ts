import { Bus } from './bus.ts';
import { type Config, OBJECTIVE } from './config.ts';
import { Dependency } from './dependency.ts';
import { EdgeCache } from './edge-cache.ts';
import { LoadShedder } from './load-shedder.ts';
import type { GatewayReply, GatewayRequest, GetProfile, Play, Profile, Renew } from './messages.ts';
import { Registry } from './registry.ts';
import type { Mechanisms } from './variants.ts';
import type { Host } from '../../simulation/host.ts';
import type { Program } from '../../simulation/node.ts';
import type { Request } from '../../simulation/request.ts';
import type { Task } from '../../simulation/task.ts';

/** Home page that is the same for all profiles. It is served if no profile server answers or the gateway sheds load. */
const POPULAR: GatewayReply = { status: 'page', titles: ['crown', 'witcher', 'dark'], isDegraded: true };
const UNAVAILABLE: GatewayReply = { status: 'unavailable' };

/** The gateway of a zone. It serves devices, and needs no other server to start playback. */
export class Gateway implements Program {
  readonly #host: Host;
  readonly #bus: Bus;
  readonly #shedder: LoadShedder;
  readonly #registry: Registry;
  readonly #profiles: Dependency;
  readonly #catalog: EdgeCache;
  readonly #billing: EdgeCache;
  readonly #mechanisms: Mechanisms;

  /**
   * @param consumers the profile servers of all regions
   * @param profileServers those of the gateway's own region
   */
  constructor(
    host: Host,
    consumers: readonly string[],
    profileServers: readonly string[],
    config: Config,
    mechanisms: Mechanisms,
  ) {
    this.#host = host;
    this.#bus = new Bus(host, consumers);
    this.#shedder = new LoadShedder(host, config, mechanisms);
    this.#registry = new Registry(host, profileServers);
    this.#mechanisms = mechanisms;
    const dependency = (name: string): Dependency => new Dependency(host, name, this.#registry, config, mechanisms);
    this.#profiles = dependency('profiles');
    this.#catalog = new EdgeCache(host, dependency('catalog'), 'get-encoding');
    this.#billing = new EdgeCache(host, dependency('billing'), 'get-plan');
  }

  start(): void {
    if (this.#host.restarts === 0) this.#host.observe('objective', OBJECTIVE);
  }

  receive(request: Request): void {
    const message = request.message as GatewayRequest | Renew;
    if (message.kind === 'renew') return this.#registry.renew(request.from);
    this.#host.spawn(message.kind, this.#serve(message)).onResolved((reply) => request.reply(reply));
  }

  *#serve(message: GatewayRequest): Task<GatewayReply> {
    if (!(yield* this.#shedder.admit(message.kind))) return message.kind === 'browse' ? POPULAR : UNAVAILABLE;
    switch (message.kind) {
      case 'play':
        return yield* this.#play(message);
      case 'browse':
        return yield* this.#browse(message.profile);
      case 'activity':
        return yield* this.#listActivity(message.profile);
    }
  }

  *#play({ view, profile, title }: Play): Task<GatewayReply> {
    const [encoding, plan] = [this.#catalog.get(title), this.#billing.get(profile)];
    if ((encoding.isFailed || plan.isFailed) && !this.#mechanisms.isStaleServed) return UNAVAILABLE;
    if (this.#mechanisms.isPublishedFirst) yield* this.#bus.publish({ view, profile, title });
    else this.#host.spawn('publish', this.#bus.publishLater({ view, profile, title }));
    // Without a record, playback fails open: at the quality that every title has and every viewer may see.
    return { status: 'playing', encoding: encoding.value ?? 'sd', plan: plan.value ?? 'basic' };
  }

  *#browse(name: string): Task<GatewayReply> {
    const profile = yield* this.#look(name);
    if (profile === undefined) return this.#mechanisms.hasFallback ? POPULAR : UNAVAILABLE;
    return { status: 'page', titles: profile.recommended, isDegraded: false };
  }

  *#listActivity(name: string): Task<GatewayReply> {
    const profile = yield* this.#look(name);
    return profile === undefined ? UNAVAILABLE : { status: 'activity', views: profile.views, server: profile.server };
  }

  #look(profile: string): Task<Profile | undefined> {
    const message: GetProfile = { kind: 'look', profile };
    return this.#profiles.call<Profile>(message);
  }
}
