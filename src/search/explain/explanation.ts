import { existsSync, readFileSync } from 'node:fs';
import type { ValidateFunction } from 'ajv';
import type { Fault } from '../../nemesis/faults/catalogue.ts';
import { compileSchema, COUNTS, fields, kinds, listOf } from '../../support/schemas.ts';
import type { PlannedOperation } from '../../workloads/planned-operation.ts';
import { parseJson, validateFile } from '../cases/case-file.ts';
import type { Signature } from '../shrink/signature.ts';

/** A fault, and whether the anomaly disappears when that fault is removed. */
export interface FaultNecessity {
  readonly fault: Fault;
  readonly isNecessary: boolean;
}

export interface OperationNecessity {
  readonly operation: PlannedOperation;
  /** The history index of the operation's invocation, or null if it was never invoked. */
  readonly line: number | null;
  readonly isNecessary: boolean;
}

/** A removable condition that is not a fault, such as random latencies or clock uncertainty. */
export interface ConditionNecessity {
  readonly name: string;
  /** Description of the run without the condition. */
  readonly without: string;
  readonly isNecessary: boolean;
}

/** The probability of the anomaly if the run is reseeded after a given step. */
export interface LikelihoodPoint {
  readonly atMicros: number;
  /** Index of the step in the history; null for the start of the run. */
  readonly line: number | null;
  readonly futures: number;
  /** Number of futures that show the anomaly. */
  readonly showing: number;
}

/** One event in the chain from the faults to the anomaly. Times are microseconds since the start. */
export type CausalEvent =
  | { readonly kind: 'line'; readonly atMicros: number; readonly line: number }
  | {
      readonly kind: 'message';
      readonly atMicros: number;
      readonly from: string;
      readonly to: string;
      readonly message: string;
      /** Arrival of the first copy; null for a lost message. */
      readonly arrivedMicros: number | null;
    }
  | {
      readonly kind: 'state';
      readonly atMicros: number;
      readonly node: string;
      readonly name: string;
      /** As JSON. */
      readonly value: string;
    };

/** Comparison of a passing run with the failing one. */
export interface NearestPassing {
  /**
   * The change that makes the run pass: a removed fault or operation, by id, or new random decisions from a time on.
   */
  readonly change:
    | { readonly kind: 'without-fault'; readonly id: number }
    | { readonly kind: 'without-operation'; readonly id: number }
    | { readonly kind: 'other-future'; readonly atMicros: number; readonly salt: number };
  /** Number of equal messages before the first difference. */
  readonly sharedMessages: number;
  /** The first different message, as text; null if a run ended before it. */
  readonly firstMessage: { readonly failing: string | null; readonly passing: string | null };
  /** The first different completion of a client's operation, as text. */
  readonly firstAnswer: { readonly failing: string | null; readonly passing: string | null };
}

/**
 * The explanation of a failure as plain data: the output of `capcheck explain --json`, and the file `NAME.explain.json`
 * beside a case. A change that breaks readers needs a new `format`.
 */
export interface Explanation {
  readonly format: 'capcheck-explanation/1';
  readonly codeVersion: string;
  readonly system: string;
  readonly variant: string | null;
  readonly seed: number;
  readonly signature: Signature;
  readonly anomaly: { readonly message: string; readonly operations: readonly number[] };
  readonly faults: readonly FaultNecessity[];
  /** Ids of a sufficient set of faults, from which no fault can be removed. */
  readonly enoughFaults: readonly number[];
  /** Numbers of faults that shrinking removed, by kind. */
  readonly droppedFaults: Readonly<Record<string, number>>;
  readonly conditions: readonly ConditionNecessity[];
  /**
   * Whether each operation is necessary. Null if there are too many operations to test one by one, in which case shrink
   * the case first.
   */
  readonly operations: readonly OperationNecessity[] | null;
  readonly likelihood: readonly LikelihoodPoint[];
  /** The index in `likelihood` at which the probability rises most steeply, or null if it never rises. */
  readonly jump: number | null;
  readonly links: readonly CausalEvent[];
  readonly nearestPassing: NearestPassing | null;
  /** Number of runs for this explanation. */
  readonly runs: number;
}

/** Path of a case's explanation, in the same folder. */
export function explanationPath(casePath: string): string {
  return `${casePath.replace(/(\.case)?\.json$/, '')}.explain.json`;
}

/**
 * Reads the explanation saved next to a case. Returns `{ explanation }` for spreading, or `{}` if there is none.
 * @throws CaseError if the file is not an explanation in the current format
 */
export function explanationBeside(casePath: string): { readonly explanation?: Explanation } {
  const path = explanationPath(casePath);
  if (!existsSync(path)) return {};
  const expected = 'the output of `capcheck explain`';
  compiled ??= compileSchema<Explanation>(SCHEMA, 'case', 'scenario');
  return { explanation: validateFile(path, parseJson(path, readFileSync(path, 'utf8'), expected), compiled, expected) };
}

let compiled: ValidateFunction<Explanation> | undefined;

const PLAN = 'capcheck/case.schema.json#/definitions/plan/properties';
const DIFFERENCE = fields({ failing: 'string|null', passing: 'string|null' });

const SCHEMA = fields({
  format: { const: 'capcheck-explanation/1' },
  codeVersion: 'string',
  system: 'string',
  variant: 'string|null',
  seed: 'integer',
  signature: fields({ guarantee: 'string', kind: 'string' }),
  anomaly: fields({ message: 'string', operations: listOf('integer') }),
  faults: listOf(fields({ fault: { $ref: `${PLAN}/faults/items` }, isNecessary: 'boolean' })),
  enoughFaults: listOf('integer'),
  droppedFaults: COUNTS,
  conditions: listOf(fields({ name: 'string', without: 'string', isNecessary: 'boolean' })),
  operations: {
    ...listOf(
      fields({ operation: { $ref: `${PLAN}/operations/items` }, line: 'integer|null', isNecessary: 'boolean' }),
    ),
    nullable: true,
  },
  likelihood: listOf(fields({ atMicros: 'number', line: 'integer|null', futures: 'integer', showing: 'integer' })),
  jump: 'integer|null',
  links: listOf(
    kinds({
      line: { atMicros: 'number', line: 'integer' },
      message: { atMicros: 'number', from: 'string', to: 'string', message: 'string', arrivedMicros: 'number|null' },
      state: { atMicros: 'number', node: 'string', name: 'string', value: { type: 'string', format: 'json' } },
    }),
  ),
  nearestPassing: {
    ...fields({
      change: kinds({
        'without-fault': { id: 'integer' },
        'without-operation': { id: 'integer' },
        'other-future': { atMicros: 'number', salt: 'number' },
      }),
      sharedMessages: 'integer',
      firstMessage: DIFFERENCE,
      firstAnswer: DIFFERENCE,
    }),
    nullable: true,
  },
  runs: 'integer',
} satisfies Record<keyof Explanation, unknown>);
