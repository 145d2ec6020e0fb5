import type { Host, Task, VariantDefinition } from 'capcheck/unstable/simulation';
import { Device } from './clients/client.ts';
import { CircuitBreaker } from './servers/circuit-breaker.ts';
import { Dependency } from './servers/dependency.ts';
import type { Cached } from './servers/edge-cache.ts';
import { Gateway } from './servers/gateway.ts';
import { LoadShedder } from './servers/load-shedder.ts';
import type { GatewayReply, GatewayRequest, View } from './servers/messages.ts';
import { ProfileServer } from './servers/profile-server.ts';
import { UserService } from './servers/users.ts';

/** Waits like a producer that collects a batch. */
function* linger(host: Host, publish: Task<void>): Task<void> {
  yield* host.sleep(100_000);
  yield* publish;
}

export const VARIANTS: readonly VariantDefinition[] = [
  {
    name: 'counts-again',
    bug: 'A consumer applies every event, including redeliveries.',
    anomaly: 'double counting: a single view appears twice in the profile',
    guarantee: 'exactly-once-views',
    preset: 'everything',
    overrides: [
      class extends ProfileServer {
        protected override storeOnce(view: View): void {
          this.store(view);
        }
      },
    ],
  },
  {
    name: 'no-way-out',
    bug: 'Devices know only the gateways of their own region, as on 24 December 2012.',
    anomaly: 'an outage in one region is an outage for its users, although the other region is idle',
    guarantee: 'total-availability',
    preset: 'christmas-eve-2012',
    overrides: [
      class extends Device {
        protected override knownGateways(): readonly string[] {
          return this.gateways.near;
        }
      },
    ],
  },
  {
    name: 'lifetime-counters',
    bug: 'A circuit breaker counts all calls since it closed, instead of those in a rolling window.',
    anomaly: 'the more calls have succeeded, the later the breaker opens, so callers keep calling a dead service',
    guarantee: 'breaker-contract',
    preset: 'everything',
    overrides: [
      class extends CircuitBreaker {
        protected override expireResults(): void {}
      },
    ],
  },
  {
    name: 'stampede',
    bug: 'A half-open circuit breaker admits all calls, instead of one probe.',
    anomaly: 'thundering herd: a service that has just restarted gets the whole load at once',
    guarantee: 'breaker-contract',
    preset: 'everything',
    overrides: [
      class extends CircuitBreaker {
        protected override startProbe(call: number): boolean {
          this.probe = call;
          return true;
        }
      },
    ],
  },
  {
    name: 'late-answer-closes',
    bug: 'A late response to a call made before the breaker opened closes or reopens it while it is half-open, as in Hystrix 1.5.18.',
    anomaly: 'the breaker changes state while its probe is still pending',
    guarantee: 'breaker-contract',
    preset: 'core-heal',
    overrides: [
      class extends CircuitBreaker {
        override end(call: number, isFailure: boolean, now: number): void {
          super.end(this.probe ?? call, isFailure, now);
        }
      },
    ],
  },
  {
    name: 'lost-probe',
    bug: 'A circuit breaker stays half-open forever if its probe times out, as in resilience4j by default.',
    anomaly: 'metastable failure: the service has recovered, but the breaker still rejects all calls',
    guarantee: 'fallbacks-end',
    preset: 'everything',
    overrides: [
      class extends CircuitBreaker {
        override end(call: number, isFailure: boolean, now: number): void {
          if (!(this.isOpen && isFailure)) super.end(call, isFailure, now);
        }
      },
    ],
  },
  {
    name: 'retries-without-budget',
    bug: 'All failed calls are retried, without a retry budget.',
    anomaly: 'retry storm: a failing service gets several times its usual load',
    guarantee: 'bounded-retries',
    preset: 'everything',
    overrides: [
      class extends Dependency {
        protected override withdrawRetry(): boolean {
          return true;
        }
      },
    ],
  },
  {
    name: 'queues-everything',
    bug: 'A gateway has an unbounded queue instead of load shedding.',
    anomaly:
      'slow recovery or metastable failure: long after an overload, the gateway still serves requests whose devices have timed out',
    guarantee: 'goodput-recovery',
    preset: 'new-years-eve-2016',
    overrides: [
      class extends LoadShedder {
        override admit(kind: GatewayRequest['kind']): Task<boolean> {
          return this.process(kind);
        }
      },
    ],
  },
  {
    name: 'no-fallback',
    bug: 'A gateway fails the home page when it gets no recommendations.',
    anomaly: 'the failure of an optional service causes an outage',
    guarantee: 'total-availability',
    preset: 'core-heal',
    overrides: [
      class extends Gateway {
        protected override *browse(name: string): Task<GatewayReply> {
          const reply = yield* super.browse(name);
          return reply.status === 'page' && reply.isDegraded ? { status: 'unavailable' } : reply;
        }
      },
    ],
  },
  {
    name: 'no-stale-if-error',
    bug: 'A gateway refuses playback when it cannot refresh a catalogue or billing record.',
    anomaly: 'nobody can watch while billing is down, although the gateways have the records that they need',
    guarantee: 'total-availability',
    preset: 'core-heal',
    overrides: [
      class extends Gateway {
        protected override *play(view: View, encoding: Cached<string>, plan: Cached<number>): Task<GatewayReply> {
          if (encoding.isFailed || plan.isFailed) return { status: 'unavailable' };
          return yield* super.play(view, encoding, plan);
        }
      },
    ],
  },
  {
    name: 'published-after-reply',
    bug: 'A gateway responds first and keeps the event in memory until it publishes a batch.',
    anomaly: 'lost event: a view is missing from the profile',
    guarantee: 'exactly-once-views',
    preset: 'chaos-monkey',
    overrides: [
      class extends Gateway {
        // oxlint-disable-next-line require-yield -- the bug is that this task does not wait
        protected override *recordView(view: View): Task<void> {
          this.host.spawn('publish', linger(this.host, super.recordView(view)));
        }
      },
    ],
  },
  {
    name: 'one-replica',
    bug: 'The user service waits for one replica instead of a majority in its region.',
    anomaly: 'stale read: a region misses a change that it has acknowledged',
    guarantee: 'local-quorum',
    preset: 'split-brain',
    overrides: [
      class extends UserService {
        protected override quorumOf(): number {
          return 1;
        }
      },
    ],
  },
];
