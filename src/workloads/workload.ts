import type { CopyReaders } from '../checkers/convergence/replicas-agree.ts';
import type { Guarantee } from '../checkers/core/guarantee.ts';
import type { Vocabulary } from '../history/text/vocabulary.ts';
import type { Phases } from '../simulation/phases.ts';
import { MICROS_PER_MILLI } from '../support/units.ts';
import type { Padding } from './padding.ts';
import type { Completion, DrawnOperation, PlannedOperation } from './planned-operation.ts';
import type { Random } from './random.ts';

/**
 * A set of client operations and the guarantees on their history, independent of where they run (as in Jepsen). Any
 * operation not declared in `operations` is an error. See docs/reference/workloads.md.
 */
export interface Workload<Calls = UntypedCalls> extends Vocabulary {
  /** The workload's name, in kebab case. */
  readonly name: string;
  readonly guarantees: readonly Guarantee[];
  /** Creates the generator for one run. It must use `random` for all random choices. */
  generator(random: Random): OperationGenerator;
  /** Define this if generated values are placeholders for inputs based on earlier results. Called once per run. */
  inputs?(): Inputs;
  /** The deadline of each final operation that `inputs` repeats until a condition holds. */
  readonly deadlinesMillis?: Readonly<Record<string, number>>;
  /** The final reads that a test's `replicas` can repeat at each replica. They must have no effect, and use no cursor. */
  readonly copies?: CopyReaders;
  /** Set by the option `padding`. */
  readonly padding?: Padding;
  /**
   * Type-only, never set. Declares each operation's argument and result under its camel-case name, as in `{ add(amount:
   * number): unknown; read(): number }`. `defineTest` uses it to type the client functions.
   */
  readonly calls?: Calls;
}

/** Computes the inputs of one run. All clients share it. */
export interface Inputs {
  /**
   * The value to invoke now; undefined if the operation must be skipped.
   *
   * @param setup the result of the test's `setup`
   * @throws InvalidTestError if the user's function fails
   */
  resolve(drawn: PlannedCall, client: number, setup: unknown): { readonly value: unknown } | undefined;
  /** Expands a planned operation to nothing, one invocation, or a loop. Finish each step before taking the next. */
  steps(drawn: PlannedCall, isFinal: boolean, caller: Caller): Iterable<InputStep>;
  completed(call: PlannedCall, client: number, completion: Completion): void;
}

export type PlannedCall = Pick<PlannedOperation, 'id' | 'f' | 'value'>;
export type InputStep = { readonly value: unknown } | { readonly pauseMicros: number };

/** A runner's client, as `Inputs` sees it. */
export interface Caller {
  readonly client: number;
  readonly setup: () => unknown;
  readonly nowMicros: () => number;
  readonly observe: (f: string, value: unknown) => void;
}

/** Adapts phases to a workload: its final operations are marked, and its loops have time to reach their deadlines. */
export function phasesFor({ deadlinesMillis = {} }: Pick<Workload, 'deadlinesMillis'>, phases: Phases): Phases {
  const loopMillis = Object.values(deadlinesMillis).reduce((sum, millis) => sum + millis, 0);
  return { ...phases, endMicros: phases.endMicros + loopMillis * MICROS_PER_MILLI, marksFinal: true };
}

/** The operations of a workload that declares no types. */
export type UntypedCalls = object;

/**
 * Generates the operations for one run. It never sees results, and shrinking removes operations, so every subsequence
 * of its output must be a valid test. Clients are numbered from 0.
 */
export interface OperationGenerator {
  /**
   * Returns the client's next operation. `id` is unique in the run, so use it as a value to make writes traceable.
   *
   * @param isProbe whether the operation only tests that the system has recovered, and so should be likely to succeed
   */
  next(id: number, client: number, isProbe?: boolean): DrawnOperation;
  /**
   * Returns the operations that the client performs after recovery, such as reading everything. Called after the last
   * `next`. Each must be safe to repeat, since service clients retry until they get an answer.
   */
  final(client: number, share?: FinalShare): readonly DrawnOperation[];
}

/** In service tests, a client's position among clients with the same hosts. Use it to split up final reads. */
export interface FinalShare {
  /** Zero-based. */
  readonly index: number;
  readonly count: number;
}
