// BullMQ 5.40.0 (its pull request 3059): a worker that is closing drops a job that it has just fetched.
//
// The service runs each job at most once, so a crash, a pause or a broken connection may lose one in any version. It only
// promises that graceful shutdowns lose none. A kill after the grace period is a crash in the history.
import { defineTest, type Guarantee, http, node, redis, type Workload } from 'capcheck';
import { cite, type History, sentence, verdictOf } from 'capcheck/unstable/checkers';

interface Unsent {
  readonly id: number;
  readonly fetchedAgo: number;
  readonly givenUpAgo: number;
}

const NANOS_PER_MILLI = 1e6;
/** The times of a job are whole milliseconds, and count from an instant within the read. */
const TOLERANCE_NANOS = 20 * NANOS_PER_MILLI;
/** The workers' `lockDuration`. */
const LOCK_NANOS = 500 * NANOS_PER_MILLI;

/** Whether a fault other than a graceful shutdown was active at some time of a period. */
function hasOtherFault(history: History, fromNanos: number, toNanos: number): boolean {
  const count = (verb: string, until: number): number =>
    history.nemesis().filter(({ f, time }) => f.startsWith(verb) && !f.endsWith('-shutdown') && time <= until).length;
  return count('start-', toNanos) > count('stop-', fromNanos);
}

const NO_JOB_LOST: Guarantee = {
  name: 'shutdowns-lose-no-job',
  promise: 'A job runs, unless a fault other than a graceful shutdown occurs while a worker has it.',
  evidence: 'black-box',
  anomalies: { 'dropped-job': 'A worker fetched a job and never ran it.' },
  check(history) {
    const read = history.invocations.findLast(({ invoke, outcome }) => invoke.f === 'list-unsent' && outcome === 'ok');
    if (read === undefined) return verdictOf([], {}, 'no final read succeeded');
    const { time, value } = read.completion!;
    const unsent = value as readonly Unsent[];
    const dropped = unsent.filter(({ fetchedAgo, givenUpAgo }) => {
      // A command that is sent again keeps its first time, so a job can seem to be given up before its lock has expired.
      const from = time - fetchedAgo * NANOS_PER_MILLI;
      const to = Math.max(time - givenUpAgo * NANOS_PER_MILLI, from + LOCK_NANOS);
      return !hasOtherFault(history, from - TOLERANCE_NANOS, to + TOLERANCE_NANOS);
    });
    const anomalies = dropped.map(({ id, fetchedAgo }) => ({
      kind: 'dropped-job',
      ...sentence`Job ${String(id)} was fetched at ${cite.time(time - fetchedAgo * NANOS_PER_MILLI)} and never ran, according to ${read}.`,
    }));
    return verdictOf(anomalies, { excusedJobs: unsent.length - dropped.length });
  },
};

const mails: Workload<{ add(id: number): unknown; listUnsent(): readonly Unsent[] }> = {
  name: 'mails',
  operations: { add: { access: 'write' }, 'list-unsent': { access: 'read' } },
  guarantees: [NO_JOB_LOST],
  generator: () => ({ next: (id) => ['add', id], final: () => [['list-unsent', null]] }),
};

export default defineTest({
  nodes: { redis: redis(), api: node('./bullmq-api.js'), worker: node('./bullmq-worker.js', { count: 2 }) },
  workload: mails,
  client: () => ({
    add: (id) => http.post(`http://api:3000/${id}`, {}),
    listUnsent: () => http.get<Unsent[]>('http://api:3000/unsent'),
  }),
});
