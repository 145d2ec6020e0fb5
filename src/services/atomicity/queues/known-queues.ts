// Descriptions of the job queue libraries that capcheck recognises. An entry takes effect once a call matches its
// `signature`.
import type { JobQueue } from './job-queue.ts';

const PRESENT = /^/;

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** BullMQ uses the same layout as Bull. A script that mentions the `stalled` key comes from a worker. */
const BULL_LAYOUT = {
  jobs: [
    {
      table: '*',
      where: { data: PRESENT, opts: PRESENT, timestamp: PRESENT },
      columns: ['name', 'data', 'failedReason'],
      suffixes: words(':lock :logs :dependencies :processed :failed :unsuccessful'),
      states: {
        finished: { returnvalue: PRESENT },
        failed: { failedReason: PRESENT, finishedOn: PRESENT },
        retrying: { failedReason: PRESENT },
      },
    },
  ],
  records: words(`
    id wait waiting-children paused active delayed priority prioritized pc completed failed stalled stalled-check marker events
    limiter limiter:* metrics:* repeat repeat:* de:*`),
  bookkeeping: [/^EVAL .*:stalled /, /^EVAL \w+ \S+:delayed \S+:active /],
  dequeues: [/^EVAL (?!.*:stalled-check)(?=.*:active ).*:stalled /],
  failures: [/^EVAL .*:metrics:failed /],
};

export const KNOWN_QUEUES: readonly JobQueue[] = [
  {
    name: 'bullmq',
    signature: /^EVAL (?=.*:events\b).* (\S+:)meta /,
    ...BULL_LAYOUT,
    workerKeys: ['meta'],
  },
  { name: 'bull', signature: /^EVAL .* (\S+:)meta-paused( |$)/, ...BULL_LAYOUT },
  {
    name: 'bee-queue',
    signature: /^EVAL .* (\S+:)(?:id \1jobs \1(?:waiting|delayed)|stallBlock )/,
    jobs: [
      {
        table: 'jobs',
        where: { 'value.status': PRESENT },
        columns: ['value.data', 'value.options.delay'],
        states: {
          finished: { 'value.status': /succeeded/ },
          failed: { 'value.status': /failed/ },
          retrying: { 'value.status': /retrying/ },
        },
      },
    ],
    records: words('id waiting active delayed earlierDelayed succeeded failed stalling stallBlock'),
    bookkeeping: [/^(HGET|HSET|HDEL|LREM|LPUSH|SADD|SREM|ZADD) /, /^EVAL \w+ \S+:(stallBlock|delayed) /],
  },
  {
    name: 'pg-boss',
    signature: / (\w+\.)(?:job_common|job_now|(?<=pgboss\.)job)\b/,
    jobs: [
      {
        table: 'job',
        columns: ['name', 'data', 'start_after', 'output.message'],
        where: { name: /^(?!__pgboss__)/ },
        states: {
          finished: { state: /completed/ },
          cancelled: { state: /cancelled/ },
          failed: { state: /failed/ },
          retrying: { state: /retry/ },
        },
      },
      { table: 'schedule', columns: ['name', 'key', 'cron', 'timezone', 'data'] },
    ],
    records: words('job job_common job_dependency job_now archive queue queue_stats* version instance warning bam'),
    bookkeeping: [
      /\.(version|instance|warning|bam|queue_stats)\b|__pgboss__/,
      /^SELECT (?!.*\.job(_common)?\b)|^UPDATE \S+\.queue /,
      /^BEGIN; SET LOCAL .*advisory_xact_lock|^WITH (due|locked_parents|cleared) AS/,
      /SET heartbeat_on =/,
      /SET completed_on = \S+ state = \?, output =|deleted_jobs AS/,
    ],
    polledName: /^WITH next AS .*?name = E?'([^'…]+)'/i,
  },
  {
    name: 'graphile-worker',
    signature: / (\w+\.)(?:_private_jobs|(?<=graphile_worker\.)add_jobs?)\b/,
    jobs: [
      {
        table: '_private_jobs',
        columns: ['task_id', 'payload', 'run_at', 'last_error'],
        states: { retrying: { last_error: PRESENT } },
      },
    ],
    records: words(`
      _private_job_queues _private_tasks _private_known_crontabs
      add_job add_jobs remove_job complete_jobs reschedule_jobs permanently_fail_jobs`),
    bookkeeping: [/^(with j as \()?(delete from|update) \S+_private_jobs as jobs/],
  },
  {
    name: 'celery',
    signature: / (\S*?)(?:_kombu\.|unacked_(?:index|mutex)|celery-task-meta-)/,
    jobs: [
      {
        table: 'celery-task-meta-*',
        // Match the raw text, so that this also works with serializers other than JSON.
        where: { value: /status\W+(SUCCESS|FAILURE|RETRY)/ },
        columns: ['value.result.exc_type'],
        states: {
          finished: { value: /^(?:(?!status).)*status\W+SUCCESS/s },
          failed: { value: /status\W+FAILURE/ },
          retrying: { value: /status\W+RETRY/ },
        },
      },
      {
        // A worker takes a delayed task at once, and acknowledges it when it is due.
        table: 'unacked',
        where: { 'value.0.headers.eta': PRESENT },
        columns: ['task', 'argsrepr', 'kwargsrepr', 'eta'].map((header) => `value.0.headers.${header}`),
        states: { retrying: { 'value.0.headers.retries': /^[1-9]/ } },
      },
    ],
    records: words('celery-task-meta-* celery-taskset-meta-* unacked unacked_index'),
    workerKeys: words('_kombu.* unacked_mutex *.celery.pidbox*'),
    bookkeeping: [PRESENT],
  },
  {
    name: 'rq',
    signature: / (rq:(?=queues\b|worker:|scheduler:)|\S+:(?=queue:\S+:intermediate\b))/,
    jobs: [
      {
        table: 'job:*',
        where: { origin: PRESENT },
        columns: ['origin', 'description'],
        states: {
          finished: { status: /finished/ },
          cancelled: { status: /stopped|canceled/ },
          failed: { status: /failed/ },
          retrying: { ended_at: /\d/ },
        },
      },
      // Track the queue itself too: a job enqueued twice under the same id has only one hash, but runs twice.
      { table: 'queue:*', where: { '(key)': /^(?!.*:intermediate)/ }, columns: ['(key)'], states: {} },
    ],
    records: words(`
      job:* queue:* queues wip:* finished:* failed:* deferred:* ready:* scheduled:* canceled:* results:* execution:* executions:*
      group:* groups rl:* rl-keys suspended`),
    workerKeys: words('worker:* workers workers:* scheduler:* scheduler-lock:* cron_scheduler* clean_*'),
    // Every call except those that add a job to a queue or remove it.
    bookkeeping: [
      /^(?![LR]PUSH |LREM (?!\S+:intermediate )|ZADD \S+:(scheduled|deferred|canceled):|DEL \S+:job:|EVAL \w+ \S+:(job|queue):)/,
    ],
  },
  {
    name: 'asynq',
    signature: / (asynq:)(?:\{[^}]+\}:|queues\b|servers\b)/,
    jobs: [
      {
        // The message is a protocol buffer with a random id and timestamps, so only the state can be compared.
        table: '{*}:t:*',
        where: { state: PRESENT },
        columns: [],
        states: { finished: { state: /completed/ }, failed: { state: /archived/ }, retrying: { state: /retry/ } },
      },
    ],
    records: words(
      't:* pending active lease scheduled retry archived completed paused processed processed:* failed failed:* unique:* groups g:* aggregation_sets',
    ).map((name) => `{*}:${name}`),
    workerKeys: words('queues servers servers:* workers workers:* schedulers schedulers:* scheduler_history:* cancel'),
    bookkeeping: [
      /\}:(active|lease|completed|aggregation_sets) /,
      /^EVAL \w+ \S+:(scheduled|retry) \S+:pending /,
      /^SMEMBERS \S+:groups /,
      / asynq:(queues|servers|workers|schedulers|scheduler_history)\b/,
    ],
    dequeues: [/^EVAL \w+ \S+:pending \S+:paused /],
  },
];

/** These keep nothing of a failed job without a result backend, with `removeOnFailure`, or with `failure_ttl=0`. */
export const MAY_DROP_FAILED_JOBS: readonly string[] = ['celery', 'bee-queue', 'rq'];
