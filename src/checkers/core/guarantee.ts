import type { OperationClass } from '../../history/declarations.ts';
import type { Conversion } from '../../history/foreign-records.ts';
import type { History } from '../../history/history.ts';
import type { Sentence } from '../../history/text/sentence.ts';
import type { LinearizabilityOptions } from '../linearizability/check-linearizability.ts';
import type { Spec } from '../linearizability/spec.ts';
import type { HistoryFile } from './history-file.ts';
import type { OnlineCheck } from './online/incremental-check.ts';
import type { Verdict } from './verdict.ts';

/** A property that a system can claim, with the check that decides from a history whether the system kept it. */
export interface Guarantee {
  /** Kebab-case, unique: claims, results and `--guarantee` refer to it by this name. */
  readonly name: string;
  /** One sentence for users of the system. */
  readonly promise: string;
  /** `black-box` if the check reads only faults and what clients record; `white-box` if it needs observations from servers. */
  readonly evidence: 'black-box' | 'white-box';
  /** The limits and tolerances that `check` applies, by name with the unit last (`settleMicros`). They appear in results. */
  readonly parameters?: Readonly<Record<string, number | boolean>>;
  /**
   * The fields of operations that `check` honours besides Jepsen's and `key`, such as `final?`. `capcheck check` names
   * all others as not checked.
   */
  readonly fields?: readonly string[];
  /** Every kind of anomaly that `check` can report, with a one-sentence description. */
  readonly anomalies: Readonly<Record<string, string>>;
  /** Deterministic: the same history always gets the same verdict. */
  readonly check: (history: History) => Verdict;
  /** Sentences about what the check has left out or tolerated. They appear in the result, whatever the verdict. */
  readonly notes?: (history: History) => readonly string[];
  /** The same check for a history that is still being recorded (see `createMonitor`). Absent if it needs all of it. */
  readonly online?: OnlineCheck;
  /** The same check for a file, without keeping its operations. A guarantee that replaces `check` must not keep it. */
  readonly checkFile?: (file: HistoryFile) => Promise<Verdict>;
  /** The options of `readHistory` that suit the guarantee. They matter only for logs of other tools. */
  readonly reading?: Pick<Conversion, 'isClientIrrelevant' | 'definiteErrors'>;
  /** For linearizability: its options, with which reports draw the states and another checker can decide it. */
  readonly linearizability?: LinearizabilityOptions & { readonly spec: Spec; readonly independent?: boolean };
  /**
   * Set if no later operation can undo a violation, so that one in a live run that ended early counts. Leave it out if
   * `check` relies on final operations, or takes the last read for a final one. Not needed with `online`.
   */
  readonly isPrefixClosed?: boolean;
  /** Set if it demands answers during every fault. The faults of a cluster then don't overlap, unless its test says so. */
  readonly assumesSingleFaults?: boolean;
  /** Set if a result is `vacuous` whenever this guarantee is, although others hold. A test's own guarantees are. */
  readonly isRequired?: true;
  /** Set if results list it only when it is violated, so that it never makes a run pass. */
  readonly isImplicit?: true;
  /** Set if it checks what a system does when it must choose between consistency and availability. */
  readonly choice?: ChoiceTest;
  /** Set if it is an instance of one of the properties by which reports compare systems. */
  readonly property?: {
    /** `exactly-once-charging` is for effects that move money, and `exactly-once` for all others. */
    readonly name:
      'linearizability' | 'external-consistency' | 'exactly-once-charging' | 'exactly-once' | 'convergence';
    /** The subject of the property, in a few words, such as `charges`. */
    readonly of: string;
  };
  /**
   * Set if `check` decides the linearizability of registers: their operations `read`, `write` and `cas`, with the values
   * `[key, value]`, so that another checker can confirm its verdict.
   */
  readonly registersOf?: (history: History) => History;
}

/** How reports state the result of a guarantee that tests a CAP choice: `120 requests SITUATION: OUTCOME`. */
export interface ChoiceTest {
  readonly cap: 'CP' | 'AP';
  /** The field of `exercised` that counts the requests in the situation. */
  readonly counter: string;
  readonly situation: string;
  /** Their outcome if the guarantee holds. */
  readonly outcome: string;
  /** Whether the guarantee applies to a kind of operation. */
  covers(declared: OperationClass, f: string): boolean;
}

/** The number of times that a trade-off was observed, the number of opportunities for it, and an example in words. */
export interface Measure {
  readonly observed: number;
  readonly of: number;
  readonly example: Sentence | undefined;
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
  readonly measure: (history: History) => Measure;
}
