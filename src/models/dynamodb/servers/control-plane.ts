import type { Host, Program, Request, Task } from 'capcheck/unstable/simulation';
import {
  APPLY_PLAN_MICROS,
  CLEAN_UP_MICROS,
  HEALTH_GRACE_MICROS,
  HOST_CHECK_MICROS,
  HOST_LEASE_MICROS,
  HOST_RENEWAL_MICROS,
  LEASE_RENEWAL_MICROS,
  LEASE_TRY_MICROS,
  PLAN_MICROS,
  PROPAGATION_MICROS,
} from './config.ts';
import type { ControlMessage, DynamodbMessage, RenewLease } from './messages.ts';

/** Returns the name of the node that runs a region's control plane. */
export function controlPlaneOf(region: string): string {
  return `${region}-control`;
}

/**
 * The control plane of a region: DNS for the region's endpoint, the DNS planner, the host lease manager and the network
 * state manager.
 */
export class ControlPlane implements Program {
  protected readonly host: Host;
  readonly #addresses: readonly string[];
  readonly #startedAt: number;
  /** The DNS plans by number. Each plan is a list of addresses for the endpoint. */
  readonly #plans = new Map<number, readonly string[]>();
  #newest = 0;
  /** The number of the DNS plan that the endpoint currently uses. */
  protected active = 0;
  protected busyUntil = 0;
  /** For each host, the last interval in which its network state was out of date. */
  protected readonly outdated: Map<string, { readonly from: number; readonly until: number }> = new Map();
  #propagatingUntil = 0;

  constructor(host: Host, addresses: readonly string[]) {
    this.host = host;
    this.#addresses = addresses;
    this.#startedAt = host.now();
    this.#plans.set(0, addresses);
  }

  receive(request: Request<ControlMessage>): void {
    const { kind, message } = request;
    switch (kind) {
      case 'resolve':
        return request.reply(this.resolved.filter((address) => this.#isHealthy(address)));
      case 'renew-lease':
        return this.#renew(message, request);
      case 'activate-plan':
        return this.activate(message.plan);
      case 'delete-plans':
        return this.cleanUp(message.before);
    }
  }

  /** The addresses of the endpoint. */
  protected get resolved(): readonly string[] {
    return this.#plans.get(this.active) ?? [];
  }

  /** Creates a new DNS plan if one is due, and returns the newest plan's number. */
  protected plan(): number {
    const due = Math.floor((this.host.now() - this.#startedAt) / PLAN_MICROS);
    if (due > this.#newest) this.#plans.set(due, this.#addresses);
    this.#newest = Math.max(this.#newest, due);
    return this.#newest;
  }

  /**
   * Activates a DNS plan unless a newer plan is already active. The check must happen here, because the host that
   * applies the plan can be delayed indefinitely.
   */
  protected activate(plan: number): void {
    const isOutdated = plan < this.active;
    this.host.sometimes('dynamodb: a stale DNS plan arrives late', isOutdated);
    if (!isOutdated) this.switchTo(plan);
  }

  protected switchTo(plan: number): void {
    this.host.always(plan <= this.#newest, 'only a plan that was made becomes active', () => ({
      plan,
      newest: this.#newest,
    }));
    this.active = plan;
    this.checkEndpoint();
  }

  /**
   * Deletes old DNS plans, but never the active plan. An old plan may still be active if the sender's activation
   * message was lost.
   */
  protected cleanUp(before: number): void {
    this.deletePlans(Math.min(before, this.active));
  }

  protected deletePlans(before: number): void {
    for (const plan of this.#plans.keys()) if (plan < before) this.#plans.delete(plan);
    this.checkEndpoint();
  }

  protected checkEndpoint(): void {
    this.host.always(this.#plans.has(this.active), 'the active plan exists', () => ({ active: this.active }));
  }

  /** Renews host leases one at a time. A host without a valid lease is checked first, which takes longer. */
  #renew({ isValid }: RenewLease, request: Request<RenewLease>): void {
    const now = this.host.now();
    const doneAt = Math.max(now, this.busyUntil) + (isValid ? HOST_RENEWAL_MICROS : HOST_CHECK_MICROS);
    if (this.isTooLate(doneAt)) return;
    this.busyUntil = doneAt;
    this.host.spawn('renew a lease', this.grantAfter(doneAt - now, request));
  }

  /**
   * Whether the requesting host will have timed out by `doneAt`. Serving such a request would only delay the requests
   * behind it.
   */
  protected isTooLate(doneAt: number): boolean {
    return doneAt > this.host.now() + LEASE_TRY_MICROS;
  }

  protected *grantAfter(micros: number, request: Request<RenewLease>): Task<void> {
    yield* this.host.sleep(micros);
    this.grant(request);
  }

  protected grant(request: Request<RenewLease>): void {
    if (!request.message.isValid) this.propagate(request.from);
    request.reply({ newestPlan: this.plan(), activePlan: this.active });
  }

  /** Queues a network state update for a host that has a new lease, unless an update is already queued. */
  protected propagate(address: string): void {
    const now = this.host.now();
    if (now >= (this.outdated.get(address)?.until ?? 0)) this.enqueue(address, now);
  }

  protected enqueue(address: string, from: number): void {
    this.#propagatingUntil = Math.max(this.host.now(), this.#propagatingUntil) + PROPAGATION_MICROS;
    this.outdated.set(address, { from, until: this.#propagatingUntil });
  }

  /**
   * Whether a host passes its health check. A host whose network state update is overdue is removed from DNS, even
   * though it could serve requests.
   */
  #isHealthy(address: string): boolean {
    const outdated = this.outdated.get(address);
    const now = this.host.now();
    return outdated === undefined || now < outdated.from + HEALTH_GRACE_MICROS || now >= outdated.until;
  }
}

/**
 * Connects a machine to its region's control plane. The agent renews the host lease, which the machine needs in order
 * to serve clients, and applies DNS plans for its zone.
 */
export class HostAgent {
  readonly #host: Host<DynamodbMessage>;
  readonly #control: string;
  #leasedUntil: number;

  constructor(host: Host<DynamodbMessage>) {
    this.#host = host;
    this.#control = controlPlaneOf(host.region);
    this.#leasedUntil =
      host.restarts === 0 ? host.now() + HOST_LEASE_MICROS : (host.read<number>('host-lease')[0] ?? 0);
  }

  get isLeased(): boolean {
    return this.#host.now() < this.#leasedUntil;
  }

  start(): void {
    this.#host.spawn('renew lease', this.#keepLease());
  }

  *#keepLease(): Task<void> {
    for (;;) {
      const message: RenewLease = { kind: 'renew-lease', isValid: this.isLeased };
      const sentAt = this.#host.now();
      const lease = yield* this.#host.call(this.#control, message, LEASE_TRY_MICROS);
      if (lease === undefined) continue;
      this.#leasedUntil = sentAt + HOST_LEASE_MICROS;
      this.#host.replace('host-lease', [this.#leasedUntil]);
      if (lease.newestPlan > lease.activePlan) this.#host.spawn('apply plan', this.#apply(lease.newestPlan));
      yield* this.#host.sleep(LEASE_RENEWAL_MICROS);
    }
  }

  /** Activates a DNS plan after a delay, then deletes older plans. By then, the plan may no longer be the newest. */
  *#apply(plan: number): Task<void> {
    yield* this.#host.sleep(APPLY_PLAN_MICROS);
    this.#host.send(this.#control, { kind: 'activate-plan', plan });
    yield* this.#host.sleep(CLEAN_UP_MICROS);
    this.#host.send(this.#control, { kind: 'delete-plans', before: plan });
  }
}
