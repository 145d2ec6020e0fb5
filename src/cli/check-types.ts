import type { Spec } from '../checkers/linearizability/spec.ts';
import type { Verdict } from '../checkers/verdict.ts';
import type { Columns } from '../history/columns.ts';
import type { PartsOptions } from '../search/part-request.ts';
import type { History } from '../history/history.ts';
import type { ReadOptions } from '../history/input.ts';
import type { Claim } from '../claims/vocabulary.ts';
import type { Guarantee } from '../checkers/guarantee.ts';
import type { Operation } from '../history/operation.generated.ts';

/** Options of `capcheck check`. */
export interface CheckOptions {
  readonly spec?: string;
  readonly initial?: string;
  readonly independent?: true;
  readonly rejection?: readonly string[];
  readonly ignoreErrors?: true;
  readonly cache?: true;
  readonly only?: readonly string[];
  readonly workers?: string;
  readonly memory?: string;
  readonly steps?: string;
  readonly engine?: string;
  readonly visualize?: string;
  readonly isolation?: string;
  readonly workload?: string;
  readonly sessions?: true;
  readonly maxStaleness?: string;
  readonly assume?: readonly string[];
  readonly negativeBalances?: true;
  readonly atLeastOnce?: true;
  readonly unordered?: true;
  readonly settle?: string;
  readonly progress?: true;
  readonly requireSuccess?: string;
  readonly maxRecovery?: string;
  readonly expectedError?: readonly string[];
  readonly dot?: string;
  readonly claim?: string;
  readonly format?: string;
  readonly map?: readonly string[];
  readonly rename?: readonly string[];
  readonly timeUnit?: string;
  readonly sort?: true;
  readonly renumber?: boolean;
}

/** The verdict on one guarantee, spec, isolation level or workload. */
export interface Finding {
  readonly name: string;
  readonly verdict: Verdict;
}

/** A file that a check reads itself, in the form that needs the least memory. */
export interface HistoryFile {
  /** Whether it can be read more than once, unlike a pipe. */
  readonly isRegular: boolean;
  history(read: ReadOptions): Promise<History>;
  columns(read: ReadOptions): Promise<Columns>;
  operations(read: ReadOptions, visit: (operation: Operation) => void): Promise<{ readonly hasRealTime: boolean }>;
  /** Checks linearizability on several threads; by default, one for each processor. */
  checkInParts(columns: Columns, options: PartsOptions, threads?: number): Promise<Verdict>;
}

/** Defines how a file is read, and how its history is checked. */
export interface Check {
  readonly read: ReadOptions;
  /** The spec of a linearizability check. */
  readonly spec?: Spec;
  /** The errors that are checked as observations. They are answers, not unavailability. */
  readonly rejections?: readonly string[];
  /**
   * `keep` receives the files that the check produces. The caller writes them, so that a full disk cannot lose the
   * verdict.
   */
  readonly evaluate: (history: History, keep?: (path: string, text: string) => void) => readonly Finding[];
  /** The guarantees that are checked, named like the findings, and the wording of the operations. */
  readonly claim: Pick<Claim, 'guarantees' | 'operations' | 'observations'>;
  /** Checks a file without keeping its operations. Undefined if the check needs all of them. */
  readonly checkFile?: (file: HistoryFile) => Promise<readonly Finding[]>;
  /** Checks a history while it is written. Undefined if the check needs the whole history. */
  readonly online?: {
    /** Each has an `online` check. */
    readonly guarantees: readonly Guarantee[];
    /** Whether an entry is checked. Default: all are. Throws a HistoryError for one that the check does not know. */
    readonly admits?: (operation: Operation) => boolean;
  };
}
