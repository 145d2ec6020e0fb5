import { canonicalText, identityOf } from '../../../history/canonical.ts';
import type { SeparateValues } from '../spec.ts';
import type { TrackedCall } from './tracked-call.ts';

/** Identical calls of unknown outcome, oldest first. They are interchangeable, so only the first unused one is tried. */
export type CallClass = readonly TrackedCall[];

/** The updates of unknown outcome on one object. Each may still take effect, at any time. */
export class CrashedCalls {
  readonly #classes = new Map<string, TrackedCall[]>();
  readonly #byValue = new Map<unknown, Set<CallClass>>();
  readonly #values: SeparateValues | undefined;

  /**
   * @param values set only for registers. A crashed register update can be ignored until a pending call involves its
   *   value, so the cost of a step does not grow with the number of crashed calls.
   */
  constructor(values: SeparateValues | undefined) {
    this.#values = values;
  }

  get isEmpty(): boolean {
    return this.#classes.size === 0;
  }

  add(call: TrackedCall): void {
    const key = keyOf(call);
    const known = this.#classes.get(key);
    if (known !== undefined) return void known.push(call);
    const klass = [call];
    this.#classes.set(key, klass);
    for (const value of this.#valuesOf(call))
      this.#byValue.set(value, (this.#byValue.get(value) ?? new Set()).add(klass));
  }

  /** Removes a call that has taken effect in every linearization. */
  delete(call: TrackedCall): void {
    const key = keyOf(call);
    const klass = this.#classes.get(key)!;
    klass.splice(klass.indexOf(call), 1);
    if (klass.length > 0) return;
    this.#classes.delete(key);
    for (const value of this.#valuesOf(call)) {
      const classes = this.#byValue.get(value);
      if (classes?.delete(klass) === true && classes.size === 0) this.#byValue.delete(value);
    }
  }

  /** The classes that may have to take effect before one of the pending calls returns. */
  neededBy(pending: readonly TrackedCall[]): readonly CallClass[] {
    // A rejection could be caused by any value, so every class is needed while a rejected call is pending.
    if (this.#values === undefined || pending.some(({ invocation }) => invocation.outcome === 'fail'))
      return [...this.#classes.values()];
    const needed = new Set<CallClass>();
    const values = new Set(pending.flatMap((call) => this.#valuesOf(call)));
    for (const value of values)
      for (const klass of this.#byValue.get(value) ?? []) {
        needed.add(klass);
        for (const other of this.#valuesOf(klass[0]!)) values.add(other);
      }
    return [...needed];
  }

  #valuesOf(call: TrackedCall): readonly unknown[] {
    return this.#values?.of(call).map(identityOf) ?? [];
  }
}

function keyOf({ f, argument }: TrackedCall): string {
  return `${f} ${canonicalText(argument)}`;
}
