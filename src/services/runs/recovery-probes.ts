import { hasOnlyReads } from '../../checkers/availability/answers.ts';
import type { ProbeResult } from '../../checkers/recovery/probes.ts';
import { FINAL_ATTEMPTS, isAnswer } from '../../checkers/recovery/recovery.ts';
import type { Plan } from '../../definition/plan.ts';
import { httpStatusIn } from '../../history/text/request-errors.ts';
import { clientNumber } from '../../simulation/topology.ts';
import type { Completion } from '../../workloads/planned-operation.ts';
import { Random } from '../../workloads/random.ts';
import type { Inputs, OperationGenerator, PlannedCall, Workload } from '../../workloads/workload.ts';
import type { ServiceTest } from '../definition/tests/test.ts';

/**
 * How many consecutive answers a probe needs, plus one for each earlier failure. A single answer proves little: it
 * could be an early rejection, or come from the one healthy shard.
 */
const ANSWERS_IN_A_ROW = 3;
/** Tolerate more failures if some attempts succeed, since each worker's pool may still hold dead connections. */
const MAX_SCATTERED_FAILURES = 5 * FINAL_ATTEMPTS;
/** An operation kind is not probed if the generator doesn't produce it within this many tries. */
const MAX_DRAWS = 10_000;
const MIN_SKIPPED_DRAWS = 1_000;

/** A way to reach the service: a client by its number from 0, and the host that it picks first, if any. */
export interface ProbeRoute {
  readonly client: number;
  readonly host: string | undefined;
}

/** One attempt. The runner performs it, and passes its completion to the generator. */
export interface RecoveryProbe extends ProbeRoute {
  readonly call: PlannedCall;
  /**
   * The retry round, which tells the runner how long to back off before this attempt. It is 0 for all but the first
   * attempt in a round.
   */
  readonly repetition: number;
}

interface Target extends ProbeRoute {
  readonly f: string;
  readonly kind: string;
  failures: number;
  successes: number;
}

export interface ProbeOptions {
  readonly workload: Workload;
  readonly plan: Pick<Plan, 'seed' | 'topology'>;
  /** The run's computed inputs. */
  readonly inputs: Inputs | undefined;
  /** Clients that don't pick a host are assigned round-robin to this many hosts. */
  readonly homes: number;
  /**
   * Whether an error counts as a rejection only if it exactly matches a declared reason. False for built-in workloads,
   * whose clients may word errors differently.
   */
  readonly hasExactRejections: boolean;
  /** Records the result of a probe for a client. */
  readonly onResult: (client: string, result: ProbeResult) => void;
}

/** Derives the probe options from a service test. */
export function probeOptionsOf({
  workload,
  nodes,
}: ServiceTest): Pick<ProbeOptions, 'workload' | 'homes' | 'hasExactRejections'> {
  const homes = Math.max(...Object.values(nodes).map(({ count }) => count));
  // Only custom workloads have `inputs`, so it distinguishes them from built-in workloads.
  return { workload, homes, hasExactRejections: workload.inputs !== undefined };
}

/**
 * Checks that every kind of operation works again after recovery, since the final operations are usually just reads.
 * Each kind that succeeded during the run is probed on every route where it succeeded. This class does no I/O, so every
 * runner can use it.
 *
 * Probes are recorded as observations rather than operations, because a write after the final reads would look lost.
 */
export class RecoveryProbes {
  readonly #options: ProbeOptions;
  /** Ordered by first success, so that each operation comes after the operations whose results it needs. */
  readonly #targets = new Map<string, Target>();
  /** The clients whose latest final operation had no answer. */
  readonly #unanswered = new Set<number>();
  readonly #working = new Set<string>();
  readonly #generator: OperationGenerator;
  /**
   * Computes inputs from earlier probes only. Results from the run itself may be used up, for example if every order
   * has already been paid.
   */
  readonly #freshInputs: Inputs | undefined;
  #nextId = 0;

  constructor(options: ProbeOptions) {
    this.#options = options;
    this.#generator = options.workload.generator(new Random(`probes/${options.plan.seed}`));
    this.#freshInputs = options.workload.inputs?.();
  }

  /** Call this for each operation in the run. */
  completed(route: ProbeRoute, call: PlannedCall, { type }: Completion, isFinal: boolean): void {
    const { workload, homes } = this.#options;
    const kind = this.#kindOf(call);
    const key = `${kind} ${route.host ?? route.client % homes}`;
    this.#nextId = Math.max(this.#nextId, call.id + 1);
    if (!isFinal) {
      if (type === 'ok') this.#targets.set(key, { ...route, f: call.f, kind, failures: 0, successes: 0 });
      return;
    }
    if (isAnswer(type, workload.operations[call.f]!)) this.#unanswered.delete(route.client);
    else this.#unanswered.add(route.client);
    if (type !== 'ok') return;
    this.#targets.delete(key);
    this.#working.add(kind);
  }

  /** @param setup the result of the test's `setup` */
  *attempts(setup: unknown): Generator<RecoveryProbe, void, Completion> {
    if (this.#unanswered.size > 0 || this.#targets.size === 0) return;
    this.#skipUsedValues();
    for (let round = 0; this.#targets.size > 0; round++) {
      let repetition = round < FINAL_ATTEMPTS ? round : 0;
      for (const [key, target] of this.#targets) {
        if (yield* this.#probe(target, setup, repetition)) this.#targets.delete(key);
        repetition = 0;
      }
    }
  }

  /** Probes one target. Returns true when it is finished, or false if it should be retried in the next round. */
  *#probe(target: Target, setup: unknown, repetition: number): Generator<RecoveryProbe, boolean, Completion> {
    const { client, host, f, kind } = target;
    const number = clientNumber(this.#options.plan.topology.clients[client]!.name, client);
    for (let answers = 0; answers < ANSWERS_IN_A_ROW + Math.min(target.failures, FINAL_ATTEMPTS); answers++) {
      const call = this.#draw(target, number, setup);
      if (call === undefined) return true;
      const completion = yield { client, host, call, repetition: answers === 0 ? repetition : 0 };
      const { type, error = '', extra } = completion;
      this.#freshInputs?.completed(call, number, completion);
      if (type === 'ok') {
        this.#working.add(kind);
        target.successes++;
        continue;
      }
      const isRefusal = (type === 'fail' && extra?.['sent'] !== false) || (httpStatusIn(error) ?? 500) < 500;
      // Count a refusal as an answer if the operation is known to work. The input was probably unsuitable, or this host
      // is now a standby.
      if (isRefusal && (this.#working.has(kind) || (type === 'fail' && this.#isRejection(f, error)))) continue;
      if (++target.failures < (target.successes > 0 ? MAX_SCATTERED_FAILURES : FINAL_ATTEMPTS)) return false;
      return this.#decide(target, isRefusal ? 'refused' : target.successes > 0 ? 'unreliable' : 'failed', error);
    }
    return this.#decide(target, 'answered');
  }

  #decide({ client, host, f, failures }: Target, outcome: ProbeResult['outcome'], error?: string): true {
    const { plan, onResult } = this.#options;
    onResult(plan.topology.clients[client]!.name, {
      f,
      ...(host && { host }),
      outcome,
      failures,
      ...(error && { error }),
    });
    return true;
  }

  #isRejection(f: string, error: string): boolean {
    const { rejections = [] } = this.#options.workload.operations[f]!;
    return this.#options.hasExactRejections ? rejections.includes(error) : rejections.length > 0;
  }

  /** Read-only transactions have the same `f` as writing transactions, so `f` alone isn't enough. */
  #kindOf({ f, value }: PlannedCall): string {
    const { readSteps } = this.#options.workload.operations[f]!;
    return readSteps !== undefined && hasOnlyReads(value, readSteps) ? `read-only ${f}` : f;
  }

  /**
   * Advances the generator past the values used in the run, since the service might reject duplicate keys or values.
   */
  #skipUsedValues(): void {
    const clients = this.#options.plan.topology.clients.length;
    this.#nextId = Math.max(MIN_SKIPPED_DRAWS, 2 * this.#nextId);
    for (let id = 0; id < this.#nextId; id++) this.#generator.next(id, id % clients, true);
  }

  /** Generates a fresh operation for each attempt, since writes may not be safe to repeat. */
  #draw({ client, kind, failures, successes }: Target, number: number, setup: unknown): PlannedCall | undefined {
    const { inputs } = this.#options;
    for (let draws = 0; draws < MAX_DRAWS; draws++) {
      const id = this.#nextId++;
      const [f, value] = this.#generator.next(id, client, true);
      const call = { id, f, value };
      if (this.#kindOf(call) !== kind) continue;
      if (inputs === undefined) return call;
      const fresh = successes > 0 || failures % 2 === 0 ? this.#freshInputs!.resolve(call, number, setup) : undefined;
      const input = fresh ?? inputs.resolve(call, number, setup);
      if (input !== undefined) return { ...call, ...input };
    }
    return undefined;
  }
}
