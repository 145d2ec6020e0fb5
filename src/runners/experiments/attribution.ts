import type { CallPoint, ExperimentRequest, Reply, TrialCall } from '../../checkers/atomicity/experiment.ts';
import type { Call } from '../../history/call.ts';

/** A call of a trial that is in progress. */
export interface LoggedCall extends Pick<CallPoint, 'occurrence'> {
  readonly call: Call;
  readonly owner: ActiveRequest;
  readonly isGuessed: boolean;
  readonly atMillis: number;
  hasEnded: boolean;
  /** Whether its request had succeeded before it ended. */
  outlastsReply?: boolean;
  reply?: TrialCall['reply'];
  fate?: TrialCall['fate'];
}

/** A request of a trial that is in progress. */
export interface ActiveRequest {
  readonly request: ExperimentRequest;
  /** The names of its calls when it runs alone. */
  readonly expected: readonly string[];
  /** The hosts that `pick` has passed over. */
  readonly avoided: Set<string>;
  readonly calls: LoggedCall[];
  readonly startMillis: number;
  endMillis?: number;
  reply?: Reply;
  /** The call at which it is to be held or interrupted. */
  stop?: { readonly at: CallPoint; readonly fate: NonNullable<TrialCall['fate']> } | undefined;
  /** Set while it is held. */
  release?: (() => void) | undefined;
}

/** Whether a request has a call that is held or has no reply yet. */
export function isWaiting({ calls }: ActiveRequest): boolean {
  return calls.some(({ hasEnded }) => !hasEnded);
}

/** The number of a request's calls with a name. */
export function countCalls({ calls }: ActiveRequest, name: string): number {
  return calls.reduce((count, { call }) => count + Number(call.name === name), 0);
}

/**
 * The requests that may have sent a call, the most likely first. Nothing in the bytes says so, but most of the time only one
 * of them is running. Only schedules and pages depend on this, and no verdict.
 */
export function sendersOf(call: Call, requests: readonly ActiveRequest[]): readonly ActiveRequest[] {
  const { from, name, transaction } = call;
  const clues: readonly ((request: ActiveRequest) => boolean)[] = [
    ({ avoided }) => !avoided.has(from),
    ({ release }) => release === undefined,
    ({ reply }) => reply === undefined,
    ({ calls }) => transaction !== undefined && calls.some((one) => one.call.transaction === transaction),
    (request) => !isWaiting(request),
    (request) => countCalls(request, name) < request.expected.filter((one) => one === name).length,
    ({ calls, expected }) => expected[calls.length] === name,
  ];
  let senders = requests.toReversed();
  for (const fits of clues) if (senders.length > 1 && senders.some(fits)) senders = senders.filter(fits);
  return senders;
}
