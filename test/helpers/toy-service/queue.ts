// The job queue of a toy service. Workers block until a job arrives, and delete it when they are done.
import type { Row } from '../../../src/services/atomicity/checker/trial.ts';
import type { JobQueue } from '../../../src/services/atomicity/queues/job-queue.ts';
import type { Statement, ToyConnection } from './connection.ts';
import { JOB_TABLE } from './database.ts';

export const TOY_QUEUE: JobQueue = {
  name: 'toy',
  prefix: 'queue_',
  jobs: [
    {
      table: 'jobs',
      columns: ['job', 'data'],
      states: { failed: { state: /failed/ }, retrying: { state: /retrying/ } },
    },
  ],
  bookkeeping: [/^(TAKE|MARK) /],
};

const TAKE = bookkeeping('TAKE', 'wait', async (store, session) => {
  const take = (row: Row): Row => ({ ...row, state: 'active' });
  for (;;) {
    const end = store.nextEnd();
    const jobs = await store.change(session, JOB_TABLE, { state: 'waiting' }, take, { skipsLocked: true, limit: 1 });
    if (jobs.length > 0) return jobs;
    await end;
  }
});

/** Runs one job at a time, forever. A job that throws is tried again after `retryMillis`, if it has retries left. */
export async function work(
  connection: ToyConnection,
  { retries = 0, retryMillis = 1_000 }: { readonly retries?: number; readonly retryMillis?: number },
  perform: (job: string, data: unknown) => Promise<unknown>,
): Promise<never> {
  const mark = (id: unknown, values: Row | null): Promise<unknown> =>
    connection.send(
      bookkeeping('MARK', 'write', (store, session) =>
        store.change(session, JOB_TABLE, { id }, (row) => values && { ...row, ...values }),
      ),
    );
  for (;;) {
    const { id, job, data, failures = 0 } = (await connection.send(TAKE))[0]!;
    try {
      await perform(job as string, data);
      await mark(id, null);
    } catch {
      const isRetried = Number(failures) < retries;
      await mark(id, { state: isRetried ? 'retrying' : 'failed', failures: Number(failures) + 1 });
      if (!isRetried) continue;
      await new Promise((resolve) => setTimeout(resolve, retryMillis));
      await mark(id, { state: 'waiting' });
    }
  }
}

function bookkeeping(command: string, kind: Statement['kind'], execute: Statement['execute']): Statement {
  const name = `${command} ${JOB_TABLE}`;
  return { name, text: name, kind, reads: [JOB_TABLE], writes: [JOB_TABLE], execute };
}
