import type { Host, Task } from 'capcheck/unstable/simulation';
import {
  APPLY_PLAN_MICROS,
  CLEAN_UP_MICROS,
  HOST_LEASE_MICROS,
  LEASE_RENEWAL_MICROS,
  LEASE_TRY_MICROS,
} from './config.ts';
import { controlPlaneOf } from './control-plane.ts';
import type { DynamodbMessage, RenewLease } from './messages.ts';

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
