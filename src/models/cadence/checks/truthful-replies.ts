import {
  cite,
  type Fields,
  fieldsOf,
  Findings,
  type Guarantee,
  type History,
  type Invocation,
  resultOf,
  sameValue,
  sentence,
  type Verdict,
} from 'capcheck/unstable/checkers';
import { commandsOf, readWorkflows, type WorkflowEvent } from './workflow-history.ts';

export const TRUTHFUL_REPLIES: Guarantee = {
  name: 'truthful-replies',
  promise:
    'A history contains only the starts, signals and cancellations that clients sent. Later reads show every accepted request and the reason for every rejection.',
  evidence: 'black-box',
  isPrefixClosed: true,
  anomalies: {
    'unrecorded-request': 'A request was accepted, but is missing from a later read of the history.',
    'unfounded-rejection': 'A request was rejected for a reason that the history contradicts.',
    'phantom-event': 'A history has a start, signal or cancellation that no client sent.',
  },
  check: checkTruthfulReplies,
};

/** Maps each operation to the event type that records it, followed by the fields that must match. */
const RECORDS: Readonly<Record<string, readonly [type: string, ...fields: string[]]>> = {
  'start-workflow': ['workflow-started', 'request', 'workflowType', 'input'],
  'signal-workflow': ['signaled', 'request', 'signal'],
  'cancel-workflow': ['cancel-requested', 'request'],
};

/** Compares each request with each read of its workflow. O(reads × requests × events) for each workflow. */
export function checkTruthfulReplies(history: History): Verdict {
  const findings = new Findings();
  const exercised = { accepted: 0, rejected: 0 };
  const readings = Map.groupBy(readWorkflows(history), ({ workflow }) => workflow as unknown);
  const byWorkflow = Map.groupBy(
    history.of(...Object.keys(RECORDS)),
    (request) => fieldsOfRequest(request)['workflow'],
  );
  for (const [workflow, requests] of byWorkflow) {
    const starts = requests.filter(({ invoke, outcome }) => invoke.f === 'start-workflow' && outcome === 'ok');
    for (const request of requests.filter((one) => errorOf(one) === 'no such workflow')) {
      exercised.rejected++;
      const start = starts.find((one) => resultOf(one).index < request.invoke.index);
      if (start !== undefined)
        findings.add('unfounded-rejection', () => sentence`${request} ${cite.outcome(request)} after ${start}.`);
    }
    for (const { read, events } of readings.get(workflow) ?? [])
      for (const request of requests) {
        if (request.outcome === 'info' || resultOf(request).index > read.invoke.index) continue;
        const isAccepted = request.outcome === 'ok';
        exercised[isAccepted ? 'accepted' : 'rejected']++;
        if (isAccepted && !events.some((event) => records(event, request)))
          findings.add('unrecorded-request', () => sentence`${request} was accepted, but ${read} does not show it.`);
        if (!isAccepted && !isFounded(request, events))
          findings.add(
            'unfounded-rejection',
            () => sentence`${request} ${cite.outcome(request)}, but ${read} shows no reason for that.`,
          );
      }
  }
  for (const { read, workflow, events } of readWorkflows(history)) {
    const sent = (byWorkflow.get(workflow) ?? []).filter(({ invoke }) => invoke.index < resultOf(read).index);
    // Only the first start event comes from a client. Later runs are started by the workflow's own code.
    const external = events.filter(({ type }, i) => i === 0 || type === 'signaled' || type === 'cancel-requested');
    for (const event of external)
      if (!sent.some((request) => records(event, request)))
        findings.add('phantom-event', () => sentence`${read} found ${cite.value(event)}, which no client had sent.`);
  }
  return findings.verdict(exercised, exercised.accepted === 0 ? 'no history was read after a write' : undefined);
}

function fieldsOfRequest({ invoke }: Invocation): Fields {
  return fieldsOf(invoke, '{ workflow, request, … }');
}

function errorOf({ outcome, completion }: Invocation): unknown {
  return outcome === 'fail' ? completion?.['error'] : undefined;
}

function records(event: WorkflowEvent, request: Invocation): boolean {
  const [type, ...names] = RECORDS[request.invoke.f] ?? [];
  return event.type === type && names.every((name) => sameValue(event[name], fieldsOfRequest(request)[name]));
}

/**
 * Whether the workflow's history, as read later, justifies a rejection. "No such workflow" always passes, because a
 * delayed duplicate may have been accepted afterwards. All other reasons are permanent, and never apply to a retry of
 * an accepted request.
 */
function isFounded(request: Invocation, events: readonly WorkflowEvent[]): boolean {
  const error = errorOf(request);
  if (error === 'no such workflow') return true;
  if (events.some((event) => records(event, request))) return false;
  if (error === 'workflow already started') return events.length > 0;
  if (error === 'already cancelled') return events.some(({ type }) => type === 'cancel-requested');
  const isCompleted = events.flatMap(commandsOf).some(({ type }) => type === 'complete-workflow');
  return error === 'workflow already completed' && isCompleted;
}
