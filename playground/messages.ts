// The messages between the page and its worker. All are plain data.
import type { Standing } from '../src/checkers/core/claims/summary.ts';
import type { VerdictKind } from '../src/checkers/core/verdict.ts';
import type { CheckOptions } from '../src/cli/check/check-options.ts';
import type { SettingFacts } from '../src/definition/systems/designs.ts';
import type { Variant } from '../src/definition/systems/system.ts';
import type { JudgedExperiment } from '../src/report/comparison/judge-experiment.ts';
import type { ExperimentRequest, RunRequest } from './link.ts';

export type Job =
  | { readonly kind: 'run'; readonly request: RunRequest }
  /** Runs seeds from that of the request on, until one violates a guarantee. */
  | { readonly kind: 'search'; readonly request: RunRequest }
  | { readonly kind: 'experiment'; readonly request: ExperimentRequest }
  | { readonly kind: 'check'; readonly file: File; readonly options: HistoryOptions };

export type HistoryOptions = CheckOptions;

/** A flag of `capcheck check`. */
export interface Field {
  /** Its key in `HistoryOptions`. */
  readonly name: string;
  readonly flag: string;
  /** Such as `<time>`. Undefined for a flag without a value. */
  readonly argument: string | undefined;
  readonly help: string;
  readonly isRepeated: boolean;
}

/** The flags of each kind of check, and those that all checks have. */
export interface HistoryFields {
  readonly spec: readonly Field[];
  readonly isolation: readonly Field[];
  readonly workloads: Readonly<Record<string, readonly Field[]>>;
  readonly reading: readonly Field[];
  readonly verdict: readonly Field[];
}

export type WorkerMessage =
  | { readonly kind: 'ready'; readonly catalogue: Choices }
  | { readonly kind: 'progress'; readonly progress: JobProgress }
  | Answer;

/** How a job ends. */
export type Answer =
  | { readonly kind: 'done'; readonly outcome: Outcome }
  | { readonly kind: 'judged'; readonly outcome: ExperimentOutcome }
  | { readonly kind: 'failed'; readonly message: string; readonly suggestions?: readonly Suggestion[] };

/** Flags with which a file can be read. */
export interface Suggestion {
  /** The text with which its line of the advice ends. */
  readonly command: string;
  readonly options: HistoryOptions;
}

export interface JobProgress {
  readonly text: string;
  /** From 0 to 1, if it is known. */
  readonly share?: number;
}

export interface Described {
  readonly name: string;
  readonly description: string;
}

export interface SystemChoice {
  readonly name: string;
  readonly title: string;
  readonly cap: string | undefined;
  readonly statement: string;
  readonly variants: readonly Pick<Variant, 'name' | 'bug' | 'preset'>[];
  readonly settings: readonly SettingFacts[];
  readonly presets: readonly Described[];
  readonly incidents: readonly Described[];
  readonly outsideFaultModel: readonly Described[];
  readonly experiments: readonly Described[];
  readonly defaults: Pick<RunRequest, 'preset' | 'operations'>;
}

/** Everything that can be selected. */
export interface Choices {
  readonly systems: readonly SystemChoice[];
  readonly specs: readonly string[];
  readonly levels: readonly string[];
  readonly fields: HistoryFields;
}

export interface ReportPage {
  /** Self-contained. */
  readonly html: string;
  /** The name of downloads, without extension. */
  readonly name: string;
}

export interface ExperimentOutcome extends ReportPage, Pick<JudgedExperiment, 'result'> {
  readonly runs: number;
  /** The first run of each design that violates a guarantee, if a link can describe it. */
  readonly violations: readonly { readonly label: string; readonly request: RunRequest }[];
}

/** The result of a run or a check. */
export interface Outcome extends ReportPage {
  readonly verdict: VerdictKind;
  /** For a run: the word for its verdict. */
  readonly standing?: Standing;
  readonly guarantees: readonly { readonly name: string; readonly verdict: VerdictKind }[];
  readonly operations: number;
  /** The notes and warnings that the command prints about a run. */
  readonly notes: readonly string[];
  /** What the command prints about a history. */
  readonly output?: string;
  readonly suggestions?: readonly Suggestion[];
  readonly run?: RunFacts;
}

export interface RunFacts {
  readonly request: RunRequest;
  readonly digest: string;
  readonly events: number;
  /** The content of the case file. */
  readonly caseText: string;
  readonly servers: readonly { readonly name: string; readonly region: string }[];
  /** Faults lie between these times. */
  readonly startupMicros: number;
  readonly healMicros: number;
  /** The faults of the seed's run, including removed ones. */
  readonly drawn: readonly FaultRow[];
}

export interface FaultRow {
  readonly id: number;
  readonly kind: string;
  readonly group: string;
  /** The affected servers, in words. */
  readonly where: string;
  readonly atMicros: number;
  readonly durationMicros: number;
}
