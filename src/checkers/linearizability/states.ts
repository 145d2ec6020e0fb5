// All searches use this file to step and merge a spec's states.
import { show } from '../../history/history-error.ts';
import { InvalidTestError } from '../../support/errors.ts';
import type { Call, Spec } from './spec.ts';
import { areEqual, Fingerprint, IncomparableError } from './state-equality.ts';

/** Thrown when a spec breaks a rule that verdicts depend on. */
export class SpecError extends InvalidTestError {
  constructor({ name }: Spec, problem: string) {
    super(`spec ${name}: ${problem}`);
  }
}

/** Thrown when `step` contradicts a result derived from the spec's hints, or from comparing states by content. */
export class HintError extends SpecError {
  readonly problem: string;
  /** Whether `problem` identifies the incorrect hint. */
  readonly isSpecific: boolean;

  constructor(spec: Spec, problem: string, isSpecific = true) {
    super(spec, problem);
    this.problem = problem;
    this.isSpecific = isSpecific;
  }

  static notReadOnly(spec: Spec, { f }: Call): HintError {
    const hint = spec.readOnly?.includes(f) === true ? 'readOnly' : 'changesNothing';
    return new HintError(spec, `step returned a different state for ${f}, although \`${hint}\` rules that out.`);
  }

  static contradiction(spec: Spec, finding: string): HintError {
    const advice =
      'Check that step depends only on its arguments, and that hints such as `key` and `overwriting` are correct.';
    return new HintError(spec, `${finding}. ${advice}`, false);
  }
}

/** A state, plus the data needed to compare it. */
export interface KeyedState {
  readonly state: unknown;
  /** The result of the spec's `key`, or the state itself. */
  readonly key: unknown;
  /** Equal for equal keys. A primitive key is its own hash. */
  readonly hash: unknown;
  /** The approximate length of the key as JSON. */
  readonly length: number;
}

/** @throws SpecError for a state that cannot be compared */
export function keyed(spec: Spec, state: unknown): KeyedState {
  const key = spec.key === undefined ? state : spec.key(state);
  if (key === undefined && spec.key !== undefined) throw new SpecError(spec, '`key` returned undefined.');
  if (isPrimitive(key)) return { state, key, hash: key, length: typeof key === 'string' ? key.length : 1 };
  if (key instanceof Fingerprint) return { state, key: key.hash, hash: key.hash, length: key.length };
  try {
    const { hash, length } = new Fingerprint(key);
    return { state, key, hash, length };
  } catch (error) {
    if (!(error instanceof IncomparableError)) throw error;
    throw new SpecError(
      spec,
      `cannot compare a state that contains ${error.message}. Use primitives, arrays, plain objects, Map, Set and Date, ` +
        'or define `key(state)` to return the content of a state in that form.',
    );
  }
}

function isPrimitive(value: unknown): boolean {
  return value === null || (typeof value !== 'object' && typeof value !== 'function');
}

export function isSameState(a: KeyedState, b: KeyedState): boolean {
  return Object.is(a.hash, b.hash) && areEqual(a.key, b.key);
}

/** Whether a state equals the spec's own initial one. */
export function isDefaultInitial(spec: Spec, state: unknown): boolean {
  return isSameState(keyed(spec, state), keyed(spec, spec.initial));
}

/** Whether a spec declares that a call leaves every state unchanged. */
export function isReadOnly(spec: Spec, call: Call): boolean {
  return spec.readOnly?.includes(call.f) === true || spec.changesNothing?.(call) === true;
}

const pureSteps = new WeakSet<Spec['step']>();

/**
 * Marks the `step` of one of capcheck's own specs as changing nothing in place. Watching for such changes would
 * double the cost of a step.
 */
export function markPure<State>(spec: Spec<State>): Spec<State> {
  pureSteps.add(spec.step);
  return spec;
}

/**
 * The possible states after a call.
 *
 * @throws SpecError if `step` returns no list, changes the state or the call in place, or contradicts `readOnly`
 */
export function statesAfter(spec: Spec, from: KeyedState, call: Call): readonly KeyedState[] {
  const isWatched = !pureSteps.has(spec.step);
  const recorded = isWatched ? hashOfValues(call) : undefined;
  const states = spec.step(from.state, call);
  if (isWatched && hashOfValues(call) !== recorded)
    throw new SpecError(
      spec,
      `step changed the argument or the result of ${call.f} in place. Change a copy instead, such as [...result].sort().`,
    );
  if (!Array.isArray(states) || isPorcupinePair(states, from.state, call))
    throw new SpecError(
      spec,
      `step returned ${show(states)} for ${call.f}; expected a list of next states, empty if the call is impossible.`,
    );
  if (isWatched && !isPrimitive(from.state) && !Object.is(keyed(spec, from.state).hash, from.hash))
    throw new SpecError(
      spec,
      `step changed its state in place for ${call.f}. Change a copy instead, such as structuredClone(state), and return that.`,
    );
  return states.map((state) => {
    if (Object.is(state, from.state)) return from;
    const next = keyed(spec, state);
    if (!isReadOnly(spec, call) || isSameState(next, from)) return next;
    throw HintError.notReadOnly(spec, call);
  });
}

/**
 * Hashes a call's argument and result, to detect whether `step` mutates them. Returns undefined if they are immutable
 * or can't be inspected.
 */
function hashOfValues({ argument, result }: Call): number | undefined {
  if (isPrimitive(argument) && isPrimitive(result)) return undefined;
  try {
    return new Fingerprint([argument, result]).hash;
  } catch (error) {
    if (error instanceof IncomparableError) return undefined;
    throw error;
  }
}

/**
 * Detects a `step` that returns Porcupine's `[isPossible, state]`. We would misread that as two next states, and accept
 * every call.
 */
function isPorcupinePair(states: readonly unknown[], before: unknown, { argument }: Call): boolean {
  if (states.length !== 2 || typeof states[0] !== 'boolean') return false;
  return [states[1], before, argument].flat().every((value) => typeof value !== 'boolean');
}

/** Numbers states from 0 in the order of their first appearance. Equal states have equal numbers. */
export class StateNumbers {
  readonly states: KeyedState[] = [];
  readonly #lastWithHash = new Map<unknown, number>();
  /** For each state, the previous one with its hash, or -1. */
  readonly #previous: number[] = [];

  idOf(state: KeyedState): number {
    const last = this.#lastWithHash.get(state.hash) ?? -1;
    for (let id = last; id >= 0; id = this.#previous[id]!) if (isSameState(this.states[id]!, state)) return id;
    this.#lastWithHash.set(state.hash, this.states.length);
    this.#previous.push(last);
    return this.states.push(state) - 1;
  }
}
