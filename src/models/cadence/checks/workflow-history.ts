import {
  arrayOf,
  fieldsOf,
  finalPhaseStart,
  type History,
  type Invocation,
  readFields,
  resultOf,
} from 'capcheck/unstable/checkers';

const SHAPE = { workflow: 'string', events: arrayOf({ type: 'string', at: 'number' }) } as const;

/** An event of a workflow's history, as a client read it. */
export interface WorkflowEvent {
  readonly type: string;
  /** Time in microseconds, by the clock of the server that wrote it. */
  readonly at: number;
  readonly [field: string]: unknown;
}

/** A read of a workflow's whole history. */
export interface WorkflowReading {
  readonly read: Invocation;
  readonly workflow: string;
  readonly events: readonly WorkflowEvent[];
}

/** Successful reads, in the order of their invocations. */
export function readWorkflows(history: History): readonly WorkflowReading[] {
  return history.view(findReadings);
}

function findReadings(history: History): readonly WorkflowReading[] {
  const reads = history.of('read-history').filter(({ outcome }) => outcome === 'ok');
  return reads.map((read) => {
    const { workflow, events } = readFields(resultOf(read), SHAPE);
    return { read, workflow, events };
  });
}

/** The last read of each workflow in the final phase. */
export function readFinalWorkflows(history: History): ReadonlyMap<string, WorkflowReading> {
  const start = finalPhaseStart(history) ?? Infinity;
  const final = readWorkflows(history).filter(({ read }) => read.invoke.index > start);
  return new Map(final.map((reading) => [reading.workflow, reading]));
}

/** The time limit that the progress checks use. */
export type Grace = {
  /** How late an event may be, measured from its due time or from the recovery, whichever is later. */
  readonly graceMicros: number;
};

const NANOS_PER_MICRO = 1_000;

/** The final read of a workflow, with times in microseconds by the clocks of its hosts. */
export interface TimedReading extends WorkflowReading {
  readonly readAt: number;
  /** Whether `at` is more than the grace period after both `due` and the recovery. */
  readonly isOverdue: (due: number, at: number) => boolean;
}

/**
 * Returns the final reads, with times converted to the hosts' clocks. The clock offset is estimated from each
 * workflow's start event.
 */
export function readTimedWorkflows(history: History, { graceMicros }: Grace): readonly TimedReading[] {
  const recovered = (history.operations[finalPhaseStart(history) ?? Infinity]?.time ?? Infinity) / NANOS_PER_MICRO;
  const starts = Map.groupBy(
    history.of('start-workflow'),
    ({ invoke }) => fieldsOf(invoke, '{ workflow, … }')['workflow'],
  );
  return [...readFinalWorkflows(history).values()].map((reading) => {
    const [started] = reading.events;
    const attempts = (starts.get(reading.workflow) ?? []).filter(
      ({ invoke }) => fieldsOf(invoke, '{ workflow, … }')['request'] === started?.['request'],
    );
    // Estimate the start time from the first successful start request or, if none succeeded, from the last attempt.
    const start = attempts.find(({ outcome }) => outcome === 'ok') ?? attempts.at(-1);
    const shift = (start === undefined ? Infinity : resultOf(start).time / NANOS_PER_MICRO) - (started?.at ?? 0);
    return {
      ...reading,
      readAt: resultOf(reading.read).time / NANOS_PER_MICRO - shift,
      isOverdue: (due, at) => at > Math.max(due, recovered - shift) + graceMicros,
    };
  });
}

/** A command in a completed decision. */
export interface RecordedCommand {
  readonly type: string;
  readonly number?: number;
  readonly micros?: number;
  readonly activity?: string;
}

export function commandsOf({ commands }: WorkflowEvent): readonly RecordedCommand[] {
  return Array.isArray(commands) ? (commands as readonly RecordedCommand[]) : [];
}

/** Whether an event ends its run. */
export function endsRun(event: WorkflowEvent): boolean {
  return commandsOf(event).some(({ type }) => type === 'complete-workflow' || type === 'continue-as-new');
}

/**
 * Splits events into runs. Positions and numbers restart at 0 in each. Events before the first `workflow-started` are a
 * separate run.
 */
export function runsOf(events: readonly WorkflowEvent[]): readonly (readonly WorkflowEvent[])[] {
  const starts = events.flatMap(({ type }, at) => (type === 'workflow-started' && at > 0 ? [at] : []));
  return [0, ...starts].map((from, i) => events.slice(from, starts[i]));
}

/** The number of events of a run that its decisions have handled. */
export function seenIn(run: readonly WorkflowEvent[]): number {
  return run.reduce((max, { seen }) => Math.max(max, typeof seen === 'number' ? seen : 0), 0);
}
