import { childContext, Component } from 'capcheck/unstable/parts';
import type { Configurable, Future, Host, Request, Task } from 'capcheck/unstable/simulation';
import { Bus } from './bus.ts';
import { type Config, FALLBACK_ENCODING, SCALING_MICROS } from './config.ts';
import { Dependency } from './dependency.ts';
import { type Cached, EdgeCache } from './edge-cache.ts';
import { LoadShedder } from './load-shedder.ts';
import type { GatewayReply, GatewayRequest, ProfileRequest, Renew, View } from './messages.ts';
import { Registry } from './registry.ts';
import { type Instances, UserService } from './users.ts';

/** Home page that is the same for all profiles. It is served if no profile server answers or the gateway sheds load. */
const POPULAR: GatewayReply = { status: 'page', titles: ['crown', 'witcher', 'dark'], server: null, isDegraded: true };
const UNAVAILABLE: GatewayReply = { status: 'unavailable' };
const BALANCER = 'load balancer';

interface GatewayContext {
  readonly host: Host<ProfileRequest>;
  readonly profileServers: Instances;
  readonly userReplicas: Instances;
  readonly config: Config;
}

/** The gateway of a zone. It serves devices, and needs no other server to start playback. */
export class Gateway extends Component<GatewayContext> implements Configurable {
  readonly #bus = new Bus<View>(this.host, 'views', this.profileServers.all, (to, views, micros, previous) =>
    this.host.call(to, { kind: 'consume', views, previous }, micros),
  );
  readonly #users = new UserService({ host: this.host, replicas: this.userReplicas });
  /** Whether the load balancer routes requests to this gateway. */
  #isRouted = this.host.read<boolean>(BALANCER).at(-1) ?? true;
  readonly #shedder = new LoadShedder(this);
  /** The pending admission decision for each queued playback request, keyed by view id. */
  readonly #admissions = new Map<string, Future<boolean>>();
  readonly #registry = new Registry(this.host, this.profileServers.near);
  readonly #profiles = this.#dependency('profiles');
  readonly #catalogueService = this.#dependency('catalog');
  readonly #billingService = this.#dependency('billing');
  readonly #catalogue = new EdgeCache<string>({
    host: this.host,
    fetch: (title) => this.#catalogueService.call({ kind: 'get-encoding', title }),
  });
  readonly #billing = new EdgeCache<number>({
    host: this.host,
    fetch: (user) => this.#billingService.call({ kind: 'get-plan', user }),
  });

  start(): void {}

  report(): void {
    this.#bus.report();
    this.host.observe('registry', { expired: this.#registry.expired() });
  }

  receive(request: Request<GatewayRequest | Renew>): void {
    const { kind, message } = request;
    if (kind === 'renew') return this.#registry.renew(request.from);
    if (!this.#isRouted) return request.reply(UNAVAILABLE);
    this.host.serve(request, this.#serve(message));
  }

  /** A job deletes the state from which the load balancer is configured. The state stays lost after the job ends. */
  misconfigure(isBad: boolean): void {
    if (isBad) this.host.spawn('scale the load balancer', this.#scaleWithoutState());
  }

  #dependency(name: string): Dependency {
    return new Dependency(childContext(this, { name, registry: this.#registry }));
  }

  /** The load balancer keeps working until automation next rescales it. Its new configuration then has no back ends. */
  *#scaleWithoutState(): Task<void> {
    yield* this.host.sleep(this.host.randomBelow(SCALING_MICROS));
    this.#isRouted = false;
    this.host.append(BALANCER, false);
    yield* this.host.sync(BALANCER);
  }

  *#serve(message: GatewayRequest): Task<GatewayReply> {
    if (!(yield* this.#admit(message))) return message.kind === 'browse' ? POPULAR : UNAVAILABLE;
    switch (message.kind) {
      case 'play':
        return yield* this.play(
          message,
          yield* this.#catalogue.get(message.title),
          yield* this.#billing.get(message.profile),
        );
      case 'browse':
        return yield* this.browse(message.profile);
      case 'set-user':
        return yield* this.#users.set(message);
      case 'get-user':
        return yield* this.#users.get(message);
      case 'activity':
        return yield* this.#listActivity(message.profile);
    }
  }

  /**
   * Passes a request through the load shedder. Retries of a playback request share the original's place in the queue.
   * Otherwise, a retry's rejection could reach the device before the original's answer.
   */
  *#admit(message: GatewayRequest): Task<boolean> {
    if (message.kind !== 'play') return yield* this.#shedder.admit(message.kind);
    const earlier = this.#admissions.get(message.view);
    if (earlier !== undefined) return (yield* this.host.wait(earlier, Infinity, 'an earlier copy')) === true;
    const admission = this.host.future<boolean>();
    this.#admissions.set(message.view, admission);
    const isAdmitted = yield* this.#shedder.admit(message.kind, message.isOverdue);
    this.#admissions.delete(message.view);
    admission.resolve(isAdmitted);
    return isAdmitted;
  }

  protected *play({ view, profile, title }: View, encoding: Cached<string>, plan: Cached<number>): Task<GatewayReply> {
    yield* this.recordView({ view, profile, title });
    // If a record is missing, playback fails open, using the basic quality that is available for every title and
    // viewer.
    const isDegraded = encoding.value === undefined || plan.value === undefined;
    return { status: 'playing', encoding: encoding.value ?? FALLBACK_ENCODING, plan: plan.value ?? null, isDegraded };
  }

  protected recordView(view: View): Task<void> {
    return this.#bus.publish(view);
  }

  protected *browse(name: string): Task<GatewayReply> {
    const profile = yield* this.#profiles.call({ kind: 'look', profile: name });
    if (profile === undefined) return POPULAR;
    return { status: 'page', titles: profile.recommended, server: profile.server, isDegraded: false };
  }

  *#listActivity(name: string): Task<GatewayReply> {
    const profile = yield* this.#profiles.call({ kind: 'look', profile: name });
    return profile === undefined ? UNAVAILABLE : { status: 'activity', views: profile.views, server: profile.server };
  }
}
