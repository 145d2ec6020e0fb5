import { hashText, mix } from '../simulation/hash.ts';
import type { Untyped } from '../support/json-data.ts';
import { UnknownNameError } from '../support/unknown-name-error.ts';

/** An operation that has ended, as `attempted` and `until` see it. */
export interface Attempt {
  readonly input: Untyped;
  /** Undefined unless the outcome is `ok`. For a write that returned nothing, this is its input. */
  readonly output: Untyped;
  /** `fail` means that the operation had no effect. An `unknown` operation may have taken effect. */
  readonly outcome: 'ok' | 'fail' | 'unknown';
  /** The number of the client that performed it, from 0. */
  readonly client: number;
}

/** `pick` searches attempts in blocks of this size, and stops at the first block with a candidate. */
const BLOCK = 4_096;

/** Attempts by operation name, in the order of their completion. */
export class Attempts {
  readonly #kinds: ReadonlyMap<string, { readonly ids: number[]; readonly attempts: Attempt[] }>;

  constructor(names: readonly string[]) {
    this.#kinds = new Map(names.map((f) => [f, { ids: [], attempts: [] }]));
  }

  add(f: string, id: number, attempt: Attempt): void {
    this.#kinds.get(f)!.ids.push(id);
    this.#kinds.get(f)!.attempts.push(attempt);
  }

  of(f: string): readonly Attempt[] {
    if (!this.#kinds.has(f)) throw new UnknownNameError('operation', f, [...this.#kinds.keys()]);
    return this.#kinds.get(f)!.attempts;
  }

  /**
   * Picks a matching attempt by rendezvous hashing, so that the choice within a block doesn't change when shrinking
   * removes other operations.
   */
  pick(f: string, salt: number, where: (attempt: Attempt) => unknown): Attempt | undefined {
    const attempts = this.of(f);
    const { ids } = this.#kinds.get(f)!;
    const key = mix(salt, hashText(f));
    const blocks = Math.ceil(ids.length / BLOCK);
    let best: { readonly score: number; readonly attempt: Attempt } | undefined;
    for (let block = 0; block < blocks && best === undefined; block++) {
      const start = ((salt + block) % blocks) * BLOCK;
      for (let i = start; i < Math.min(start + BLOCK, ids.length); i++) {
        const score = mix(key, ids[i]!);
        if ((best === undefined || score > best.score) && where(attempts[i]!)) best = { score, attempt: attempts[i]! };
      }
    }
    return best?.attempt;
  }
}
