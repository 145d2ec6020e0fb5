import { sameValue } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { Sentence } from '../../history/text/sentence.ts';

/** One attempt of a client to cause an effect, such as a charge or a message. Attempts with one id are retries. */
export interface Attempt {
  readonly operation: Invocation;
  /** Identifies the request in the whole history: an idempotency key, or a unique value. Compared by value. */
  readonly id: unknown;
  /** Where the effect belongs, such as an account or a recipient. Without a scope it belongs everywhere. */
  readonly scope?: unknown;
  /** The required content of the effect, such as an amount. */
  readonly content?: unknown;
  /** Identifies the sender when `order` is `per-sender`. Default: the operation's process. */
  readonly sender?: unknown;
  /**
   * The entry after which the effect is guaranteed. Default: the completion, if it is `ok`. With `null` the effect may
   * be missing anywhere, even after a read has listed it.
   */
  readonly acknowledged?: Operation | null;
}

/** The effects that one successful client operation or one observation reports, in their order. */
export interface Sighting {
  readonly by: Invocation | Operation;
  /** The scope that was read or delivered to. If omitted, the sighting covers all scopes. */
  readonly scope?: unknown;
  /** For each effect, the id of its request. */
  readonly ids: readonly unknown[];
  /** The content of each effect. If omitted, contents are not compared. */
  readonly contents?: readonly unknown[];
  /** For each effect, the scope stated in the effect itself, if any. */
  readonly scopes?: readonly unknown[];
  /**
   * Whether this sighting must account for every request acknowledged before `by` began. A complete read must list them
   * all, and after a draining delivery they must all have been delivered.
   */
  readonly isComplete?: boolean;
}

export type EffectAnomaly = 'lost' | 'duplicate' | 'phantom' | 'failed' | 'misplaced' | 'altered' | 'reordered';

/** Domain-specific words for anomaly messages. */
export interface EffectWords {
  /** The noun for a request. Default: `item`. */
  readonly noun?: Sentence;
  /** The past participle for a delivery. Default: `delivered`. */
  readonly verb?: Sentence;
  /** The noun for a content, if the value does not explain itself. */
  readonly content?: Sentence;
}

/** Requests, the evidence of their effects, and the rules that relate them. */
export interface Effects {
  /** All attempts, in invocation order. */
  readonly attempts: readonly Attempt[];
  /** Each read lists all effects so far, so the same effect appears in many reads. */
  readonly reads?: readonly Sighting[];
  /** Each delivery reports new effects, so delivering an id to the same scope twice is a duplicate. */
  readonly deliveries?: readonly Sighting[];
  /**
   * When an acknowledged request must be delivered:
   * - `immediately`: before it is acknowledged
   * - `end` (the default): by the end of the history
   * - `drained`: by the end of the history, provided that a draining delivery began after the acknowledgement
   */
  readonly due?: 'immediately' | 'end' | 'drained';
  /** The number of effects that deliveries of unknown outcome may have consumed. Default: 0. */
  readonly inDoubt?: number;
  /**
   * `real-time`: a request that was acknowledged before another began takes effect first. `per-sender`: the requests
   * of one sender take effect in the order of their first attempts that did not fail. With either, a request is lost
   * if it is never delivered although a later one is.
   */
  readonly order?: 'real-time' | 'per-sender';
  /** Errors which mean that no attempt with the same value may take effect, either earlier or later. */
  readonly finalErrors?: readonly string[];
  /** Whether the content of an effect is what an attempt asked for. Default: they are equal. */
  readonly matches?: (requested: unknown, found: unknown) => boolean;
  /** Maps each anomaly to the kind that it is reported as. Anomalies that are not listed are not reported. */
  readonly kinds: Readonly<Partial<Record<EffectAnomaly, string>>>;
  readonly words?: EffectWords;
  /** Selects what a message shows of a content. Default: all of it. */
  readonly shownOf?: (content: unknown) => unknown;
  /**
   * Whether the history is still being recorded. If so, a missing delivery does not count as lost, and any attempt that
   * has not failed may still turn out to be the cause of an effect. Default: false.
   */
  readonly isPrefix?: boolean;
}

/** Whether the effect of an attempt belongs in a scope. */
export function belongsIn(attempt: Attempt, scope: unknown): boolean {
  return scope === undefined || attempt.scope === undefined || sameValue(attempt.scope, scope);
}
