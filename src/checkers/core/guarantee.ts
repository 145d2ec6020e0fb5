import type { Columns } from '../../history/columns.ts';
import type { OperationClass } from '../../history/declarations.ts';
import type { Conversion } from '../../history/mapping/foreign-records.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { Sentence } from '../../history/text/sentence.ts';
import type { LinearizabilityOptions } from '../linearizability/check-linearizability.ts';
import type { Spec } from '../linearizability/spec.ts';
import type { SpecName } from '../linearizability/specs/catalogue.ts';
import type { OnlineCheck } from './online/incremental-check.ts';
import type { KeyOperations } from './operations/accesses.ts';
import type { Verdict } from './verdict.ts';

/** A note that begins with this reports a problem that the guarantee allows. */
export const WARNING = 'warning: ';

/** A property that a system can claim, together with a check that decides whether a history satisfies it. */
export interface Guarantee {
  /** Kebab-case, unique: claims, results and `--guarantee` refer to it by this name. */
  readonly name: string;
  /** What the guarantee promises to the system's users, in one sentence. */
  readonly promise: string;
  /** `black-box` if the check reads only faults and what clients record; `white-box` if it needs observations from servers. */
  readonly evidence: 'black-box' | 'white-box';
  /** The limits and tolerances that `check` uses, shown in results. End each name with its unit: `settleMicros`. */
  readonly parameters?: Readonly<Record<string, number | boolean>>;
  /**
   * The operation fields that `check` uses in addition to Jepsen's standard fields and `key`, such as `final?`.
   * `capcheck check` reports any other field as unchecked.
   */
  readonly fields?: readonly string[];
  /** The names of operations in the guarantee's options. A claim must declare them, so that none is misspelt. */
  readonly mentions?: readonly string[];
  /**
   * The operations whose effects or results `check` judges. Default: none without a `property`, and otherwise all. In
   * a claim with both choices, that default leaves out the CP operations for convergence, and the AP ones for the rest.
   */
  readonly covers?: readonly string[] | ((f: string, declared: OperationClass) => boolean) | undefined;
  /** For a check of registers or sets. A claim with AP reads measures their staleness by it. */
  readonly data?: KeyedData;
  /** Every kind of anomaly that `check` can report, with a one-sentence description. */
  readonly anomalies: Readonly<Record<string, string>>;
  /**
   * The anomalies that a final read shows if a replica is merely behind. A simulation then tries a longer recovery, and
   * reports `late` if that cures them. Default: all for a `property` of convergence, and otherwise none.
   */
  readonly mayBeLate?: readonly string[];
  /** Checks a history. Must be deterministic: the same history always gets the same verdict. */
  readonly check: (history: History) => Verdict;
  /** Returns notes on what the check skipped or tolerated. They appear in the result, whatever the verdict. */
  readonly notes?: (history: History) => readonly string[];
  /** An incremental version of `check` (see `createMonitor`). Omit it if the check needs the complete history. */
  readonly online?: OnlineCheck;
  /** Checks a file without keeping its operations in memory. If you override `check`, remove this too. */
  readonly checkFile?: (file: HistoryFile) => Promise<Verdict>;
  /** The `readHistory` options to use with this guarantee. Only relevant to logs from other tools. */
  readonly reading?: Pick<Conversion, 'isClientIrrelevant' | 'definiteErrors'>;
  /** The options of a linearizability check, so that reports can show states and other checkers can repeat it. */
  readonly linearizability?: LinearizabilityOptions & { readonly spec: Spec; readonly independent?: boolean };
  /**
   * Set this if no later operation can undo a violation. Violations then count even if a live run ends early. Omit it
   * if `check` relies on final operations or treats the last read as final. Not needed with `online`.
   */
  readonly isPrefixClosed?: boolean;
  /** Set this if the system must answer during every fault. By default, cluster faults then don't overlap. */
  readonly assumesSingleFaults?: boolean;
  /** Must be exercised even if the user narrows the search. Set on a test's own guarantees, and its workload's first. */
  readonly isRequired?: true;
  /** Lists the guarantee in results only when it is violated, so it can never make a run pass. */
  readonly isImplicit?: true;
  /** For a guarantee about an optional feature, such as transactions: whether a history uses it. If not, it is left out. */
  readonly appliesTo?: (history: History) => boolean;
  /** Set on the guarantees that a claim's `cap` implies. */
  readonly isDerived?: true;
  /** Set this if the guarantee checks how a system chooses between consistency and availability. */
  readonly choice?: ChoiceTest;
  /** The standard property that this guarantee checks, if any. Reports use it to compare systems. */
  readonly property?: {
    /**
     * `exactly-once-charging` is for effects that move money, and `exactly-once` for all others. `consistency` is for any
     * other guarantee that can serve as the C of a CP claim, such as serializability. `convergence` means that
     * replicas end up equal, and `converged-values` that the updates explain what they end up with.
     */
    readonly name:
      | 'linearizability'
      | 'external-consistency'
      | 'exactly-once-charging'
      | 'exactly-once'
      | 'convergence'
      | 'converged-values'
      | 'consistency';
    /** Set if it also checks that all replicas end up with the right value. It then covers both duties of AP. */
    readonly also?: 'converged-values';
    /** For linearizability or external consistency: set if it leaves some reads stale, as in another region. */
    readonly mayBeStale?: true;
    /** The subject of the property, in a few words, such as `charges`. */
    readonly of: string;
  };
  /**
   * For register linearizability checks: extracts the `read`, `write` and `cas` operations, with `[key, value]` values,
   * so that another checker can confirm the verdict.
   */
  readonly registersOf?: (history: History) => History;
  /** For checks that compare replicas: their evidence, which the replica table of a report shows. */
  readonly replicas?: {
    /** Each server's report, with the copies that were compared. The value of a missing copy is undefined. */
    comparedIn(history: History): readonly {
      readonly report: Operation;
      readonly copies: readonly { readonly key: unknown; readonly value: unknown }[];
    }[];
    /** Maps a value to what is compared. */
    readonly normalize?: ((value: unknown) => unknown) | undefined;
  };
}

/** How to read a history as accesses to registers or sets. */
export interface KeyedData {
  readonly operations: KeyOperations;
  /** For sets: the writes that remove an element. The others add one. */
  readonly removals?: readonly string[];
  /** The value of all registers before their first write, or an object of values by key. */
  readonly initial?: unknown;
}

/** How reports state the result of a guarantee that tests a CAP choice: `120 requests SITUATION: OUTCOME`. */
export interface ChoiceTest {
  /** Omitted for operations that make neither choice. */
  readonly cap?: 'CP' | 'AP';
  /** The field of `exercised` that counts the requests in the situation. */
  readonly counter: string;
  readonly situation: string;
  /** The counters of requests that did not have the outcome, but were too few or excused. */
  readonly tolerated?: readonly string[];
  /** The outcome of those requests if the guarantee holds. */
  readonly outcome: string;
  /** Whether the guarantee applies to a kind of operation. */
  covers(declared: OperationClass, f: string): boolean;
  /** For a guarantee that tolerates stray failures: the requests that were owed an answer. */
  owedIn?(this: void, history: History): readonly Invocation[];
  /** For each unanswered request that a limitation excused, the note that names the limitation. */
  excusesIn?(this: void, history: History): readonly string[];
}

/** The number of times that a price was observed, the number of opportunities for it, and an example in words. */
export interface Measure {
  readonly observed: number;
  readonly of: number;
  readonly example: Sentence | undefined;
  /** For a measure of staleness: whether each read that it examined was stale. The profile uses a claim's first one. */
  readonly reads?: ReadonlyMap<Invocation, boolean>;
}

export interface Rate {
  readonly factor: number;
  readonly unit: string;
  /** The number of decimal places shown. Default: 0. */
  readonly decimals?: number;
}

/** A property that a system gives up on purpose, such as fresh reads. It is measured, never checked. */
export interface Tradeoff {
  /** Kebab-case, unique. */
  readonly name: string;
  /** Defines what is counted, and relative to what. */
  readonly meaning: string;
  /** For a measure that is not a share: `observed / of * factor` is shown with this unit, as in `12 per hour`. */
  readonly rate?: Rate;
  /**
   * False for a share that is not about wrong or outdated data, such as slow or degraded answers. Reports compare systems
   * by their anomalies. Default: true, unless there is a `rate`.
   */
  readonly isAnomaly?: boolean;
  /** Set if each example proves that the history lacks this property. The overview then links to one. */
  readonly givesUp?: 'linearizability';
  /** @param isWanted if given, the example should be one that it accepts */
  readonly measure: (history: History, isWanted?: (example: Sentence) => boolean) => Measure;
}

/**
 * A history file that has not been loaded yet, so that a guarantee can read it in whichever form needs the least
 * memory.
 */
export interface HistoryFile {
  /** True for a regular file, which can be read more than once. False for a pipe. */
  readonly isRegular: boolean;
  history(): Promise<History>;
  /** @param independent splits the values `[key, value]` */
  columns(independent: boolean): Promise<Columns>;
  operations(visit: (operation: Operation) => void): Promise<{ readonly hasRealTime: boolean }>;
  /**
   * Checks linearizability on worker threads. The spec must be given by name, because functions cannot be sent to a
   * worker.
   */
  checkInParts(columns: Columns, options: LinearizabilityOptions & { readonly spec: SpecName }): Promise<Verdict>;
}
